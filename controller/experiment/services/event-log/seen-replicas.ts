/** Derives the replicas' logs from the headers of the fetches between real boards. */

import type { TopicsView } from "../../../../device/machine/topics/index.ts";
import { parseHeader } from "../../../../device/partitions/index.ts";
import type { GatewayHead } from "../../../../device/transport/gateway-codec.ts";
import type { ReplicaLogEvent } from "../../../../sim/services/event-log/events.ts";

type Sample = Omit<ReplicaLogEvent, "atUs">;
type Offsets = Pick<Sample, "startOffset" | "highWatermark" | "endOffset" | "lastEpoch">;
/** The beginning of each part of a message. */
type Part = readonly [topic: number, partition: number, leaderEpoch: number, ...rest: number[]];

const sampleEveryUs = 200_000;
/** Limits the rate of events when many partitions are busy. */
const usPerSample = 10_000;
const heldMax = 1_000;
const emptyLog: Offsets = { startOffset: 0, highWatermark: 0, endOffset: 0, lastEpoch: -1 };

/** A follower's fetch describes its log. A leader's log is known only as far as a follower has fetched it. */
export class SeenReplicas {
  #topics: TopicsView;
  readonly #nowUs: () => number;
  readonly #emit: (event: ReplicaLogEvent) => void;
  /** By the topic's id, partition and board. */
  readonly #latest = new Map<string, Sample>();
  /** Those of `#latest` that are not emitted yet. */
  readonly #changed = new Map<string, Sample>();
  /** The messages since the first one of a leader epoch that `#topics` lacks. Their samples must follow that epoch's event. */
  readonly #held: GatewayHead[] = [];
  #emittedUs = Number.NEGATIVE_INFINITY;

  constructor(topics: TopicsView, nowUs: () => number, emit: (event: ReplicaLogEvent) => void) {
    this.#topics = topics;
    this.#nowUs = nowUs;
    this.#emit = emit;
  }

  /** Takes newer metadata, and forgets the replicas of deleted topics. */
  setTopics(topics: TopicsView): void {
    this.#topics = topics;
    for (const key of this.#latest.keys()) {
      if (topics.topic(Number.parseInt(key, 10)) !== undefined) continue;
      this.#latest.delete(key);
      this.#changed.delete(key);
    }
    for (const head of this.#held.splice(0)) this.add(head);
  }

  add(head: GatewayHead): void {
    const { from, to, header } = head;
    const message = parseHeader(header);
    if (message === null) return;
    const isAhead = ([id, partition, epoch]: Part): boolean =>
      epoch > (this.#topics.topic(id)?.partitions[partition]?.leaderEpoch ?? epoch);
    if (this.#held.length > 0 || message.parts.some(isAhead)) {
      if (this.#held.length < heldMax) this.#held.push(head);
      return;
    }
    if ("fetch" in message) {
      for (const part of message.parts) {
        const [, , leaderEpoch, endOffset, lastEpoch, , highWatermark, startOffset] = part;
        this.#update(part, from, () => ({ startOffset, highWatermark, endOffset, lastEpoch }));
        if (lastEpoch !== leaderEpoch) continue;
        // The response with the latest high watermark may have been missed, and an idle leader does not repeat it.
        this.#updateLeader(part, to, (log) => ({
          ...reaching(log, endOffset, leaderEpoch),
          highWatermark: Math.max(log.highWatermark, highWatermark),
        }));
      }
    } else {
      for (const part of message.parts) {
        const [, , leaderEpoch, , highWatermark, startOffset] = part;
        this.#updateLeader(part, from, (log) => ({
          ...reaching(log, highWatermark, leaderEpoch),
          highWatermark,
          startOffset,
        }));
      }
      for (const part of message.diverged) {
        const [, , , , epoch, endOffset] = part;
        // A leader that has restarted may have less than it had before.
        this.#updateLeader(part, from, (log) =>
          log.lastEpoch === epoch ? { ...log, endOffset, highWatermark: Math.min(log.highWatermark, endOffset) } : log,
        );
      }
    }
    const intervalUs = Math.max(sampleEveryUs, this.#changed.size * usPerSample);
    if (this.#nowUs() >= this.#emittedUs + intervalUs) this.#flush();
  }

  #flush(): void {
    this.#emittedUs = this.#nowUs();
    for (const sample of this.#changed.values()) this.#emit({ atUs: this.#emittedUs, ...sample });
    this.#changed.clear();
  }

  /** Ignores the messages of earlier leader epochs: the board may have truncated its log since. */
  #updateLeader(part: Part, board: string, change: (log: Offsets) => Offsets): void {
    const [id, partition, leaderEpoch] = part;
    if (this.#topics.topic(id)?.partitions[partition]?.leaderEpoch === leaderEpoch) this.#update(part, board, change);
  }

  #update([id, partition]: Part, board: string, change: (log: Offsets) => Offsets): void {
    const topic = this.#topics.topic(id);
    if (topic?.partitions[partition] === undefined) return;
    const key = `${id} ${partition} ${board}`;
    const before = this.#latest.get(key);
    const sample: Sample = { kind: "replicaLog", topic: topic.name, partition, board, ...emptyLog };
    Object.assign(sample, change(before ?? emptyLog));
    if (JSON.stringify(sample) === JSON.stringify(before)) return;
    // A truncation shows only if the samples before and after it are both emitted.
    const isUrgent = sample.endOffset < (before?.endOffset ?? 0) || sample.lastEpoch !== before?.lastEpoch;
    if (isUrgent) this.#flush();
    this.#latest.set(key, sample);
    this.#changed.set(key, sample);
    if (isUrgent) this.#flush();
  }
}

/** A leader's log that has at least the records below `endOffset`. */
function reaching(log: Offsets, endOffset: number, leaderEpoch: number): Offsets {
  return endOffset > log.endOffset ? { ...log, endOffset, lastEpoch: leaderEpoch } : log;
}
