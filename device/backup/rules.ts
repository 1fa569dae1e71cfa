/** The rules of a restore, each a pure function, so that a mutant can replace one. */

import type { LogIndex, Term } from "../raft/index.ts";
import { mergeRules } from "./event-log-merge.ts";
import type { Refusal, RunningBoard } from "./survey.ts";

/** A new cluster starts below this index. A zxid is exact for 2^37 entries, of which this leaves an eighth. */
export const firstIndexMax = 7 * 0x4_0000_0000;

/** For the entries of the former cluster that no data directory shows: a month at 100 entries a second. */
const unseenEntries = 0x1000_0000;
const msPerEntry = 10;
/** Limits what a wrong clock can use up. */
const entriesByClockMax = 0x1_0000_0000;
/** Keeps the leaps of all restores together below 2^29. */
const entriesPerLeap = 256;

type LogEnd = { readonly lastIndex: LogIndex; readonly lastTerm: Term };

/** The correct rules. */
export const restoreRules = {
  ...mergeRules,

  /** The new cluster has a random identity, so that data directories from before stay out. */
  identityOf(drawn: string, _former: string | null): string {
    return drawn;
  },

  /**
   * Tokens, zxids, versions and ids derive from an entry's index, so the new log starts above all that clients may have
   * seen. `usedIndex` is the highest that is known from elsewhere, such as the directories that are replaced.
   */
  firstIndex(backupIndex: LogIndex, usedIndex: LogIndex, backupAgeMs: number): LogIndex {
    const byClock = Math.min(Math.floor(Math.max(0, backupAgeMs) / msPerEntry), entriesByClockMax);
    return Math.max(backupIndex + byClock, usedIndex) + unseenEntries;
  },

  /** What is added to counters of 32 bits: leader epochs, generations and the numbers of sequential nodes. */
  leapOf(skippedEntries: number): number {
    return Math.ceil(skippedEntries / entriesPerLeap);
  },

  /** Positive if `one` is more up to date (§3.6.1). The best log has every committed entry that any of them has. */
  compareLogs(one: LogEnd, other: LogEnd): number {
    return one.lastTerm - other.lastTerm || one.lastIndex - other.lastIndex;
  },

  /** Without `lastTerm`, a board's current term is an upper bound for it. */
  mayHaveBetterLog({ term, lastTerm = term, lastIndex }: RunningBoard, best: LogEnd): boolean {
    return restoreRules.compareLogs({ lastTerm, lastIndex }, best) > 0;
  },

  /** Until a board has new data in place, only the former cluster can have served. From then on, only the new one. */
  completesInterrupted(isInstalling: boolean): boolean {
    return isInstalling;
  },

  /** Each kind of refusal ends the command, even with `--yes`. */
  refuses(_kind: Refusal["kind"]): boolean {
    return true;
  },
};

/** The set of rules that a restore uses. */
export type RestoreRules = typeof restoreRules;
