/** Keeps the control panel attached to a bench: that of another command in the folder, or its own. */

import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Bench } from "../../../hardware/bench.ts";
import { panelOf } from "../../../hardware/panel.ts";
import type { BenchKind } from "../../base/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { portsFrom } from "../../base/ports.ts";
import type { Shell } from "../../base/shell.ts";
import { absentPerson } from "../../bench/cutters/person.ts";
import { attendPanel } from "../../bench/panel/attend.ts";
import { findOfferedBench, type OfferedBench } from "../../bench/panel/offer.ts";
import type { PanelBench } from "../../bench/panel/panel-bench.ts";
import { hasAddresses } from "../../bench/running/find-rack.ts";
import { simulateInRealTime } from "../../bench/simulated.ts";
import { realTime } from "../../bench/time.ts";
import { serveBenchPage } from "../../page/live/live-page.ts";
import { readFreeExperiment } from "../../page/site.ts";
import { startBench } from "../real-time.ts";

const lookEveryMs = 200;

/** The kinds that start within seconds, in this process. */
const ownKinds: readonly BenchKind[] = ["simulated", "local", "rack"];

type Settings = {
  readonly shell: Shell;
  readonly serialPort: string | undefined;
  readonly kind: BenchKind;
  readonly benchFile: TextFile;
  readonly bench: Bench;
  /** Whether the user has named the bench. */
  readonly isNamed: boolean;
  /** The first port to try for the page of its own bench. */
  readonly port: number;
  readonly onServed: (port: number, isFirst: boolean) => void;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
};

/** Drives one bench after another, until Ctrl-C. */
export async function runPanel(settings: Omit<Settings, "signal">): Promise<void> {
  const interruption = settings.shell.noteInterruption();
  const stop = new AbortController();
  const timer = setInterval(() => interruption.isRequested && stop.abort(), lookEveryMs);
  try {
    await new PanelSession({ ...settings, signal: stop.signal }).run();
  } finally {
    clearInterval(timer);
  }
}

class PanelSession {
  readonly #settings: Settings;
  #isFirstBench = true;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  async run(): Promise<void> {
    const { isNamed, kind, signal } = this.#settings;
    for (; !signal.aborted; this.#isFirstBench = false) {
      // A simulation in place of a bench that has ended would be mistaken for it. Other commands start the remaining kinds.
      const startsOwn = ownKinds.includes(kind) && (isNamed || this.#isFirstBench);
      const offered = (await this.#findOffered()) ?? (startsOwn ? await this.#driveOwn() : await this.#awaitOffered());
      if (offered !== null) await this.#follow(offered);
    }
  }

  /** Drives a bench of this command, until another command offers one. Closing it frees the cutters for that command. */
  async #driveOwn(): Promise<OfferedBench | null> {
    const { shell, port, onServed, kind, bench, benchFile, signal } = this.#settings;
    const experiment = readFreeExperiment();
    const own =
      kind === "simulated"
        ? simulateInRealTime(bench, experiment, { seed: randomInt(1_000_000), time: realTime })
        : await startBench({ kind, experiment, bench, benchFile }, absentPerson, shell);
    const ended = new AbortController();
    const looking = this.#lookForOffered(ended.signal).finally(() => ended.abort());
    try {
      const place = await portsFrom(port)();
      const page = await serveBenchPage(own, { place, folder: shell.folder, hasClients: true, person: null });
      this.#log(`The panel drives ${bench.name} (${kind}).`);
      onServed(page.port, this.#isFirstBench);
      await this.#drive(page.panel, AbortSignal.any([signal, ended.signal])).finally(page.close);
      return await looking;
    } catch (error) {
      ended.abort();
      (await looking)?.close();
      throw error;
    } finally {
      for (const leftover of (await own.close()).leftovers) shell.err.write(`${leftover}\n`);
    }
  }

  async #follow(offered: OfferedBench): Promise<void> {
    try {
      const bench = await offered.open();
      this.#log(`The panel drives ${bench.bench.name} (${offered.kind}), which another command runs in this folder.`);
      await this.#drive(bench, offered.closed);
    } catch (error) {
      if (!offered.closed.aborted) throw error;
    } finally {
      offered.close();
    }
    if (!this.#settings.signal.aborted) this.#log("The other command has ended.");
  }

  #drive(driven: PanelBench, signal: AbortSignal): Promise<void> {
    const { bench, serialPort } = this.#settings;
    const wiring = panelOf({ ...driven.bench, panel: bench.panel ?? driven.bench.panel });
    const wired = { ...wiring, serialPort: serialPort ?? wiring.serialPort };
    return attendPanel(driven, wired, { time: realTime, signal, log: (sentence) => this.#log(sentence) });
  }

  #awaitOffered(): Promise<OfferedBench | null> {
    const how = hasAddresses(this.#settings.bench)
      ? '"run" or "open", and --bench rack'
      : '"up", or with "run" or "open" in real time';
    this.#log(`Waiting for a bench in this folder: start one with ${how}.`);
    return this.#lookForOffered(this.#settings.signal);
  }

  async #lookForOffered(until: AbortSignal): Promise<OfferedBench | null> {
    while (!until.aborted && !this.#settings.signal.aborted) {
      const offered = await this.#findOffered();
      if (offered !== null) return offered;
      await sleep(lookEveryMs);
    }
    return null;
  }

  /** With `--bench`, only a bench of that kind counts. */
  async #findOffered(): Promise<OfferedBench | null> {
    const { shell, isNamed, kind, signal } = this.#settings;
    const offered = await findOfferedBench(shell.folder, signal);
    if (!isNamed || offered?.kind === kind) return offered;
    offered?.close();
    return null;
  }

  #log(sentence: string): void {
    this.#settings.shell.out.write(`${sentence}\n`);
  }
}
