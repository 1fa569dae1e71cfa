/** The topics of a scenario, and their checks after each action. */

import { type Partition, type TopicsCommand, targetReplicas } from "../../device/machine/topics/index.ts";
import { nameOf } from "../../device/partitions/index.ts";
import type { Log, Read } from "../../device/partitions/log/index.ts";
import { type Task, wait } from "../../device/storage/task.ts";
import { metadataOf } from "./event-log-boards.ts";
import { recordsOf, valuesOn } from "./event-log-records.ts";
import type { RackDirectory } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

const topics = [
  { name: "single", replicas: 1, partitions: 2 },
  { name: "double", replicas: 2, partitions: 1 },
  { name: "triple", replicas: 3, partitions: 1 },
];

/** A partition as Raft's leader has it. `inSync`: the directories in the rack that its ISR names. */
type Placed = Partition & {
  readonly id: { readonly topic: number; readonly partition: number };
  readonly title: string;
  readonly factor: number;
  readonly inSync: readonly RackDirectory[];
};

/** Starts the producers, and creates topics with one, two and three replicas. */
export function createTopics(operator: RackOperator): void {
  const { random } = operator;
  operator.story.push("creates topics");
  operator.records.start();
  const minIsr = random.pick([1, 2]);
  for (const topic of topics) {
    const settings = { minIsr, segmentBytes: random.pick([2_000, 1_000_000]) };
    operator.until(() => {
      if (metadataOf(operator.leader).topicNamed(topic.name) !== undefined) return true;
      submit(operator, { op: "create", ...topic, settings });
      return false;
    });
  }
}

/** Whether a replicated topic lets its ISR shrink to the leader alone, without any other eligible replica. */
export function hasWeakTopic({ leader }: RackOperator): boolean {
  return topics.some(
    ({ name, replicas }) => replicas > 1 && metadataOf(leader).topicNamed(name)?.settings.minIsr === 1,
  );
}

/** Draws one of these data directories. If some have the only copy of a partition, it is usually one of those. */
export function drawVictim(
  operator: RackOperator,
  directories: readonly RackDirectory[] = operator.rack.directories,
): RackDirectory {
  const soleHolders = partitionsOf(operator).flatMap(({ inSync }) => (inSync.length === 1 ? inSync : []));
  const preferred = directories.filter((directory) => soleHolders.includes(directory));
  return operator.random.pick(preferred.length > 0 && operator.random.chance(3, 4) ? preferred : directories);
}

/** The boards of the partition with two replicas. Empty without the event log. */
export function pairOf(operator: RackOperator): readonly RackDirectory[] {
  return partitionsOf(operator).find(({ factor }) => factor === 2)?.inSync ?? [];
}

/**
 * The unreplicated partitions that are moving to this disk, and whose records it already has. If it dies now, its last fetch can
 * still complete the move, as if it had died a moment later with the only copy.
 */
export function handoversTo(operator: RackOperator, directory: RackDirectory): readonly string[] {
  const board = metadataOf(operator.leader).boardNamed(directory.board.name)?.number;
  const arriving = partitionsOf(operator).filter(
    (each) => each.factor === 1 && each.reassignment !== undefined && targetReplicas(each)[0] === board,
  );
  const held = valuesOn([directory]);
  const lacking = operator.records.guaranteed.filter(({ value }) => !held.has(value));
  return arriving.map(({ title }) => title).filter((title) => !lacking.some(({ partition }) => partition === title));
}

/** Sends a command to Raft's leader, if there is one. It may be lost. */
export function submit({ rack, leader }: RackOperator, command: TopicsCommand): void {
  if (leader !== undefined) rack.submit(leader, "topics", command);
}

/** Holds an unclean election for each of these partitions that has no leader. */
export function electUncleanly(operator: RackOperator, titles: readonly string[]): void {
  operator.until(() => {
    if (operator.leader === undefined) return false;
    const offline = partitionsOf(operator).filter(({ title, leader }) => leader === null && titles.includes(title));
    if (offline.length === 0) return true;
    submit(operator, { op: "elect", kind: "unclean", partitions: offline.map(({ id }) => [id.topic, id.partition]) });
    return false;
  });
}

/** Waits until each partition has all its replicas and takes records. Then checks that each replica has all records. */
export function settleTopics(operator: RackOperator): void {
  const { rack, records, boards } = operator;
  if (!records.isStarted) return;
  const guaranteed = [...records.guaranteed];
  const isSettled = ({ title, factor, replicas, inSync }: Placed): boolean =>
    replicas.length === Math.min(factor, operator.members.length) &&
    inSync.length === replicas.length &&
    records.guaranteed.slice(guaranteed.length).some(({ partition, acks }) => partition === title && acks === "all");
  const unsettled = (): readonly Placed[] => partitionsOf(operator).filter((partition) => !isSettled(partition));
  operator.until(
    () => operator.leader !== undefined && unsettled().length === 0,
    () => ({ invariant: "topics regain their replication factor", detail: unsettled().map(describe).join(", ") }),
  );
  for (const { id, title, inSync } of partitionsOf(operator)) {
    const own = guaranteed.filter(({ partition }) => partition === title);
    for (const directory of inSync) {
      const log = boards.replicasOf(directory)?.logs.all.get(nameOf(id.topic, id.partition));
      records.checkReplica(directory, log === undefined ? new Map() : rack.complete(readValues(log)), own);
    }
  }
}

/** Checks that no partition has fewer replicas in sync than its replication factor. */
export function checkCopies(operator: RackOperator): void {
  const weak = partitionsOf(operator).find(({ inSync, factor }) => inSync.length < factor);
  if (weak !== undefined)
    operator.fail({ invariant: "a drain adds a copy before it drops one", detail: describe(weak) });
}

function partitionsOf({ leader, rack }: RackOperator): readonly Placed[] {
  const metadata = metadataOf(leader);
  return topics.flatMap(({ name, replicas: factor }) => {
    const topic = metadata.topicNamed(name);
    if (topic === undefined) return [];
    return topic.partitions.map((state, partition) => ({
      ...state,
      id: { topic: topic.id, partition },
      title: `${name}/${partition}`,
      factor,
      inSync: state.isr.flatMap((number) => rack.directoryAt(metadata.board(number)?.name ?? "") ?? []),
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
