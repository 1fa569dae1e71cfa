/** The commands of the machine `groups`, which are a stored format, with their checks and sizes. */

import { isBase64 } from "../../base64.ts";
import { isCount, isList, isObject, isText, type Json, type JsonObject } from "../../json.ts";
import { groupLimits } from "./limits.ts";

/** A command. */
export type GroupsCommand =
  /** Makes its sender the coordinator. The entry's index is the new epoch. */
  | { readonly op: "claim" }
  /** Steps of the coordinator of `epoch`, executed in order. Each succeeds or fails on its own. */
  | { readonly op: "write"; readonly epoch: number; readonly steps: readonly Step[] };

/** One change. */
export type Step =
  | { readonly op: "store"; readonly group: string; readonly membership: Membership }
  | Commit
  | { readonly op: "delete"; readonly group: string }
  /** Removes single offsets of a group. */
  | { readonly op: "forget"; readonly group: string; readonly partitions: readonly PartitionPair[] }
  /** Removes the offsets of a deleted topic from all groups. */
  | { readonly op: "dropTopic"; readonly topicId: number }
  /** Takes the place of a step that exceeds the quota. */
  | { readonly op: "full" };

/** A partition of a topic. */
export type PartitionPair = readonly [topicId: number, partition: number];

/** Stores offsets. The generation is -1 for a client that is no member, such as a tool. */
export type Commit = {
  readonly op: "commit";
  readonly group: string;
  readonly generation: number;
  readonly member: string;
  readonly topics: readonly { readonly id: number; readonly name: string; readonly offsets: readonly Offset[] }[];
};

/** A committed offset: the next one that the group will read. `leaderEpoch` is -1 if the client gave none. */
export type Offset = readonly [partition: number, offset: number, leaderEpoch: number, metadata: string];

/** One generation of a group. */
export type Membership = {
  readonly generation: number;
  readonly protocolType: string;
  /** The protocol that the members chose, such as `range`, and the member that assigns. Empty without members. */
  readonly protocol: string;
  readonly leader: string;
  /** Whether the members' assignments are those of this generation. Until then they keep their place in the quota. */
  readonly isAssigned: boolean;
  readonly members: readonly Member[];
};

/** A member of a group. Bytes are in base64. */
export type Member = {
  readonly id: string;
  /** The `group.instance.id` of a static member. */
  readonly instance: string | null;
  readonly clientId: string;
  readonly address: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  /** In the order of preference. */
  readonly protocols: readonly (readonly [name: string, metadata: string])[];
  readonly assignment: string;
};

/** The result of a step. `full`: the quota or a limit does not allow it. */
export type StepResult = "ok" | "full" | "unknownMember" | "illegalGeneration" | "notEmpty" | "notFound";

/** The result of a command, and of the query `{"op":"position"}`. `index` is that of the machine's last command. */
export type Position = { readonly epoch: number; readonly index: number; readonly results: readonly StepResult[] };

