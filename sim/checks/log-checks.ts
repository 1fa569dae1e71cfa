/**
 * Checks the logs of all members as saved, and as read after a restart: logs that share an entry agree up to it (§3.5),
 * and entries that a member counts or acknowledges are on its disk (§3.8).
 */

import type { Entry, LogIndex, MemberId, Message, Raft, Save, Snapshot, Term } from "../../device/raft/index.ts";
import type { Acknowledgement } from "../../device/raft/messages.ts";
import { emptyChain, LogMirror } from "./log-mirror.ts";
import type { Situation } from "./situations.ts";
import type { BrokenInvariant } from "./violation.ts";

/** The saved log of one member, over all restarts of its board. */
type SavedLog = {
  readonly log: LogMirror;
  /** Pending saves, and the last entry that each can make durable: a truncation lowers it. */
  readonly saves: { readonly id: number; lastIndex: LogIndex }[];
  /** The term of the member's last change to its log or hard state. */
  savedTerm: Term;
  /** Compaction may remove the entries before this index from the disk. */
  firstIndexKept: LogIndex;
  /** Whether its disk lost a completed flush. Such a disk is not checked. */
  hasLostFlush: boolean;
  /** Whether its disk lost a whole file. That is harmless if a snapshot covers the entries in it. */
  hasLostFile: boolean;
};

/** Observes the logs and the disks of all members. */
export class LogChecks {
  readonly #committed: LogMirror;
  readonly #situations: Set<Situation>;
  readonly #members = new Map<MemberId, SavedLog>();
  /** By index and term: the hash of the log up to this entry, which must be equal in all logs. */
  readonly #entries = new Map<number, number>();

  /** Compares logs with `committed`, the committed log, and adds the situations that it recognizes to `situations`. */
  constructor(committed: LogMirror, situations: Set<Situation>) {
    this.#committed = committed;
    this.#situations = situations;
  }

  /** The log of a member; empty before its first save. */
  logOf(member: MemberId): LogMirror {
    return this.#member(member).log;
  }

  /** Records that a member's disk lost a completed flush without a trace. */
  lostFlush(member: MemberId): void {
    this.#member(member).hasLostFlush = true;
  }

  /** Records that a member's disk lost a file. */
  lostFile(member: MemberId): void {
    this.#member(member).hasLostFile = true;
  }

  /** Whether a member's disk ever lost a completed flush without a trace. */
  hasLostFlush(member: MemberId): boolean {
    return this.#member(member).hasLostFlush;
  }

  /** Checks that the log of a restarted member contains everything that was durable. */
  recovered(member: MemberId, raft: Raft): BrokenInvariant | null {
    const { log, saves, firstIndexKept, hasLostFlush, hasLostFile } = this.#member(member);
    const { durableIndex } = log;
    const durableChain = log.chainAt(durableIndex);
    if (!hasLostFlush && raft.lastIndex < log.lastIndex) this.#situations.add("a power cut takes entries away");
    saves.length = 0;
    this.#startFrom(log, raft.snapshotIndex, raft.termAt(raft.snapshotIndex) ?? 0);
    const entries: Entry[] = [];
    for (let index = raft.snapshotIndex + 1; index <= raft.lastIndex; index += 1) {
      const entry = raft.entryAt(index);
      if (entry !== null) entries.push(entry);
    }
    const brokenEntry = this.#append(log, entries);
    log.durableIndex = raft.lastIndex;
    if (hasLostFlush) return brokenEntry;
    if (raft.lastIndex < durableIndex) {
      const detail = `its log ends at ${raft.lastIndex}, it was durable up to ${durableIndex}`;
      return { invariant: "what is on disk stays on disk", detail };
    }
    if (raft.baseIndex > (hasLostFile ? raft.snapshotIndex : firstIndexKept)) {
      const detail = `its log begins with entry ${raft.baseIndex}, it had to keep those from ${firstIndexKept} on`;
      return { invariant: "what is on disk stays on disk", detail };
    }
    const chain = log.chainAt(durableIndex);
    if (brokenEntry !== null || chain === undefined || durableChain === undefined || chain === durableChain) {
      return brokenEntry;
    }
    const detail = `its log up to entry ${durableIndex} is not what was durable`;
    return { invariant: "what is on disk stays on disk", detail };
  }

