/** Which losses a topic's settings allow. The default settings allow none. */

import { minIsrOf, type Partition, type TopicSettings } from "../../../../device/machine/topics/index.ts";
import type { Appended } from "./batch-tree.ts";
import type { BoardRecord } from "./context.ts";

/** What has happened to a partition. */
export type Misfortunes = {
  readonly settings: TopicSettings;
  readonly partition: Partition;
  readonly replicas: readonly BoardRecord[];
  /** When each removed replica lost its copy: at its removal if it was complete, and otherwise when its process last ended. */
  readonly removedUs: ReadonlyMap<BoardRecord, number>;
  /** The epoch of the last leader that was not known to have all committed records; -1 if there was none. */
  readonly uncleanEpoch: number;
};

/** Whether a batch that was acknowledged or committed may be missing at a later leader. */
export function mayBeLost(batch: Appended, misfortunes: Misfortunes): boolean {
  const { settings, partition, replicas, removedUs, uncleanEpoch } = misfortunes;
  // Only `acks=1` acknowledges such a batch.
  if (!batch.isCommitted) return true;
  if (uncleanEpoch <= batch.epoch) return false;
  if (settings.uncleanElections) return true;
  const copies = minIsrOf(settings, partition);
  if (copies === 1 && replicas.some(({ diskLostUs }) => diskLostUs >= batch.atUs)) return true;
  const restarted = replicas.filter(({ endedUs }) => endedUs >= batch.atUs);
  if (settings.flushFirst || restarted.length === 0) return false;
  const removed = [...removedUs].flatMap(([board, atUs]) => (atUs >= batch.atUs ? [board] : []));
  // Without eligible leaders, the last replica standing leads again, whatever the others still have.
  return !settings.eligibleLeaders || new Set([...restarted, ...removed]).size >= copies;
}
