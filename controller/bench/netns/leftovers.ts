/**
 * Cleans up after netns benches whose process and cleanup processes were all killed. The names of the namespaces contain the
 * process, so no further record is needed.
 */

import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { isAlive, thisProcess } from "../../../device/board/disk/process-identity.ts";
import { BenchFailure } from "../../base/bench.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { namespaceFolder, namespacePrefix, parseNamespace, type RunId } from "./names.ts";

/** The run id of this process. */
export async function thisRun(): Promise<RunId> {
  const { pid, start } = await thisProcess();
  if (start === null) throw new BenchFailure("/proc does not contain the start time of this process: is it mounted?");
  return { pid, startTicks: start.ticks };
}

/** The names of namespaces whose run has died. @throws {Error} if they cannot be listed */
export async function netnsLeftovers(): Promise<readonly string[]> {
  const names = existsSync(namespaceFolder) ? await readdir(namespaceFolder) : [];
  const { start } = await thisProcess();
  const left: string[] = [];
  for (const name of names) {
    const run = parseNamespace(name)?.run;
    if (run === undefined || start === null) continue;
    if (!(await isAlive({ pid: run.pid, start: { ...start, ticks: run.startTicks } }))) left.push(name);
  }
  return left.toSorted();
}

/** Removes these namespaces, and kills the processes in them. */
export async function sweepNetnsLeftovers(): Promise<void> {
  const runs = (await netnsLeftovers().catch(() => [])).flatMap((name) => parseNamespace(name)?.run ?? []);
  if (runs.length === 0) return;
  const cleanup = new CleanupProcess();
  for (const prefix of new Set(runs.map(namespacePrefix))) cleanup.removeNamespacesOf(prefix);
  await cleanup.release();
}
