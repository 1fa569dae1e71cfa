/** Runs an experiment in real time, prints each step as it happens, and stops on Ctrl-C. */

import { randomBytes } from "node:crypto";
import { dirname, resolve } from "node:path";
import type { ListeningPlace } from "../../device/broker/loopback-server.ts";
import type { ExperimentBench, RealKind } from "../base/bench.ts";
import { adrift } from "../base/invocation.ts";
import { patient } from "../base/patience.ts";
import { createProgressBar, type ProgressBar } from "../base/progress.ts";
import { type Shell, UserError } from "../base/shell.ts";
import { capitalized, count, listed, seconds } from "../base/words.ts";
import type { Person } from "../bench/cutters/cutter-context.ts";
import { personMsMax } from "../bench/cutters/hand.ts";
import { personAt, personAtAny } from "../bench/cutters/person.ts";
import { ExperimentCuts } from "../bench/panel/experiment-cuts.ts";
import { type Offer, offerBench } from "../bench/panel/offer.ts";
import { createPanelBench } from "../bench/panel/panel-bench.ts";
import type { BenchSettings } from "../bench/real-bench.ts";
import { runInRealTime } from "../bench/run.ts";
import type { AnnouncedEvent, Journal, Progress } from "../bench/run-settings.ts";
import { realTime } from "../bench/time.ts";
import { concludeFromEvents } from "../experiment/analysis/whole-run.ts";
import { limitations } from "../experiment/feasibility/problems.ts";
import { cablesToPull } from "../experiment/feasibility/rehearse.ts";
import type { Experiment } from "../experiment/model.ts";
import { faultSentence, healSentence, targetSentence } from "../experiment/report/fault-words.ts";
import { awaitedWords } from "../experiment/report/hardware-story.ts";
import type { LinkEvent, RealRun, StepEvent } from "../experiment/run-result.ts";
import { PagePerson } from "../page/live/page-person.ts";
import type { WatchedRun } from "../page/live/watched-run.ts";
import { watchMachine } from "../tester/run/machine-watch.ts";
import type { Prepared } from "./prepare.ts";
import type { RunFolder } from "./run-folder.ts";
import { type FinishedRun, openJournal, openRunFolder, storeRun } from "./store.ts";

/** An experiment for a bench in real time. */
export type RealTimeRun = Prepared & { readonly kind: RealKind; readonly seed: number };

/** Where the page shows a run while it runs. `onServed` is called with the port. */
export type ShownRun = { readonly place: ListeningPlace; readonly onServed: (port: number) => void };

/** A stored run, and what could not be cleaned up on the bench. */
export type FinishedRealRun = FinishedRun<RealRun> & { readonly leftovers: readonly string[] };

/**
 * Runs an experiment, judges the run and stores it in a new folder under `runs/`.
 *
 * @throws {UserError} if a person has to pull cables and there is no terminal
 */
export async function runAndStore(
  prepared: RealTimeRun,
  shell: Shell,
  shown: ShownRun | null = null,
): Promise<FinishedRealRun> {
  const { experiment, bench, seed, kind } = prepared;
  if (shown === null) requirePerson(cablesToPull(experiment, bench, kind));
  for (const reservation of limitations(experiment, kind)) shell.err.write(`${reservation}\n`);
  const startedAt = new Date();
  const kept: { folder: RunFolder | null } = { folder: null };
  const offer = await offerBench(shell.folder, kind);
  const { run, events, leftovers } = await runWithProgress(prepared, shell, { shown, offer }, () => {
    kept.folder = openRunFolder(prepared, startedAt, shell);
    return kept.folder && openJournal(kept.folder, { ...prepared, files: prepared, startedAt, shell });
  }).finally(offer.close);
  const concluded = concludeFromEvents(experiment, bench, run, events);
  const { folder } = kept;
  if (folder === null) return { concluded, folder, leftovers };
  for (const event of events) folder.addEvent(event);
  const source = { kind: "experiment" } as const;
  const stored = storeRun({ folder, concluded, files: prepared, source, seed, startedAt, shell });
  return { concluded, folder: stored, leftovers };
}

/** Checks for a terminal before the run starts, if a person has to pull these cables. @throws {UserError} */
export function requirePerson(cables: readonly string[]): void {
  if (cables.length === 0 || (process.stdin.isTTY && process.stderr.isTTY)) return;
  throw new UserError(
    `This experiment may ask a person to pull ${listed(cables)} (cutter: hand), which needs a terminal. ` +
      "Run it with standard input and standard error on a terminal, or give these cables another cutter.",
  );
}