const int32Max = 0x7fff_ffff;
const needsEscapes = /[^ !#-[\]-~]/;

/** Returns what is wrong with a command, or `null`. */
export function checkCommand(command: Json): string | null {
  if (hasKeys(command, 1) && command["op"] === "claim") return null;
  const { op, epoch, steps } = hasKeys(command, 3) ? command : {};
  if (op !== "write" || !isCount(epoch) || !isList(steps))
    return 'A command of the groups is {"op":"claim"}, or {"op":"write"} with "epoch" and "steps".';
  if (steps.length > groupLimits.stepsMax) return `A command may have at most ${groupLimits.stepsMax} steps.`;
  const place = steps.findIndex((step) => !isStep(step));
  return place < 0 ? null : `Step ${place + 1} is not a step of the groups, or exceeds a limit.`;
}

/** See `Machine.formatOf`. */
export function formatOf(command: Json): number {
  const steps = isObject(command) && isList(command["steps"]) ? command["steps"] : [];
  const isLater = ({ op, membership }: JsonObject): boolean =>
    op === "forget" || (isMembership(membership) && hasLargeMember(membership));
  return steps.some((step) => isObject(step) && isLater(step)) ? 4 : 3;
}

/** Whether a membership needs format 4. */
export function hasLargeMember({ members }: Membership): boolean {
  return members.some((member) => memberBytesOf(member) > groupLimits.memberBytesMaxOfFormat3);
}

function isStep(step: Json): boolean {
  if (!isObject(step)) return false;
  const { op, group, membership, generation, member, topics, topicId, partitions } = step;
  switch (op) {
    case "store":
      return hasKeys(step, 3) && isName(group) && isMembership(membership);
    case "commit":
      return hasKeys(step, 5) && isName(group) && isInt32(generation) && isName(member) && isListOf(topics, isTopic);
    case "delete":
      return hasKeys(step, 2) && isName(group);
    case "forget":
      return hasKeys(step, 3) && isName(group) && isListOf(partitions, isPair);
    case "dropTopic":
      return hasKeys(step, 2) && isCount(topicId);
    default:
      return op === "full" && hasKeys(step, 1);
  }
}

/** Whether a value is a `Membership` within the limits. */
export function isMembership(value: unknown): value is Membership {
  const { generation, protocolType, protocol, leader, isAssigned, members } = hasKeys(value, 6) ? value : {};
  return (
    isCount(generation) &&
    generation <= int32Max &&
    [protocolType, protocol, leader].every(isName) &&
    typeof isAssigned === "boolean" &&
    isListOf(members, isMember) &&
    members.length <= groupLimits.membersMax &&
    new Set(members.map(({ id }) => id)).size === members.length &&
    membersBytesOf(members) <= groupLimits.membersBytesMax
  );
}

/** Whether a value is a `Member` within the limits. */
export function isMember(value: unknown): value is Member {
  if (!hasKeys(value, 8)) return false;
  const { id, instance, clientId, address, sessionTimeoutMs, rebalanceTimeoutMs, protocols, assignment } = value;
  return (
    [id, clientId, address].every(isName) &&
    (instance === null || isName(instance)) &&
    [sessionTimeoutMs, rebalanceTimeoutMs].every((ms) => isCount(ms) && ms <= int32Max) &&
    isList(protocols) &&
    protocols.length <= groupLimits.protocolsMax &&
    protocols.every((pair) => isList(pair) && pair.length === 2 && isName(pair[0]) && isBytes(pair[1])) &&
    isBytes(assignment) &&
    memberBytesOf(value as Member) <= groupLimits.membersBytesMax
  );
}

/** Whether a value is the offsets of one topic in a `Commit`. */
export function isTopic(value: unknown): value is Commit["topics"][number] {
  const { id, name, offsets } = hasKeys(value, 3) ? value : {};
  return isCount(id) && isName(name) && isListOf(offsets, isOffset) && offsets.length > 0;
}

function isOffset(value: unknown): value is Offset {
  const [partition, offset, leaderEpoch, metadata] = isList(value) && value.length === 4 ? value : [];
  const hasNumbers = isCount(partition) && isInt32(partition) && Number.isSafeInteger(offset) && isInt32(leaderEpoch);
  return hasNumbers && isText(metadata) && metadata.length <= groupLimits.offsetMetadataLengthMax;
}

/** Whether a value is a string that is short enough for an id or a name. */
export function isName(value: unknown): value is string {
  return isText(value) && value.length <= groupLimits.nameLengthMax;
}

function isPair(value: unknown): value is PartitionPair {
  return isList(value) && value.length === 2 && value.every(isCount);
}

function isInt32(value: unknown): boolean {
  return typeof value === "number" && value === (value | 0);
}

function isBytes(value: unknown): boolean {
  return isText(value) && isBase64(value);
}

function isListOf<Item>(value: unknown, isItem: (item: unknown) => item is Item): value is readonly Item[] {
  return isList(value) && value.every(isItem);
}

function hasKeys(value: unknown, count: number): value is JsonObject {
  return isObject(value) && Object.keys(value).length === count;
}

/** The size of a member. Like all sizes here, it estimates the heap and is at least the length as ASCII JSON. */
export function memberBytesOf({ id, instance, clientId, address, protocols, assignment }: Member): number {
  let bytes = 400 + textBytesOf(id + (instance ?? "") + clientId + address) + assignment.length;
  for (const [name, metadata] of protocols) bytes += 120 + textBytesOf(name) + metadata.length;
  return bytes;
}

/** The size of all these members. */
export function membersBytesOf(members: readonly Member[]): number {
  return members.reduce((sum, member) => sum + memberBytesOf(member), 0);
}

/** The size of an offset; 0 if there is none. */
export function offsetBytesOf(offset: Offset | undefined): number {
  return offset === undefined ? 0 : 120 + textBytesOf(offset[3]);
}

/** The size of a group's entry for a topic, without its offsets. */
export function topicBytesOf(name: string): number {
  return 300 + textBytesOf(name);
}

/** The size of a group without its members and offsets. */
export function groupBytesOf(id: string, { protocolType, protocol, leader }: Membership): number {
  return 600 + textBytesOf(id + protocolType + protocol + leader);
}

/** The size of a step. */
export function stepBytesOf(step: Step): number {
  if (step.op === "store") return groupBytesOf(step.group, step.membership) + membersBytesOf(step.membership.members);
  if (step.op === "forget") return 100 + textBytesOf(step.group) + 40 * step.partitions.length;
  if (step.op !== "commit") return 100 + (step.op === "delete" ? textBytesOf(step.group) : 0);
  let bytes = 100 + textBytesOf(step.group + step.member);
  for (const { name, offsets } of step.topics) {
    bytes += topicBytesOf(name);
    for (const offset of offsets) bytes += offsetBytesOf(offset);
  }
  return bytes;
}

function textBytesOf(text: string): number {
  return text.length * (needsEscapes.test(text) ? 6 : 1);
}
