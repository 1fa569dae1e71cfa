/** Which losses a topic's settings allow. The default settings allow none. */

import { minIsrOf, type Partition, type TopicSettings } from "../../../../device/machine/topics/index.ts";
import type { Appended } from "./batch-tree.ts";
import type { BoardRecord } from "./context.ts";

/** What has happened to a partition. */
export type Misfortunes = {
  readonly settings: TopicSettings;
  readonly partition: Partition;
  readonly replicas: readonly BoardRecord[];
  /** The epoch of the last leader that was not known to have all committed records; -1 if there was none. */
  readonly uncleanEpoch: number;
};

/** Whether a batch that was acknowledged or committed may be missing at a later leader. */
export function mayBeLost(batch: Appended, { settings, partition, replicas, uncleanEpoch }: Misfortunes): boolean {
  // Only `acks=1` acknowledges such a batch.
  if (!batch.isCommitted) return true;
  if (uncleanEpoch <= batch.epoch) return false;
  if (settings.uncleanElections) return true;
  const copies = minIsrOf(settings, partition);
  if (copies === 1 && replicas.some(({ diskLostUs }) => diskLostUs >= batch.atUs)) return true;
  // Without eligible leaders, the last replica standing leads again, whatever the others still have.
  const restarted = replicas.filter(({ endedUs }) => endedUs >= batch.atUs).length;
  return !settings.flushFirst && restarted >= (settings.eligibleLeaders ? copies : 1);
}
