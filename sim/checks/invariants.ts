/**
 * The safety invariants, checked after each event that could violate them: the properties of Figure 3.2 of the
 * dissertation and their consequences. The checks see all logs and disks at once, which no board can. They use the
 * correct rules even if the boards run a mutant.
 */

import type { Applied } from "../../device/machine/host.ts";
import {
  acknowledgementOf,
  type Configuration,
  type Entry,
  type LogIndex,
  type MemberId,
  type ReplicationKind,
  type Save,
  type Snapshot,
  startedRoundOf,
  type Term,
} from "../../device/raft/index.ts";
import { operatorAdvice } from "../../device/raft/invariant.ts";
import type { ReplicaEvent } from "../../device/replica/host.ts";
import type { PeerMessage, Reply, Request } from "../../device/transport/protocol.ts";
import { checkCarelessReply } from "../cluster/careless-client.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { WorldSettings } from "../cluster/world-settings.ts";
import { AnswerChecks, checkReply } from "./answer-checks.ts";
import { CommitChecks } from "./commit-checks.ts";
import { situationsAtElection } from "./election-situations.ts";
import { checkKind, FetchChecks } from "./fetch-checks.ts";
import { HeartbeatChecks } from "./heartbeat-checks.ts";
import type { LimitWatch } from "./limit-watch.ts";
import { LogChecks } from "./log-checks.ts";
import { LogMirror } from "./log-mirror.ts";
import { checkIdentities, checkMemberChange } from "./member-change-checks.ts";
import { Processes } from "./processes.ts";
import { ResignationChecks } from "./resignation-checks.ts";
import type { Situation } from "./situations.ts";
import { SnapshotChecks } from "./snapshot-checks.ts";
import { TransferChecks } from "./transfer-checks.ts";
import type { BrokenInvariant, Violation } from "./violation.ts";
import { VoteChecks } from "./vote-checks.ts";

type Settings = Pick<WorldSettings, "replica" | "watchLimits" | "isPaper" | "turnUs" | "createLinks">;

/** Checks all boards of one world. */
export class Invariants {
  /** The situations that the run has reached. */
  readonly situations = new Set<Situation>();
  readonly #replication: ReplicationKind;
  readonly #leaseReads: boolean;
  readonly #trailingEntries: number;
  readonly #nowUs: () => number;
  readonly #boards: () => readonly SimBoard[];
  readonly #processes: Processes;
  /** The committed log of the cluster. */
  readonly #committed = new LogMirror();
  readonly #commits: CommitChecks;
  readonly #logs = new LogChecks(this.#committed, this.situations);
  readonly #votes = new VoteChecks(this.situations);
  readonly #answers = new AnswerChecks();
  readonly #heartbeats: HeartbeatChecks;
  readonly #limits: LimitWatch | undefined;
  readonly #leadershipTransfers: TransferChecks;
  /** `null` for the paper's Raft, whose leaders do not resign. */
  readonly #resignations: ResignationChecks | null;
  readonly #fetches: FetchChecks;
  readonly #snapshotTransfers: SnapshotChecks;
  #violation: Violation | null = null;

  constructor(
    founders: readonly string[],
    { replica: options, watchLimits, isPaper = false, turnUs = 0, createLinks }: Settings,
    boards: () => readonly SimBoard[],
    nowUs: () => number,
  ) {
    this.#heartbeats = new HeartbeatChecks(options.raft);
    this.#limits = watchLimits?.(options.raft, this.situations);
    this.#leadershipTransfers = new TransferChecks(options.raft);
    this.#resignations = isPaper ? null : new ResignationChecks(options.raft);
    this.#fetches = new FetchChecks(options.raft);
    this.#snapshotTransfers = new SnapshotChecks(nowUs, turnUs > 0 || createLinks !== undefined);
    this.#replication = options.raft.replication;
    this.#leaseReads = options.raft.leaseReads;
    this.#trailingEntries = options.trailingEntries;
    this.#boards = boards;
    this.#nowUs = nowUs;
    this.#processes = new Processes(founders);
    this.#commits = new CommitChecks(founders, {
      committed: this.#committed,
      logs: this.#logs,
      processes: this.#processes,
      situations: this.situations,
      report: (...broken) => this.report(...broken),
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
    return this.#processes.of(board).member;
  }

  /** See `Processes`. */
  get configurationsInForce(): readonly Configuration[] {
    return this.#processes.configurationsInForce;
  }

