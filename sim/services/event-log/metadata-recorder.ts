/** Records the changes of partitions and groups, on simulated and on real benches. */

import { assignmentPayload } from "../../../device/gateway/kafka/codec/index.ts";
import { GroupsMachine, type Member, type Membership } from "../../../device/machine/groups/index.ts";
import type { MachineHost } from "../../../device/machine/host.ts";
import { type Topic, type TopicId, TopicsMachine, type TopicsView } from "../../../device/machine/topics/index.ts";
import type { DeletedEvent, GenerationEvent, GroupOffsetEvent, PartitionEvent } from "./events.ts";

type MetadataEvent = PartitionEvent | GenerationEvent | GroupOffsetEvent | DeletedEvent;
type Change<Event = MetadataEvent> = Event extends unknown ? Omit<Event, "atUs" | "index"> : never;

/** The part of a stored group that events show. */
export type ShownGroup = {
  readonly id: string;
  readonly membership: Pick<Membership, "generation" | "isAssigned"> & {
    readonly members: readonly Pick<Member, "clientId" | "assignment">[];
  };
  readonly topics: ReadonlyMap<number, { readonly name: string; readonly offsets: Offsets }>;
};

type Offsets = { values(): Iterable<readonly [partition: number, offset: number, ...rest: unknown[]]> };

/** A topic or group, and the changes that describe it, by their subject. */
type Recorded<Source> = { readonly source: Source; readonly changes: Changes };
type Changes = ReadonlyMap<string, Change>;

/** Emits the differences between successive states of one cluster. It retains only the latest state. */
export class MetadataRecorder {
  readonly #nowUs: () => number;
  readonly #emit: (event: MetadataEvent) => void;
  readonly #topics = new Map<TopicId, Recorded<Topic>>();
  readonly #groups = new Map<string, Recorded<ShownGroup>>();
  #applied = 0;

  constructor(nowUs: () => number, emit: (event: MetadataEvent) => void) {
    this.#nowUs = nowUs;
    this.#emit = emit;
  }

  /** Call after an entry was applied to these machines. It is recorded when the first board applies it. */
  applied({ machines }: MachineHost, index: number): void {
    if (index <= this.#applied) return;
    this.#applied = index;
    const [topics, groups] = [machines.get("topics"), machines.get("groups")];
    if (topics instanceof TopicsMachine) this.recordTopics(topics, index);
    if (groups instanceof GroupsMachine) this.recordGroups(groups.groups, index);
  }

  /** Takes all topics that exist. */
  recordTopics(view: TopicsView, index: number): void {
    for (const [id, { source }] of this.#topics) {
      if (view.topic(id) !== undefined) continue;
      this.#topics.delete(id);
      this.#record({ kind: "topicDeleted", topic: source.name }, index);
    }
    for (const topic of view.topics()) this.#update(this.#topics, topic, () => partitionsOf(topic, view), index);
  }

  /** Takes all groups that exist, by id. */
  recordGroups(groups: ReadonlyMap<string, ShownGroup>, index: number): void {
    for (const group of this.#groups.keys()) {
      if (groups.has(group)) continue;
      this.#groups.delete(group);
      this.#record({ kind: "groupDeleted", group }, index);
    }
    for (const group of groups.values()) this.#update(this.#groups, group, () => changesOf(group), index);
  }

  #update<Source extends Topic | ShownGroup>(
    recorded: Map<Source["id"], Recorded<Source>>,
    source: Source,
    describe: () => Changes,
    index: number,
  ): void {
    const before = recorded.get(source.id);
    // The machines' values are immutable, so only a new object can differ.
    if (before?.source === source) return;
    const changes = describe();
    recorded.set(source.id, { source, changes });
    for (const [subject, old] of before?.changes ?? []) {
      if (old.kind !== "groupOffset" || changes.has(subject)) continue;
      this.#record({ kind: "offsetDeleted", group: old.group, topic: old.topic, partition: old.partition }, index);
    }
    for (const [subject, change] of changes) {
      if (JSON.stringify(change) !== JSON.stringify(before?.changes.get(subject))) this.#record(change, index);
    }
  }

  #record(change: Change, index: number): void {
    this.#emit({ atUs: this.#nowUs(), index, ...change });
  }
}

function partitionsOf(topic: Topic, view: TopicsView): Changes {
  const nameOf = (board: number): string => view.board(board)?.name ?? "?";
  const changes = new Map<string, Change>();
  for (const [partition, { replicas, leader, leaderEpoch, isr, elr }] of topic.partitions.entries()) {
    changes.set(`${partition}`, {
      kind: "partition",
      topic: topic.name,
      partition,
      replicas: replicas.map(nameOf),
      leader: leader === null ? null : nameOf(leader),
      leaderEpoch,
      isr: isr.map(nameOf),
      elr: elr.map(nameOf),
    });
  }
  return changes;
}

function changesOf({ id: group, membership, topics }: ShownGroup): Changes {
  const members = membership.members.map(({ clientId, assignment }) => {
    const assigned = membership.isAssigned ? assignmentPayload.decode(Uint8Array.fromBase64(assignment)) : null;
    return { client: clientId, partitions: assigned?.topics.flatMap(({ partitions }) => partitions) ?? [] };
  });
  const changes = new Map<string, Change>();
  changes.set("members", { kind: "generation", group, generation: membership.generation, members });
  for (const [id, { name: topic, offsets }] of topics) {
    for (const [partition, offset] of offsets.values()) {
      changes.set(`${id} ${partition}`, { kind: "groupOffset", group, topic, partition, offset });
    }
  }
  return changes;
}
