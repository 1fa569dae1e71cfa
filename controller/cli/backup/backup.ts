/** `adrift backup`: writes one verified file with the data of a running cluster. */

import { existsSync, lstatSync, statSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { type Backup, partitionsOf } from "../../../device/backup/index.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { BenchFailure } from "../../base/bench.ts";
import { removePath } from "../../base/file-system.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { publishNew, unfinishedPath } from "../../base/whole-file.ts";
import { count, grouped } from "../../base/words.ts";
import { readBackupFile } from "../../bench/setup/backup/backup-file.ts";
import { download } from "../../bench/setup/backup/download.ts";
import { flushFolderOf } from "../../bench/setup/backup/folders.ts";
import { missingPartitions, missingText } from "../../bench/setup/restore/plan-text.ts";
import { findCluster, withClient } from "../../bench/running/find-cluster.ts";
import type { ClientOptions } from "../client/options.ts";

/** The options of the command line. */
export type BackupOptions = ClientOptions & { readonly partial?: true };

/** The file has all values, whatever their ACLs permit. */
const mode = 0o600;
/** A failover may take several times as long as an answer. */
const timeoutsMax = 4;

/** Creates the file. It gets its name only when it is complete and verified. */
export async function backup(shell: Shell, file: string, options: BackupOptions): Promise<ExitStatus> {
  const path = resolve(shell.folder, file);
  requireFree(path);
  if (!existsSync(dirname(path))) throw new UserError(`There is no folder ${dirname(path)}. Create it first.`);
  if ((options.as ?? controllerName) !== controllerName)
    throw new UserError(`Only the key of ${controllerName} may take a backup. Leave out --as.`);
  const target = await findCluster(shell.folder, options);
  const { cluster } = target;
  const unfinished = unfinishedPath(path);
  const settings = {
    cluster,
    path: unfinished,
    patienceMs: timeoutsMax * options.timeout,
    isPartial: options.partial === true,
    interruption: shell.noteInterruption(),
  };
  try {
    removePath(unfinished);
    writeFileSync(unfinished, "", { mode, flag: "wx" });
    if (!options.json) shell.err.write(`Copying the state of ${cluster}, then its records, to ${file} …\n`);
    // On a slow link, early repetitions would only add to the queue.
    const connection = { name: controllerName, retryAfterMs: options.timeout / 3 };
    const damaged = await withClient(target, options, (client) => download({ ...settings, client }), connection);
    const saved = readBackupFile(unfinished);
    requireFree(path);
    publishNew(unfinished, path, mode);
    await flushFolderOf(path);
    const [{ index }, bytes, partitions] = [saved.origin, statSync(path).size, saved.ends.size];
    const content = `${cluster} up to entry ${grouped(index)}, ${count(partitions, "partition")}, ${count(bytes, "byte")}`;
    const problems = { missing: missingPartitions(saved), lost: lostOffsets(saved), damaged };
    const json = JSON.stringify({ file: path, cluster, index, bytes, partitions, ...problems });
    const lines = [
      `${file}: ${content}, verified.`,
      ...damaged.map(({ board, partition }) => `${board} cannot read all of ${partition}. Check its card or disk.`),
      ...missingText(saved),
    ];
    shell.out.write(`${options.json ? json : lines.join("\n")}\n`);
    return exitStatus.done;
  } catch (error) {
    throw error instanceof BenchFailure ? new BenchFailure(`${error.message}\n${file} was not written.`) : error;
  } finally {
    removePath(unfinished);
  }
}

function lostOffsets({ machines, losses }: Backup): readonly object[] {
  const titles = new Map(partitionsOf(machines).map(({ log, title }) => [log, title]));
  return losses.map(({ log, ...offsets }) => ({ partition: titles.get(log), ...offsets }));
}

function requireFree(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
  throw new UserError(`${path} exists, and a backup never replaces anything. Choose another name.`);
}
