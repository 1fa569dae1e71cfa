/** Cores without network or shared clock. Executes one step after another, and checks safety after each. */

import {
  acknowledgementOf,
  type Effects,
  type MemberId,
  type Message,
  type Proposed,
  type Rules,
  simpleConfiguration,
} from "../../device/raft/index.ts";
import { checkKind } from "../checks/fetch-checks.ts";
import { Board, type Sent, type View } from "./board.ts";
import { report } from "./broken.ts";
import { ElectionChecks } from "./election-checks.ts";
import { Leases } from "./leases.ts";
import { LogChecks } from "./log-checks.ts";
import { checkTarget } from "./member-checks.ts";
import { Prefixes } from "./prefix.ts";
import { ReadChecks } from "./read-checks.ts";
import { SentMessages } from "./sent-messages.ts";
import type { Input, Setup, Step } from "./steps.ts";

/** Follows the course of a schedule. */
export type Observer = {
  /** A step begins. `message` is the one that it delivers. */
  step(step: Step, message: Message | null): void;
  /** The board has refused the step's request. */
  refused(reason: string): void;
  drained(board: MemberId, effects: Effects): void;
};

/** The boards of one schedule. */
export class HostileCluster {
  readonly setup: Setup;
  readonly boards = new Map<MemberId, Board>();
  readonly sentMessages = new SentMessages();
  readonly elections = new ElectionChecks();
  readonly reads = new ReadChecks();
  readonly logs: LogChecks;
  /** The number of steps so far, and the board of the last one. */
  steps = 0;
  current: MemberId = "";
  readonly #observer: Observer | null;
  /** `null` without lease reads: the boards' clocks are then unrelated. */
  readonly #leases: Leases | null;

  /** `rules` is called at each start of a board. */
  constructor(setup: Setup, rules: () => Rules, observer: Observer | null) {
    this.setup = setup;
    this.#observer = observer;
    this.#leases = setup.options.leaseReads ? new Leases(setup.options) : null;
    const prefixes = new Prefixes(simpleConfiguration(setup.voters));
    this.logs = new LogChecks(prefixes, this.boards);
    for (const id of setup.boards) this.boards.set(id, new Board(id, setup, prefixes, rules));
  }

  /** Executes a step. @throws {Broken} if a check fails, and any error of the core. */
  execute(step: Step): void {
    const board = this.boards.get(step.board);
    if (board === undefined) return;
    this.steps += 1;
    this.current = board.id;
    if (this.#leases !== null) {
      this.#input(board, { kind: "pause", us: this.#leases.catchUp(board, "us" in step ? step.us : 0) });
    }
    if (step.kind === "deliver") {
      const sent = this.sentMessages.seriesOf(step.from, board.id, step.type).at(-1 - step.back);
      if (sent === undefined) return;
      this.#observer?.step(step, sent.message);
      this.#deliver(board, sent);
    } else {
      this.#observer?.step(step, null);
      this.#input(board, step);
    }
    this.#check(board);
    if (!step.isBatched) this.#drain(board);
    this.#leases?.check(this.boards.values());
  }

