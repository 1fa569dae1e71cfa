/** Records how the replicas' logs grow, which only the simulator can see. */

import type { ReplicaState } from "../../../device/partitions/index.ts";
import type { EventQueue } from "../../kernel/queue.ts";
import type { ReplicaChecks } from "./checks/replica-checks.ts";
import type { ReplicaLogEvent } from "./events.ts";

const sampleEveryUsMin = 50_000;
/** So many samples miss no change. After each further so many, the interval doubles, so a long run needs few more. */
const samplesPerInterval = 10_000;

/** The samples of one world. */
export class LogSampler {
  readonly #queue: EventQueue;
  readonly #emit: (event: ReplicaLogEvent) => void;
  /** The last sample of each replica in each boot. */
  readonly #samples = new WeakMap<ReplicaChecks, { readonly state: ReplicaState; readonly atUs: number }>();
  #sampleCount = 0;
  #sampleEveryUs = 0;

  constructor(queue: EventQueue, emit: (event: ReplicaLogEvent) => void) {
    this.#queue = queue;
    this.#emit = emit;
  }

  /** Samples a log if it has changed. A truncation and a new epoch are sampled at once. */
  sample(board: string, replica: ReplicaChecks): void {
    const { state, checks } = replica;
    if (state === null) return;
    const atUs = this.#queue.nowUs;
    const { startOffset, highWatermark, endOffset, lastEpoch } = state;
    const last = this.#samples.get(replica);
    if (last !== undefined && last.state.lastEpoch === lastEpoch && last.state.endOffset <= endOffset) {
      const isSame = (key: keyof ReplicaState): boolean => state[key] === last.state[key];
      const isDue = atUs >= last.atUs + this.#sampleEveryUs || !isSame("leaderEpoch");
      if (!isDue || (isSame("startOffset") && isSame("highWatermark") && isSame("endOffset"))) return;
    }
    this.#samples.set(replica, { state, atUs });
    this.#sampleCount += 1;
    if (this.#sampleCount % samplesPerInterval === 0) this.#sampleEveryUs = 2 * this.#sampleEveryUs || sampleEveryUsMin;
    const place = { topic: checks.topicName, partition: checks.id.partition, board };
    const sample = { atUs, kind: "replicaLog", ...place, startOffset, highWatermark, endOffset, lastEpoch } as const;
    this.#emit(this.#sampleEveryUs === 0 ? { ...sample, isExact: true } : sample);
  }
}
