/** Writes the data directory of a new cluster's initial member. */

import { formatOfIdentity, identityFormat } from "../cluster-identity.ts";
import { contentLabels } from "../machine/labels.ts";
import { simpleConfiguration } from "../raft/index.ts";
import { bootFile, encodeBootRecord } from "../storage/boot-record.ts";
import { removeFiles } from "../storage/files.ts";
import type { Disk } from "../storage/index.ts";
import { encodeNewSegment, segmentFile } from "../storage/segment.ts";
import { SnapshotWriter } from "../storage/snapshot-writer.ts";
import { type Task, wait } from "../storage/task.ts";
import { type Backup, type DirectoryDisks, type NewCluster, partsOf } from "./backup.ts";
import { writeReplicas } from "./event-log-records.ts";
import { formatOfRenewals } from "./event-log-state.ts";

/**
 * Replaces all files of a data directory with `state`, the result of `renew`. After an interruption the directory opens as empty.
 * The caller sets former data aside first, and never writes a directory again for an initial member that has run.
 */
export function* writeDirectory(
  { log, records }: DirectoryDisks,
  board: string,
  next: NewCluster,
  state: Backup,
): Task<void> {
  const { cluster, founding, lineage, index, term, founders } = next;
  const owner = { cluster, board, member: board };
  yield* wait((done) => log.replace(bootFile, encodeBootRecord(owner, "formatting"), done));
  yield* erase(log);
  if (records !== null) {
    yield* erase(records);
    yield* writeReplicas(records, board, founding, state);
  }
  const writer = new SnapshotWriter(log, { index, term, configuration: simpleConfiguration(founders) }, 1, founding);
  for (const part of partsOf(state.machines)) yield* wait((done) => writer.write(part, done));
  const header = {
    owner,
    hardState: { term, votedFor: null },
    lastIndex: index,
    lastTerm: term,
    founding: { id: founding, lineage },
  };
  const label = Math.max(labelOf(state), formatOfIdentity(header.founding));
  yield* wait((done) => log.replace(segmentFile(1), encodeNewSegment(header, 1), done));
  yield* wait((done) => log.replace(bootFile, encodeBootRecord(owner, "formatted", label), done));
}

/** The format that this many initial members must read to open what `renew` makes of a backup. */
export function labelAfterRenewal(backup: Backup, memberCount: number): number {
  return Math.max(labelOf(backup), formatOfRenewals(backup, memberCount));
}

/** The format that a board must read to open a data directory with this state. */
function labelOf({ machines }: Backup): number {
  return Math.max(identityFormat, contentLabels.ofSnapshot(machines.snapshot(1).next().value?.data ?? ""));
}

function* erase(disk: Disk): Task<void> {
  const files = (yield* wait<readonly string[]>((done) => disk.list(done))).filter((file) => file !== bootFile);
  yield* wait((done) => removeFiles(disk, files, done));
}
