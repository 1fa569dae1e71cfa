/** The lines of a backup with records: whole partitions from their leader, or some offsets from any replica. */

import { partBytes } from "../../backup/backup.ts";
import { joinBytes } from "../../bytes.ts";
import type { Gateway } from "../../gateway/gateway.ts";
import { KafkaGateway } from "../../gateway/kafka/gateway.ts";
import { batchesIn } from "../../partitions/batch/index.ts";
import type { Log, Read } from "../../partitions/log/index.ts";
import type { EpochRange } from "../../partitions/log/ranges.ts";
import type { PartitionId } from "../../partitions/partitions.ts";
import { nameOf } from "../../partitions/replication/replica.ts";
import type { Replica } from "../../replica/replica.ts";
import type { RequestedRecords } from "../../transport/envelope.ts";

type Replicas = NonNullable<KafkaGateway["replicas"]>;

/** The next batches of a log, or the offsets that it cannot supply. The next step starts at `endOffset`. */
type Step = {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly batches: Uint8Array;
  readonly unreadable?: EpochRange;
};

/** A transfer of this size begins no further partition, since a failure repeats all of it. */
const sharedBytesMax = 32 * 1_024 * 1_024;
const noBatches = new Uint8Array(0);
const notLeader = "The board does not lead the partition.";

/** Yields the requested lines. Throws if the board cannot supply the first partition, or loses a leadership midway. */
export async function* partitionLines(
  replica: Replica,
  gateways: readonly Gateway[],
  request: RequestedRecords,
): AsyncGenerator<string, void> {
  const replicas = gateways.find((gateway) => gateway instanceof KafkaGateway)?.replicas;
  // With older metadata than the backup's, the board may have been replaced before the backup began.
  const isBehind = request.range === undefined && replica.status.appliedIndex < request.index;
  if (!replicas || isBehind) throw new Error(notLeader);
  let sentBytes = 0;
  for (const at of [request, ...(request.more ?? [])]) {
    if (at !== request && (sentBytes >= sharedBytesMax || ledEpoch(replicas, at) === null)) continue;
    const log = replicas.logs.all.get(nameOf(at.topic, at.partition));
    if (log === undefined) throw new Error(notLeader);
    const steps = request.range ? readRange(log, request.range) : readAsLeader(log, () => ledEpoch(replicas, at));
    for await (const { startOffset, batches, unreadable } of steps) {
      // Only a request with `more` expects gaps.
      if (unreadable !== undefined && request.more === undefined) {
        throw new Error(`The records at offset ${unreadable.fromOffset} cannot be read. Check the board's disk.`);
      }
      sentBytes += batches.length;
      yield JSON.stringify({
        log: log.name,
        startOffset,
        batches: Buffer.from(batches).toString("base64"),
        unreadable,
      });
    }
  }
}

function ledEpoch({ partitions }: Replicas, at: PartitionId): number | null {
  const state = partitions.describe(at);
  return state?.role === "leader" ? state.leaderEpoch : null;
}

/**
 * Reads to the end of the log, since `acks=1` acknowledges records above the high watermark. Damage starts no repair
 * here: that would truncate the log, whose later batches may be the only intact copies.
 */
async function* readAsLeader(log: Log, epochNow: () => number | null): AsyncGenerator<Step, void> {
  const epoch = epochNow();
  let { startOffset: offset, endOffset } = log;
  do {
    // Compaction may remove a record in favour of one beyond the first end.
    if (log.settings.compacts) endOffset = log.endOffset;
    const step = await readStep(log, Math.max(offset, log.startOffset), log.endOffset);
    if (epoch === null || epochNow() !== epoch) throw new Error(notLeader);
    yield step;
    offset = step.endOffset;
  } while (offset < endOffset);
  // A leader without a successor serves what a repair has left. Until new records reuse the offsets, they count as missing.
  const remnant = log.remnants.at(-1);
  if (remnant !== undefined && remnant.epoch >= log.lastEpoch && remnant.endOffset > offset) {
    yield gap(log, { fromOffset: offset, endOffset: remnant.endOffset, epoch: remnant.epoch });
  }
}

/** An offset and a leader epoch identify a batch, so even a diverged replica supplies only the right ones. */
async function* readRange(log: Log, range: EpochRange): AsyncGenerator<Step, void> {
  for (let offset = range.fromOffset; offset < range.endOffset;) {
    const ownEnd = () => (epochAt(log, offset) === range.epoch ? log.endOfEpoch(range.epoch).endOffset : 0);
    const boundOffset = Math.min(range.endOffset, ownEnd());
    const step =
      offset >= log.startOffset && offset < boundOffset
        ? await readStep(log, offset, boundOffset)
        : gap(log, { ...range, fromOffset: offset });
    if (ownEnd() < boundOffset) throw new Error("The log was truncated while it was read.");
    yield step;
    offset = step.endOffset;
  }
}

async function readStep(log: Log, offset: number, boundOffset: number): Promise<Step> {
  const { startOffset } = log;
  const read = await new Promise<Read>((done) => log.read(offset, boundOffset, partBytes, done));
  if (read.kind === "batches") {
    const [last] = batchesIn(read.batches.at(-1) ?? noBatches);
    const endOffset = last === undefined ? boundOffset : last.header.lastOffset + 1;
    return { startOffset, endOffset, batches: joinBytes(read.batches) };
  }
  if (read.kind === "out-of-range" || read.resumeOffset === undefined) {
    throw new Error(`The records at offset ${offset} are being deleted, or the disk is busy.`);
  }
  const epoch = epochAt(log, offset);
  const endOffset = Math.min(read.resumeOffset, boundOffset, log.endOfEpoch(epoch).endOffset);
  return gap(log, { fromOffset: offset, endOffset, epoch });
}

function gap({ startOffset }: Log, unreadable: EpochRange): Step {
  return { startOffset, endOffset: unreadable.endOffset, batches: noBatches, unreadable };
}

/** The offsets before the first batch count as part of its epoch. */
function epochAt(log: Log, offset: number): number {
  const firstOffset = log.endOfEpoch(-1).endOffset;
  return log.epochBelow(Math.max(offset, firstOffset) + 1);
}
