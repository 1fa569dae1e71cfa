/** Records what the entries of Raft's log change in partitions and groups, on simulated and on real benches. */

import { decodeBase64 } from "../../../device/base64.ts";
import { assignmentPayload } from "../../../device/gateway/kafka/codec/index.ts";
import { GroupsMachine } from "../../../device/machine/groups/index.ts";
import type { MachineHost } from "../../../device/machine/host.ts";
import { TopicsMachine } from "../../../device/machine/topics/index.ts";
import type { GenerationEvent, GroupOffsetEvent, PartitionEvent } from "./events.ts";

type MetadataEvent = PartitionEvent | GenerationEvent | GroupOffsetEvent;
type Change<Event = MetadataEvent> = Event extends unknown ? Omit<Event, "atUs" | "index"> : never;

/** The events of one cluster. Each entry is recorded when the first board applies it. */
export class MetadataRecorder {
  readonly #nowUs: () => number;
  readonly #emit: (event: MetadataEvent) => void;
  /** The latest change of each partition, group and offset, as JSON. */
  readonly #recorded = new Map<string, string>();
  /** The machines' values are immutable, so only new objects need a look. */
  readonly #seen = new WeakSet<object>();
  #index = 0;

  constructor(nowUs: () => number, emit: (event: MetadataEvent) => void) {
    this.#nowUs = nowUs;
    this.#emit = emit;
  }

  /** Call after an entry was applied to these machines. */
  applied({ machines }: MachineHost, index: number): void {
    if (index <= this.#index) return;
    this.#index = index;
    const [topics, groups] = [machines.get("topics"), machines.get("groups")];
    if (topics instanceof TopicsMachine) this.#recordTopics(topics);
    if (groups instanceof GroupsMachine) this.#recordGroups(groups);
  }

  #recordTopics(view: TopicsMachine): void {
    const nameOf = (board: number): string => view.board(board)?.name ?? "?";
    for (const topic of view.topics()) {
      if (!this.#isNew(topic)) continue;
      for (const [partition, { replicas, leader, leaderEpoch, isr, elr }] of topic.partitions.entries()) {
        this.#record(`${topic.id} ${partition}`, {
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
    }
  }

  #recordGroups({ groups }: GroupsMachine): void {
    for (const stored of groups.values()) {
      if (!this.#isNew(stored)) continue;
      const { id: group, membership, topics } = stored;
      const members = membership.members.map(({ clientId, assignment }) => {
        const assigned = membership.isAssigned ? assignmentPayload.decode(decodeBase64(assignment)) : null;
        return { client: clientId, partitions: assigned?.topics.flatMap(({ partitions }) => partitions) ?? [] };
      });
      this.#record(`group ${group}`, { kind: "generation", group, generation: membership.generation, members });
      for (const [id, { name: topic, offsets }] of topics) {
        for (const [partition, offset] of offsets.values()) {
          this.#record(`${id} ${partition} ${group}`, { kind: "groupOffset", group, topic, partition, offset });
        }
      }
    }
  }

  #isNew(value: object): boolean {
    const isNew = !this.#seen.has(value);
    this.#seen.add(value);
    return isNew;
  }

  #record(subject: string, change: Change): void {
    const text = JSON.stringify(change);
    if (this.#recorded.get(subject) === text) return;
    this.#recorded.set(subject, text);
    this.#emit({ atUs: this.#nowUs(), index: this.#index, ...change });
  }
}
