/** The topics of a trial, and their checks after each action. */

import { type Partition, type TopicsCommand, targetReplicas } from "../../device/machine/topics/index.ts";
import { nameOf } from "../../device/partitions/index.ts";
import type { Log, Read } from "../../device/partitions/log/index.ts";
import { type Task, wait } from "../../device/storage/task.ts";
import { metadataOf } from "./event-log-boards.ts";
import { recordsOf, valuesOn } from "./event-log-records.ts";
import type { Owner } from "./rack-operator.ts";
import type { RackCard } from "./rack.ts";

const topics = [
  { name: "single", replicas: 1, partitions: 2 },
  { name: "double", replicas: 2, partitions: 1 },
  { name: "triple", replicas: 3, partitions: 1 },
];

/** A partition as Raft's leader has it. `inSync`: the cards in the rack that its ISR names. */
type Placed = Partition & {
  readonly id: { readonly topic: number; readonly partition: number };
  readonly title: string;
  readonly factor: number;
  readonly inSync: readonly RackCard[];
};

/** Starts the producers, and creates topics with one, two and three replicas. */
export function createTopics(owner: Owner): void {
  const { random } = owner;
  owner.story.push("creates topics");
  owner.records.start();
  const minIsr = random.pick([1, 2]);
  for (const topic of topics) {
    const settings = { minIsr, segmentBytes: random.pick([2_000, 1_000_000]) };
    owner.until(() => {
      if (metadataOf(owner.leader).topicNamed(topic.name) !== undefined) return true;
      submit(owner, { op: "create", ...topic, settings });
      return false;
    });
  }
}

/** Whether a replicated topic lets its ISR shrink to the leader alone, without any other eligible replica. */
export function hasWeakTopic({ leader }: Owner): boolean {
  return topics.some(
    ({ name, replicas }) => replicas > 1 && metadataOf(leader).topicNamed(name)?.settings.minIsr === 1,
  );
}

/** Draws one of these cards. If some have the only copy of a partition, it is usually one of those. */
export function drawVictim(owner: Owner, cards: readonly RackCard[] = owner.rack.cards): RackCard {
  const soleHolders = partitionsOf(owner).flatMap(({ inSync }) => (inSync.length === 1 ? inSync : []));
  const preferred = cards.filter((card) => soleHolders.includes(card));
  return owner.random.pick(preferred.length > 0 && owner.random.chance(3, 4) ? preferred : cards);
}

/** The boards of the partition with two replicas. Empty without the event log. */
export function pairOf(owner: Owner): readonly RackCard[] {
  return partitionsOf(owner).find(({ factor }) => factor === 2)?.inSync ?? [];
}

/**
 * The unreplicated partitions that are moving to this disk, and whose records it already has. If it dies now, its last fetch can
 * still complete the move, as if it had died a moment later with the only copy.
 */
export function handoversTo(owner: Owner, card: RackCard): readonly string[] {
  const board = metadataOf(owner.leader).boardNamed(card.board.name)?.number;
  const arriving = partitionsOf(owner).filter(
    (each) => each.factor === 1 && each.reassignment !== undefined && targetReplicas(each)[0] === board,
  );
  const held = valuesOn([card]);
  const lacking = owner.records.guaranteed.filter(({ value }) => !held.has(value));
  return arriving.map(({ title }) => title).filter((title) => !lacking.some(({ partition }) => partition === title));
}

/** Sends a command to Raft's leader, if there is one. It may be lost. */
export function submit({ rack, leader }: Owner, command: TopicsCommand): void {
  if (leader !== undefined) rack.submit(leader, "topics", command);
}

/** Holds an unclean election for each of these partitions that has no leader. */
export function electUncleanly(owner: Owner, titles: readonly string[]): void {
  owner.until(() => {
    if (owner.leader === undefined) return false;
    const offline = partitionsOf(owner).filter(({ title, leader }) => leader === null && titles.includes(title));
    if (offline.length === 0) return true;
    submit(owner, { op: "elect", kind: "unclean", partitions: offline.map(({ id }) => [id.topic, id.partition]) });
    return false;
  });
}

/** Waits until each partition has all its replicas and takes records. Then checks that each replica has all records. */
export function settleTopics(owner: Owner): void {
  const { rack, records, boards } = owner;
  if (!records.isStarted) return;
  const guaranteed = [...records.guaranteed];
  const isSettled = ({ title, factor, replicas, inSync }: Placed): boolean =>
    replicas.length === Math.min(factor, owner.members.length) &&
    inSync.length === replicas.length &&
    records.guaranteed.slice(guaranteed.length).some(({ partition, acks }) => partition === title && acks === "all");
  const unsettled = (): readonly Placed[] => partitionsOf(owner).filter((partition) => !isSettled(partition));
  owner.until(
    () => owner.leader !== undefined && unsettled().length === 0,
    () => ({ invariant: "topics regain their replication factor", detail: unsettled().map(describe).join(", ") }),
  );
  for (const { id, title, inSync } of partitionsOf(owner)) {
    const own = guaranteed.filter(({ partition }) => partition === title);
    for (const card of inSync) {
      const log = boards.replicasOf(card)?.logs.all.get(nameOf(id.topic, id.partition));
      records.checkReplica(card, log === undefined ? new Map() : rack.complete(readValues(log)), own);
    }
  }
}

/** Checks that no partition has fewer replicas in sync than its replication factor. */
export function checkCopies(owner: Owner): void {
  const weak = partitionsOf(owner).find(({ inSync, factor }) => inSync.length < factor);
  if (weak !== undefined) owner.fail({ invariant: "a drain adds a copy before it drops one", detail: describe(weak) });
}

function partitionsOf({ leader, rack }: Owner): readonly Placed[] {
  const metadata = metadataOf(leader);
  return topics.flatMap(({ name, replicas: factor }) => {
    const topic = metadata.topicNamed(name);
    if (topic === undefined) return [];
    return topic.partitions.map((state, partition) => ({
      ...state,
      id: { topic: topic.id, partition },
      title: `${name}/${partition}`,
      factor,
      inSync: state.isr.flatMap((number) => rack.cardAt(metadata.board(number)?.name ?? "") ?? []),
    }));
  });
}

function describe({ title, replicas, inSync }: Placed): string {
  return `${title} has ${inSync.length} of ${replicas.length} replicas in sync`;
}

/** The values by offset, as far as they can be read. */
function* readValues(log: Log): Task<ReadonlyMap<number, string>> {
  const values = new Map<number, string>();
  let nextOffset = log.startOffset;
  for (;;) {
    const read = yield* wait<Read>((done) =>
      log.read(nextOffset, log.endOffset, Infinity, (value) => done({ ok: true, value })),
    );
    if (read.kind !== "batches" || read.batches.length === 0) return values;
    for (const [offset, value] of read.batches.flatMap(recordsOf)) {
      values.set(offset, value);
      nextOffset = offset + 1;
    }
  }
}
