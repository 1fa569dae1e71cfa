/** Counts the complete copies of the event log's partitions. */

import { type Json, listOr } from "../json.ts";
import type { MachineHost } from "../machine/host.ts";
import {
  type BoardNumber,
  isStaying,
  minIsrOf,
  originalReplicas,
  type Partition,
  replicationFactorOf,
  type Topic,
  TopicsMachine,
  type TopicsView,
} from "../machine/topics/index.ts";
import { type RemovalRules, removalRules } from "./rules.ts";

/** The event log's metadata. */
export type Metadata = TopicsView;

/** The copies of one partition. */
export type Copies = {
  readonly topic: string;
  readonly partition: number;
  /** The boards that are up, and have all committed records. */
  readonly copies: number;
  /** The other boards that have them. */
  readonly missing: readonly string[];
  /** The other replicas, which have to catch up. */
  readonly behind: readonly string[];
  readonly minIsr: number;
  readonly replicationFactor: number;
  /** Whether a replica without all records takes over by itself. */
  readonly uncleanElections: boolean;
};

/** The query whose answer `metadataFrom` takes. */
export const metadataQuestion = { machine: "topics", query: { op: "describe", reassignments: true } } as const;

/** Parses the answer. Throws if it is malformed. */
export function metadataFrom(answer: Json): Metadata {
  const machine = new TopicsMachine();
  for (const item of listOr(answer)) machine.restore(item);
  return machine;
}

/** The metadata in a board's state. */
export function metadataIn({ machines }: Pick<MachineHost, "machines">): Metadata {
  const machine = machines.get("topics");
  return machine instanceof TopicsMachine ? machine : new TopicsMachine();
}

/** The copies that these boards have now. */
export function copiesOn(view: Metadata, up: readonly string[], rules: RemovalRules): readonly Copies[] {
  return allPartitions(view).map((place) => copiesOf(view, place, up, rules));
}

/** The copies after a membership change. It assumes that added boards serve the event log. */
export function copiesAfterMoves(
  view: Metadata,
  up: readonly string[],
  added: readonly string[],
  removed: readonly string[],
): readonly Copies[] {
  const staying = view.boards.filter((board) => isStaying(board) && !removed.includes(board.name));
  const running = staying.filter(({ name, epoch }) => epoch > 0 && up.includes(name)).map(({ name }) => name);
  const serving = new Set([...running, ...added]);
  return allPartitions(view).map((place) => {
    const now = copiesOf(view, place, [...up, ...added], removalRules);
    const original = originalReplicas(place.partition);
    const down = staying.filter(({ name, number }) => original.includes(number) && !serving.has(name));
    return { ...now, copies: now.copies === 0 ? 0 : Math.min(now.replicationFactor - down.length, serving.size) };
  });
}

/** A partition in its topic. */
export type PartitionPlace = { readonly topic: Topic; readonly number: number; readonly partition: Partition };

/** The partitions of all topics. */
export function allPartitions(view: Metadata): readonly PartitionPlace[] {
  return [...view.topics()].flatMap((topic) =>
    topic.partitions.map((partition, number) => ({ topic, number, partition })),
  );
}

/** The replicas that may lead without an unclean election. */
export function completeReplicas({ isr, elr, lastLeader }: Partition): readonly BoardNumber[] {
  return isr.length + elr.length === 0 && lastLeader !== null ? [lastLeader] : [...isr, ...elr];
}

/** The names of these boards. */
export function namesOf(view: Metadata, numbers: readonly BoardNumber[]): readonly string[] {
  return numbers.flatMap((number) => view.board(number)?.name ?? []);
}

function copiesOf(
  view: Metadata,
  { topic, number, partition }: PartitionPlace,
  up: readonly string[],
  rules: RemovalRules,
): Copies {
  const replicas = namesOf(view, partition.replicas);
  const complete = rules.countedCopies(namesOf(view, completeReplicas(partition)), replicas);
  // If no replica is complete, each may have records that all others lack.
  const holders = complete.length > 0 ? complete : replicas;
  return {
    topic: topic.name,
    partition: number,
    copies: complete.filter((board) => up.includes(board)).length,
    missing: holders.filter((board) => !up.includes(board)),
    behind: replicas.filter((board) => !complete.includes(board)),
    minIsr: minIsrOf(topic.settings, partition),
    replicationFactor: replicationFactorOf(topic),
    uncleanElections: topic.settings.uncleanElections,
  };
}
