/** A member of the group `billing`, which a test moves step by step. */

import { type RequestInput, subscriptionPayload } from "../codec/index.ts";
import { answerOf, type Cluster, type Pending, type Route } from "./cluster.fixture.ts";

/** The group of all tests. */
export const groupId = "billing";

/** The protocols of a consumer of these topics. */
export function protocolsOf(names: readonly string[], topics = ["orders"], owned: readonly number[] = []) {
  const metadata = subscriptionPayload.encode(1, { topics, owned: [{ name: "orders", partitions: owned }] });
  return names.map((name) => ({ name, metadata }));
}

/** A consumer. Its assignments have one byte for each partition. */
export class Consumer {
  memberId = "";
  generation = -1;
  settings: Partial<RequestInput<"joinGroup">>;
  /** The last JoinGroup. */
  joining: Pending<"joinGroup"> = { response: null };
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, settings: Partial<RequestInput<"joinGroup">> = {}) {
    this.#cluster = cluster;
    this.settings = settings;
  }

  get identity() {
    const { generation, memberId } = this;
    return { groupId, generation, memberId, instanceId: this.settings.instanceId ?? null };
  }

  /** Sends JoinGroup, and again if it receives an id for that. */
  join(route: Route = {}): Pending<"joinGroup"> {
    const defaults = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000, protocolType: "consumer" };
    const request = { ...this.identity, ...defaults, protocols: protocolsOf(["range"]), ...this.settings };
    this.joining = this.#cluster.send("joinGroup", request, route);
    if (this.joining.response?.error !== 79) return this.joining;
    this.memberId = this.joining.response.memberId;
    return this.join(route);
  }

  /** Adopts the response to the last JoinGroup, and sends SyncGroup. A leader deals out four partitions. */
  sync(route: Route = {}): Pending<"syncGroup"> {
    const { memberId, generation, members } = answerOf(this.joining);
    this.memberId = memberId;
    this.generation = generation;
    const assignments = members.map((member, place) => {
      const partitions = [0, 1, 2, 3].filter((partition) => partition % members.length === place);
      return { memberId: member.memberId, assignment: Uint8Array.from(partitions) };
    });
    return this.#cluster.send("syncGroup", { ...this.identity, assignments }, route);
  }

  heartbeat(route: Route = {}): number {
    return this.#cluster.ask("heartbeat", this.identity, route).error;
  }

  leave(): number {
    return this.#cluster.ask("leaveGroup", { groupId, memberId: this.memberId }, { version: 1 }).error;
  }

  commit(offset: number, route: Route = {}, partition = 0): Pending<"offsetCommit"> {
    const topics = [{ name: "orders", partitions: [{ partition, offset }] }];
    return this.#cluster.send("offsetCommit", { ...this.identity, topics }, route);
  }
}

/** Makes these consumers a stable group, and returns their partitions. */
export function form(cluster: Cluster, ...consumers: readonly Consumer[]): readonly (readonly number[])[] {
  for (const consumer of consumers) consumer.join();
  if (consumers[0]?.joining.response === null) cluster.advance(3_000);
  return consumers.map((consumer) => consumer.sync()).map((pending) => [...answerOf(pending).assignment]);
}

/** The error of the first partition of a commit; `undefined` while it is parked. */
export function errorOf({ response }: Pending<"offsetCommit">): number | undefined {
  return response?.topics[0]?.partitions[0]?.error;
}

/** Requests the offsets of these partitions. */
export function fetchOffsets(cluster: Cluster, partitions: readonly number[], route: Route = {}) {
  return cluster.send("offsetFetch", { groupId, topics: [{ name: "orders", partitions }] }, { version: 7, ...route });
}

/** The committed offset of partition 0. */
export function committed(cluster: Cluster): number | undefined {
  return answerOf(fetchOffsets(cluster, [0])).topics[0]?.partitions[0]?.offset;
}
