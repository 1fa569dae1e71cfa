/**
 * Cleans up after benches whose process and cleanup process were both killed: a folder is left, and paused boards, which
 * could not notice the end. The next bench of the same user does this.
 */

import { mkdtempSync } from "node:fs";
import { lstat, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as z from "zod/mini";
import { isAlive, type ProcessIdentity } from "../../../device/board/disk/process-identity.ts";
import { platform } from "../../../device/board/platform.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";

/** The prefix of the temporary folders of benches. */
const runFolderPrefix = "adrift-";

/** The file in such a folder that lists the bench's processes. The cleanup process writes it. */
export function recordIn(runFolder: string): string {
  return join(runFolder, "processes.json");
}

const identity = z.object({
  pid: z.int().check(z.positive()),
  start: z.nullable(z.object({ ticks: z.string(), machineStart: z.string() })),
});
const record = z.object({ owner: identity, processes: z.array(identity) });

/** Creates the temporary folder of a bench, and cleans up after dead benches. */
export async function createRunFolder(cleanup: CleanupProcess): Promise<string> {
  await sweepStaleBenches(tmpdir());
  const folder = mkdtempSync(join(tmpdir(), runFolderPrefix));
  cleanup.remove(folder);
  cleanup.record(recordIn(folder));
  return folder;
}

/** Removes the folders of this user's dead benches, and kills their remaining processes. */
export async function sweepStaleBenches(parent: string): Promise<void> {
  // A new bench can start even if an old one cannot be removed.
  for (const folder of await staleBenches(parent)) await sweep(folder).catch(() => undefined);
}

/** Lists the folders of this user's dead benches. */
export async function staleBenches(parent: string): Promise<readonly string[]> {
  const folders = (await readdir(parent))
    .filter((name) => name.startsWith(runFolderPrefix))
    .map((name) => join(parent, name));
  const left = await Promise.all(folders.map((folder) => processesLeft(folder).catch(() => null)));
  return folders.filter((_, index) => (left[index] ?? null) !== null);
}

async function sweep(folder: string): Promise<void> {
  const processes = await processesLeft(folder);
  for (const each of processes ?? []) if (await isSurelyAlive(each)) process.kill(each.pid, "SIGKILL");
  await rm(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 50 });
}

/** The remaining processes of a dead bench; `null` if it is alive, or another user's. @throws if it is not a bench */
async function processesLeft(folder: string): Promise<readonly ProcessIdentity[] | null> {
  // The folder is in /tmp, where another user could create one that lists this user's processes.
  if (!platform.isOwn(await lstat(folder))) return null;
  const found = record.parse(JSON.parse(await readFile(recordIn(folder), "utf8")));
  return (await isAlive(found.owner)) ? null : found.processes;
}

/** Whether a process still runs, and its id was not reused. */
async function isSurelyAlive(process: ProcessIdentity): Promise<boolean> {
  return process.start !== null && (await isAlive(process));
}
