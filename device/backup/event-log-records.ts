/** The event log's records: read from the best replicas on stopped cards, and written to a founder's card. */

import { joinBytes } from "../bytes.ts";
import type { MachineHost } from "../machine/host.ts";
import { batchesIn, hasValidChecksum } from "../partitions/batch/index.ts";
import { encodeCheckpoint, type SavedMark } from "../partitions/log/checkpoint.ts";
import { type Log, type Logs, openLogs, type Read } from "../partitions/log/index.ts";
import { withFounding } from "../partitions/log/log-disk.ts";
import { checkpointFile } from "../partitions/log/names.ts";
import { type Done, type SegmentDisk, success } from "../storage/disk.ts";
import { encodeOwner, ownerFile } from "../storage/owner-file.ts";
import { DiskFailure, type Task, wait } from "../storage/task.ts";
import { type Backup, partBytes, type Records } from "./backup.ts";
import { partitionsOf } from "./event-log-state.ts";
import { readOnly } from "./read-only.ts";

/** The folder of the partitions in a data folder. */
export const recordsFolder = "kafka";

type Holder = { readonly board: string; readonly disk: SegmentDisk; readonly founding: string | null };

/** Where some records end. The epoch is -1 without a batch. */
type End = { readonly endOffset: number; readonly lastEpoch: number };

/** Verifies all replicas, and chooses for each partition the one whose intact part is the most up to date. */
export function* readBestReplicas(
  machines: MachineHost,
  holders: readonly Holder[],
): Task<Pick<Backup, "ends" | "readRecords">> {
  const best = new Map<string, End & { readonly log: Log }>();
  for (const { board, disk, founding } of holders) {
    const logs = yield* wait<Logs>((done) => openLogs(readOnly(disk), { founding: () => founding }, done));
    for (const { log: name, boards } of partitionsOf(machines)) {
      // A replica without records has no files.
      if (!logs.all.has(name) && !boards.includes(board)) continue;
      const log = logs.log(name);
      const replica = { log, ...(yield* readIntact(log)) };
      const isLost = replica.lastEpoch === -1 && (log.damage?.kind === "lost" || replica.endOffset < log.endOffset);
      const rival = best.get(name);
      if (!isLost && (rival === undefined || isBetter(replica, rival))) best.set(name, replica);
    }
  }
  return {
    ends: new Map(Array.from(best, ([name, { endOffset }]) => [name, endOffset])),
    *readRecords(visit) {
      for (const { log, endOffset } of best.values()) {
        if ((yield* readIntact(log, visit)).endOffset < endOffset) throw failure(log.name, "can no longer be read");
      }
    },
  };
}

/** Reads the next batches from `offset` on, or from the log's start if that is later; `null` if they are unreadable. */
export function* readFrom(log: Log, offset: number): Task<Records | null> {
  const { name, startOffset, endOffset } = log;
  const read = yield* wait<Read>((done) =>
    log.read(Math.max(offset, startOffset), endOffset, partBytes, (value) => done({ ok: true, value })),
  );
  return read.kind === "batches" ? { log: name, startOffset, batches: joinBytes(read.batches) } : null;
}

/** Verifies batches, and returns their end. @throws {DiskFailure} if they are damaged */
export function endOf({ log, startOffset, batches }: Records): End {
  const all = [...batchesIn(batches)].filter(({ bytes }) => hasValidChecksum(bytes));
  if (all.reduce((sum, { bytes }) => sum + bytes.length, 0) < batches.length) throw failure(log, "has a damaged batch");
  const last = all.at(-1)?.header;
  return { endOffset: last === undefined ? startOffset : last.lastOffset + 1, lastEpoch: last?.leaderEpoch ?? -1 };
}

/** Writes the replicas of a board to an empty disk, whose id becomes that of the founding. */
export function* writeReplicas(disk: SegmentDisk, board: string, founding: string, state: Backup): Task<void> {
  const own = new Set(partitionsOf(state.machines).flatMap(({ log, boards }) => (boards.includes(board) ? [log] : [])));
  const flushing: Done<null>[] = [];
  const tied = withFounding(disk, () => founding);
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

/** Reads a log up to its end, or to its first damage. */
function* readIntact(log: Log, visit?: (records: Records) => Task<void>): Task<End> {
  let end: End = { endOffset: log.startOffset, lastEpoch: -1 };
  do {
    const records = yield* readFrom(log, end.endOffset);
    if (records !== null && visit !== undefined) yield* visit(records);
    if (records === null || records.batches.length === 0) break;
    end = endOf(records);
  } while (end.endOffset < log.endOffset);
  return end;
}

function isBetter(one: End & { readonly log: Log }, other: End & { readonly log: Log }): boolean {
  const epochs = one.lastEpoch === -1 || other.lastEpoch === -1 ? 0 : one.lastEpoch - other.lastEpoch;
  const intactness = Number(other.log.damage?.kind === "lost") - Number(one.log.damage?.kind === "lost");
  return (epochs || one.endOffset - other.endOffset || intactness || one.log.startOffset - other.log.startOffset) > 0;
}

function failure(log: string, problem: string): DiskFailure {
  return new DiskFailure({ kind: "failed", message: `The copy of partition ${log} ${problem}. Use another copy.` });
}
