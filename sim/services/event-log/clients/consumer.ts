/** A member of the group: it joins, reads its partitions, commits, and joins again at each rebalance. */

import {
  type ApiName,
  assignmentPayload,
  errors,
  type RequestInput,
  type ResponseBody,
  subscriptionPayload,
} from "../../../../device/gateway/kafka/codec/index.ts";
import type { NodeName } from "../../../../hardware/model.ts";
import { LogRecorder, logOf } from "../log-recorder.ts";
import { Connection } from "./connection.ts";
import { type Context, pauseUs, Timer } from "./context.ts";
import type { Metadata } from "./metadata.ts";
import { Reader } from "./reader.ts";

/** With these, the coordinator has refused a request for certain, and the member must join again. */
const membershipErrors: ReadonlySet<number> = new Set([
  errors.illegalGeneration,
  errors.unknownMemberId,
  errors.rebalanceInProgress,
  errors.fencedInstanceId,
]);

/** The time that a request may wait for Raft's log. */
const loggedMs = 500;
/** However long the session is, a group must recover soon after the faults. */
const rebalanceMsMax = 5_000;
const heartbeatMsMax = 500;

/**
 * One member, with one request to the coordinator at a time. It keeps reading while the coordinator is out of reach, as
 * stock consumers do for a while. Only its next answered commit or heartbeat shows that it was removed.
 */
export class Consumer {
  /** Called at each heartbeat at which all of its partitions are read and committed. While set, commits are always due. */
  onCaughtUp: (() => void) | null = null;
  readonly #context: Context;
  readonly #metadata: Metadata;
  readonly #recorder: LogRecorder;
  readonly #instanceId: string | null;
  readonly #connection: Connection;
  readonly #deletions: Connection;
  readonly #next: Timer;
  #coordinator: NodeName | null = null;
  #memberId = "";
  #generation = -1;
  /** The readers of the latest assignment. They continue if a join returns the same generation. */
  #assigned = { generation: -1, readers: [] as readonly Reader[] };
  /** The offsets that this member has fetched or committed in that generation. */
  readonly #committed = new Map<number, number>();
  #isReading = false;
  #commitDueUs = 0;
  /** Ends the open commit as one with an unknown outcome; `null` if there is none. */
  #abandonCommit: (() => void) | null = null;

  constructor(context: Context, metadata: Metadata, isStatic: boolean) {
    const { name, record } = context.place;
    this.#context = context;
    this.#metadata = metadata;
    this.#recorder = new LogRecorder(`${name}.consumer`, record);
    this.#instanceId = isStatic ? name : null;
    this.#connection = new Connection(context);
    this.#deletions = new Connection(context);
    this.#next = new Timer(context);
  }

  get isQuiet(): boolean {
    return this.#connection.openRequests === 0;
  }

  start(): void {
    this.stop(false);
    this.#join();
  }

  /** Stops, and joins as a new process after a pause. */
  restart(leaves: boolean, afterUs: number): void {
    this.stop(leaves);
    this.#next.set(afterUs, () => this.start());
  }

  /** Stops at once, without a last commit. Unless it `leaves`, the coordinator waits for the end of its session. */
  stop(leaves: boolean): void {
    const [board, member] = [this.#coordinator, this.#identity];
    this.#revoke();
    this.#abandonCommit?.();
    this.#next.cancel();
    this.#connection.close();
    this.#memberId = "";
    if (!leaves || board === null || member.memberId === "") return;
    this.#connection.ask({ board }, "leaveGroup", { ...member, members: [member] }, () => this.#connection.close());
  }

  get #identity() {
    const groupId = this.#context.group;
    return { groupId, generation: this.#generation, memberId: this.#memberId, instanceId: this.#instanceId };
  }

  get #rebalanceMs(): number {
    return Math.min(this.#context.workload.settings.sessionTimeoutMs, rebalanceMsMax);
  }

  #join(): void {
    const { workload, topic } = this.#context;
    const { sessionTimeoutMs } = workload.settings;
    const protocols = [{ name: "roundrobin", metadata: subscriptionPayload.encode(0, { topics: [topic] }) }];
    const timeouts = { sessionTimeoutMs, rebalanceTimeoutMs: this.#rebalanceMs };
    const request = { ...this.#identity, ...timeouts, protocolType: "consumer", protocols };
    const retry = (): void => this.#join();
    this.#revoke();
    this.#ask("joinGroup", request, this.#rebalanceMs + loggedMs, retry, (response) => {
      const { error, memberId, generation, members } = response;
      if (error === errors.none || error === errors.memberIdRequired) this.#memberId = memberId;
      if (error === errors.memberIdRequired) return retry();
      if (error !== errors.none) return this.#recover(error, retry);
      this.#generation = generation;
      this.#sync(members.map((member) => member.memberId).sort());
    });
  }

