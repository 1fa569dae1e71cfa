/** Makes a board the leader of a partition, and reads all records as a consumer would. `WatchedPartitions` checks them. */

import type { Board } from "../../../../device/machine/topics/index.ts";
import { readBatchHeader } from "../../../../device/partitions/batch/index.ts";
import type { SimClient } from "../../../cluster/sim-client.ts";
import type { PartitionChecks } from "./partition-checks.ts";
import type { WatchedPartitions } from "./watched-partitions.ts";

/** A step that asks for an ISR of this board alone, until it leads. The other replicas then return by themselves. */
export function leadStep(checks: PartitionChecks, { number }: Board, client: Pick<SimClient, "submit">): () => boolean {
  let isAsking = false;
  let hasLed = false;
  return () => {
    const { leader, isr, replicas, partitionEpoch } = checks.partition;
    hasLed ||= leader === number;
    if (hasLed) return isr.length === replicas.length;
    if (isAsking) return false;
    isAsking = true;
    const command = { op: "changeIsr", changes: [{ ...checks.id, partitionEpoch, isr: [[number, 0]] }] };
    client.submit({ kind: "command", machine: "topics", command }, () => {
      isAsking = false;
    });
    return false;
  };
}

/** A step that reads up to the high watermark. A leader that meets a damaged batch hands over, and the next one continues. */
export function readStep({ id }: PartitionChecks, leader: () => WatchedPartitions | undefined): () => boolean {
  let offset = 0;
  let isReading = false;
  const step = (): boolean => {
    const partitions = leader();
    const range = partitions?.offsets(id);
    if (isReading || range?.error !== null) return false;
    offset = Math.max(offset, range.startOffset);
    if (offset >= range.highWatermark) return true;
    isReading = true;
    partitions?.read(id, offset, Number.POSITIVE_INFINITY, (read) => {
      isReading = false;
      const last = read.error === null ? read.batches.at(-1) : undefined;
      if (last === undefined) return;
      offset = (readBatchHeader(last)?.lastOffset ?? offset) + 1;
      step();
    });
    return false;
  };
  return step;
}