  /** Records a violation, unless there is one already. */
  report(invariant: string, board: string, detail: string, entries?: readonly LogIndex[]): void {
    this.#violation ??= { invariant, board, atUs: this.#nowUs(), detail, ...(entries && { entries }) };
  }

  #reportIfBroken(board: SimBoard, broken: BrokenInvariant | null): void {
    if (broken !== null) this.report(broken.invariant, board.name, broken.detail, broken.entries);
  }

  // Events of boards

  event(board: SimBoard, event: ReplicaEvent): void {
    switch (event.type) {
      case "opened":
        this.#opened(board, event.member);
        return;
      case "role":
        this.#processes.of(board).role = event.role;
        if (event.role === "leader") this.#elected(board, event.term);
        return;
      case "configuration":
        this.#configurationChanged(board, event.index, event.configuration);
        this.#commits.checkConfiguration(board);
        return;
      case "truncated":
      case "snapshotReceived":
        this.#commits.checkConfiguration(board);
        return;
      case "committed":
        this.#committedUpTo(board, event.index);
        return;
      case "transfer":
        if (event.phase === "begun") {
          this.#leadershipTransfers.begun(this.memberOf(board), board.clock.monotonicUs(this.#nowUs()));
        }
        if (event.reason !== undefined) this.situations.add("a leader hands over to the cache's leader");
        if (event.phase === "asked" && this.#leaseReads) this.situations.add("a leader with a lease hands over");
        if (event.phase === "asked" && board.replica?.raft) {
          this.#reportIfBroken(board, this.#leadershipTransfers.asked(board.replica.raft));
        }
        return;
      case "stopped":
        if (event.invariant !== null) this.doubted(board, event.reason.replace(operatorAdvice, ""));
        return;
      default:
        return;
    }
  }

  /** Only a fault of its disk may contradict a board's state. */
  doubted(board: SimBoard, detail: string): void {
    if (!this.#logs.hasLostFlush(this.memberOf(board)))
      this.report("no board meets an impossible state", board.name, detail);
  }

  /** Checks a message that a board sends: its receivers rely on it. */
  sent(board: SimBoard, message: PeerMessage): void {
    const raft = board.replica?.raft ?? null;
    this.#reportIfBroken(board, this.#logs.checkDurable(message.from, raft?.durableIndex ?? 0));
    if (!("term" in message)) return;
    this.#reportIfBroken(board, checkKind(message, this.#replication));
    if (raft !== null) {
      const clockUs = board.clock.monotonicUs(this.#nowUs());
      const wrong = this.#heartbeats.sent(message, clockUs, raft, this.#processes.configurationsOf);
      if (wrong !== null) this.report("a lease rests on promises that are kept", board.name, wrong);
      this.#limits?.sent(message, raft);
      if (startedRoundOf(message) > 0) {
        this.#reportIfBroken(board, this.#leadershipTransfers.heartbeatSent(raft, clockUs));
        this.#reportIfBroken(board, this.#resignations?.roundSent(raft, clockUs) ?? null);
      }
      this.#reportIfBroken(board, this.#fetches.sent(message, clockUs));
    }
    if (message.type === "heartbeat" || message.type === "fetchReply")
      this.#checkMatch(board, message.term, message.to, message.match);
    if (message.type === "snapshot") this.#reportIfBroken(board, this.#snapshotTransfers.sent(message));
    if (message.type === "snapshotReply" || (message.type === "fetch" && !message.isFlushing))
      this.#reportIfBroken(board, this.#snapshotTransfers.replied(message));
    this.#reportIfBroken(board, this.#votes.sent(message, this.#logs.logOf(message.from)));
    const acknowledged = acknowledgementOf(message);
    if (acknowledged !== null) this.#reportIfBroken(board, this.#logs.checkAcknowledged(message, acknowledged));
  }

  /** Records a message that a board receives. */
  received(message: PeerMessage): void {
    if (!("term" in message)) return;
    if (message.type === "snapshotReply") this.#snapshotTransfers.received(message);
    if (message.type === "fetch") {
      this.#snapshotTransfers.fetched(message);
      this.#fetches.received(message);
    }
    this.#votes.received(message);
    this.#resignations?.received(message);
  }

  saving(board: SimBoard, save: Save): void {
    const member = this.memberOf(board);
    const raft = board.replica?.raft ?? null;
    if (save.hardState !== null && raft !== null) {
      const log = this.#logs.logOf(member);
      this.#reportIfBroken(board, this.#votes.saving(member, raft.term, raft.votedFor, log));
    }
    this.#commits.saving(save);
    this.#resignations?.saving(save.entries);
    for (const part of save.parts) this.#snapshotTransfers.saving(part);
    this.#reportIfBroken(board, this.#logs.saving(member, save, raft));
  }

  saved(board: SimBoard, saveId: number): void {
    this.#logs.saved(this.memberOf(board), saveId);
  }

  restored(board: SimBoard, snapshot: Snapshot): void {
    this.#commits.restored(board, snapshot);
  }

  applied(board: SimBoard, entry: Entry, applied: Applied | null): void {
    this.#commits.applied(board, entry);
    const raft = board.replica?.raft;
    if (raft?.appliedIndex === entry.index) this.#limits?.applied(raft);
    if (applied?.kind === "repeated") this.situations.add("a repeated request gets its first answer");
    if (applied === null) return;
    this.#processes.of(board).latestCommand = { entry, outcome: applied.outcome };
    this.#reportIfBroken(board, this.#answers.applied(entry, applied));
  }

  compacted(board: SimBoard, snapshot: Snapshot): void {
    this.#commits.compacted(board, snapshot);
    const baseIndex = board.replica?.raft?.baseIndex ?? 0;
    const firstIndexKept = Math.max(snapshot.index - this.#trailingEntries, baseIndex) + 1;
    this.#logs.compacted(this.memberOf(board), firstIndexKept);
    this.#trim();
  }

  // Properties

  #committedUpTo(board: SimBoard, index: LogIndex): void {
    this.#commits.commit(board, index);
    const raft = board.replica?.raft ?? null;
    if (raft !== null) this.#fetches.committed(raft, index, board.clock.monotonicUs(this.#nowUs()));
  }

  /** A follower holds the entries that its match index claims (§3.5). */
  #checkMatch(board: SimBoard, term: Term, follower: MemberId, matchIndex: LogIndex): void {
    this.#reportIfBroken(board, this.#logs.checkMatch(this.memberOf(board), term, follower, matchIndex));
  }

  /** A term has one leader (§3.4), whose log contains all entries committed in earlier terms (§3.6). */
  #elected(board: SimBoard, term: Term): void {
    const id = this.memberOf(board);
    this.#processes.of(board).ledTerm = term;
    this.#reportIfBroken(board, this.#votes.elected(id, term));
    this.#reportIfBroken(board, this.#votes.checkMajority(id, term, this.#processes.of(board).configuration));
    for (const each of situationsAtElection(board, this.#boards(), this.#logs)) this.situations.add(each);
    this.#commits.elected(board, term);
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
    const process = this.#processes.of(board);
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
    this.#reportIfBroken(board, checkIdentities(before.configuration, configuration, this.#processes.identities));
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
    const { latestCommand } = this.#processes.of(board);
    if (latestCommand !== null) this.#reportIfBroken(board, checkReply(reply, latestCommand));
    this.#limits?.replied(reply);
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
    const wrong = this.#heartbeats.answered(
      `${board.name} ${request}`,
      raft,
      this.#processes.configurationsOf(raft.id),
    );
    if (wrong !== null) this.report("a read is confirmed by a majority", board.name, wrong);
  }

  // Bookkeeping

  /** Checks the log, term and vote that a restarted process read from its disk. */
  #opened(board: SimBoard, member: MemberId): void {
    this.#processes.of(board).member = member;
    const raft = board.replica?.raft ?? null;
    if (raft === null) return;
    this.#votes.started(member);
    if (!this.#logs.hasLostFlush(member)) {
      this.#reportIfBroken(board, this.#votes.restarted(member, raft.term, raft.votedFor));
    }
    this.#reportIfBroken(board, this.#logs.recovered(member, raft));
    this.#answers.rebooted(board.name);
    this.#processes.restarted(board, raft);
    this.#commits.checkConfiguration(board);
  }

  /** Removes entries that no board still needs, to bound the memory of long runs. */
  #trim(): void {
    let needed = this.#committed.lastIndex;
    for (const { member } of this.#processes.all) needed = Math.min(needed, this.#logs.logOf(member).baseIndex);
    const bases = this.#boards().map((board) => board.replica?.raft?.snapshotIndex ?? 0);
    needed = Math.max(needed, Math.min(...bases, this.#committed.lastIndex) - entriesKept);
    if (needed - this.#committed.baseIndex < entriesKept) return;
    this.#committed.trimTo(needed);
    this.#logs.trimTo(needed);
    this.#answers.trimTo(needed);
  }
}

/** Identifies a request among those of all clients. */
function keyOf({ client, request }: { readonly client: string; readonly request: number }): string {
  return `${client} ${request}`;
}

const entriesKept = 4_000;
