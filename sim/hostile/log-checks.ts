/** Checks logs, commitment and acknowledgements (Figure 3.2) against all logs and disks. */

import type { Entry, LogIndex, MemberId, Term } from "../../device/raft/index.ts";
import type { Acknowledgement } from "../../device/raft/messages.ts";
import { isQuorum } from "../checks/quorum.ts";
import type { Board, View } from "./board.ts";
import { report } from "./broken.ts";
import { checkChange } from "./member-checks.ts";
import { contains, endOf, isSame, type Prefix, type Prefixes, upTo } from "./prefix.ts";

/** A term that has a leader: that leader's latest log, and how much of it the leader has committed. */
type LedTerm = { log: Prefix; committed: Prefix };

/** Observes the logs of one schedule. */
export class LogChecks {
  /** The longest log that a leader has committed. */
  committed: Prefix;
  readonly #prefixes: Prefixes;
  readonly #boards: ReadonlyMap<MemberId, Board>;
  readonly #terms = new Map<Term, LedTerm>();

  constructor(prefixes: Prefixes, boards: ReadonlyMap<MemberId, Board>) {
    this.#prefixes = prefixes;
    this.#boards = boards;
    this.committed = prefixes.empty;
  }

  /** Reads a core's log after an input, and checks the entries that are new in it. */
  read(board: Board, before: View): Prefix {
    const { raft } = board;
    let log = upTo(before.log, raft.lastIndex);
    while (log.before !== null && log.index >= raft.baseIndex && log.term !== raft.termAt(log.index)) log = log.before;
    if (log.index < raft.baseIndex) {
      const base = this.#prefixes.find(raft.baseIndex, raft.termAt(raft.baseIndex) ?? 0);
      log = base ?? report("log matching", `its log begins after an entry ${raft.baseIndex} that no leader created`);
    }
    for (let entry = raft.entryAt(log.index + 1); entry !== null; entry = raft.entryAt(log.index + 1)) {
      log = this.#extend(board, before, log, entry);
    }
    if (!isSame(raft.configuration, log.configuration)) {
      const detail = `it uses that of entry ${raft.configurationIndex}, not of ${log.configurationIndex}`;
      report("a board uses the latest configuration in its log", detail);
    }
    if (!contains(board.disk.log, upTo(log, raft.durableIndex)) || raft.durableIndex > log.index) {
      const detail = `it counts ${raft.durableIndex} entries as durable; its disk ends at ${endOf(board.disk.log)}`;
      report("a board knows what is on its disk", detail);
    }
    return log;
  }

  /** Checks what an input has changed on a board. */
  changed(board: Board, before: View, now: View): void {
    if (now.log !== before.log && !contains(now.log, upTo(before.log, before.commitIndex))) {
      report("committed entries are the same everywhere", `it has replaced entries up to ${before.commitIndex}`);
    }
    if (now.log !== before.log && before.term === now.term) this.#checkKept(before, now);
    const led = before.leads && before.term === now.term;
    if (now.leads && !led) this.#elected(now);
    if ((led || now.leads) && now.log !== before.log) this.#appended(before, now);
    if (now.commitIndex < before.commitIndex) {
      report("the commit index never falls", `from ${before.commitIndex} to ${now.commitIndex}`);
    }
    if (now.commitIndex > before.commitIndex) this.#commit(before, now, led || now.leads);
    if (now.leads && !led) this.checkMatches(board);
  }

