/** The following side of the link to one leader board: one fetch for all partitions that it leads. */

import { type Batch, batchesIn } from "../batch/index.ts";
import type { DivergedPart, Fetch, Fetched, FetchedPart, FetchPart } from "./messages.ts";
import { nameOf, type Replica } from "./replica.ts";
import type { ReplicationRules } from "./rules.ts";
import { tickUs } from "./settings.ts";

/** Follows one board. It lasts for the whole boot, so that its rounds never repeat. */
export class Fetcher {
  /** The replicas whose leader is that board, by name. */
  readonly replicas = new Map<string, Replica>();
  readonly #rules: ReplicationRules;
  #round = 1;
  /** The last fetch, if it belongs to this round. */
  #sent: Fetch | null = null;
  /** When the round began, or was last overdue. */
  #waitingSinceUs = 0;

  constructor(rules: ReplicationRules) {
    this.#rules = rules;
  }

  /** The fetch to send now: for a new round, with new offsets, or as a repetition. Otherwise `null`. */
  next(epoch: number, nowUs: number): Fetch | null {
    const parts: FetchPart[] = [];
    let isFull = false;
    for (const replica of this.replicas.values()) {
      if (!replica.isChanging) parts.push(partOf(replica));
      isFull ||= !replica.log.canLead;
    }
    if (parts.length === 0) return null;
    const sent = this.#sent?.epoch === epoch ? this.#sent : null;
    const isOverdue = sent !== null && nowUs - this.#waitingSinceUs >= tickUs;
    if (sent !== null && !isOverdue && areSame(sent.parts, parts)) return null;
    if (sent === null || isOverdue) this.#waitingSinceUs = nowUs;
    this.#sent = { fetch: this.#round, epoch, isOverdue, parts, ...(isFull && { isFull }) };
    return this.#sent;
  }

  /** Handles a response, which ends the round. */
  receive({ fetched, epoch, parts, diverged }: Fetched, body: Uint8Array): void {
    if (this.#sent?.fetch !== fetched || this.#sent.epoch !== epoch) return;
    this.#round += 1;
    this.#sent = null;
    for (const part of diverged) this.#truncate(part);
    let at = 0;
    for (const part of parts) {
      const sizeBytes = part[6];
      this.#append(part, epoch, body.subarray(at, at + sizeBytes));
      at += sizeBytes;
    }
  }

  /** A diverging response has no high watermark: it could cover records that are about to go (KAFKA-14704). */
  #truncate(part: DivergedPart): void {
    const [, , , , epoch, endOffset] = part;
    const replica = this.#replicaOf(part);
    replica?.truncate(Math.max(0, this.#rules.commonOffset(endOffset, replica.log.endOfEpoch(epoch).endOffset)));
  }

  #append(part: FetchedPart, boardEpoch: number, bytes: Uint8Array): void {
    const replica = this.#replicaOf(part);
    if (replica === undefined) return;
    const [, , leaderEpoch, fetchOffset, highWatermark, startOffset] = part;
    const { log } = replica;
    const batches = [...batchesIn(bytes)];
    const baseOffset = batches[0]?.header.baseOffset ?? Infinity;
    if (fetchOffset < startOffset || fetchOffset === log.startOffset) replica.copiedIn = { leaderEpoch, boardEpoch };
    const isOneCopy = replica.copiedIn?.leaderEpoch === leaderEpoch && replica.copiedIn.boardEpoch === boardEpoch;
    const append = (): void => {
      for (const batch of batches) if (log.append(batch.bytes) !== null) break;
      replica.highWatermark = Math.max(replica.highWatermark, Math.min(highWatermark, log.endOffset));
      if (Math.min(startOffset, log.endOffset) > log.recordedStartOffset) replica.deleteBefore(startOffset);
    };
    // The start of a log may lie inside a batch, which is then copied whole.
    if (fetchOffset < startOffset) {
      replica.reset(Math.min(baseOffset, startOffset), () => {
        if (replica.partition.leaderEpoch === leaderEpoch) append();
      });
    } else if (replica.mayLackStart && startOffset < log.startOffset) replica.reset(0);
    else if (baseOffset < fetchOffset) replica.truncate(baseOffset);
    // Only committed records are compacted, so a follower that lacks them is in neither ISR nor ELR.
    else if (this.#rules.mustCopyAgain(skipsRecords(fetchOffset, batches), isOneCopy)) replica.reset(0);
    else append();
  }

  /** The replica of a part, unless its leader or its log has changed since the fetch. */
  #replicaOf([topic, partition, leaderEpoch, fetchOffset]: FetchedPart | DivergedPart): Replica | undefined {
    const replica = this.replicas.get(nameOf(topic, partition));
    const isCurrent =
      replica?.partition.leaderEpoch === leaderEpoch && replica.log.endOffset === fetchOffset && !replica.isChanging;
    return isCurrent ? replica : undefined;
  }
}

/** Whether compaction has removed records between `offset` and the end of these batches. */
function skipsRecords(offset: number, batches: readonly Batch[]): boolean {
  const endOffset = (batches.at(-1)?.header.lastOffset ?? -1) + 1;
  return batches.reduce((sum, { header }) => sum + header.recordCount, offset) < endOffset;
}

function partOf({ id, partition, log, safeOffset, highWatermark, mayLackStart }: Replica): FetchPart {
  const isReady = log.refusal === null ? 1 : 0;
  return [
    id.topic,
    id.partition,
    partition.leaderEpoch,
    log.endOffset,
    log.lastEpoch,
    mayLackStart ? 0 : safeOffset,
    highWatermark,
    mayLackStart ? -1 : log.startOffset,
    isReady,
  ];
}

function areSame(ones: readonly FetchPart[], others: readonly FetchPart[]): boolean {
  return (
    ones.length === others.length &&
    ones.every((part, place) => part.every((field, at) => field === others[place]?.[at]))
  );
}
