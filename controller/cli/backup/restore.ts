/** `adrift restore`: founds a new cluster from a backup's file, or from copies of data folders. */

import { statSync } from "node:fs";
import { resolve } from "node:path";
import { type Backup, backupOfCards } from "../../../device/backup/index.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { grouped } from "../../base/words.ts";
import { emptyMachines, readBackupFile } from "../../setup/backup/backup-file.ts";
import { choose, readCopies } from "./cards.ts";
import { findSite, type RestoreOptions } from "./find-site.ts";
import { completeUnfinished, foundCluster } from "./founding.ts";

/** Verifies the whole backup before it changes anything. */
export async function restore(shell: Shell, paths: readonly string[], options: RestoreOptions): Promise<ExitStatus> {
  const first = resolve(shell.folder, paths[0] ?? "");
  const isFile = paths.length === 1 && statSync(first, { throwIfNoEntry: false })?.isDirectory() === false;
  const ofFile = isFile ? readBackupFile(first) : null;
  const site = await findSite(shell.folder, options);
  try {
    const call = { shell, site, options };
    // The folders are read afterwards, since they may be the boards' own.
    await completeUnfinished(call);
    const backup = ofFile ?? (await readFolders(shell, paths, options.from));
    const { cluster, index, timeMs } = backup.origin;
    const moment = `entry ${grouped(index)}${timeMs === 0 ? "" : ` (${new Date(timeMs).toUTCString()})`}`;
    shell.out.write(`The backup holds ${cluster} up to ${moment}. The new cluster lacks all later writes.\n`);
    await foundCluster(call, backup, site.absent.length === 0 ? new Map() : await site.statuses());
    return exitStatus.done;
  } finally {
    await site.close();
  }
}

async function readFolders(shell: Shell, paths: readonly string[], from: string | undefined): Promise<Backup> {
  const { best, cards } = choose(shell, await readCopies(shell.folder, paths), from);
  return await finishTask(backupOfCards(best, cards, emptyMachines()));
}
