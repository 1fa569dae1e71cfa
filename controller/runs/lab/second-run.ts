/** Detects runs of a lab's experiment on a real bench, so that the lab can compare them. */

import { statSync } from "node:fs";
import { join } from "node:path";
import { parseBench } from "../../../hardware/bench.ts";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import { UserError } from "../../base/shell.ts";
import { gapOf } from "../../course/labs/03-cut-the-leaders-cable/gap.ts";
import type { SecondRun } from "../../course/labs/03-cut-the-leaders-cable/learners-experiment.ts";
import { realRunsFile } from "../../course/labs/20-the-real-thing/real-servers.ts";
import { secondRunFile } from "../../course/script/experiment-bundle.ts";
import type { Workspace } from "../../course/workspace.ts";
import { concludeFromEvents } from "../../experiment/analysis/whole-run.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import type { RunEvent } from "../../experiment/run-result.ts";
import { runFiles } from "../run-files.ts";
import { findRunFolder, parseLines, readRunFolder } from "../stored-run.ts";
import { findRealRuns } from "./real-runs.ts";

/**
 * Returns a function that checks the latest run. If that is a run of the lab's experiment, the function stores its gap
 * in the learner's folder; in a lab with real servers, their runs. Call it often: it reads only what has changed.
 *
 * @param folder The folder that contains `runs/`.
 */
export function createRunWatch(workspace: Workspace, folder: string): () => void {
  let seenMs = 0;
  return () => {
    try {
      const record = join(findRunFolder("latest", folder), runFiles.record);
      const changedMs = statSync(record, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      if (changedMs === seenMs) return;
      seenMs = changedMs;
      if (workspace.hasAdapters) keepRealRuns(workspace, folder);
      else keepGap(workspace, folder);
    } catch (error) {
      // There may be no run yet.
      if (!(error instanceof UserError)) throw error;
    }
  };
}

function keepRealRuns(workspace: Workspace, folder: string): void {
  const runs = findRealRuns(folder);
  if (runs.length > 0) workspace.store(realRunsFile, runs);
}

function keepGap(workspace: Workspace, folder: string): void {
  const kept = readRunFolder("latest", folder);
  if (kept.kind !== "experiment") return;
  const { record, experiment: file } = kept;
  // A run in real time counts as interrupted until it has ended.
  if (record.kind === "simulated" || record.interrupted || file.text !== workspace.source) return;
  const bench = parseBench(kept.bench.text, kept.bench.name, kept.bench);
  const run = { ...record, history: parseLines<HistoryEvent>(kept, "history") };
  const events = parseLines<RunEvent>(kept, "events");
  const gap = gapOf(concludeFromEvents(parseExperiment(file.text, file.name, file), bench, run, events));
  if (gap !== null) workspace.store(secondRunFile, { text: file.text, kind: record.kind, gap } satisfies SecondRun);
}
