/** Stores runs on every kind of bench: creates the folder before a run begins, and fills it when the run has ended. */

import { basename, join } from "node:path";
import { messageOf } from "../../device/errors.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { TextFile } from "../base/built-in.ts";
import type { Shell } from "../base/shell.ts";
import { version } from "../base/version.ts";
import { Chronicler } from "../experiment/analysis/chronicler.ts";
import { type ConcludedRun, concludeRun } from "../experiment/analysis/conclude.ts";
import type { Experiment } from "../experiment/model.ts";
import { renderReport } from "../experiment/report/html.ts";
import { verdictDocument } from "../experiment/report/verdict-document.ts";
import type { RealRun, RunRecord, RunResult, RunSource } from "../experiment/run-result.ts";
import { services } from "../experiment/services/services.ts";
import { type RunBeginning, type RunContent, RunFolder, type RunJournal } from "./run-folder.ts";
import { noOutcome } from "./stored-run.ts";

/** A run that has ended, and its folder; `null` if it could not be stored. */
export type FinishedRun<Run extends RunResult = RunResult> = {
  readonly concluded: ConcludedRun<Run>;
  readonly folder: string | null;
};

/** The files that describe a run. */
export type RunInputs = { readonly experimentFile: TextFile; readonly benchFile: TextFile };

/** Creates the folder of a run of an experiment, as `openFolder` does. */
export function openRunFolder(
  { experiment, experimentFile, benchFile }: RunInputs & { readonly experiment: Experiment },
  startedAt: Date,
  shell: Shell,
): RunFolder | null {
  return openFolder({ name: experiment.name, startedAt, bench: benchFile, experiment: experimentFile }, shell);
}

/** Stores a run of an experiment, as `finishFolder` does. */
export function storeRun(ending: RunEnding): string | null {
  const { folder, concluded, shell } = ending;
  const record = recordOf(ending);
  const report = renderReport(concluded, record, basename(folder.path));
  return finishFolder(folder, shell, {
    record,
    history: concluded.run.history,
    verdict: verdictDocument(concluded),
    report,
  });
}

/** Creates the folder of a run of any kind. If that fails, prints the reason and returns `null`. */
export function openFolder(beginning: Omit<RunBeginning, "runs">, shell: Shell): RunFolder | null {
  try {
    return new RunFolder({ ...beginning, runs: join(shell.folder, "runs") });
  } catch (error) {
    return reportNotStored(error, shell);
  }
}

/** Stores a run that has ended, and returns the path of its folder. If that fails, prints the reason and returns `null`. */
export function finishFolder(folder: RunFolder | null, shell: Pick<Shell, "err">, content: RunContent): string | null {
  try {
    folder?.finish(content);
    return folder?.path ?? null;
  } catch (error) {
    return reportNotStored(error, shell);
  }
}

/** The last fields of every `run.json`. */
export function originOf(startedAt: Date, { commandLine }: Pick<Shell, "commandLine">) {
  return { startedAt: startedAt.toISOString(), commandLine, versions: { adrift: version, node: process.version } };
}

function reportNotStored(error: unknown, { err }: Pick<Shell, "err">): null {
  err.write(`This run is not stored: ${messageOf(error)}\n`);
  return null;
}

/**
 * Opens the journal of a run in real time. If this process is killed, the folder has the verdict `unknown`. Returns `null` if the
 * journal cannot be written.
 */
export function openJournal(
  folder: RunFolder,
  { kind, experiment, bench, seed, startedAt, files, shell }: RunStart,
): RunJournal | null {
  const run: RealRun = { ...noOutcome, kind, seed, durationUs: 0, history: [], interrupted: true };
  const concluded = concludeRun(experiment, bench, run, new Chronicler(bench, services));
  const record = recordOf({ folder, concluded, files, source: { kind: "experiment" }, seed, startedAt, shell });
  try {
    return folder.openJournal({ record, verdict: verdictDocument(concluded) });
  } catch {
    // The run is stored at its end, which reports the error if it persists.
    return null;
  }
}

type RunStart = {
  readonly kind: RealRun["kind"];
  readonly experiment: Experiment;
  readonly bench: Bench;
} & Pick<RunEnding, "files" | "seed" | "startedAt" | "shell">;

type RunEnding = {
  readonly folder: RunFolder;
  readonly concluded: ConcludedRun;
  readonly files: RunInputs;
  /** What is needed, besides the seed, to repeat a simulated run. */
  readonly source: RunSource;
  readonly seed: number;
  readonly startedAt: Date;
  readonly shell: Pick<Shell, "commandLine" | "err">;
};

/** The lowest label that covers a run's content. */
export function formatOf({ experiment, bench, run, chronicle }: ConcludedRun): RunRecord["format"] {
  if (chronicle.boardEvents.some(({ event }) => event.type === "transfer" && event.reason !== undefined)) return 7;
  if (chronicle.underVoltages.length > 0) return 6;
  const hasNewSetting = "allowNetwork" in bench || "paper" in experiment.raft;
  return hasNewSetting || "clientsOnBoards" in run || chronicle.targetWaits.length > 0 ? 4 : 1;
}

function recordOf({ concluded, files, source, seed, startedAt, shell }: RunEnding): RunRecord {
  const { experiment, bench, run } = concluded;
  const record = {
    format: formatOf(concluded),
    experiment: experiment.name,
    bench: bench.name,
    experimentFile: basename(files.experimentFile.name),
    benchFile: basename(files.benchFile.name),
    seed,
    ...(experiment.raft.replication === undefined ? {} : { replication: experiment.raft.replication }),
    interrupted: run.interrupted,
    ...originOf(startedAt, shell),
  } as const;
  if (run.kind !== "simulated") {
    const { history: _, stalls: _stalls, hasLoopDisks: _hasLoopDisks, ...outcome } = run;
    return { ...record, ...outcome, seed };
  }
  const { kind, fingerprint, durationUs: virtualUs, events } = run;
  return { ...record, kind, source, fingerprint, virtualUs, events };
}
