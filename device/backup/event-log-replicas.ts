/** Reads the event log's records from the disks of stopped boards, without changing them. */

import { joinBytes } from "../bytes.ts";
import { objectOr } from "../json.ts";
import { isTopic } from "../machine/groups/command.ts";
import type { MachineHost } from "../machine/host.ts";
import { readCheckpoint } from "../partitions/log/checkpoint.ts";
import { FrameReader } from "../partitions/log/frames.ts";
import { type LogDisk, withIdentity } from "../partitions/log/log-disk.ts";
import { listKnownFiles } from "../partitions/log/logs.ts";
import { logOf } from "../partitions/log/names.ts";
import { type Extent, surveyLog } from "../partitions/log/survey.ts";
import { nameOf } from "../partitions/replication/replica.ts";
import type { SegmentDisk } from "../storage/disk.ts";
import { ownerFile, readOwner } from "../storage/owner-file.ts";
import { attempt, DiskFailure, type Task } from "../storage/task.ts";
import { type Backup, type Loss, partBytes } from "./backup.ts";
import { type MergedPartition, type MergeRules, mergeReplicas, type ReplicaCopy } from "./event-log-merge.ts";
import { type PlacedPartition, partitionsOf } from "./event-log-state.ts";

type Holder = { readonly board: string; readonly disk: SegmentDisk; readonly founding: string | null };
type Copy = ReplicaCopy & { readonly board: string; readonly disk: LogDisk; readonly log: string };

/** Verifies all replicas, and takes each batch from one on which it is intact. */
export function* readReplicas(
  machines: MachineHost,
  holders: readonly Holder[],
  rules: MergeRules,
): Task<Pick<Backup, "ends" | "losses" | "readRecords">> {
  const partitions = partitionsOf(machines);
  const all: Copy[] = [];
  for (const holder of holders) all.push(...(yield* surveyDisk(holder, partitions)));
  const copies = Map.groupBy(all, ({ log }) => log);
  const consumed = consumedOffsets(machines);
  const merged = new Map<string, MergedPartition<Copy>>();
  const losses: Loss[] = [];
  for (const { log } of partitions) {
    const partition = mergeReplicas(copies.get(log) ?? [], consumed.get(log) ?? 0, rules);
    if (copies.has(log)) merged.set(log, partition);
    for (const range of rules.reportedLosses(partition.losses)) losses.push({ log, ...range });
  }
  return {
    ends: new Map(Array.from(merged, ([log, { endOffset }]) => [log, endOffset])),
    losses,
    *readRecords(visit) {
      for (const [log, { startOffset, pieces }] of merged) {
        if (pieces.length === 0) yield* visit({ log, startOffset, batches: new Uint8Array(0) });
        for (const piece of pieces)
          yield* readExtent(piece.copy, piece, (batches) => visit({ log, startOffset, batches }));
      }
    },
  };
}

function* surveyDisk(holder: Holder, partitions: readonly PlacedPartition[]): Task<readonly Copy[]> {
  const { board, founding } = holder;
  const disk = withIdentity(holder.disk, () => founding);
  const files = yield* listKnownFiles(disk);
  const checkpoint = yield* readCheckpoint(disk, files);
  const owner = files.includes(ownerFile) ? yield* attempt(readOwner(disk)) : null;
  const diskId = owner?.ok ? owner.value[1] : undefined;
  const filesByLog = Map.groupBy(files, logOf);
  const copies: Copy[] = [];
  for (const { log, completeBoards } of partitions) {
    // The metadata may still describe the board's former disk.
    const isComplete = completeBoards.some((each) => each.name === board && each.disk === diskId);
    // A replica without records has no files.
    if (!filesByLog.has(log) && !isComplete) continue;
    const survey = yield* surveyLog(disk, log, filesByLog.get(log) ?? []);
    const mark = checkpoint.get(log)?.at(-1);
    copies.push({ ...survey, board, disk, log, mark, isComplete });
  }
  return copies;
}

/** The highest offset that any group has committed, by the name of the log. */
function consumedOffsets({ machines }: MachineHost): ReadonlyMap<string, number> {
  const highest = new Map<string, number>();
  for (const item of machines.get("groups")?.snapshot() ?? []) {
    const { topic } = objectOr(item);
    if (!isTopic(topic)) continue;
    for (const [partition, offset] of topic.offsets) {
      const log = nameOf(topic.id, partition);
      highest.set(log, Math.max(highest.get(log) ?? 0, offset));
    }
  }
  return highest;
}

/** Visits the batches that end within the extent's offsets, several at a time. */
function* readExtent({ board, disk }: Copy, extent: Extent, visit: (batches: Uint8Array) => Task<void>): Task<void> {
  const reader = new FrameReader(disk, extent.file, extent.position);
  for (let offset = 0; offset < extent.endOffset;) {
    const batches: Uint8Array[] = [];
    for (const endPosition = reader.position + partBytes; reader.position < endPosition && offset < extent.endOffset;) {
      const batch = yield* reader.next();
      if (batch === null) {
        const message = `${extent.file} of ${board} has changed since it was verified. Repeat the command.`;
        throw new DiskFailure({ kind: "failed", message });
      }
      offset = batch.header.lastOffset + 1;
      if (offset > extent.fromOffset && offset <= extent.endOffset) batches.push(batch.bytes);
    }
    if (batches.length > 0) yield* visit(joinBytes(batches));
  }
}
