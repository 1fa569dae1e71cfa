/**
 * The ids that clients keep: of the cluster, of topics and of producers. Each contains the cluster's random number, so a
 * client that outlives a cluster does not mistake the next for it. A cluster without that number keeps its former ids.
 */

import type { Register, TopicId } from "../../../machine/topics/index.ts";
import { type Context, topicsOf } from "./context.ts";

const clusterDigits = 13;

/** A board may be this many entries behind the one that has assigned a producer's id. */
const lagMax = 1_000_000_000;

/** Adds a number for the cluster to its first registration. `null`: this board cannot know yet whether that is the first. */
export function withCluster(context: Context, register: Register): Register | null {
  const { host } = context;
  if (topicsOf(context).boards.length > 0) return register;
  const { applied, committed } = host.progress();
  if (host.leader() === null || applied < committed) return null;
  return { ...register, cluster: Number.parseInt(host.createSecret().slice(-clusterDigits), 16) };
}

/** The id by which clients know the cluster; `null` until this board has metadata. */
export function clusterIdOf(context: Context): string | null {
  const { identity, boards } = topicsOf(context);
  if (boards.length === 0) return null;
  return identity === null ? "adrift" : `adrift-${hex(identity.cluster, clusterDigits)}`;
}

/** The id by which clients know a topic. */
export function uuidOf(context: Context, id: TopicId): string {
  return uuidPrefixOf(context) + hex(id, 16);
}

/** The reverse of `uuidOf`. A foreign id yields one that no topic has. */
export function topicIdOf(context: Context, uuid: string): TopicId {
  return uuid.startsWith(uuidPrefixOf(context)) ? Number.parseInt(uuid.slice(16), 16) : -1;
}

/** The id of the producer for which the entry at `index` was logged. */
export function producerIdOf(context: Context, index: number): number {
  return (topicsOf(context).identity?.cluster ?? 0) + index;
}

/**
 * Whether a producer's sequence numbers for a topic have certainly begun at 0. They have not if it has written to an
 * earlier topic of this name, in this cluster or in another.
 */
export function beganAtZero(context: Context, producerId: number, topic: TopicId): boolean {
  const index = producerId - producerIdOf(context, 0);
  const earlierTopicsEnd = Math.min(topic, topicsOf(context).identity?.lastDeletion ?? topic);
  return index > earlierTopicsEnd && index < context.host.progress().applied + lagMax;
}

/** Its first digits keep the ids apart from the small ones that Kafka reserves. */
function uuidPrefixOf(context: Context): string {
  return `ad2${hex(topicsOf(context).identity?.cluster ?? 0x1_f700_0000_0000, clusterDigits)}`;
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, "0");
}
