/**
 * The safety invariants, checked after each event that could violate them: the properties of Figure 3.2 of the
 * dissertation and their consequences. The checks see all logs and disks at once, which no board can. They use the
 * correct rules even if the boards run a mutant.
 */

import type { Applied } from "../../device/machine/host.ts";
import { isVoter, membersOf } from "../../device/raft/configuration.ts";
import {
  type Configuration,
  type Entry,
  type LogIndex,
  type MemberId,
  type RoleName,
  type Save,
  type Snapshot,
  simpleConfiguration,
  type Term,
} from "../../device/raft/index.ts";
import type { ReplicaEvent } from "../../device/replica/host.ts";
import type { ReplicaOptions } from "../../device/replica/options.ts";
import type { PeerMessage, Reply, Request } from "../../device/transport/protocol.ts";
import { checkCarelessReply } from "../cluster/careless-client.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import { AnswerChecks, type AppliedCommand, checkReply } from "./answer-checks.ts";
import { situationsAtElection } from "./election-situations.ts";
import { HeartbeatChecks } from "./heartbeat-checks.ts";
import { LimitWatch } from "./limit-watch.ts";
import { LogChecks } from "./log-checks.ts";
import { LogMirror } from "./log-mirror.ts";
import { stateOf } from "./machine-state.ts";
import { checkConfigurationInForce, checkMemberChange, type MemberChange } from "./member-change-checks.ts";
import { isQuorum } from "./quorum.ts";
import type { Situation } from "./situations.ts";
import { SnapshotChecks } from "./snapshot-checks.ts";
import { TransferChecks } from "./transfer-checks.ts";
import type { BrokenInvariant, Violation } from "./violation.ts";
import { VoteChecks } from "./vote-checks.ts";

/** The state of one board's process, reconstructed from its events. */
type Process = {
  member: MemberId;
  role: RoleName;
  /** The term in which it last led. After a batch of inputs, its core may already be in a later one. */
  ledTerm: Term;
  commitIndex: LogIndex;
  appliedIndex: LogIndex;
  /** The command that the board applied last. */
  latestCommand: AppliedCommand | null;
  /** The configuration in force, and the index of its entry. */
  configuration: Configuration;
  configurationIndex: LogIndex;
  /** The configuration before, which may have been in force when the present step began. */
  previousConfiguration: Configuration;
};

/** Checks all boards of one world. */
export class Invariants {
  /** The situations that the run has reached. */
  readonly situations = new Set<Situation>();
  readonly #leaseReads: boolean;
  readonly #trailingEntries: number;
  readonly #nowUs: () => number;
  readonly #boards: () => readonly SimBoard[];
  readonly #processes: Process[];
  /** The committed log of the cluster. */
  readonly #committed = new LogMirror();
  #committedInTerm: Term = 0;
  readonly #configurations: MemberChange[];
  /** The configurations that any board has saved, by the index and the term of their entries. */
  readonly #savedConfigurations = new Map<string, Configuration>();
  readonly #snapshots = new Map<LogIndex, string>();
  readonly #logs = new LogChecks(this.#committed, this.situations);
  readonly #votes = new VoteChecks(this.situations);
  readonly #answers = new AnswerChecks();
  readonly #heartbeats: HeartbeatChecks;
  readonly #limits: LimitWatch;
  readonly #leadershipTransfers: TransferChecks;
  readonly #snapshotTransfers = new SnapshotChecks();
  #violation: Violation | null = null;

