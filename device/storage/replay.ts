/** Rebuilds the state of the log from the records of all segments, in order. */

import type { ClusterIdentity } from "../cluster-identity.ts";
import type { Entry, HardState, LogIndex, Term } from "../raft/types.ts";
import type { LogRecord } from "./record.ts";

/** The hard state of a new member (Figure 2). */
export const initialHardState: HardState = { term: 0, votedFor: null };

/** Whether a record changes what a member has promised. Each start repeats the hard state, which does not. */
export function isProgress(record: LogRecord, { term, votedFor }: HardState): boolean {
  if (record.type === "hardState") return record.hardState.term !== term || record.hardState.votedFor !== votedFor;
  return record.type !== "segment" && record.type !== "mark";
}

/** The state of a log, updated record by record. */
export class Replay {
  hardState = initialHardState;
  founding: ClusterIdentity | null = null;
  /** The entries after `baseIndex`, without a gap. */
  entries: Entry[] = [];
  baseIndex: LogIndex = 0;
  /** The term at `lastIndex`. */
  lastTerm: Term = 0;
  /** The term at `baseIndex`; `null` if the log does not contain it. */
  #baseTerm: Term | null = 0;
  #started = false;

  /** Applies the next record. Returns why it cannot follow the previous ones, or `null`. */
  apply(record: LogRecord): string | null {
    switch (record.type) {
      case "segment":
        // Later headers only repeat the state after the records before them.
        if (!this.#started) {
          this.hardState = record.header.hardState;
          this.founding = record.header.founding ?? null;
          this.#startAfter(record.header.lastIndex, record.header.lastTerm);
        }
        this.#started = true;
        return record.header.founding?.id === this.founding?.id ? null : "the log has a segment of another cluster";
      case "founding":
        this.founding = record.founding;
        return null;
      case "hardState":
        this.hardState = record.hardState;
        return null;
      case "entry":
        return this.#applyEntry(record.entry);
      case "restart":
        this.#startAfter(record.index, record.term);
        return null;
      case "mark":
        return null;
      case "part":
        return "the log contains a part of a snapshot";
      default:
        return record satisfies never;
    }
  }

  get lastIndex(): LogIndex {
    return this.baseIndex + this.entries.length;
  }

  /** The term of the entry at `index`, which may be `baseIndex`; `null` if the log does not contain it. */
  termAt(index: LogIndex): Term | null {
    return index === this.baseIndex ? this.#baseTerm : (this.entries[index - this.baseIndex - 1]?.term ?? null);
  }

  #startAfter(index: LogIndex, term: Term): void {
    this.baseIndex = index;
    this.#baseTerm = term;
    this.lastTerm = term;
    this.entries = [];
  }

  #applyEntry(entry: Entry): string | null {
    if (entry.index > this.lastIndex + 1) {
      return `entry ${entry.index} is where entry ${this.lastIndex + 1} is expected`;
    }
    // An entry may replace entries of segments that were removed. The term before it is then known only from a
    // snapshot.
    if (entry.index <= this.baseIndex) {
      this.baseIndex = entry.index - 1;
      this.#baseTerm = null;
    }
    this.entries.length = entry.index - this.baseIndex - 1;
    this.entries.push(entry);
    this.lastTerm = entry.term;
    return null;
  }
}
