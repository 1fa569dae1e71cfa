/** Measures how long ago this board applied an entry, on its monotonic clock. Wall clocks may differ by weeks. */

import { countLeading } from "../lists.ts";
import type { LogIndex } from "../raft/index.ts";

/** All entries up to `index` were applied by `atUs`. */
type Mark = { index: LogIndex; atUs: number };

/** An age is too low by at most this much, or by `1 / precision` of itself. It is never too high. */
const stepUs = 100_000;
const precision = 64;

/** Above this, marks are merged. A year needs about 2,000 of them. */
const marksMax = 4_096;

/** The ages of a board's entries. Those from before its start count from that start. */
export class EntryAges {
  /** Sorted by index and by time. */
  #marks: Mark[] = [];
  /** When the last mark was added. It takes in further entries for `stepUs`. */
  #lastAddedUs = Number.NEGATIVE_INFINITY;

  /** Notes that all entries up to `index` are applied. */
  applied(index: LogIndex, nowUs: number): void {
    const last = this.#marks.at(-1);
    if (last !== undefined && nowUs - this.#lastAddedUs < stepUs) {
      last.index = index;
      last.atUs = nowUs;
      return;
    }
    if (this.#marks.length >= marksMax) this.#merge(nowUs);
    this.#marks.push({ index, atUs: nowUs });
    this.#lastAddedUs = nowUs;
  }

  /** The least time since an applied entry took effect. */
  ageMs(index: LogIndex, nowUs: number): number {
    const mark = this.#marks[countLeading(this.#marks, (each) => each.index < index)];
    return mark === undefined ? 0 : Math.floor((nowUs - mark.atUs) / 1_000);
  }

  /** Keeps the last mark of each period. Periods are powers of two, so that merging again adds no error. */
  #merge(nowUs: number): void {
    this.#marks = this.#marks.filter(({ atUs }, place, marks) => {
      const nextUs = marks[place + 1]?.atUs ?? Number.POSITIVE_INFINITY;
      let periodUs = 1;
      while (2 * periodUs * precision <= nowUs - nextUs) periodUs *= 2;
      return Math.floor(atUs / periodUs) !== Math.floor(nextUs / periodUs);
    });
  }
}