  constructor(
    founders: readonly string[],
    options: ReplicaOptions,
    boards: () => readonly SimBoard[],
    nowUs: () => number,
  ) {
    this.#heartbeats = new HeartbeatChecks(options.raft);
    this.#limits = new LimitWatch(options.raft, this.situations);
    this.#leadershipTransfers = new TransferChecks(options.raft);
    this.#leaseReads = options.raft.leaseReads;
    this.#trailingEntries = options.trailingEntries;
    this.#boards = boards;
    this.#nowUs = nowUs;
    const configuration = simpleConfiguration(founders);
    this.#configurations = [{ index: 0, configuration }];
    this.#processes = founders.map((member) => {
      const indexes = { commitIndex: 0, appliedIndex: 0, configurationIndex: 0 };
      const configurations = { configuration, previousConfiguration: configuration };
      return { member, role: "follower", ledTerm: 0, latestCommand: null, ...indexes, ...configurations };
    });
  }

  /** The first violation. Later ones may be consequences of it and are ignored. */
  get violation(): Violation | null {
    return this.#violation;
  }

  /** The index of the last committed entry in the cluster. */
  get committedIndex(): LogIndex {
    return this.#committed.lastIndex;
  }

  /** The number of elections won. */
  get elections(): number {
    return this.#votes.elections;
  }

  /** Records that a member's disk lost a completed flush without a trace. */
  lostFlush(id: MemberId): void {
    this.#logs.lostFlush(id);
  }

  /** Records that a member's disk lost a file. */
  lostFile(id: MemberId): void {
    this.#logs.lostFile(id);
  }

  /** The present or last member id of a board. */
  memberOf(board: SimBoard): MemberId {
    return this.#process(board).member;
  }

  /**
   * The latest configuration in the log of each board, running or not. A configuration without the board itself counts
   * too: a leader may already have sent it to others. Boards that have not joined yet are excluded.
   */
  get configurationsInForce(): readonly Configuration[] {
    const known = this.#processes.filter(({ member, configuration, configurationIndex }) => {
      return configurationIndex > 0 || isVoter(configuration, member);
    });
    return known.map(({ configuration }) => configuration);
  }

  /** Records a violation, unless there is one already. */
  report(invariant: string, board: string, detail: string): void {
    this.#violation ??= { invariant, board, atUs: this.#nowUs(), detail };
  }

  #reportIfBroken(board: SimBoard, broken: BrokenInvariant | null): void {
    if (broken !== null) this.report(broken.invariant, board.name, broken.detail);
  }

  // Events of boards

  event(board: SimBoard, event: ReplicaEvent): void {
    switch (event.type) {
      case "opened":
        this.#opened(board, event.member);
        return;
      case "role":
        this.#process(board).role = event.role;
        if (event.role === "leader") this.#elected(board, event.term);
        return;
      case "configuration":
        this.#configurationChanged(board, event.index, event.configuration);
        this.#checkConfiguration(board);
        return;
      case "truncated":
      case "snapshotReceived":
        this.#checkConfiguration(board);
        return;
      case "committed":
        this.#commit(board, event.index);
        return;
      case "transfer":
        if (event.phase === "begun") {
          this.#leadershipTransfers.begun(this.memberOf(board), board.clock.monotonicUs(this.#nowUs()));
        }
        if (event.phase === "asked" && this.#leaseReads) this.situations.add("a leader with a lease hands over");
        if (event.phase === "asked" && board.replica?.raft?.holdsLease === true) {
          this.report("a leader that hands over has no lease", board.name, `it asked ${event.to} to campaign`);
        }
        return;
      case "stopped":
        if (event.invariant !== null && !this.#logs.hasLostFlush(this.memberOf(board)))
          this.report("no board meets an impossible state", board.name, event.reason);
        return;
      default:
        return;
    }
  }

  /** Checks a message that a board sends: its receivers rely on it. */
  sent(board: SimBoard, message: PeerMessage): void {
    const raft = board.replica?.raft ?? null;
    this.#reportIfBroken(board, this.#logs.checkDurable(message.from, raft?.durableIndex ?? 0));
    if (raft !== null) {
      const clockUs = board.clock.monotonicUs(this.#nowUs());
      const wrong = this.#heartbeats.sent(message, clockUs, raft, this.#configurationsOf);
      if (wrong !== null) this.report("a lease rests on promises that are kept", board.name, wrong);
      if (message.type === "append") this.#limits.sent(message, raft);
      if (message.type === "heartbeat")
        this.#reportIfBroken(board, this.#leadershipTransfers.heartbeatSent(raft, clockUs));
    }
    if (message.type === "heartbeat") this.#checkMatch(board, message.term, message.to, message.match);
    if (message.type === "snapshot") this.#reportIfBroken(board, this.#snapshotTransfers.sent(message));
    if (message.type === "snapshotReply") this.#reportIfBroken(board, this.#snapshotTransfers.replied(message));
    this.#reportIfBroken(board, this.#votes.sent(message, this.#logs.logOf(message.from)));
    if (message.type === "appendAccepted") this.#reportIfBroken(board, this.#logs.checkAcknowledged(message));
  }

  /** Records a message that a board receives. */
  received(message: PeerMessage): void {
    if (message.type === "snapshotReply") this.#snapshotTransfers.received(message);
    this.#votes.received(message);
  }

  saving(board: SimBoard, save: Save): void {
    const member = this.memberOf(board);
    const raft = board.replica?.raft ?? null;
    if (save.hardState !== null && raft !== null) {
      const log = this.#logs.logOf(member);
      this.#reportIfBroken(board, this.#votes.saving(member, raft.term, raft.votedFor, log));
    }
    for (const entry of save.entries) {
      if (entry.kind === "configuration")
        this.#savedConfigurations.set(`${entry.index} ${entry.term}`, entry.configuration);
    }
    for (const part of save.parts) this.#snapshotTransfers.saving(part);
    this.#reportIfBroken(board, this.#logs.saving(member, save, raft));
  }

  saved(board: SimBoard, saveId: number): void {
    this.#logs.saved(this.memberOf(board), saveId);
  }

  restored(board: SimBoard, snapshot: Snapshot): void {
    const process = this.#process(board);
    process.appliedIndex = snapshot.index;
    process.commitIndex = Math.max(process.commitIndex, snapshot.index);
    if (snapshot.index > this.#committed.lastIndex) {
      this.report("state machine safety", board.name, `a snapshot at ${snapshot.index}, which is not committed`);
    }
  }

  applied(board: SimBoard, entry: Entry, applied: Applied | null): void {
    const process = this.#process(board);
    if (entry.index !== process.appliedIndex + 1) {
      this.report("entries are applied in order", board.name, `entry ${entry.index} after ${process.appliedIndex}`);
    }
    process.appliedIndex = entry.index;
    const raft = board.replica?.raft;
    if (raft?.appliedIndex === entry.index) this.#limits.applied(raft);
    const differs = this.#logs.logOf(process.member).differsFrom(this.#committed, entry.index);
    if (entry.index > this.#committed.lastIndex || differs) {
      this.report("state machine safety", board.name, `applied entry ${entry.index}, which is not the committed one`);
    }
    if (applied?.kind === "repeated") this.situations.add("a repeated request gets its first answer");
    if (applied === null) return;
    process.latestCommand = { entry, outcome: applied.outcome };
    this.#reportIfBroken(board, this.#answers.applied(entry, applied));
  }

  compacted(board: SimBoard, snapshot: Snapshot): void {
    const lawful = this.#configurationAt(snapshot.index);
    if (JSON.stringify(lawful) !== JSON.stringify(snapshot.configuration)) {
      this.report(
        "a snapshot carries the configuration in force",
        board.name,
        `at ${snapshot.index} it says ${JSON.stringify(snapshot.configuration)}, not ${JSON.stringify(lawful)}`,
      );
    }
    const state = stateOf(board.replica?.machines ?? null);
    const other = this.#snapshots.get(snapshot.index);
    if (other !== undefined && other !== state) {
      this.report("the same log gives the same state", board.name, `its snapshot at ${snapshot.index} differs`);
    }
    this.#snapshots.set(snapshot.index, state);
    forgetOldest(this.#snapshots, snapshotsKept);
    const baseIndex = board.replica?.raft?.baseIndex ?? 0;
    const firstIndexKept = Math.max(snapshot.index - this.#trailingEntries, baseIndex) + 1;
    this.#logs.compacted(this.memberOf(board), firstIndexKept);
    this.#trim();
  }

  // Properties

  /** A follower holds the entries that its match index claims (§3.5). */
  #checkMatch(board: SimBoard, term: Term, follower: MemberId, matchIndex: LogIndex): void {
    this.#reportIfBroken(board, this.#logs.checkMatch(this.memberOf(board), term, follower, matchIndex));
  }

  /** A term has one leader (§3.4), whose log contains all entries committed in earlier terms (§3.6). */
  #elected(board: SimBoard, term: Term): void {
    const id = this.memberOf(board);
    this.#process(board).ledTerm = term;
    this.#reportIfBroken(board, this.#votes.elected(id, term));
    this.#reportIfBroken(board, this.#votes.checkMajority(id, term, this.#process(board).configuration));
    for (const each of situationsAtElection(board, this.#boards(), this.#logs)) this.situations.add(each);
    const log = this.#logs.logOf(id);
    const index = this.#committed.lastIndex;
    const chain = log.chainAt(index);
    if (term > this.#committedInTerm && index > log.baseIndex && chain !== this.#committed.chainAt(index)) {
      this.report("leader completeness", board.name, `elected in term ${term} without committed entry ${index}`);
    }
    for (const { member, matchIndex } of board.replica?.raft?.followers() ?? []) {
      this.#checkMatch(board, term, member, matchIndex);
    }
    for (const rival of this.#boards()) {
      const raft = rival.replica?.raft ?? null;
      // A candidate may get its votes late. It then leads a term in which it can commit nothing.
      if (rival === board || raft === null || raft.term > term) continue;
      if (raft.leaseUntil <= rival.clock.monotonicUs(this.#nowUs())) continue;
      this.report("a lease excludes other leaders", board.name, `elected while ${rival.name} holds a lease`);
    }
  }

  /** Checks a new configuration on a board, which was appended or restored by a truncation. */
  #configurationChanged(board: SimBoard, index: LogIndex, configuration: Configuration): void {
    const process = this.#process(board);
    if (index < process.configurationIndex) this.situations.add("a change of members is taken back");
    const before = { index: process.configurationIndex, configuration: process.configuration };
    process.configurationIndex = index;
    process.previousConfiguration = process.configuration;
    process.configuration = configuration;
    if (process.role !== "leader") return;
    const raft = board.replica?.raft ?? null;
    if (raft !== null) {
      this.#heartbeats.configurationChanged(raft, before.configuration, board.clock.monotonicUs(this.#nowUs()));
    }
    this.#reportIfBroken(board, checkMemberChange(before, { index, configuration }, process.commitIndex));
  }

  /** Call when a log has changed in a way that may change its configuration. */
  #checkConfiguration(board: SimBoard): void {
    const raft = board.replica?.raft ?? null;
    if (raft !== null)
      this.#reportIfBroken(board, checkConfigurationInForce(raft, this.#configurationAt(raft.baseIndex)));
  }

  /** The commit index never decreases, all logs agree on committed entries, and a quorum has them on disk. */
  #commit(board: SimBoard, index: LogIndex): void {
    const process = this.#process(board);
    if (index <= process.commitIndex) {
      this.report("the commit index never falls", board.name, `from ${process.commitIndex} to ${index}`);
    }
    process.commitIndex = index;
    const log = this.#logs.logOf(process.member);
    const known = this.#committed.lastIndex;
    const common = Math.min(index, known);
    if (log.differsFrom(this.#committed, common)) {
      this.report("committed entries are the same everywhere", board.name, `its log differs up to entry ${common}`);
      return;
    }
    if (index > known) this.#newlyCommitted(board, log, index);
  }

  #newlyCommitted(board: SimBoard, log: LogMirror, index: LogIndex): void {
    const raft = board.replica?.raft;
    if (raft === undefined || raft === null) return;
    const { role, ledTerm, configuration } = this.#process(board);
    if (role === "leader" && log.termAt(index) !== ledTerm) {
      this.report(
        "a leader commits by counting only in its own term",
        board.name,
        `entry ${index} is of term ${log.termAt(index)}`,
      );
    }
    if (role === "leader" && (log.termAt(this.#committed.lastIndex + 1) ?? ledTerm) < ledTerm) {
      this.situations.add("entries of an earlier term are committed with a later one");
    }
    if (role === "leader" && log.durableIndex < index) {
      this.situations.add("a leader commits what its own disk does not hold yet");
    }
    const chain = log.chainAt(index);
    const holds = (voter: MemberId): boolean => {
      const other = this.#logs.logOf(voter);
      const otherChain = other.chainAt(index);
      return other.durableIndex >= index && (otherChain === undefined || otherChain === chain);
    };
    if (role === "leader" && !isQuorum(configuration, holds)) {
      const voters = membersOf(configuration);
      this.report(
        "what is committed is on the disks of a majority",
        board.name,
        `committed entry ${index}; of ${voters.join(", ")} only ${voters.filter(holds).join(", ") || "none"} hold it`,
      );
    }
    this.#committedInTerm = Math.max(this.#committedInTerm, raft.term);
    // The board itself may already have removed these entries from its memory.
    for (let next = this.#committed.lastIndex + 1; next <= index; next += 1) {
      const saved = this.#savedConfigurations.get(`${next} ${log.termAt(next)}`);
      if (saved !== undefined) this.#configurations.push({ index: next, configuration: saved });
    }
    this.#committed.extendFrom(log, index);
  }

  /** Records a read of the latest state. */
  readArrived(board: SimBoard, read: Extract<Request, { type: "query" }>): void {
    const raft = board.replica?.raft ?? null;
    const key = keyOf(read);
    this.#answers.readArrived(board.name, key, this.#committed.lastIndex);
    if ((raft?.appliedIndex ?? 0) < this.#committed.lastIndex) {
      this.situations.add("a read arrives before its entries are applied");
    }
    if (raft !== null && read.mode !== "lease") this.#heartbeats.readArrived(`${board.name} ${key}`, raft);
  }

  /** Checks a board's reply: it answers the client's own request, and a read shows the latest state. */
  replied(board: SimBoard, reply: Reply): void {
    const { latestCommand } = this.#process(board);
    if (latestCommand !== null) this.#reportIfBroken(board, checkReply(reply, latestCommand));
    this.#limits.replied(reply);
    this.#reportIfBroken(board, checkCarelessReply(reply));
    const key = keyOf(reply);
    if (reply.outcome.kind === "ok") {
      this.#answered(board, key);
    } else {
      // The client may repeat the request.
      this.#answers.forget(board.name, key);
      this.#heartbeats.forget(`${board.name} ${key}`);
    }
  }

  #answered(board: SimBoard, request: string): void {
    const raft = board.replica?.raft ?? null;
    this.#reportIfBroken(board, this.#answers.answered(board.name, request, raft?.appliedIndex ?? 0));
    if (raft === null) return;
    const wrong = this.#heartbeats.answered(`${board.name} ${request}`, raft, this.#configurationsOf(raft.id));
    if (wrong !== null) this.report("a read is confirmed by a majority", board.name, wrong);
  }

  // Bookkeeping

  /** Checks the log, term and vote that a restarted process read from its disk. */
  #opened(board: SimBoard, member: MemberId): void {
    const process = this.#process(board);
    process.member = member;
    const raft = board.replica?.raft ?? null;
    if (raft === null) return;
    this.#votes.started(member);
    if (!this.#logs.hasLostFlush(member)) {
      this.#reportIfBroken(board, this.#votes.restarted(member, raft.term, raft.votedFor));
    }
    this.#reportIfBroken(board, this.#logs.recovered(member, raft));
    this.#answers.rebooted(board.name);
    process.role = "follower";
    process.commitIndex = raft.snapshotIndex;
    process.appliedIndex = raft.snapshotIndex;
    process.latestCommand = null;
    process.configuration = raft.configuration;
    process.previousConfiguration = raft.configuration;
    process.configurationIndex = raft.configurationIndex;
    this.#checkConfiguration(board);
  }

  /** A member's present and previous configuration: either may have been in force when a step began. */
  readonly #configurationsOf = (member: MemberId): readonly Configuration[] => {
    const process = this.#processes.find((each) => each.member === member);
    return process === undefined ? [] : [process.configuration, process.previousConfiguration];
  };

  #configurationAt(index: LogIndex): Configuration | undefined {
    return (this.#configurations.findLast((each) => each.index <= index) ?? this.#configurations[0])?.configuration;
  }

  /** Removes entries that no board still needs, to bound the memory of long runs. */
  #trim(): void {
    let needed = this.#committed.lastIndex;
    for (const { member } of this.#processes) needed = Math.min(needed, this.#logs.logOf(member).baseIndex);
    const bases = this.#boards().map((board) => board.replica?.raft?.snapshotIndex ?? 0);
    needed = Math.max(needed, Math.min(...bases, this.#committed.lastIndex) - entriesKept);
    if (needed - this.#committed.baseIndex < entriesKept) return;
    this.#committed.trimTo(needed);
    this.#logs.trimTo(needed);
    this.#answers.trimTo(needed);
  }

  #process(board: SimBoard): Process {
    const process = this.#processes[board.index];
    if (process === undefined) throw new RangeError(`There is no board ${board.index}.`);
    return process;
  }
}

/** Identifies a request among those of all clients. */
function keyOf({ client, request }: { readonly client: string; readonly request: number }): string {
  return `${client} ${request}`;
}

const snapshotsKept = 16;
const entriesKept = 4_000;
