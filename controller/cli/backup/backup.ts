/** `adrift backup`: writes one verified file with the data of a running cluster. */

import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { type Backup, partitionsOf } from "../../../device/backup/index.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { count, grouped } from "../../base/words.ts";
import { findCluster } from "../../bench/running/find-cluster.ts";
import { requireFree, takeBackup } from "../../bench/setup/backup/take-backup.ts";
import { missingPartitions, missingText } from "../../bench/setup/restore/plan-text.ts";
import type { ClientOptions } from "../client/options.ts";

/** The options of the command line. */
export type BackupOptions = ClientOptions & { readonly partial?: true };

/** Creates the file, and prints what it holds and lacks. Exits with `failed` if it lacks records that the user has not left out. */
export async function backup(shell: Shell, file: string, options: BackupOptions): Promise<ExitStatus> {
  const path = resolve(shell.folder, file);
  requireFree(path);
  if (!existsSync(dirname(path))) throw new UserError(`There is no folder ${dirname(path)}. Create it first.`);
  if ((options.as ?? controllerName) !== controllerName)
    throw new UserError(`Only the key of ${controllerName} may take a backup. Leave out --as.`);
  const target = await findCluster(shell, options);
  const { cluster } = target;
  const onStart = (): void => {
    if (!options.json) shell.err.write(`Copying the state of ${cluster}, then its records, to ${file} …\n`);
  };
  try {
    const { saved, damaged } = await takeBackup(target, path, {
      ...options,
      interruption: shell.noteInterruption(),
      onStart,
    });
    const [{ index }, bytes, partitions] = [saved.origin, statSync(path).size, saved.ends.size];
    const content = `${cluster} up to entry ${grouped(index)}, ${count(partitions, "partition")}, ${count(bytes, "byte")}`;
    const problems = { missing: missingPartitions(saved), lost: lostOffsets(saved), damaged };
    const json = JSON.stringify({ file: path, cluster, index, bytes, partitions, ...problems });
    const missing = missingText(saved);
    const lines = [
      `${file}: ${content}, ${missing.length === 0 ? "verified" : "incomplete"}.`,
      ...damaged.map(({ board, partition }) => `${board} cannot read all of ${partition}. Check its card or disk.`),
      ...missing,
    ];
    shell.out.write(`${options.json ? json : lines.join("\n")}\n`);
    // `--partial` accepts boards that are away, but must not hide a failing disk from a nightly script.
    if (missing.length === 0 || (options.partial && damaged.length === 0)) return exitStatus.done;
    shell.err.write(`${file} lacks records. Keep it, since it has all others, and keep your earlier backups too.\n`);
    return exitStatus.failed;
  } catch (error) {
    throw error instanceof BenchFailure ? new BenchFailure(`${error.message}\n${file} was not written.`) : error;
  }
}

function lostOffsets({ machines, losses }: Backup): readonly object[] {
  const titles = new Map(partitionsOf(machines).map(({ log, title }) => [log, title]));
  return losses.map(({ log, ...offsets }) => ({ partition: titles.get(log), ...offsets }));
}
