/** Checks what boards commit, apply and compact against the one committed log of the cluster (§3.6). */

import { membersOf } from "../../device/raft/configuration.ts";
import {
  type Configuration,
  type Entry,
  type LogIndex,
  type MemberId,
  type Save,
  type Snapshot,
  simpleConfiguration,
  type Term,
} from "../../device/raft/index.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import { forgetOldest } from "../kernel/forget-oldest.ts";
import type { LogChecks } from "./log-checks.ts";
import type { LogMirror } from "./log-mirror.ts";
import { stateOf } from "./machine-state.ts";
import { checkConfigurationInForce, describeMembers, type MemberChange } from "./member-change-checks.ts";
import type { Processes } from "./processes.ts";
import { isQuorum } from "./quorum.ts";
import type { Situation } from "./situations.ts";

/** What these checks share with the others. Only they extend `committed`. */
type Shared = {
  readonly committed: LogMirror;
  readonly logs: LogChecks;
  readonly processes: Processes;
  readonly situations: Set<Situation>;
  readonly report: (invariant: string, board: string, detail: string, entries?: readonly LogIndex[]) => void;
};

const snapshotsKept = 16;

/** The checks of all boards. */
export class CommitChecks {
  readonly #committed: LogMirror;
  readonly #logs: LogChecks;
  readonly #processes: Processes;
  readonly #situations: Set<Situation>;
  readonly #report: Shared["report"];
  #committedInTerm: Term = 0;
  readonly #configurations: MemberChange[];
  /** The configurations that any board has saved, by the index and the term of their entries. */
  readonly #savedConfigurations = new Map<string, Configuration>();
  readonly #snapshots = new Map<LogIndex, string>();

  constructor(founders: readonly MemberId[], { committed, logs, processes, situations, report }: Shared) {
    this.#committed = committed;
    this.#logs = logs;
    this.#processes = processes;
    this.#situations = situations;
    this.#report = report;
    this.#configurations = [{ index: 0, configuration: simpleConfiguration(founders) }];
  }

  /** Remembers configurations, which are known by their entries only until a board compacts its log. */
  saving(save: Save): void {
    for (const entry of save.entries) {
      if (entry.kind === "configuration")
        this.#savedConfigurations.set(`${entry.index} ${entry.term}`, entry.configuration);
    }
  }

  /** A leader's log contains all entries committed in earlier terms (§3.6). */
  elected(board: SimBoard, term: Term): void {
    const log = this.#logs.logOf(this.#processes.of(board).member);
    const index = this.#committed.lastIndex;
    const chain = log.chainAt(index);
    if (term > this.#committedInTerm && index > log.baseIndex && chain !== this.#committed.chainAt(index)) {
      this.#report(
        "leader completeness",
        board.name,
        `it leads in term ${term}, but lacks the committed entry ${index}`,
        [index],
      );
    }
  }

  restored(board: SimBoard, snapshot: Snapshot): void {
    const process = this.#processes.of(board);
    process.appliedIndex = snapshot.index;
    process.commitIndex = Math.max(process.commitIndex, snapshot.index);
    if (snapshot.index > this.#committed.lastIndex) {
      this.#report("state machine safety", board.name, `a snapshot at ${snapshot.index}, which is not committed`);
    }
  }

  /** Boards apply the committed entries, in order. */
  applied(board: SimBoard, entry: Entry): void {
    const process = this.#processes.of(board);
    if (entry.index !== process.appliedIndex + 1) {
      const detail = `it applied entry ${entry.index} right after entry ${process.appliedIndex}`;
      this.#report("entries are applied in order", board.name, detail, [entry.index, process.appliedIndex]);
    }
    process.appliedIndex = entry.index;
    const differs = this.#logs.logOf(process.member).differsFrom(this.#committed, entry.index);
    if (entry.index > this.#committed.lastIndex || differs) {
      const detail = `it applied its entry ${entry.index}, which is not committed`;
      this.#report("state machine safety", board.name, detail, [entry.index]);
    }
  }

  /** All snapshots at the same index are the same. */
  compacted(board: SimBoard, snapshot: Snapshot): void {
    const lawful = this.#configurationAt(snapshot.index);
    if (JSON.stringify(lawful) !== JSON.stringify(snapshot.configuration)) {
      this.#report(
        "a snapshot carries the configuration in force",
        board.name,
        `its snapshot up to entry ${snapshot.index} has ${describeMembers(snapshot.configuration)} instead of ${describeMembers(lawful)}`,
        [snapshot.index],
      );
    }
    const state = stateOf(board.replica?.machines ?? null);
    const other = this.#snapshots.get(snapshot.index);
    if (other !== undefined && other !== state) {
      this.#report("the same log gives the same state", board.name, `its snapshot at ${snapshot.index} differs`);
    }
    this.#snapshots.set(snapshot.index, state);
    forgetOldest(this.#snapshots, snapshotsKept);
  }

  /** Call when a log has changed in a way that may change its configuration. */
  checkConfiguration(board: SimBoard): void {
    const raft = board.replica?.raft ?? null;
    const broken = raft && checkConfigurationInForce(raft, this.#configurationAt(raft.baseIndex));
    if (broken !== null) this.#report(broken.invariant, board.name, broken.detail);
  }

  /** The commit index never decreases, all logs agree on committed entries, and a quorum has them on disk. */
  commit(board: SimBoard, index: LogIndex): void {
    const process = this.#processes.of(board);
    if (index <= process.commitIndex) {
      this.#report("the commit index never falls", board.name, `from ${process.commitIndex} to ${index}`);
    }
    process.commitIndex = index;
    const log = this.#logs.logOf(process.member);
    const known = this.#committed.lastIndex;
    const common = Math.min(index, known);
    if (log.differsFrom(this.#committed, common)) {
      const detail = `it commits its log up to entry ${common}, although other entries were committed there`;
      this.#report("committed entries are the same everywhere", board.name, detail, [common]);
      return;
    }
    if (index > known) this.#newlyCommitted(board, log, index);
  }

  #newlyCommitted(board: SimBoard, log: LogMirror, index: LogIndex): void {
    const raft = board.replica?.raft;
    if (raft === undefined || raft === null) return;
    const { role, ledTerm, configuration } = this.#processes.of(board);
    if (role === "leader" && log.termAt(index) !== ledTerm) {
      this.#report(
        "a leader commits by counting only in its own term",
        board.name,
        `it leads in term ${ledTerm}, and commits entry ${index} of term ${log.termAt(index)}`,
        [index],
      );
    }
    if (role === "leader" && (log.termAt(this.#committed.lastIndex + 1) ?? ledTerm) < ledTerm) {
      this.#situations.add("entries of an earlier term are committed with a later one");
    }
    if (role === "leader" && log.durableIndex < index) {
      this.#situations.add("a leader commits what its own disk does not hold yet");
    }
    const chain = log.chainAt(index);
    const holds = (voter: MemberId): boolean => {
      const other = this.#logs.logOf(voter);
      const otherChain = other.chainAt(index);
      return other.durableIndex >= index && (otherChain === undefined || otherChain === chain);
    };
    if (role === "leader" && !isQuorum(configuration, holds)) {
      const voters = membersOf(configuration);
      const holders = voters.filter(holds);
      this.#report(
        "what is committed is on the disks of a majority",
        board.name,
        `it commits entry ${index}, which only ${holders.length} of ${voters.length} members have saved: ${holders.join(", ") || "none"}`,
        [index],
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

  #configurationAt(index: LogIndex): Configuration | undefined {
    return (this.#configurations.findLast((each) => each.index <= index) ?? this.#configurations[0])?.configuration;
  }
}
