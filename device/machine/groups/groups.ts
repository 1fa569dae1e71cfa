/**
 * The machine `groups`: the generations, members and committed offsets of consumer groups. The coordinator on Raft's leader
 * decides on rebalances, and this machine stores their results. A deposed coordinator or an expelled member may not have
 * noticed its replacement, so the machine fences their writes when it applies them, in the order of the log.
 *
 * Only a write with the epoch of the latest `claim` takes effect, and a stored group's generation never decreases. Only a
 * member of the current generation may commit offsets. A commit without a generation is accepted only while the group is
 * empty.
 *
 * For example, the group `billing` has the members a and b in generation 4. b stalls, so the coordinator stores generation 5
 * with only a, which takes over b's partition and commits offset 120. When b resumes and commits offset 90 for generation 4,
 * the result is `unknownMember`, and the offset stays 120.
 */

import { isCount, isObject, isText, type Json, type JsonObject, objectOr, toAsciiJson } from "../../json.ts";
import type { ApplyContext, Fitted, Footprint, Machine, MachineResult, Upkeep } from "../machine.ts";
import {
  type Commit,
  checkCommand,
  formatOf,
  type GroupsCommand,
  hasLargeMember,
  isMember,
  isMembership,
  isName,
  isTopic,
  type Offset,
  offsetBytesOf,
  type Position,
  type Step,
  type StepResult,
} from "./command.ts";
import {
  bytesOf,
  emptyGroup,
  type StoredGroup,
  withMember,
  withMembership,
  withOffsets,
  withoutOffsets,
  withoutTopic,
} from "./group.ts";
import { groupLimits } from "./limits.ts";
import { type GroupsRules, groupsRules } from "./rules.ts";

const hourMs = 3_600_000;

/** An item of a snapshot ends with the offset that reaches this size. */
const itemBytes = 32_000;

