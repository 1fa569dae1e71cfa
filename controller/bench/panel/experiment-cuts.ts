/**
 * The panel's cuts during an experiment. The run records and judges them like cables that a person pulls unasked. The
 * experiment has precedence: the panel cannot heal its cuts, and it takes over a cable that the panel has cut.
 */

import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { ActionQueue } from "../action-queue.ts";
import type { Journal } from "../run-settings.ts";
import { type Time, waitUntil } from "../time.ts";
import type { PanelRun } from "./panel-bench.ts";

/** Longer than a link needs to negotiate, and a board to reconnect. */
const linkWithinUs = 30_000_000;

export class ExperimentCuts implements PanelRun {
  /** The bench for the experiment. */
  readonly bench: ExperimentBench;
  /** Counts the run's answers. */
  readonly journal: Journal;
  readonly setLoss = null;
  readonly #time: Time;
  readonly #actions: ActionQueue;
  /** The owner of each cut. */
  readonly #owners = new Map<string, "panel" | "experiment">();
  /** The cables whose cut by the panel the run has recorded, and whose return it has not. */
  readonly #recorded = new Set<string>();
  /** Records a change. `null` before the run's first step. */
  #onLink: ((cable: string, up: boolean, byPanel: true) => void) | null = null;
  #isOver = false;
  #answers = 0;

  constructor(bench: ExperimentBench, time: Time) {
    this.#time = time;
    this.#actions = new ActionQueue(async (action) => void (await bench.carryOut(action)));
    this.bench = {
      ...bench,
      carryOut: async (action) => {
        if (action.kind === "cut") await this.#takeOver(action.cable, action.direction === "both");
        const refusal = await bench.carryOut(action);
        if (action.kind === "heal" && this.#owners.get(action.cable) === "experiment") this.#onHealed(action.cable);
        return refusal;
      },
      watchLinks: (onLink) => {
        this.#onLink = onLink;
        bench.watchLinks?.(onLink);
      },
    };
    this.journal = {
      addOperation: ({ type }) => {
        if (type === "ok") this.#answers += 1;
      },
      addEvent: () => undefined,
      close: () => undefined,
    };
  }

  readonly isCut = (cable: string): boolean => this.#owners.has(cable);

  readonly countAnswers = (): number => this.#answers;

  readonly cut = async (cable: string): Promise<void> => {
    if (this.#onLink === null) throw new BenchFailure("The experiment has not begun yet.");
    if (this.#isOver) throw new BenchFailure("The experiment is ending, and needs all cables.");
    this.#owners.set(cable, "panel");
    // Recorded first: the boards notice a cut before its cutter confirms it.
    this.#record(cable, false);
    try {
      await this.#actions.add({ kind: "cut", cable, direction: "both" });
    } catch (error) {
      if (this.#owners.get(cable) === "panel") this.#onHealed(cable);
      throw error;
    }
  };

  readonly heal = async (cable: string): Promise<void> => {
    if (this.#owners.get(cable) === "experiment") {
      throw new BenchFailure(`The experiment has cut ${cable}, and will heal it.`);
    }
    await this.#actions.add({ kind: "heal", cable });
    if (this.#owners.get(cable) === "panel") this.#onHealed(cable);
  };

  /** Heals the panel's cuts and refuses new ones, so that the cluster can show that it recovers. */
  async end(): Promise<void> {
    this.#isOver = true;
    const cables = [...this.#owners].flatMap(([cable, owner]) => (owner === "panel" ? [cable] : []));
    await Promise.all(cables.map(this.heal));
    await waitUntil(() => [...this.#recorded].every(this.isCut), linkWithinUs, this.#time);
  }

  async #takeOver(cable: string, isWholeCut: boolean): Promise<void> {
    const wasPanels = this.#owners.get(cable) === "panel";
    this.#owners.set(cable, "experiment");
    if (!wasPanels) return;
    // A heal by the panel that is still under way must not end the experiment's cut.
    await this.#actions.settled().catch(() => undefined);
    if (!isWholeCut) await this.#actions.add({ kind: "heal", cable });
  }

  /** Deadlines count from the record of a heal, so it waits for the link. */
  #onHealed(cable: string): void {
    this.#owners.delete(cable);
    if (!this.#recorded.has(cable)) return;
    const isBack = (): boolean => this.isCut(cable) || this.bench.observeCable(cable) !== "cut";
    void waitUntil(isBack, linkWithinUs, this.#time).then(() => this.isCut(cable) || this.#record(cable, true));
  }

  #record(cable: string, up: boolean): void {
    if (this.#recorded.has(cable) !== up) return;
    if (up) this.#recorded.delete(cable);
    else this.#recorded.add(cable);
    this.#onLink?.(cable, up, true);
  }
}
