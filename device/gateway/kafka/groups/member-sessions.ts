/** The members of one group, with their sessions and their parked requests. */

import { type Member, memberBytesOf } from "../../../machine/groups/index.ts";
import { type ErrorCode, errors, type ResponseInput } from "../codec/index.ts";
import type { Caller } from "./host.ts";
import { joinRefusal, syncRefusal } from "./refusals.ts";

/** How a request names a member. */
export type Identity = { readonly memberId: string; readonly instanceId: string | null };

/** A member's session. A static member keeps it when it restarts and gets another id. */
export class MemberSession {
  /** Changed only by `MemberSessions.replace`. */
  member: Member;
  /** True until a JoinGroup has succeeded. */
  isNew = true;
  join: Caller<ResponseInput<"joinGroup">> | null = null;
  sync: Caller<ResponseInput<"syncGroup">> | null = null;
  #renewedUs: number;

  constructor(member: Member, nowUs: number) {
    this.member = member;
    this.#renewedUs = nowUs;
  }

  get isParked(): boolean {
    return this.join !== null || this.sync !== null;
  }

  /** A session does not end while a request is parked: heartbeats would wait behind it. */
  get expiryUs(): number {
    return this.isParked ? Number.POSITIVE_INFINITY : this.#renewedUs + 1_000 * this.member.sessionTimeoutMs;
  }

  renew(nowUs: number): void {
    this.#renewedUs = nowUs;
  }

  /** Answers the request that this one repeats, so that its connection is not blocked. */
  parkJoin(caller: Caller<ResponseInput<"joinGroup">>): void {
    this.join?.respond(joinRefusal(errors.rebalanceInProgress, this.member.id));
    this.join = caller;
  }

  parkSync(caller: Caller<ResponseInput<"syncGroup">>): void {
    this.sync?.respond(syncRefusal(errors.rebalanceInProgress));
    this.sync = caller;
  }

  answerJoin(response: ResponseInput<"joinGroup">, nowUs: number): void {
    if (this.join === null) return;
    this.join.respond(response);
    this.join = null;
    this.isNew &&= response.error !== errors.none;
    this.renew(nowUs);
  }

  answerSync(response: ResponseInput<"syncGroup">, nowUs: number): void {
    if (this.sync === null) return;
    this.sync.respond(response);
    this.sync = null;
    this.renew(nowUs);
  }

  /** Answers the parked requests with an error. */
  refuse(error: ErrorCode, nowUs: number): void {
    this.answerJoin(joinRefusal(error), nowUs);
    this.answerSync(syncRefusal(error), nowUs);
  }

  /** Drops the parked requests of a connection that has closed. */
  unpark(connection: number, nowUs: number): void {
    if (this.isParked) this.renew(nowUs);
    if (this.join?.connection === connection) this.join = null;
    if (this.sync?.connection === connection) this.sync = null;
  }
}

/** The sessions of a group's members, the oldest first. */
export class MemberSessions {
  /** The ids that clients were given and have not joined with yet, with their expiry. */
  readonly promised = new Map<string, number>();
  #all: readonly MemberSession[] = [];
  #bytes = 0;

  /** A list that later changes leave as it is. */
  get all(): readonly MemberSession[] {
    return this.#all;
  }

  get size(): number {
    return this.#all.length;
  }

  get members(): readonly Member[] {
    return this.#all.map(({ member }) => member);
  }

  /** The estimated heap of the members and the promised ids. */
  get bytes(): number {
    return this.#bytes + 400 * this.promised.size;
  }

  /** The session of the instance, if the request names one. It may belong to another member by now. */
  find({ memberId, instanceId }: Identity): MemberSession | undefined {
    return this.#all.find(({ member }) =>
      instanceId === null ? member.id === memberId : member.instance === instanceId,
    );
  }

  whyUnknown(identity: Identity): ErrorCode {
    const session = this.find(identity);
    if (session === undefined || identity.memberId === "") return errors.unknownMemberId;
    return session.member.id === identity.memberId ? errors.none : errors.fencedInstanceId;
  }

  add(member: Member, nowUs: number): MemberSession {
    const session = new MemberSession(member, nowUs);
    this.promised.delete(member.id);
    this.#all = [...this.#all, session];
    this.#bytes += memberBytesOf(member);
    return session;
  }

  replace(session: MemberSession, member: Member): void {
    this.#bytes += memberBytesOf(member) - memberBytesOf(session.member);
    session.member = member;
  }

  remove(session: MemberSession): void {
    this.#all = this.#all.filter((other) => other !== session);
    this.#bytes -= memberBytesOf(session.member);
  }

  nextExpiryUs(): number {
    return Math.min(...this.promised.values(), ...this.#all.map(({ expiryUs }) => expiryUs));
  }

  /** Forgets the promised ids that have expired, and returns the sessions that have. */
  expire(nowUs: number): readonly MemberSession[] {
    for (const [id, expiryUs] of this.promised) if (nowUs >= expiryUs) this.promised.delete(id);
    return this.#all.filter(({ expiryUs }) => nowUs >= expiryUs);
  }
}