  #deliver(board: Board, sent: Sent): void {
    this.elections.delivered(board, sent.message);
    this.reads.delivered(board, sent);
    board.raft.step(sent.message);
    if (acknowledgementOf(sent.message) !== null) this.logs.checkMatches(board);
  }

  #input(board: Board, step: Exclude<Input, { kind: "deliver" }>): void {
    const { process, raft, disk } = board;
    switch (step.kind) {
      case "tick":
        process.nowUs += step.us;
        raft.tick(process.nowUs);
        return;
      case "pause":
        process.nowUs += step.us;
        raft.setTime(process.nowUs);
        return;
      case "flush":
        this.#flush(board, step.saves);
        return;
      case "restart":
        board.restart(step.records);
        return;
      case "propose":
        this.#propose(board, `${this.steps}`.padEnd(step.bytes, "."));
        return;
      case "read":
        this.#read(board);
        return;
      case "transfer":
        this.#isAccepted(raft.transfer(step.to));
        return;
      case "changeMembers":
        this.#changeMembers(board, step);
        return;
      case "leaveJoint":
        this.#isAppended(board, raft.leaveJoint());
        return;
      case "compact":
        this.#compact(board, step.trailing, step.stateBytes);
        return;
      case "storeSnapshot":
        disk.finishCompaction();
        return;
      case "forgetLeader":
        if (raft.leader !== null) raft.forgetLeader(raft.leader);
        return;
      case "expedite":
        this.#expedite(board, step.to);
        return;
      default:
        step satisfies never;
    }
  }

  #flush(board: Board, saves: number): void {
    const id = board.disk.flush(saves);
    if (id === null) return;
    const { held } = board.process;
    const waiting = held.findIndex(({ until }) => until > id);
    for (const sent of held.splice(0, waiting === -1 ? held.length : waiting)) this.#send(board, sent);
    board.raft.saved(id);
  }

  /** Every second read allows a lease, also where there must be none. */
  #read(board: Board): void {
    const allowsLease = this.steps % 2 === 0;
    const isByLease = allowsLease && this.#leases !== null && board.raft.holdsLease;
    if (!this.#isAccepted(board.raft.read(this.steps, allowsLease))) return;
    this.reads.accepted(board, this.steps, this.logs.committed.index, isByLease);
  }

  #propose(board: Board, data: string): void {
    const proposed = board.raft.propose(data);
    if (!this.#isAppended(board, proposed)) return;
    const entry = board.raft.entryAt(proposed.index);
    if (entry?.kind === "command" && entry.data === data) return;
    report("a request has the effect that it asks for", `entry ${proposed.index} is not the proposed command`);
  }

  /** Consensus only stores the pinned boards, so any names serve: a change to an odd number of voters sets them. */
  #changeMembers(board: Board, { voters, learners, autoLeave }: Extract<Input, { kind: "changeMembers" }>): void {
    const { raft } = board;
    const target = { voters, learners, ...(voters.length % 2 === 1 && { pinned: [`board ${voters.length}`] }) };
    const expected = { pinned: raft.configuration.pinned, ...target };
    if (this.#isAppended(board, raft.changeMembers(target, autoLeave))) checkTarget(expected, raft.configuration);
  }

  #compact(board: Board, trailing: number, stateBytes: number): void {
    this.#drain(board);
    const { raft, disk, process } = board;
    if (disk.isCompacting || raft.appliedIndex <= raft.snapshotIndex) return;
    const snapshot = raft.compact(raft.appliedIndex, trailing, stateBytes);
    process.machine.checkOwn(snapshot);
    // A leader may keep more for its followers.
    if (!process.view.leads && raft.baseIndex < snapshot.index - trailing) {
      report("a request has the effect that it asks for", `it keeps the entries after ${raft.baseIndex} in memory`);
    }
    disk.beginCompaction(snapshot, trailing);
  }

  #expedite(board: Board, to: MemberId): void {
    board.raft.expedite(to, board.process.nowUs + this.setup.options.heartbeatUs);
    const message = board.raft.commitNotice(to);
    if (message !== null) this.#send(board, { message, createdAt: this.steps });
  }

  #isAccepted(refusal: string | null): boolean {
    if (refusal !== null) this.#observer?.refused(refusal);
    return refusal === null;
  }

  /** Whether a request was accepted. The host relies on the answer: it names the new entry, or there is none. */
  #isAppended({ raft, process }: Board, proposed: Proposed): proposed is Extract<Proposed, { ok: true }> {
    const { index } = process.view.log;
    const isTrue = proposed.ok
      ? proposed.index > index && proposed.term === raft.termAt(proposed.index)
      : raft.lastIndex === index;
    if (!isTrue) report("a request has the effect that it asks for", `it answers ${JSON.stringify(proposed)}`);
    return this.#isAccepted(proposed.ok ? null : proposed.reason);
  }

  #check(board: Board): void {
    const { process, raft } = board;
    const before = process.view;
    const { term, votedFor, role, commitIndex } = raft;
    const leads = role === "leader";
    // The election comes first: a second leader of a term explains more than its entry.
    this.elections.changed(board, before, { term, votedFor, leads });
    const now: View = { term, votedFor, leads, commitIndex, log: this.logs.read(board, before) };
    this.logs.changed(board, before, now);
    process.view = now;
  }

  #drain(board: Board): void {
    const { raft, machine, held } = board.process;
    const effects = raft.drain();
    if (effects !== null) {
      this.#observer?.drained(board.id, effects);
      this.#check(board);
      const createdAt = this.steps;
      for (const message of effects.send) this.#send(board, { message, createdAt });
      for (const part of effects.parts) {
        const message = machine.complete(part);
        if (message !== null) this.#send(board, { message, createdAt });
      }
      if (effects.save !== null) board.disk.pending.push(effects.save);
      for (const message of effects.held) held.push({ message, createdAt, until: effects.heldUntil });
      machine.execute(effects, this.logs.committed);
      for (const result of effects.reads) this.reads.finished(board, result);
    }
    machine.release(raft);
  }

  #send(board: Board, sent: Sent): void {
    const { message } = sent;
    const broken = checkKind(message, this.setup.options.replication);
    if (broken !== null) report(broken.invariant, broken.detail);
    this.elections.sent(board, message);
    this.elections.checkPromise(board, message, this.setup.options);
    this.reads.sent(board, message);
    this.#leases?.sent(message);
    const acknowledged = acknowledgementOf(message);
    if (acknowledged !== null) this.logs.acknowledged(board, message.term, acknowledged);
    this.sentMessages.add(sent);
  }
}
