/**
 * One group in the coordinator's memory: its rebalances, sessions and parked requests.
 *
 * Each new generation, each assignment and each new id of a static member is stored as the whole membership. Parked
 * requests are answered only when nothing is left to store, so a successor has all that any member has received.
 */

import { groupLimits, type Member, type Membership, membersBytesOf } from "../../../machine/groups/index.ts";
import { type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import { type Caller, type Context, machineOf } from "./host.ts";
import { type Identity, type MemberSession, MemberSessions } from "./member-sessions.ts";
import {
  chooseProtocol,
  hasSameProtocols,
  hasSameTopics,
  memberOf,
  metadataOf,
  shortClientId,
  subscriptionBytesOf,
} from "./members.ts";
import { joinRefusal, syncRefusal } from "./refusals.ts";
import type { Done } from "./writer.ts";

/** The states of a group, as Kafka names them. */
export type GroupState = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable";

/** What a group needs from the coordinator. */
export type GroupContext = Context & {
  readonly store: (group: Group, done: Done) => void;
  /** By how much the members of all groups may still grow. */
  readonly roomBytes: () => number;
};

type JoinCaller = Caller<ResponseInput<"joinGroup">>;

/** A group that has members, or is about to have some. */
export class Group {
  readonly id: string;
  readonly sessions = new MemberSessions();
  readonly #context: GroupContext;
  #state: GroupState;
  #generation: number;
  #protocolType: string;
  /** Those of the current generation. The leader may have left since. */
  #protocol: string;
  #leader: string;
  /** When the members that have not joined, or not asked for their assignment, are removed. Only for a rebalance. */
  #deadlineUs = 0;
  /** Until then the first rebalance of an empty group waits for further members. `null` at all other times. */
  #delayedUntilUs: number | null = null;
  /** The memberships that are on their way to the log. */
  #unlogged = 0;

  /** Continues with the stored generation. The members get their full timeouts: their last heartbeats are unknown. */
  constructor(id: string, context: GroupContext, nowUs: number) {
    const { membership } = machineOf(context.host).groupOrEmpty(id);
    this.id = id;
    this.#context = context;
    this.#generation = membership.generation;
    this.#protocolType = membership.protocolType;
    this.#protocol = membership.protocol;
    this.#leader = membership.leader;
    for (const member of membership.members) this.sessions.add(member, nowUs).isNew = false;
    this.#state = membership.isAssigned ? "Stable" : "CompletingRebalance";
    if (this.sessions.size === 0) this.#state = "Empty";
    this.#startDeadline(nowUs);
  }

  get state(): GroupState {
    return this.#state;
  }

  get membership(): Membership {
    return {
      generation: this.#generation,
      protocolType: this.#protocolType,
      protocol: this.#protocol,
      leader: this.#leader,
      isAssigned: this.#state === "Stable",
      members: this.sessions.members,
    };
  }

  /** Whether the machine has the complete state of this group. */
  get isIdle(): boolean {
    return this.#state === "Empty" && this.#unlogged === 0 && this.sessions.promised.size === 0;
  }

  join(request: RequestBody<"joinGroup">, caller: JoinCaller, nowUs: number): void {
    const { memberId, instanceId, protocolType } = request;
    const { host, limits } = this.#context;
    const { sessions } = this;
    const isKnown = memberId !== "" && !(instanceId === null && sessions.promised.has(memberId));
    const session = sessions.find(request);
    const id = memberId || `${shortClientId(caller)}-${host.createSecret()}`;
    const member = { ...memberOf(id, request, caller), instance: session?.member.instance ?? instanceId };
    const error =
      (isKnown ? sessions.whyUnknown(request) : errors.none) || this.#whyNoJoin(member, protocolType, session);
    if (error !== errors.none) {
      caller.respond(joinRefusal(error, memberId));
    } else if (memberId === "" && instanceId === null && caller.version >= 4) {
      // A client that loses this response leaves no member behind, for which rebalances would wait.
      sessions.promised.set(id, nowUs + 1_000 * limits.promisedIdMs);
      caller.respond(joinRefusal(errors.memberIdRequired, id));
    } else {
      if (session === undefined) this.#admit(member, caller, nowUs);
      else this.#readmit(session, member, protocolType, caller, nowUs);
      this.#protocolType = protocolType;
      this.#advance(nowUs);
    }
  }

  sync(request: RequestBody<"syncGroup">, caller: Caller<ResponseInput<"syncGroup">>, nowUs: number): void {
    const error = this.heartbeat(request, nowUs);
    const session = this.sessions.find(request);
    if (error !== errors.none || session === undefined) {
      caller.respond(syncRefusal(error));
      return;
    }
    session.parkSync(caller);
    if (this.#state === "CompletingRebalance" && session.member.id === this.#leader)
      this.#assign(session, request, nowUs);
    this.#advance(nowUs);
  }

  /** A member that waits for its assignment gets no error: it would join again, and cause the next rebalance. */
  heartbeat(request: Identity & { readonly generation: number }, nowUs: number): ErrorCode {
    const error = this.sessions.whyUnknown(request);
    if (error !== errors.none) return error;
    if (request.generation !== this.#generation) return errors.illegalGeneration;
    this.sessions.find(request)?.renew(nowUs);
    return this.#state === "PreparingRebalance" ? errors.rebalanceInProgress : errors.none;
  }

  /** A tool may name a static member by its instance alone. */
  leave(identity: Identity, nowUs: number): ErrorCode {
    if (this.sessions.promised.delete(identity.memberId)) return errors.none;
    const session = this.sessions.find(identity);
    if (session === undefined) return errors.unknownMemberId;
    if (identity.memberId !== "" && identity.memberId !== session.member.id) return errors.fencedInstanceId;
    this.#remove([session], nowUs);
    return errors.none;
  }

  /** Applies the rules for a commit that need this memory. The machine fences the commits of other generations. */
  whyNoCommit(request: Identity & { readonly generation: number }, nowUs: number): ErrorCode {
    if (request.generation < 0 && this.#state === "Empty") return errors.none;
    const error = this.heartbeat(request, nowUs);
    if (request.generation < 0) return error;
    if (request.generation !== this.#generation || error === errors.rebalanceInProgress) return errors.none;
    return error || (this.#state === "CompletingRebalance" ? errors.rebalanceInProgress : errors.none);
  }

  /** Drops a connection's parked requests. A member that was never answered is removed, and the others time out. */
  disconnected(connection: number, nowUs: number): void {
    const unanswered = this.sessions.all.filter((session) => session.isNew && session.join?.connection === connection);
    for (const session of this.sessions.all) session.unpark(connection, nowUs);
    this.#remove(unanswered, nowUs);
  }

  nextWakeUs(): number {
    const isRebalancing = this.#state === "PreparingRebalance" || this.#awaitsAssignment;
    const ownUs = isRebalancing ? (this.#delayedUntilUs ?? this.#deadlineUs) : Number.POSITIVE_INFINITY;
    return Math.min(ownUs, this.sessions.nextExpiryUs());
  }

  wake(nowUs: number): void {
    this.#remove(this.sessions.expire(nowUs), nowUs);
    if (nowUs >= (this.#delayedUntilUs ?? 0)) this.#delayedUntilUs = null;
    if (this.#awaitsAssignment && nowUs >= this.#deadlineUs) {
      for (const session of this.sessions.all) if (!session.isParked) this.sessions.remove(session);
      this.#prepare(nowUs);
    }
    this.#advance(nowUs);
  }

  /** The leader's time to assign begins when it learns of the generation, however slow the log is. */
  get #awaitsAssignment(): boolean {
    return this.#state === "CompletingRebalance" && this.#unlogged === 0;
  }

  #whyNoJoin(member: Member, protocolType: string, own: MemberSession | undefined): ErrorCode {
    const { limits, roomBytes } = this.#context;
    const { sessions } = this;
    const others = sessions.members.filter((other) => other !== own?.member);
    if (others.length > 0 && (protocolType !== this.#protocolType || chooseProtocol([member, ...others]) === null))
      return errors.inconsistentGroupProtocol;
    const bytes = subscriptionBytesOf(member);
    // A member keeps its assignment until it has the next.
    const ownBytes = bytes + (own?.member.assignment.length ?? 0);
    if (bytes > limits.subscriptionsBytesMax || ownBytes > groupLimits.membersBytesMax) return errors.messageTooLarge;
    const hasPlace = own !== undefined || sessions.promised.has(member.id);
    const isFull =
      (!hasPlace && sessions.size + sessions.promised.size >= groupLimits.membersMax) ||
      others.reduce((sum, other) => sum + subscriptionBytesOf(other), bytes) > limits.subscriptionsBytesMax ||
      membersBytesOf(others) + ownBytes > groupLimits.membersBytesMax ||
      bytes - (own === undefined ? 0 : subscriptionBytesOf(own.member)) > roomBytes();
    return isFull ? errors.groupMaxSizeReached : errors.none;
  }

  #admit(member: Member, caller: JoinCaller, nowUs: number): void {
    const isFirst = this.#state === "Empty" || this.#delayedUntilUs !== null;
    this.sessions.add(member, nowUs).parkJoin(caller);
    this.#prepare(nowUs);
    const delayUs = 1_000 * this.#context.limits.initialDelayMs;
    if (isFirst && delayUs > 0) this.#delayedUntilUs = Math.min(nowUs + delayUs, this.#deadlineUs);
  }

  /** A member joins again, or a static member's new process takes its place. Neither needs a rebalance by itself. */
  #readmit(session: MemberSession, member: Member, protocolType: string, caller: JoinCaller, nowUs: number): void {
    const before = session.member;
    const isReplaced = member.id !== before.id;
    const isLeader = before.id === this.#leader;
    if (isReplaced) session.refuse(errors.fencedInstanceId, nowUs);
    if (isLeader) this.#leader = member.id;
    this.sessions.replace(session, { ...member, assignment: before.assignment });
    session.parkJoin(caller);
    // An assignment that is being computed names the old id. A stable group's leader joins when the topics have changed.
    const isSame = isReplaced
      ? this.#state === "Stable" &&
        chooseProtocol(this.sessions.members) === this.#protocol &&
        (protocolType !== "consumer" || hasSameTopics(before, member, this.#protocol))
      : hasSameProtocols(before, member) && !(isLeader && this.#state === "Stable");
    if (!isSame || protocolType !== this.#protocolType) this.#prepare(nowUs);
    else if (isReplaced) this.#store();
  }

  #assign(leader: MemberSession, { assignments }: RequestBody<"syncGroup">, nowUs: number): void {
    const given = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
    const parts = this.sessions.all.map((session) => ({
      session,
      bytes: given.get(session.member.id) ?? new Uint8Array(0),
    }));
    const sizes = parts.map(
      ({ session, bytes }) => subscriptionBytesOf(session.member) + 4 * Math.ceil(bytes.length / 3),
    );
    const total = sizes.reduce((sum, size) => sum + size, 0);
    const roomBytes = membersBytesOf(this.sessions.members) + this.#context.roomBytes();
    if (total > Math.min(groupLimits.membersBytesMax, roomBytes)) {
      leader.refuse(errors.messageTooLarge, nowUs);
      this.#prepare(nowUs);
      return;
    }
    for (const { session, bytes } of parts)
      this.sessions.replace(session, { ...session.member, assignment: bytes.toBase64() });
    this.#state = "Stable";
    this.#store();
  }

  #remove(sessions: readonly MemberSession[], nowUs: number): void {
    if (sessions.length === 0) return;
    for (const session of sessions) {
      session.refuse(errors.unknownMemberId, nowUs);
      this.sessions.remove(session);
    }
    this.#prepare(nowUs);
    this.#advance(nowUs);
  }

  /** Starts a rebalance, unless members are joining already. */
  #prepare(nowUs: number): void {
    if (this.#state === "PreparingRebalance") return;
    this.#state = "PreparingRebalance";
    this.#startDeadline(nowUs);
    for (const session of this.sessions.all) session.answerSync(syncRefusal(errors.rebalanceInProgress), nowUs);
  }

  #startDeadline(nowUs: number): void {
    this.#deadlineUs = nowUs + 1_000 * Math.max(0, ...this.sessions.members.map((each) => each.rebalanceTimeoutMs));
  }

  /** Starts the next generation if it is due, and answers the parked requests that need not wait any longer. */
  #advance(nowUs: number): void {
    if (this.#state === "PreparingRebalance") this.#completeJoins(nowUs);
    if (this.#state === "PreparingRebalance" || this.#context.rules.waitsForLog(this.#unlogged)) return;
    for (const session of this.sessions.all) {
      if (session.join !== null) session.answerJoin(this.#joinResponse(session.member), nowUs);
      if (session.sync !== null && this.#state === "Stable")
        session.answerSync({ error: errors.none, assignment: Uint8Array.fromBase64(session.member.assignment) }, nowUs);
    }
  }

  #completeJoins(nowUs: number): void {
    const { host, rules } = this.#context;
    const { sessions } = this;
    if (sessions.size === 0) this.#delayedUntilUs = null;
    const late = sessions.all.filter(({ join }) => join === null);
    if (this.#delayedUntilUs !== null || (late.length > 0 && nowUs < this.#deadlineUs)) return;
    // A static member stays until its session ends, since it may be restarting.
    for (const session of late) if (session.member.instance === null) sessions.remove(session);
    const joined = sessions.all.filter(({ join }) => join !== null).map(({ member }) => member.id);
    this.#startDeadline(nowUs);
    if (joined.length === 0 && sessions.size > 0) return;
    const stored = machineOf(host).groupOrEmpty(this.id).membership.generation;
    this.#generation = rules.nextGeneration(Math.max(this.#generation, stored));
    this.#protocol = chooseProtocol(sessions.members) ?? "";
    if (!joined.includes(this.#leader)) this.#leader = joined[0] ?? "";
    this.#state = sessions.size === 0 ? "Empty" : "CompletingRebalance";
    this.#store();
  }

  #joinResponse({ id: memberId }: Member): ResponseInput<"joinGroup"> {
    const isLeader = memberId === this.#leader;
    // A static leader that returns to a stable group must not assign again: the others would never receive the result.
    const mustAssign = isLeader && this.#state !== "Stable";
    const members = (mustAssign ? this.sessions.members : []).map((member) => {
      return { memberId: member.id, instanceId: member.instance, metadata: metadataOf(member, this.#protocol) };
    });
    const leader = isLeader && !mustAssign ? "" : this.#leader;
    return {
      error: errors.none,
      generation: this.#generation,
      protocolName: this.#protocol,
      leader,
      memberId,
      members,
    };
  }

  #store(): void {
    this.#unlogged += 1;
    this.#context.store(this, (result, nowUs) => {
      this.#unlogged -= 1;
      if (this.#awaitsAssignment) this.#startDeadline(nowUs);
      // A later membership replaces one that was refused.
      const isLast = this.#unlogged === 0 && this.#state !== "Empty" && this.#state !== "PreparingRebalance";
      if (result !== "ok" && isLast) this.#retreat(nowUs);
      this.#advance(nowUs);
    });
  }

  /** The membership does not fit into the cluster. The members try again, without those that are new. */
  #retreat(nowUs: number): void {
    this.#context.host.warn("The cluster is too full for the members of a consumer group", { group: this.id });
    for (const session of this.sessions.all) {
      session.refuse(session.isNew ? errors.groupMaxSizeReached : errors.coordinatorNotAvailable, nowUs);
      if (session.isNew) this.sessions.remove(session);
    }
    this.#prepare(nowUs);
  }
}
