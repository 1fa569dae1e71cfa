/** What the checks of a partition know of the world. */

import type { Board } from "../../../../device/machine/topics/index.ts";
import type { LogRange } from "./batch-tree.ts";

/** Reports a broken invariant. */
export type Report = (invariant: string, board: string, detail: string) => void;

/** One board over all its boots, as the checks see it. */
export type BoardRecord = {
  /** When its process last ended, and when it last started with another disk; -1 if never. */
  endedUs: number;
  diskLostUs: number;
  /** The identity of its disk. */
  disk: string | null;
  /** Whether a fault has changed its files. It may lack records although it is eligible, but must not lead then. */
  hasBadDisk: boolean;
  /** The least and the most that its wall clock has been ahead of the world's time. */
  aheadMsMin: number;
  aheadMsMax: number;
  /** The highest board epoch in any of its fetches that has arrived. */
  fetchedWithEpoch: number;
};

/** The view of all checks. */
export type CheckContext = {
  readonly report: Report;
  nowUs(): number;
  /** The world's time since then, plus what the fastest monotonic clock may have gained. No wall clock counts. */
  elapsedMsMax(sinceUs: number): number;
  /** A board in the latest metadata that any board has applied. */
  board(number: number): Board | undefined;
  recordOf(board: string): BoardRecord;
  /** A log of the process that has registered as this board; `undefined` if that has ended, or has not opened it. */
  logOf(board: Board, name: string): (LogRange & { readonly durableOffset: number }) | undefined;
};