  /** Checks a save that begins. `raft` is `null` while the board is not a member. */
  saving(member: MemberId, save: Save, raft: Raft | null): BrokenInvariant | null {
    const saved = this.#member(member);
    const { log, saves } = saved;
    saved.savedTerm = raft?.term ?? 0;
    const brokenSnapshot = checkPartsAreNeeded(log, save);
    if (save.snapshot !== null) {
      this.#replace(saved, save.snapshot);
      this.compacted(member, save.snapshot.index);
    }
    const first = save.entries[0]?.index ?? Number.POSITIVE_INFINITY;
    const overwrites = raft?.role === "leader" && first <= log.lastIndex && log.lastIndex > log.baseIndex;
    for (const pending of saves) {
      if (first > pending.lastIndex) continue;
      pending.lastIndex = first - 1;
      this.#situations.add("a truncation overtakes a save");
    }
    const brokenEntry = this.#append(log, save.entries);
    saves.push({ id: save.id, lastIndex: log.lastIndex });
    if (brokenSnapshot !== null) return brokenSnapshot;
    if (!overwrites) return brokenEntry;
    return { invariant: "a leader only appends to its log", detail: `it overwrote entry ${first}` };
  }

  /** Records that a member may remove the entries before `firstIndexKept`. */
  compacted(member: MemberId, firstIndexKept: LogIndex): void {
    const saved = this.#member(member);
    saved.firstIndexKept = Math.max(saved.firstIndexKept, firstIndexKept);
  }

  /** Records that a save and all earlier ones are durable. */
  saved(member: MemberId, saveId: number): void {
    const { log, saves } = this.#member(member);
    for (let save = saves[0]; save !== undefined && save.id <= saveId; save = saves[0]) {
      saves.shift();
      log.durableIndex = Math.max(log.durableIndex, Math.min(save.lastIndex, log.lastIndex));
    }
  }

  /** A board's durable index is not beyond what its disk holds (§3.8). */
  checkDurable(member: MemberId, durableIndex: LogIndex): BrokenInvariant | null {
    const { log } = this.#member(member);
    if (durableIndex <= log.durableIndex) return null;
    const detail = `it takes entry ${durableIndex} for saved, but its disk ends at entry ${log.durableIndex}`;
    return { invariant: "a board knows what is on its disk", detail, entries: [durableIndex, log.durableIndex] };
  }

  /** Entries that a follower acknowledges are on its disk and equal to the leader's (§3.5). */
  checkAcknowledged(
    { from, to, term }: Message,
    { index: matchIndex, ifTerm }: Acknowledgement,
  ): BrokenInvariant | null {
    const { log, savedTerm } = this.#member(from);
    const leader = this.#member(to);
    // The acknowledgement waited for the disk; meanwhile the next leader may have replaced the entry.
    if (savedTerm > term) return null;
    // A fetch after an entry that its leader lacks acknowledges nothing, and that entry may be truncated by now.
    if (ifTerm !== null && ![log, leader.log].some((each) => each.termAt(matchIndex) === ifTerm)) return null;
    if (matchIndex > log.durableIndex) {
      const detail = `it acknowledged entry ${matchIndex}, but its disk ends at entry ${log.durableIndex}`;
      return { invariant: "what is acknowledged is on disk", detail, entries: [matchIndex, log.durableIndex] };
    }
    if (ifTerm !== null || leader.savedTerm !== term || !log.differsFrom(leader.log, matchIndex)) return null;
    const detail = `it acknowledged entry ${matchIndex}, but the leader ${to} has another entry there`;
    return { invariant: "what is acknowledged is the leader's log", detail, entries: [matchIndex] };
  }