/** The groups on one board. */
export class GroupsMachine implements Machine {
  readonly name = "groups";
  readonly footprint: Footprint = {
    sizeBytes: () => this.#bytes,
    fit: (command, roomBytes) => this.#fit(command as GroupsCommand, roomBytes),
  };
  /**
   * Counts the hours in which the cluster runs with an empty group, one for each entry. The current hour is a session that
   * is never active, so the leader measures it on its monotonic clock, and a new leader begins it again.
   */
  readonly upkeep: Upkeep = {
    isNeeded: () => this.#emptyCount > 0,
    timeouts: () => (this.#emptyCount > 0 ? [[this.#hour + 1, hourMs]] : []),
    activeIn: () => null,
    commandFor: ([hour], timeMs) => (hour === undefined ? null : { hour, timeMs }),
    apply: (command) => this.#startHour(command),
  };
  readonly #rules: GroupsRules;
  /** In the order of creation, which a snapshot keeps. */
  readonly #groups = new Map<string, StoredGroup>();
  #bytes = 0;
  #emptyCount = 0;
  #epoch = 0;
  #index = 0;
  /** The highest generation of any deleted group. New groups continue from it, so that no generation repeats. */
  #generationFloor = 0;
  #hour = 0;
  /** Only a leader of format 3 counts by it. */
  #hourStartMs = 0;

  constructor(rules: GroupsRules = groupsRules) {
    this.#rules = rules;
  }

  /** The index of the last `claim`; 0 if the machine was never used. */
  get epoch(): number {
    return this.#epoch;
  }

  /** The index of the last command that was accepted. */
  get index(): number {
    return this.#index;
  }

  get groups(): ReadonlyMap<string, StoredGroup> {
    return this.#groups;
  }

  /** A group as it is stored, or as it would be created. */
  groupOrEmpty(id: string): StoredGroup {
    return this.#groups.get(id) ?? emptyGroup(id, this.#generationFloor);
  }

  hasClientsAtLeader(): boolean {
    return [...this.#groups.values()].some(({ membership }) => membership.members.length > 0);
  }

  check(command: Json): string | null {
    return checkCommand(command);
  }

  formatOf(command: Json): number {
    return formatOf(command);
  }

  stateFormat(): number {
    return [...this.#groups.values()].some(({ membership }) => hasLargeMember(membership)) ? 4 : 3;
  }

  apply(json: Json, { index, timeMs }: ApplyContext): MachineResult {
    const error = checkCommand(json);
    if (error !== null) return { ok: false, error };
    const command = json as GroupsCommand;
    if (command.op === "claim") {
      if (this.#epoch === 0) this.#hourStartMs = timeMs;
      this.#epoch = index;
    } else if (this.#epoch === 0 || !this.#rules.acceptsEpoch(command.epoch, this.#epoch)) {
      return { ok: false, error: `The groups' coordinator has the epoch ${this.#epoch}, not ${command.epoch}.` };
    }
    this.#index = index;
    const results = command.op === "claim" ? [] : command.steps.map((step) => this.#execute(step));
    return { ok: true, value: this.#position(results) };
  }

  /** Answers `{"op":"position"}`, `{"op":"list"}` and `{"op":"describe","group":"…"}`. */
  query(question: Json): MachineResult {
    const { op, group: id } = objectOr(question);
    if (op === "position") return { ok: true, value: this.#position([]) };
    if (op === "list") return { ok: true, value: [...this.#groups.keys()] };
    if (op !== "describe" || !isText(id))
      return { ok: false, error: 'A query of the groups has the "op" position, list, or describe with a "group".' };
    const group = this.#groups.get(id);
    return { ok: true, value: group === undefined ? null : summaryOf(group) };
  }

  snapshot(): Iterable<Json> {
    if (this.#epoch === 0) return [];
    const head = {
      epoch: this.#epoch,
      index: this.#index,
      generationFloor: this.#generationFloor,
      hour: this.#hour,
      hourStartMs: this.#hourStartMs,
    };
    return itemsOf(head, [...this.#groups.values()]);
  }

  restore(item: Json): void {
    const isValid = isObject(item) && (this.#epoch === 0 ? this.#restoreHead(item) : this.#restorePart(item));
    if (!isValid) throw new Error(`This is not an item of the groups' state: ${toAsciiJson(item).slice(0, 80)}.`);
  }

  #restoreHead({ epoch, index, generationFloor, hour, hourStartMs }: JsonObject): boolean {
    if (!isCount(epoch) || !isCount(index) || !isCount(generationFloor) || !isCount(hour) || !isCount(hourStartMs))
      return false;
    this.#epoch = epoch;
    this.#index = index;
    this.#generationFloor = generationFloor;
    this.#hour = hour;
    this.#hourStartMs = hourStartMs;
    return epoch > 0;
  }

  #restorePart({ group: id, usedHour, membership, member, topic }: JsonObject): boolean {
    if (!isName(id)) return false;
    const group = this.#groups.get(id);
    if (group === undefined) {
      if (!isMembership(membership) || !isCount(usedHour)) return false;
      this.#put(id, withMembership(emptyGroup(id, 0), membership, usedHour));
    } else if (isMember(member)) {
      this.#put(id, withMember(group, member));
    } else if (isTopic(topic)) {
      this.#put(id, withOffsets(group, [topic], group.usedHour));
    } else {
      return false;
    }
    return true;
  }

  #position(results: readonly StepResult[]): Position {
    return { epoch: this.#epoch, index: this.#index, results };
  }

  #execute(step: Step): StepResult {
    switch (step.op) {
      case "store":
      case "commit": {
        const changed = this.#changed(step, this.#groups.get(step.group));
        if (isText(changed)) return changed;
        this.#put(step.group, changed);
        return "ok";
      }
      case "delete": {
        const group = this.#groups.get(step.group);
        if (group === undefined) return "notFound";
        if (!isEmpty(group)) return "notEmpty";
        this.#delete(group);
        return "ok";
      }
      case "forget": {
        const group = this.#groups.get(step.group);
        if (group === undefined) return "notFound";
        this.#put(group.id, withoutOffsets(group, step.partitions));
        return "ok";
      }
      case "dropTopic":
        for (const group of this.#groups.values()) this.#put(group.id, withoutTopic(group, step.topicId));
        return "ok";
      case "full":
        return "full";
    }
  }

  /** The group after a step, or the reason for its refusal. */
  #changed(
    step: Step & { readonly op: "store" | "commit" },
    stored: StoredGroup | undefined,
  ): StoredGroup | StepResult {
    const before = stored ?? emptyGroup(step.group, this.#generationFloor);
    const refusal = step.op === "commit" ? this.#whyFenced(step, before) : null;
    if (refusal !== null) return refusal;
    if (stored === undefined && this.#groups.size >= groupLimits.groupsMax) return "full";
    if (step.op === "store") {
      const isOld = stored !== undefined && step.membership.generation < stored.membership.generation;
      return isOld ? "illegalGeneration" : withMembership(before, step.membership, this.#hour);
    }
    const after = withOffsets(before, step.topics, this.#hour);
    const fits = after.offsetsBytes <= groupLimits.offsetsBytesMax && this.#bytes < groupLimits.stateBytesMax;
    return fits || after.offsetsBytes <= before.offsetsBytes ? after : "full";
  }

  #whyFenced({ generation, member }: Commit, group: StoredGroup): StepResult | null {
    if (generation < 0) return isEmpty(group) ? null : "unknownMember";
    const { members, generation: current } = group.membership;
    const isKnown = members.some(({ id }) => id === member);
    if (this.#rules.acceptsCommit(isKnown, generation, current)) return null;
    return isKnown ? "illegalGeneration" : "unknownMember";
  }

  #put(id: string, group: StoredGroup | undefined): void {
    const before = this.#groups.get(id);
    this.#bytes += bytesOf(group) - bytesOf(before);
    this.#emptyCount += Number(isEmpty(group)) - Number(isEmpty(before));
    if (group === undefined) this.#groups.delete(id);
    else this.#groups.set(id, group);
  }

  #delete({ id, membership }: StoredGroup): void {
    this.#generationFloor = Math.max(this.#generationFloor, membership.generation);
    this.#put(id, undefined);
  }

  #startHour(command: Json): void {
    const { hour, timeMs } = objectOr(command);
    if (hour !== this.#hour + 1 || !isCount(timeMs)) return;
    this.#hour = hour;
    this.#hourStartMs = timeMs;
    for (const group of this.#groups.values()) {
      // Without offsets there is nothing to keep. The hour of the last use was only a part of one.
      const keptHours = group.topics.size === 0 ? 1 : groupLimits.retentionHours;
      if (isEmpty(group) && hour - group.usedHour > keptHours) this.#delete(group);
    }
  }

  /** Replaces the steps that do not fit, so that a full cluster still accepts new values for existing offsets. */
  #fit(command: GroupsCommand, roomBytes: number): Fitted {
    if (command.op === "claim") return { command, growthBytes: 0 };
    const drafts = new Map<string, StoredGroup>();
    let growthBytes = 0;
    const steps = command.steps.map((step): Step => {
      if (step.op !== "store" && step.op !== "commit") return step;
      const before = drafts.get(step.group) ?? this.#groups.get(step.group);
      // Whether the step will be refused is not known yet: other entries may precede this one.
      const base = before ?? emptyGroup(step.group, 0);
      const after = step.op === "store" ? withMembership(base, step.membership, 0) : withOffsets(base, step.topics, 0);
      const bytes = Math.max(0, bytesOf(after) - bytesOf(before));
      if (bytes > 0 && growthBytes + bytes > roomBytes) return { op: "full" };
      growthBytes += bytes;
      drafts.set(step.group, after);
      return step;
    });
    const isSame = steps.every((step, place) => step === command.steps[place]);
    return { command: isSame ? command : { ...command, steps }, growthBytes };
  }
}

function isEmpty(group: StoredGroup | undefined): boolean {
  return group?.membership.members.length === 0;
}

/** A group without the clients' bytes and metadata, so that it fits into a reply. */
function summaryOf({ membership, topics }: StoredGroup): Json {
  return {
    ...membership,
    members: membership.members.map(({ id, instance, clientId, address, assignment }) => {
      return { id, instance, clientId, address, assignment };
    }),
    topics: Array.from(topics, ([id, { name, offsets }]) => {
      return { id, name, offsets: Array.from(offsets.values(), ([partition, offset]) => ({ partition, offset })) };
    }),
  };
}

function* itemsOf(head: Json, groups: readonly StoredGroup[]): Generator<Json> {
  yield head;
  for (const { id: group, usedHour, membership, topics } of groups) {
    yield { group, usedHour, membership: { ...membership, members: [] } };
    for (const member of membership.members) yield { group, member };
    for (const [id, { name, offsets }] of topics)
      for (const part of inParts(offsets.values())) yield { group, topic: { id, name, offsets: part } };
  }
}

function* inParts(offsets: Iterable<Offset>): Generator<readonly Offset[]> {
  let part: Offset[] = [];
  let bytes = 0;
  for (const offset of offsets) {
    part.push(offset);
    bytes += offsetBytesOf(offset);
    if (bytes < itemBytes) continue;
    yield part;
    part = [];
    bytes = 0;
  }
  if (part.length > 0) yield part;
}
