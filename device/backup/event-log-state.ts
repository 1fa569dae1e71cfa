/** The event log's metadata in a backup, and in the cluster that is bootstrapped from it. */

import { type Json, type JsonObject, objectOr } from "../json.ts";
import { isTopic } from "../machine/groups/command.ts";
import type { MachineHost } from "../machine/host.ts";
import {
  type Board,
  boardTimeoutMsMax,
  drainFormat,
  type Partition,
  replicationFactorOf,
  type Topic,
  TopicsMachine,
} from "../machine/topics/index.ts";
import { parseItem } from "../machine/topics/snapshot.ts";
import { nameOf } from "../partitions/replication/replica.ts";
import type { Backup, NewCluster } from "./backup.ts";

/** A partition, with the names of its boards. */
export type PlacedPartition = {
  readonly topic: number;
  readonly partition: number;
  /** The name of its log, and its name for people. */
  readonly log: string;
  readonly title: string;
  readonly boards: readonly string[];
  /** Those that have all committed records: the ISR and the ELR. */
  readonly completeBoards: readonly Board[];
  readonly leader: string | null;
  readonly replicationFactor: number;
};

/** All partitions of a state. */
export function partitionsOf({ machines }: Pick<MachineHost, "machines">): readonly PlacedPartition[] {
  const view = machines.get("topics");
  if (!(view instanceof TopicsMachine)) return [];
  return [...view.topics()].flatMap((topic) =>
    topic.partitions.map((each, partition) => ({
      topic: topic.id,
      partition,
      log: nameOf(topic.id, partition),
      title: `${topic.name}/${partition}`,
      boards: each.replicas.flatMap((number) => view.board(number)?.name ?? []),
      completeBoards: [...each.isr, ...each.elr].flatMap((number) => view.board(number) ?? []),
      leader: view.board(each.leader ?? 0)?.name ?? null,
      replicationFactor: replicationFactorOf(topic),
    })),
  );
}

/** What becomes of the items of both machines. The ids of the cluster and its topics stay, since clients compare them. */
export function eventLogRenewals({ ends }: Backup, next: NewCluster, leap: number) {
  const boards = fencedBoards(next);
  let turn = 0;
  const place = ({ leaderEpoch, partitionEpoch }: Partition, factor: number): Partition => {
    const all = boards.filter(({ name }) => next.founders.includes(name)).map(({ number }) => number);
    const replicas = [...all.slice(turn % all.length), ...all.slice(0, turn % all.length)].slice(0, factor);
    turn += 1;
    const lastLeader = replicas[0] ?? null;
    return {
      replicas,
      leader: null,
      leaderEpoch: leaderEpoch + leap,
      partitionEpoch,
      isr: [],
      elr: replicas,
      lastLeader,
    };
  };
  const renewTopic = (topic: Topic): Topic => {
    const replicationFactor = replicationFactorOf(topic);
    const partitions = topic.partitions.map((partition) => place(partition, replicationFactor));
    return { ...topic, ...(replicationFactor > next.founders.length && { replicationFactor }), partitions };
  };
  return {
    topics(json: JsonObject): Json {
      const item = parseItem(json);
      if ("boards" in item) return { boards };
      // Topics that were created after the backup count as deleted.
      if ("cluster" in item) return { ...item, lastDeletion: next.index };
      return "partitions" in item ? renewTopic(item) : item;
    },
    groups: (item: JsonObject): Json => renewGroupItem(item, ends, leap),
  };
}

/** The format that `eventLogRenewals` adds, or 0. A topic with too few initial members stores its replication factor. */
export function formatOfRenewals({ machines }: Backup, memberCount: number): number {
  return partitionsOf(machines).some(({ replicationFactor }) => replicationFactor > memberCount) ? drainFormat : 0;
}

/** The boards as after a power cut. A board counts as empty if it registers with a disk id other than that of its new data directory. */
function fencedBoards({ founders, absent, founding: disk, index: epoch }: NewCluster): readonly Board[] {
  const common = { epoch, isFenced: true, boot: "", disk, timeoutMs: boardTimeoutMsMax };
  return [...founders, ...absent].sort().map((name, place) => ({ name, number: place + 1, ...common }));
}

/** Groups lose their members, and no offset points beyond the records. */
function renewGroupItem(item: JsonObject, ends: Backup["ends"], leap: number): Json {
  const { generationFloor, membership, topic } = item;
  if (generationFloor !== undefined) return { ...item, generationFloor: Number(generationFloor) + leap };
  if (membership !== undefined) {
    const before = objectOr(membership);
    const generation = Number(before["generation"]) + leap;
    return { ...item, membership: { ...before, generation, protocol: "", leader: "", isAssigned: false } };
  }
  if (!isTopic(topic)) return null;
  const offsets = topic.offsets.map((committed) => {
    const [partition, offset, , metadata] = committed;
    const end = ends.get(nameOf(topic.id, partition)) ?? 0;
    return offset <= end ? committed : [partition, end, -1, metadata];
  });
  return { ...item, topic: { ...topic, offsets } };
}