  /** Entries up to a match index are on the follower's disk, unless a later leader replaced them (§3.5). */
  checkMatch(leader: MemberId, term: Term, follower: MemberId, matchIndex: LogIndex): BrokenInvariant | null {
    const { log, savedTerm, hasLostFlush } = this.#member(follower);
    if (hasLostFlush || savedTerm > term) return null;
    if (matchIndex <= log.durableIndex && !log.differsFrom(this.logOf(leader), matchIndex)) return null;
    const detail = `it counts a copy of entry ${matchIndex} on ${follower}, which lacks it`;
    return { invariant: "a match index is true", detail, entries: [matchIndex] };
  }

  /** Removes entries before `index`. */
  trimTo(index: LogIndex): void {
    for (const { log } of this.#members.values()) log.trimTo(index);
    for (const key of this.#entries.keys()) {
      if (key >= index * termsMax) break;
      this.#entries.delete(key);
    }
  }

  /** Replaces a log by a leader's snapshot. */
  #replace({ log, saves }: SavedLog, { index, term }: Snapshot): void {
    let shared = Math.min(index, log.lastIndex);
    if (log.differsFrom(this.#committed, shared)) {
      this.#situations.add("a snapshot replaces entries of another leader");
      // Until the snapshot is durable, the disk holds only the entries that both logs share.
      while (log.differsFrom(this.#committed, shared)) shared -= 1;
      log.durableIndex = Math.min(log.durableIndex, shared);
      for (const pending of saves) pending.lastIndex = Math.min(pending.lastIndex, shared);
    }
    if (log.lastIndex > index) this.#situations.add("a snapshot replaces a longer log");
    this.#startFrom(log, index, term);
  }

  /** Starts a log at a snapshot. Its entries are committed, so their hash is known. */
  #startFrom(log: LogMirror, index: LogIndex, term: Term): void {
    log.startAt(index, term, this.#committed.chainAt(index) ?? emptyChain);
  }

  /** Appends entries to a log. Returns the first violation. */
  #append(log: LogMirror, entries: readonly Entry[]): BrokenInvariant | null {
    let broken: BrokenInvariant | null = null;
    for (const entry of entries) {
      const wrong = this.#appendOne(log, entry);
      broken ??= wrong;
    }
    return broken;
  }

  /** Logs with an entry of the same index and term are equal up to it (§3.5). */
  #appendOne(log: LogMirror, entry: Entry): BrokenInvariant | null {
    const chain = log.put(entry);
    if (chain === undefined) {
      if (entry.index <= log.baseIndex) return null;
      return { invariant: "the log has no gap", detail: `entry ${entry.index} after ${log.lastIndex}` };
    }
    const key = entry.index * termsMax + entry.term;
    const other = this.#entries.get(key);
    if (other === undefined) this.#entries.set(key, chain);
    if (other === undefined || other === chain) return null;
    const detail = `another board also has an entry ${entry.index} of term ${entry.term}, but their logs differ up to it`;
    return { invariant: "log matching", detail, entries: [entry.index] };
  }

  #member(id: MemberId): SavedLog {
    const known = this.#members.get(id);
    if (known !== undefined) return known;
    const member: SavedLog = {
      log: new LogMirror(),
      saves: [],
      savedTerm: 0,
      firstIndexKept: 1,
      hasLostFlush: false,
      hasLostFile: false,
    };
    this.#members.set(id, member);
    return member;
  }
}

/** A log that contains a snapshot's last entry is kept (§5.1). Checked at each part, since few such transfers complete. */
function checkPartsAreNeeded(log: LogMirror, { parts }: Save): BrokenInvariant | null {
  const part = parts.find(({ snapshotIndex, snapshotTerm }) => log.termAt(snapshotIndex) === snapshotTerm);
  if (part === undefined) return null;
  const detail = `it replaces its log, which ends at entry ${log.lastIndex}, by a snapshot up to entry ${part.snapshotIndex} that agrees with it`;
  const entries = [log.lastIndex, part.snapshotIndex];
  return { invariant: "a snapshot keeps a log that agrees with it", detail, entries };
}

/** Terms below this fit beside an index in one number. */
const termsMax = 1_000_000;
