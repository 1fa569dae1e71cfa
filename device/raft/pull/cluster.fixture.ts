/** Scripted clusters with pull. */

import { simpleConfiguration } from "../configuration.ts";
import { Cluster } from "../scripted/cluster.ts";
import type { ClusterSettings } from "../scripted/cluster-settings.ts";
import type { MessageFilter } from "../scripted/message-filter.ts";
import type { Message } from "../types.ts";

/** Creates a cluster of the voters a, b and c, unless `settings` has others. */
export function pulling(settings: Partial<ClusterSettings> = {}): Cluster {
  const initial = simpleConfiguration(["a", "b", "c"]);
  return new Cluster({ initial, ...settings, options: { ...settings.options, replication: "pull" } });
}

/** Like `pulling`, with a as the leader, and a parked fetch of each follower. */
export function parkedAtA(settings: Partial<ClusterSettings> = {}): Cluster {
  const cluster = pulling(settings);
  cluster.elect("a");
  return cluster;
}

/** The one queued message that matches. */
export function theOne(cluster: Cluster, filter: MessageFilter): Message {
  const [message, ...more] = cluster.messages(filter);
  if (message === undefined || more.length > 0) throw new Error(`Not exactly one ${JSON.stringify(filter)} is queued.`);
  return message;
}

/** Lets time pass on all boards, in steps of a heartbeat interval, and delivers the messages that match. */
export function pass(cluster: Cluster, milliseconds: number, filter: MessageFilter = {}): void {
  for (let passed = 0; passed < milliseconds; passed += 50) {
    for (const id of cluster.boards.keys()) cluster.advance(id, 50);
    cluster.settle(filter);
    cluster.drop();
  }
}
