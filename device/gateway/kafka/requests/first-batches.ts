/**
 * Keeps an idempotent producer's later batches behind its first. A log accepts any sequence number from a producer
 * that may have begun elsewhere. After a refused first batch it would append the second, and then always reject the first.
 */

import { topicsLimits } from "../../../machine/topics/index.ts";
import { readBatchHeader } from "../../../partitions/batch/index.ts";
import type { PartitionError } from "../../../partitions/index.ts";

/** What a Produce request has for one partition. */
type Sent = { readonly name: string; readonly partition: number; readonly records: Uint8Array };

/** Long enough for the batches in flight. The producer may repeat its first batch at another board. */
const heldUs = 2_000_000;
const refusalsMax = 4_096;

/** After these errors a producer does not repeat its batch. */
const finalErrors: readonly PartitionError[] = ["tooLarge", "outOfOrderSequence", "invalidProducerEpoch"];

/** The first batches that one board has refused recently. */
export class FirstBatches {
  /** By producer and partition, oldest first. */
  readonly #untilUs = new Map<string, number>();

  /** Records that a batch has failed. */
  refused(sent: Sent, error: PartitionError, nowUs: number): void {
    const stamp = stampOf(sent);
    if (stamp?.isFirst !== true || finalErrors.includes(error)) return;
    this.#untilUs.delete(stamp.key);
    this.#untilUs.set(stamp.key, nowUs + heldUs);
    const [oldest = ""] = this.#untilUs.keys();
    if (this.#untilUs.size > refusalsMax) this.#untilUs.delete(oldest);
  }

  /** Whether a batch must be refused too. A repetition of the first batch ends that. */
  wouldOvertake(sent: Sent, nowUs: number): boolean {
    const stamp = this.#untilUs.size === 0 ? null : stampOf(sent);
    if (stamp === null) return false;
    if (!stamp.isFirst && nowUs < (this.#untilUs.get(stamp.key) ?? 0)) return true;
    this.#untilUs.delete(stamp.key);
    return false;
  }
}

function stampOf({ name, partition, records }: Sent): { readonly key: string; readonly isFirst: boolean } | null {
  const header = readBatchHeader(records);
  if (header === null || header.producerId < 0 || name.length > topicsLimits.nameLength) return null;
  return {
    key: `${header.producerId} ${header.producerEpoch} ${partition} ${name}`,
    isFirst: header.firstSequence === 0,
  };
}