  /** Checks an acknowledgement that leaves a board. */
  acknowledged(board: Board, term: Term, { index: matchIndex, ifTerm }: Acknowledgement): void {
    if (ifTerm !== null && !this.#hasEntry(term, matchIndex, ifTerm)) return;
    if (this.#holds(board, term, matchIndex)) return;
    const { log, hardState } = board.disk;
    const detail = `it acknowledges entry ${matchIndex} in term ${term}; its disk has ${endOf(log)} and term ${hardState.term}`;
    report("what is acknowledged is on disk", detail);
  }

  /** Checks the match indexes of a leader. */
  checkMatches({ raft }: Board): void {
    for (const { member, matchIndex } of raft.followers()) {
      const follower = this.#boards.get(member);
      if (follower !== undefined && this.#holds(follower, raft.term, matchIndex)) continue;
      report("a match index is true", `the disk of ${member} lacks its entry ${matchIndex}`);
    }
  }

  /** Whether the leader of `term` has that entry. Otherwise a fetch after it acknowledges nothing. */
  #hasEntry(term: Term, index: LogIndex, entryTerm: Term): boolean {
    const log = upTo(this.#terms.get(term)?.log ?? this.#prefixes.empty, index);
    return log.index === index && log.term === entryTerm;
  }

  /** Whether a disk has the log of that term's leader up to `index`, and a term that protects it from earlier leaders. */
  #holds({ disk }: Board, term: Term, index: LogIndex): boolean {
    // A later leader may have replaced the entries.
    if (index === 0 || disk.hardState.term > term) return true;
    const log = this.#terms.get(term)?.log ?? this.#prefixes.empty;
    return disk.hardState.term === term && index <= log.index && contains(disk.log, upTo(log, index));
  }

  #extend({ raft }: Board, before: View, log: Prefix, entry: Entry): Prefix {
    const known = this.#prefixes.find(entry.index, entry.term);
    if (known?.before === log && isSame(known.entry, entry)) return known;
    const isOwn = (before.leads || raft.role === "leader") && entry.term === raft.term;
    if (known !== undefined || !isOwn || entry.index !== log.index + 1) {
      report("log matching", `it has entry ${endOf(entry)} after ${endOf(log)}, unlike the leader that created it`);
    }
    if (entry.kind === "configuration") checkChange(log, entry, raft.commitIndex);
    return this.#prefixes.add(log, entry);
  }

  /** A follower may have acknowledged the entries that it shares with its leader, so it keeps them. */
  #checkKept(before: View, now: View): void {
    const leaderLog = this.#terms.get(now.term)?.log;
    if (leaderLog === undefined || contains(now.log, before.log) || !contains(leaderLog, before.log)) return;
    const detail = `its log ended at ${endOf(before.log)}, now at ${endOf(now.log)}`;
    report("a follower keeps the entries of its leader", detail);
  }

  #elected({ term, log }: View): void {
    this.#terms.set(term, { log, committed: this.#prefixes.empty });
    for (const [earlier, { committed }] of this.#terms) if (earlier < term) checkComplete(term, log, committed);
  }

  #appended(before: View, { term, log }: View): void {
    if (!contains(log, before.log)) report("a leader only appends to its log", `it has removed ${endOf(before.log)}`);
    const led = this.#terms.get(term);
    if (led !== undefined) led.log = log;
  }

  #commit(before: View, now: View, isLeader: boolean): void {
    const log = upTo(now.log, now.commitIndex);
    if (!contains(this.committed, log)) {
      if (!isLeader || !contains(log, this.committed)) {
        const detail = `it commits ${endOf(log)}; leaders have committed ${endOf(this.committed)}`;
        report("committed entries are the same everywhere", detail);
      }
      this.#checkCounted(log, before, now);
      this.committed = log;
    }
    const own = this.#terms.get(now.term);
    if (!isLeader || own === undefined) return;
    own.committed = log;
    for (const [later, led] of this.#terms) if (later > now.term) checkComplete(later, led.log, log);
  }

  /** A commit may itself change the members, so the configurations before and after it both count. */
  #checkCounted(log: Prefix, before: View, now: View): void {
    if (log.term !== now.term) {
      report("a leader commits by counting only in its own term", `it commits ${endOf(log)} in term ${now.term}`);
    }
    const holders = [...this.#boards.values()].filter(({ disk }) => contains(disk.log, log)).map(({ id }) => id);
    if ([before, now].some((view) => isQuorum(view.log.configuration, (voter) => holders.includes(voter)))) return;
    const detail = `it commits ${endOf(log)}, which is on the disks of [${holders.join(", ")}]`;
    report("what is committed is on the disks of a majority", detail);
  }
}

function checkComplete(term: Term, log: Prefix, committed: Prefix): void {
  if (contains(log, committed)) return;
  report("leader completeness", `the leader of term ${term} lacks the committed entry ${endOf(committed)}`);
}