  /** Only the group's leader has `memberIds`. */
  #sync(memberIds: readonly string[]): void {
    const { workload, topic: name } = this.#context;
    const all = Array.from({ length: workload.settings.partitions }, (_, partition) => partition);
    const assignments = memberIds.map((memberId, at) => {
      const partitions = all.filter((partition) => partition % memberIds.length === at);
      return { memberId, assignment: assignmentPayload.encode(0, { topics: [{ name, partitions }] }) };
    });
    const retry = (): void => this.#sync(memberIds);
    const parkedMs = this.#rebalanceMs + loggedMs;
    this.#ask("syncGroup", { ...this.#identity, assignments }, parkedMs, retry, ({ error, assignment }) => {
      if (error !== errors.none) this.#recover(error, retry);
      else if (this.#assigned.generation === this.#generation) this.#read();
      else this.#fetchOffsets(assignmentPayload.decode(assignment)?.topics[0]?.partitions ?? []);
    });
  }

  #fetchOffsets(partitions: readonly number[]): void {
    const { group, topic: name } = this.#context;
    const wanted = { groupId: group, topics: [{ name, partitions }] };
    const retry = (): void => this.#fetchOffsets(partitions);
    this.#ask("offsetFetch", { ...wanted, groups: [wanted] }, loggedMs, retry, (response) => {
      const { error, topics } = response.groups[0] ?? response;
      if (error !== errors.none) return this.#recover(error, retry);
      const membership = { group, generation: this.#generation };
      const readers = (topics[0]?.partitions ?? []).map(({ partition, offset, leaderEpoch }) => {
        const reading = { partition, offset: Math.max(0, offset), leaderEpoch, membership };
        this.#committed.set(partition, reading.offset);
        return new Reader(this.#context, this.#metadata, this.#recorder, reading);
      });
      this.#assigned = { generation: this.#generation, readers };
      this.#read();
    });
  }

  #read(): void {
    const { readers } = this.#assigned;
    this.#isReading = true;
    this.#noteAssigned(readers.map(({ partition }) => partition));
    for (const reader of readers) reader.start();
    this.#tick();
  }

  #tick(): void {
    const { place, workload } = this.#context;
    if (place.queue.nowUs < this.#commitDueUs && this.onCaughtUp === null) {
      this.#heartbeat();
      return;
    }
    this.#commit(() => {
      this.#commitDueUs = place.queue.nowUs + 1_000 * workload.settings.commitEveryMs;
      this.#heartbeat();
    });
  }

  #heartbeat(): void {
    const { sessionTimeoutMs, commitEveryMs } = this.#context.workload.settings;
    const retry = (): void => this.#tick();
    this.#ask("heartbeat", this.#identity, 0, retry, ({ error }) => {
      if (error === errors.rebalanceInProgress) return this.#handOver();
      if (error !== errors.none) return this.#recover(error, retry);
      this.#next.set(Math.min(200 * sessionTimeoutMs, 1_000 * commitEveryMs, 1_000 * heartbeatMsMax), retry);
      if (this.#uncommitted.length === 0 && this.#assigned.readers.every(({ isAtEnd }) => isAtEnd)) this.onCaughtUp?.();
    });
  }

  /** Commits before it joins again, so that an orderly rebalance repeats no record. */
  #handOver(): void {
    this.#revoke();
    this.#commit(() => this.#join());
  }

  get #uncommitted(): readonly Reader[] {
    return this.#assigned.readers.filter(({ partition, position }) => position !== this.#committed.get(partition));
  }

  /** Repeats the commit until it is answered. Calls `done` unless the member has lost its place. */
  #commit(done: () => void): void {
    const { group, topic: name } = this.#context;
    const board = this.#coordinator;
    const partitions = this.#uncommitted.map(({ partition, position, leaderEpoch }) => {
      return { partition, offset: position, leaderEpoch };
    });
    const retry = (): void => this.#commit(done);
    if (partitions.length === 0) done();
    else if (board === null) this.#findCoordinator(retry);
    else {
      const membership = { group, generation: this.#generation };
      const ends = partitions.map((each) =>
        this.#recorder.commit(logOf(name, each.partition), membership, each.offset),
      );
      const end = (type: "ok" | "fail" | "info"): void => {
        this.#abandonCommit = null;
        for (const each of ends) each(type, type === "info" ? undefined : board);
      };
      this.#abandonCommit = () => end("info");
      const request = { ...this.#identity, topics: [{ name, partitions }] };
      this.#connection.ask({ board, parkedMs: loggedMs }, "offsetCommit", request, (response) => {
        // The coordinator stores all offsets of a request, or none.
        const error = response?.topics[0]?.partitions[0]?.error ?? errors.requestTimedOut;
        end(error === errors.none ? "ok" : membershipErrors.has(error) ? "fail" : "info");
        if (error !== errors.none) return this.#recover(error, retry);
        for (const { partition, offset } of partitions) this.#stored(partition, offset);
        done();
      });
    }
  }

  #stored(partition: number, offset: number): void {
    const { place, workload, topic: name } = this.#context;
    const board = this.#metadata.leaderOf(partition)?.board;
    this.#committed.set(partition, offset);
    if (!workload.settings.variety?.deletesRecords || board === undefined || !place.random.chance(1, 8)) return;
    const request = { topics: [{ name, partitions: [{ partition, offset }] }], timeoutMs: loggedMs };
    this.#deletions.ask({ board, parkedMs: loggedMs }, "deleteRecords", request, () => this.#deletions.close());
  }

  /** Sends a request to the coordinator. If that is unknown or does not answer, finds it and calls `retry`. */
  #ask<Name extends ApiName>(
    name: Name,
    body: RequestInput<Name>,
    parkedMs: number,
    retry: () => void,
    done: (response: ResponseBody<Name>) => void,
  ): void {
    const board = this.#coordinator;
    if (board === null) this.#findCoordinator(retry);
    else {
      this.#connection.ask({ board, parkedMs }, name, body, (response) => {
        if (response === null) this.#recover(errors.requestTimedOut, retry);
        else done(response);
      });
    }
  }

  #recover(error: number, retry: () => void): void {
    const mustJoin = membershipErrors.has(error);
    // A static member is fenced by a late copy of its own first join.
    if (error === errors.unknownMemberId || error === errors.fencedInstanceId) this.#memberId = "";
    if (mustJoin) this.#revoke();
    else this.#coordinator = null;
    this.#next.set(pauseUs, mustJoin ? () => this.#join() : retry);
  }

  #findCoordinator(done: () => void): void {
    const { group: key } = this.#context;
    const retry = (): void => this.#next.set(pauseUs, () => this.#findCoordinator(done));
    // Until the first metadata, the client cannot name a board by its number.
    if (this.#metadata.controller === null) {
      retry();
      return;
    }
    this.#connection.ask({ board: this.#metadata.anyBoard }, "findCoordinator", { key, keys: [key] }, (response) => {
      const nodeId = (response?.coordinators[0] ?? response)?.nodeId ?? -1;
      this.#coordinator = this.#metadata.boardNumbered(nodeId) ?? null;
      if (this.#coordinator === null) retry();
      else done();
    });
  }

  #revoke(): void {
    if (!this.#isReading) return;
    this.#isReading = false;
    for (const reader of this.#assigned.readers) reader.stop();
    this.#noteAssigned([]);
  }

  #noteAssigned(partitions: readonly number[]): void {
    const { name: client, boards, queue, note } = this.#context.place;
    const { generation } = this.#assigned;
    note({ atUs: queue.nowUs, kind: "assigned", client, board: boards[0] ?? "", generation, partitions });
  }
}
