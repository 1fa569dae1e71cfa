/**
 * Labs 19 and 23: a short run with the moves of Raft, for the checks of single instructions.
 *
 * It knows the nodes only from their reports. Each move repeats until the reports show its effect, so that it also suits a
 * Raft with a pre-vote, with entries of a leader's own, or with few entries in a message.
 */

import type { Body, Message } from "../../../../device/node/index.ts";
import { isReport, MalformedReport, ReportReader } from "../../../../device/node/raft-reports.ts";
import type { Learner } from "../../script/learner.ts";
import { Unreached } from "../../steps/finding.ts";
import { mentions, ShortRun } from "../../steps/short-run.ts";
import { programOf } from "./checks.ts";
import { type Reported, unreported, withReport } from "./reported-state.ts";

/** A client's request. Two with the same `src` and `msg_id` are copies. */
export type ClientRequest = Pick<Message, "src" | "body">;

/** Values for clients to write. No index, term or time of a short run has these digits. */
export const [x, y, z] = [7_654_301, 7_654_302, 7_654_303];

/** Voters may refuse a candidate until their own timers have ended. They get their turn after this many timeouts. */
const patientTimeouts = 2;
const timeoutsMax = 6;
const heartbeatsMax = 30;

/** One run of the nodes n0, n1 and so on. `among` names the nodes that messages reach: by default, all. */
export class RaftRun extends ShortRun {
  readonly #reader = new ReportReader(this.ids);
  readonly #reported = new Map<string, Reported>();
  /** How many of the outputs `#reported` has taken in. */
  #outputsRead = 0;
  #clients = 0;

  constructor(learner: Learner, size = 3) {
    const ids = Array.from({ length: size }, (_, at) => `n${at}`);
    super(programOf(learner), ids);
  }

  /** A run in which n0 leads all other nodes. */
  static withLeader(learner: Learner, size = 3): RaftRun {
    const run = new RaftRun(learner, size);
    run.elect("n0");
    return run;
  }

  override restart(id: string): readonly Message[] {
    this.#readReports();
    this.#reader.restart(id);
    this.#reported.delete(id);
    return super.restart(id);
  }

  stateOf(id: string): Reported {
    this.#readReports();
    return this.#reported.get(id) ?? unreported;
  }

  leads(id: string): boolean {
    return this.stateOf(id).role === "leader";
  }

  /** Whether a node's log has a request with this value. */
  has(id: string, value: number): boolean {
    return mentions(this.stateOf(id).log, value);
  }

  hasCommitted(id: string, value: number): boolean {
    const { log, commitIndex } = this.stateOf(id);
    return mentions(log.slice(0, commitIndex), value);
  }

  /** Whether a node's log is the first part of another's, or all of it. */
  isPrefix(id: string, other: string): boolean {
    const { log } = this.stateOf(id);
    return JSON.stringify(log) === JSON.stringify(this.stateOf(other).log.slice(0, log.length));
  }

  hasSameLog(id: string, other: string): boolean {
    return this.stateOf(id).log.length === this.stateOf(other).log.length && this.isPrefix(id, other);
  }

  /** Runs a node's timers until it is a candidate in a new term. Returns its requests for votes; `null` if it is none. */
  tryCampaign(id: string, among = this.ids): readonly Message[] | null {
    const { term } = this.stateOf(id);
    const isCandidate = () => this.stateOf(id).role === "candidate" && this.stateOf(id).term > term;
    return this.#timeOutUntil(isCandidate, id, among);
  }

  /** @throws {Unreached} if the node does not become a candidate */
  campaign(id: string, among = this.ids): readonly Message[] {
    const requests = this.tryCampaign(id, among);
    if (requests === null) throw new Unreached("a node does not report that it is a candidate when its timer ends");
    return requests;
  }

  /**
   * Runs a node's timers until it leads, and returns the messages that are on their way then.
   *
   * @throws {Unreached} if it never leads
   */
  win(id: string, among = this.ids): readonly Message[] {
    const left = this.#timeOutUntil(() => this.leads(id), id, among);
    if (left === null) throw new Unreached("a candidate that a majority should vote for does not report that it leads");
    return left;
  }

