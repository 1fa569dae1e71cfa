/** Finds the learner's runs of real servers, for lab 20. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { orElse } from "../../base/file-system.ts";
import type { RealRun } from "../../course/labs/20-the-real-thing/real-servers.ts";
import { runFiles } from "../run-files.ts";
import { testVerdictSchema } from "../schemas.ts";
import { readJson, readRecord } from "../stored-run.ts";

/** The finished runs of the lab's adapters, the oldest first. @param folder The folder that contains `runs/`. */
export function findRealRuns(folder: string): readonly RealRun[] {
  const runs = join(folder, "runs");
  // The names begin with the time.
  const names = readdirSync(runs).filter((name) => /^\d/.test(name));
  return names.sort().flatMap((name) => orElse(() => realRunIn(join(runs, name)), null) ?? []);
}

/** @throws if the run is unfinished or damaged. */
function realRunIn(path: string): RealRun | null {
  const record = readRecord(path);
  const words = record.kind === "program" ? record.words : [];
  if (!words.some((word) => /(?:sentinel|zookeeper)\.py/.test(word))) return null;
  const { verdict, promises, interrupted } = readJson(path, runFiles.verdict, testVerdictSchema);
  const decisive = promises.find((each) => each.verdict !== "valid") ?? promises[0];
  if (interrupted || decisive === undefined) return null;
  const adapter = words
    .slice(1)
    .map((word) => basename(word))
    .join(" ");
  const text = orElse(() => readFileSync(join(path, runFiles.experiment), "utf8"), null);
  return { adapter, text, verdict, promise: decisive.name, reason: decisive.reason };
}