/** Runs the experiment to its end, or until Ctrl-C. Cleans up the bench in any case. */
async function runWithProgress(
  prepared: RealTimeRun,
  shell: Shell,
  { shown, offer }: { readonly shown: ShownRun | null; readonly offer: Offer },
  openJournal: () => Journal | null,
) {
  const { experiment, seed } = prepared;
  const interruption = shell.noteInterruption();
  const bar = createProgressBar(shell.err, experiment.name);
  const screen = {
    isTTY: shell.err.isTerminal,
    write(text: string): void {
      bar.clear();
      shell.err.write(text);
    },
  };
  const atTerminal = personAt(process.stdin, screen, () => interruption.isRequested);
  const atPage = new PagePerson(patient(personMsMax));
  const bench = await startBench(prepared, personAtAny([atTerminal, atPage]), shell, "run");
  const leftovers: string[] = [];
  let page: WatchedRun | null = null;
  let stopWatching = (): void => undefined;
  try {
    if (shown !== null) {
      const { serveRunPage } = await import("../page/live/watched-run.ts");
      page = await serveRunPage(experiment, bench, atPage, shown.place, shell.folder);
      shown.onServed(page.port);
    }
    const panel = new ExperimentCuts(bench, realTime);
    offer.serve(createPanelBench(bench, panel, realTime));
    const outcome = await runInRealTime(experiment, panel.bench, {
      seed,
      time: realTime,
      isInterrupted: () => interruption.isRequested,
      onEvent: (event) => {
        const line = lineOf(event);
        if (shell.err.isTerminal && line !== null) screen.write(`${line}\n`);
      },
      warn: (sentence) => screen.write(`${sentence}\n`),
      progress: (progress) => showProgress(bar, progress, experiment),
      openJournal: () => joined([openJournal(), page?.journal ?? null, panel.journal]),
      endOtherFaults: () => panel.end(),
      watchStalls(nowUs) {
        const { watch, stop } = watchMachine({ runUs: nowUs });
        stopWatching = stop;
        return watch.stalls;
      },
    });
    // The report names a device that failed.
    const isReported = outcome.events.some(({ kind }) => kind === "failed");
    if (outcome.failure !== null && !isReported) leftovers.push(outcome.failure.message);
    return { ...outcome, leftovers };
  } finally {
    stopWatching();
    bar.clear();
    try {
      await page?.close(`The experiment has ended. "${adrift} open latest" shows its verdict.`);
    } finally {
      leftovers.push(...(await bench.close()).leftovers);
      for (const leftover of leftovers) shell.err.write(`${leftover}\n`);
    }
  }
}

/** A journal that passes everything on to others. */
function joined(journals: readonly (Journal | null)[]): Journal {
  const all = journals.filter((journal) => journal !== null);
  return {
    addOperation(event, lateUs) {
      for (const journal of all) journal.addOperation(event, lateUs);
    },
    addEvent(event) {
      for (const journal of all) journal.addEvent(event);
    },
    close() {
      for (const journal of all) journal.close();
    },
  };
}

function showProgress(bar: ProgressBar, progress: Progress, { durationUs }: Experiment): void {
  if (progress.kind === "starting") {
    bar.show(null, "waiting for the first leader");
    return;
  }
  const { scheduleUs } = progress;
  const awaited = progress.kind === "waiting" ? waitingWords(progress) : targetWords(progress.waitedUs);
  const waits = awaited === null ? "" : `, waiting for ${awaited}`;
  bar.show(scheduleUs / durationUs, `${seconds(scheduleUs)} of ${seconds(durationUs)}${waits}`);
}

function waitingWords({ hardware, forUs }: Extract<Progress, { readonly kind: "waiting" }>): string {
  if (hardware !== null) return `${awaitedWords(hardware)} (${Math.floor(forUs / 1_000_000)} s)`;
  return `you (${count(Math.ceil((patient(personMsMax) - forUs / 1_000) / 60_000), "minute")} left)`;
}

function targetWords(waitedUs: number | null): string | null {
  return waitedUs === null ? null : `the target of a fault (${Math.floor(waitedUs / 1_000_000)} s)`;
}

function lineOf(event: AnnouncedEvent): string | null {
  if (event.kind === "target") return `${seconds(event.atUs).padStart(8)}  ${capitalized(targetSentence(event))}`;
  return event.kind === "link" ? linkLine(event) : stepLine(event);
}

/** A step as one line of text; `null` for the single cuts of a flapping cable. */
function stepLine({ atUs, step, fault, targets }: StepEvent): string | null {
  if (step === "turn" || targets.length === 0) return null;
  const sentence = step === "begin" ? faultSentence(fault, targets) : healSentence(fault, targets);
  return `${seconds(atUs).padStart(8)}  ${capitalized(sentence)}`;
}

/** Reports only the link change. Whether a person or the experiment caused it is not known until the run ends. */
function linkLine({ atUs, cable, up, byPanel }: LinkEvent): string {
  if (byPanel) return `${seconds(atUs).padStart(8)}  The panel ${up ? "heals" : "cuts"} cable ${cable}.`;
  return `${seconds(atUs).padStart(8)}  The port of cable ${cable} ${up ? "is up again" : "is down"}.`;
}

/** Loaded on demand, since each kind of bench needs other packages. */
const kinds = {
  local: () => import("../bench/local/open.ts"),
  netns: () => import("../bench/netns/open.ts"),
  async qemu() {
    const { openQemuBench } = await import("../bench/qemu/open.ts");
    const { writeEmulatedCard: writeCard } = await import("../bench/setup/cards/emulated-card.ts");
    return { openBench: (settings: BenchSettings) => openQemuBench({ ...settings, writeCard }) };
  },
  rack: () => import("../bench/rack/open.ts"),
} satisfies { readonly [Kind in RealKind]: unknown };

/** Starts a bench of any kind. @throws {BenchFailure} if it does not start. */
export async function startBench(
  { kind, experiment, bench, benchFile }: Pick<RealTimeRun, "kind" | "experiment" | "bench" | "benchFile">,
  person: Person,
  shell: Shell,
  purpose: "run" | "session" = "session",
): Promise<ExperimentBench> {
  const { openBench } = await kinds[kind]();
  return openBench({
    bench,
    folder: dirname(resolve(shell.folder, benchFile.name)),
    raft: { ...bench.raft, ...experiment.raft },
    protocols: experiment.workload.protocols ?? {},
    cutsPower: experiment.faults.some(({ fault }) => fault.kind === "power-cut"),
    person,
    run: randomBytes(6).toString("hex"),
    log: (sentence) => shell.err.write(`${sentence}\n`),
    isInterrupted: () => shell.noteInterruption().isRequested,
    // A script should fail at once, while a person can see the reason and decide.
    ...(purpose === "run" && { bootWithinUs: shell.err.isTerminal ? patient(firstBootUsMax) : 0 }),
  });
}

/** The first boot of a card may include the download of Node. */
const firstBootUsMax = 600_000_000;
