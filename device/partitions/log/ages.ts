/**
 * How long a log's records have been committed. Only a running board's monotonic clock counts, so an age is never too
 * high, whatever wall clocks and the timestamps of records show.
 */

import { countLeading } from "../../lists.ts";

/** The records below `offset` have been committed and durable for at least `ageMs`. */
export type Mark = { readonly offset: number; readonly ageMs: number };

/** The ages in one log. */
export class Ages {
  /** Offsets ascend, and none is above the end of the log. */
  marks: readonly Mark[];
  /** The time of the last `advance`; `null` before the first of this boot. */
  #nowMs: number | null = null;

  constructor(marks: readonly Mark[]) {
    this.marks = marks;
  }

  /** The age of the newest record below `offset`; 0 if it is not committed. */
  below(offset: number): number {
    return this.#markOf(offset)?.ageMs ?? 0;
  }

  /** Lets time pass, and marks newly committed records. Keeps only the marks that `below` needs for `offsets`, which ascend. */
  advance(nowMs: number, committedOffset: number, offsets: readonly number[]): void {
    const elapsedMs = nowMs - (this.#nowMs ?? nowMs);
    this.#nowMs = nowMs;
    const marks = this.marks.map(({ offset, ageMs }) => ({ offset, ageMs: ageMs + elapsedMs }));
    if (committedOffset > (marks.at(-1)?.offset ?? 0)) marks.push({ offset: committedOffset, ageMs: 0 });
    this.marks = marks;
    const needed = new Set([...offsets.map((offset) => this.#markOf(offset)), marks.at(-1)]);
    this.marks = marks.filter((mark) => needed.has(mark));
  }

  /** Forgets the records from `endOffset` on, since others may take their offsets. */
  truncate(endOffset: number): void {
    const last = this.#markOf(endOffset);
    if (last === undefined) return;
    this.marks = [...this.marks.filter(({ offset }) => offset < endOffset), { offset: endOffset, ageMs: last.ageMs }];
  }

  #markOf(offset: number): Mark | undefined {
    return this.marks[countLeading(this.marks, (mark) => mark.offset < offset)];
  }
}
