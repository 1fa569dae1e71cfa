/** The stored state of one group. It is immutable, so a snapshot only copies references. */

import {
  type Commit,
  groupBytesOf,
  type Member,
  type Membership,
  memberBytesOf,
  membersBytesOf,
  type Offset,
  offsetBytesOf,
  type PartitionPair,
  topicBytesOf,
} from "./command.ts";

/** A group. */
export type StoredGroup = {
  readonly id: string;
  readonly membership: Membership;
  /** By the topic's id, so that a topic that is created again starts without offsets. */
  readonly topics: ReadonlyMap<number, TopicOffsets>;
  /** The machine's hour of the last commit or change of members. */
  readonly usedHour: number;
  readonly membershipBytes: number;
  readonly offsetsBytes: number;
};

/** A group's offsets in one topic, by partition. */
export type TopicOffsets = { readonly name: string; readonly offsets: ReadonlyMap<number, Offset> };

/** A group without members and offsets. */
export function emptyGroup(id: string, generation: number): StoredGroup {
  const membership = { generation, protocolType: "", protocol: "", leader: "", isAssigned: false, members: [] };
  const membershipBytes = groupBytesOf(id, membership);
  return { id, membership, topics: new Map(), usedHour: 0, membershipBytes, offsetsBytes: 0 };
}

/** The size of a group; 0 if there is none. */
export function bytesOf(group: StoredGroup | undefined): number {
  return group === undefined ? 0 : group.membershipBytes + group.offsetsBytes;
}

/** The group with another membership. */
export function withMembership(group: StoredGroup, membership: Membership, usedHour: number): StoredGroup {
  const membershipBytes = groupBytesOf(group.id, membership) + membersBytesOf(membership.members);
  return { ...group, membership, membershipBytes, usedHour };
}

/** The group with one more member. */
export function withMember(group: StoredGroup, member: Member): StoredGroup {
  const membership = { ...group.membership, members: [...group.membership.members, member] };
  return { ...group, membership, membershipBytes: group.membershipBytes + memberBytesOf(member) };
}

/** The group with these offsets added or replaced. */
export function withOffsets(group: StoredGroup, committed: Commit["topics"], usedHour: number): StoredGroup {
  const topics = new Map(group.topics);
  const copies = new Map<number, Map<number, Offset>>();
  let { offsetsBytes } = group;
  for (const { id, name, offsets } of committed) {
    const before = topics.get(id);
    const copy = copies.get(id) ?? new Map(before?.offsets);
    copies.set(id, copy);
    topics.set(id, { name: before?.name ?? name, offsets: copy });
    if (before === undefined) offsetsBytes += topicBytesOf(name);
    for (const offset of offsets) {
      offsetsBytes += offsetBytesOf(offset) - offsetBytesOf(copy.get(offset[0]));
      copy.set(offset[0], offset);
    }
  }
  return { ...group, topics, offsetsBytes, usedHour };
}

/** The group without the offsets of a topic. */
export function withoutTopic(group: StoredGroup, topicId: number): StoredGroup {
  const topic = group.topics.get(topicId);
  if (topic === undefined) return group;
  const topics = new Map(group.topics);
  topics.delete(topicId);
  let offsetsBytes = group.offsetsBytes - topicBytesOf(topic.name);
  for (const offset of topic.offsets.values()) offsetsBytes -= offsetBytesOf(offset);
  return { ...group, topics, offsetsBytes };
}

/** The group without these offsets. */
export function withoutOffsets(group: StoredGroup, partitions: readonly PartitionPair[]): StoredGroup {
  const removed = new Set(partitions.map((pair) => pair.join()));
  const kept = Array.from(group.topics, ([id, { name, offsets }]) => {
    return { id, name, offsets: [...offsets.values()].filter(([partition]) => !removed.has(`${id},${partition}`)) };
  }).filter(({ offsets }) => offsets.length > 0);
  return withOffsets({ ...group, topics: new Map(), offsetsBytes: 0 }, kept, group.usedHour);
}
