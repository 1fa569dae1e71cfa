/** The event log's records: verified, and written to an initial member's disk. */

import { batchesIn, hasValidChecksum } from "../partitions/batch/index.ts";
import { encodeCheckpoint, type SavedMark } from "../partitions/log/checkpoint.ts";
import { type Logs, openLogs } from "../partitions/log/index.ts";
import { withIdentity } from "../partitions/log/log-disk.ts";
import { checkpointFile } from "../partitions/log/names.ts";
import { type Done, type SegmentDisk, success } from "../storage/disk.ts";
import { encodeOwner, ownerFile } from "../storage/owner-file.ts";
import { DiskFailure, type Task, wait } from "../storage/task.ts";
import type { Backup, Records } from "./backup.ts";
import { partitionsOf } from "./event-log-state.ts";

/** The folder of the partitions in a data folder. */
export const recordsFolder = "kafka";

/** Verifies batches, and returns their end offset. @throws {DiskFailure} if they are damaged */
export function endOf({ log, startOffset, batches }: Records): number {
  const all = [...batchesIn(batches)].filter(({ bytes }) => hasValidChecksum(bytes));
  if (all.reduce((sum, { bytes }) => sum + bytes.length, 0) < batches.length) throw failure(log, "has a damaged batch");
  const last = all.at(-1)?.header;
  return last === undefined ? startOffset : last.lastOffset + 1;
}

/** Writes the replicas of a board to an empty disk, whose id becomes that of the cluster. */
export function* writeReplicas(disk: SegmentDisk, board: string, founding: string, state: Backup): Task<void> {
  const own = new Set(partitionsOf(state.machines).flatMap(({ log, boards }) => (boards.includes(board) ? [log] : [])));
  const flushing: Done<null>[] = [];
  const tied = withIdentity(disk, () => founding);
  const logs = yield* wait<Logs>((done) =>
    openLogs(
      tied,
      {
        onChange: (log) => log.durableOffset === log.endOffset && flushing.pop()?.(success),
        onError: (_log, error) => flushing.pop()?.({ ok: false, error }),
      },
      done,
    ),
  );
  yield* state.readRecords(function* ({ log: name, startOffset, batches }) {
    if (!own.has(name)) return;
    const log = logs.log(name);
    const all = [...batchesIn(batches)];
    // The start may lie inside the first batch.
    const baseOffset = Math.min(startOffset, all[0]?.header.baseOffset ?? startOffset);
    if (baseOffset > log.endOffset) yield* wait((done) => log.reset(baseOffset, done));
    if (all.some(({ bytes }) => log.append(bytes) !== null)) throw failure(name, "has batches out of order");
    if (all.length > 0) {
      yield* wait((done) => {
        flushing.push(done);
        logs.flush();
      });
    }
    if (startOffset > log.startOffset) yield* wait((done) => log.deleteBefore(startOffset, done));
  });
  // All records count as committed, even before enough replicas are in sync.
  const marks = new Map<string, SavedMark[]>();
  for (const { name, endOffset, lastEpoch } of logs.all.values()) {
    if (lastEpoch !== -1) marks.set(name, [[endOffset, lastEpoch, 0]]);
  }
  yield* wait((done) => disk.replace(checkpointFile, encodeCheckpoint(tied, marks), done));
  yield* wait((done) => disk.replace(ownerFile, encodeOwner(board, founding), done));
}

function failure(log: string, problem: string): DiskFailure {
  return new DiskFailure({ kind: "failed", message: `The copy of partition ${log} ${problem}. Use another copy.` });
}