  /** Lets a node try to win with one voter, and returns whether that one votes for it. */
  getsVote(id: string, voter: string): boolean {
    const earlier = this.stateOf(voter).vote;
    this.#timeOutUntil(() => this.leads(id), id, [id, voter]);
    const { vote } = this.stateOf(voter);
    return vote?.for === id && vote.term !== earlier?.term;
  }

  /** Lets a node win, and delivers its first messages as leader. */
  elect(id: string, among = this.ids): void {
    this.exchange(this.win(id, among), among);
  }

  /** Runs a leader's timers until these nodes have its log and its commit index, or that has taken too long. */
  replicate(leader: string, among = this.ids): void {
    const isLevel = (id: string) =>
      this.hasSameLog(id, leader) && this.stateOf(id).commitIndex === this.stateOf(leader).commitIndex;
    for (let heartbeat = 0; heartbeat < heartbeatsMax && this.leads(leader); heartbeat += 1) {
      this.exchange(this.fire(leader), among);
      if (among.every(isLevel)) return;
    }
  }

  /** The first request of a new client. */
  requestOf(body: Body): ClientRequest {
    this.#clients += 1;
    return { src: `c${this.#clients}`, body: { ...body, msg_id: 1 } };
  }

  /** Gives a node a request, and returns what it sends to other nodes. */
  submit(id: string, request: ClientRequest): readonly Message[] {
    return this.deliver([{ ...request, dest: id }], id);
  }

  /** Gives a leader a write, and returns the messages that should carry it: its next heartbeats if it sends none at once. */
  append(leader: string, value: number): readonly Message[] {
    const sent = this.submit(leader, this.requestOf(write(value)));
    if (!this.has(leader, value)) throw new Unreached("the leader does not report a client's write in its log");
    return mentions(sent, value) ? sent : [...sent, ...this.fire(leader)];
  }

  /** Gives a leader a request, and replicates it. Returns the answer to this copy, if there is one. */
  call(leader: string, request: ClientRequest, among = this.ids): Body | undefined {
    const earlier = this.answersTo(request).length;
    this.exchange(this.submit(leader, request), among);
    this.replicate(leader, among);
    return this.answersTo(request)[earlier];
  }

  /** Lets a new client write. @throws {Unreached} if it gets no `write_ok` */
  commit(leader: string, value: number, among = this.ids): void {
    const answer = this.call(leader, this.requestOf(write(value)), among);
    if (answer?.type !== "write_ok") throw new Unreached("a write that reaches a majority is not answered");
  }

  /** The value that a new client reads. */
  read(leader: string, among = this.ids): unknown {
    return this.call(leader, this.requestOf({ type: "read", key: 1 }), among)?.["value"];
  }

  answersTo({ src, body }: ClientRequest): readonly Body[] {
    const answers = this.outputs.filter((output) => output.dest === src && output.body.in_reply_to === body.msg_id);
    return answers.map((answer) => answer.body);
  }

  #timeOutUntil(isDone: () => boolean, id: string, among: readonly string[]): readonly Message[] | null {
    for (let timeout = 0; timeout < timeoutsMax; timeout += 1) {
      if (timeout === patientTimeouts) {
        for (const voter of among) if (voter !== id) this.fire(voter);
      }
      const left = this.exchange(this.fire(id), among, isDone);
      if (isDone()) return left;
    }
    return null;
  }

  #readReports(): void {
    const unread = this.outputs.slice(this.#outputsRead);
    this.#outputsRead = this.outputs.length;
    for (const { src, body } of unread.filter(isReport)) {
      try {
        const report = this.#reader.read(src, body);
        if (report !== null) this.#reported.set(src, withReport(this.#reported.get(src) ?? unreported, report));
      } catch (error) {
        throw error instanceof MalformedReport ? new Unreached(`a report "${body.type}" is malformed`) : error;
      }
    }
  }
}

/** The body of a request to write the key that `RaftRun.read` reads. */
export function write(value: number): Body {
  return { type: "write", key: 1, value };
}

/** The body of a request to swap the value of that key. */
export function cas(from: number, to: number): Body {
  return { type: "cas", key: 1, from, to };
}
