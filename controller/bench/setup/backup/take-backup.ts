/** Writes one verified file with the data of a running cluster. */

import { lstatSync, writeFileSync } from "node:fs";
import type { Backup } from "../../../../device/backup/index.ts";
import { controllerName } from "../../../../device/transport/topics.ts";
import { removePath } from "../../../base/file-system.ts";
import { type Interruption, UserError } from "../../../base/shell.ts";
import { publishNew, unfinishedPath } from "../../../base/whole-file.ts";
import type { RunningCluster } from "../../cluster/access.ts";
import { type ClusterOptions, withClient } from "../../running/find-cluster.ts";
import { readBackupFile } from "./backup-file.ts";
import { download } from "./download.ts";
import type { Copied } from "./event-log-copy.ts";
import { flushFolderOf } from "./folders.ts";

/** `partial`: leave out the records whose boards are unavailable. */
export type BackupSettings = ClusterOptions & {
  readonly partial?: true;
  readonly interruption: Interruption;
  onStart(): void;
};

/** The file's content, and the partitions that a board could not read completely. */
export type TakenBackup = { readonly saved: Backup; readonly damaged: Copied["damaged"] };

/** The file has all values, whatever their ACLs permit. */
const mode = 0o600;

/** A failover may take several times as long as an answer. */
const timeoutsMax = 4;

/** Creates the file. It gets its name only when it is complete and verified. */
export async function takeBackup(target: RunningCluster, path: string, options: BackupSettings): Promise<TakenBackup> {
  const unfinished = unfinishedPath(path);
  const settings = {
    cluster: target.cluster,
    path: unfinished,
    patienceMs: timeoutsMax * options.timeout,
    isPartial: options.partial === true,
    interruption: options.interruption,
  };
  try {
    removePath(unfinished);
    writeFileSync(unfinished, "", { mode, flag: "wx" });
    options.onStart();
    // On a slow link, early repetitions would only add to the queue.
    const connection = { name: controllerName, retryAfterMs: options.timeout / 3 };
    const damaged = await withClient(target, options, (client) => download({ ...settings, client }), connection);
    const saved = readBackupFile(unfinished);
    requireFree(path);
    publishNew(unfinished, path, mode);
    await flushFolderOf(path);
    return { saved, damaged };
  } finally {
    removePath(unfinished);
  }
}

/** @throws {UserError} if anything has this name */
export function requireFree(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return;
  throw new UserError(`${path} exists, and a backup never replaces anything. Choose another name.`);
}
