/** Records the changes of one board's log, of its values, and of what leaders know about it. */

import { forgetOldest } from "../../../sim/kernel/forget-oldest.ts";
import { Columns } from "./columns.ts";
import { type FilmPart, logColumns, progressColumns, timerColumns, valueColumns, valueRowsMax } from "./film.ts";
import type { Texts } from "./texts.ts";

/** The end of a log, as a board reports it. */
export type LogEnd = {
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** The last entry that a snapshot contains. */
  readonly snapshotIndex: number;
  /** The term of an entry; `null` if it is unknown. */
  termAt(index: number): number | null;
  /** The command of an entry in a few words; `null` if it is unknown. */
  wordsAt(index: number): string | null;
};

/** What a leader knows about a follower's log. `next` is 0 if there is none, as with pull. */
export type Progress = { readonly term: number; readonly match: number; readonly next: number };

/** A board's values are those of the keys that changed last, up to this number. */
export const keysMax = 50;
/** Of more entries that arrive together, only the last ones are recorded. */
const entriesMax = 1_000;

export class LogRecorder {
  readonly #texts: Texts;
  readonly #log = new Columns(logColumns);
  readonly #values = new Columns(valueColumns);
  readonly #progress = new Columns(progressColumns);
  readonly #timers = new Columns(timerColumns);
  #deadlineUs = 0;
  #last = 0;
  #committed = 0;
  #snapshot = 0;
  /** The first entry of each term in the log, in order. */
  #terms: { readonly from: number; readonly term: number }[] = [];
  /** The current values, the latest change last. */
  readonly #held = new Map<string, string>();
  /** The rows of values since the last complete list. */
  #valueRows = 0;
  /** By leader. */
  readonly #known = new Map<number, Progress>();

  constructor(texts: Texts) {
    this.#texts = texts;
  }

  read(log: LogEnd, atUs: number): void {
    const { lastIndex, commitIndex, snapshotIndex } = log;
    let kept = Math.min(this.#last, lastIndex);
    while (kept > 0 && this.#differs(kept, log.termAt(kept))) kept -= 1;
    const isSame = commitIndex === this.#committed && snapshotIndex === this.#snapshot;
    if (isSame && kept === this.#last && kept === lastIndex) return;
    this.#committed = commitIndex;
    this.#snapshot = snapshotIndex;
    if (kept < this.#last || kept === lastIndex) this.#add(atUs, kept, this.#termAt(kept), null);
    const first = Math.max(kept, lastIndex - entriesMax) + 1;
    if (first > kept + 1) this.#add(atUs, first - 1, 0, null);
    for (let index = first; index <= lastIndex; index += 1) {
      const term = log.termAt(index);
      const isUnknownToo = term === null && index < lastIndex && log.termAt(index + 1) === null;
      if (!isUnknownToo) this.#add(atUs, index, term ?? 0, log.wordsAt(index));
    }
  }

  /** The board removed the entries after `last`. `read` detects that only if their terms differ. */
  truncate(last: number, atUs: number): void {
    if (last < this.#last) this.#add(atUs, last, this.#termAt(last), null);
  }

  /** @param value `null` if the key is absent or its value is unknown. */
  setValue(key: string, value: string | null, atUs: number): void {
    if (value === (this.#held.get(key) ?? null)) return;
    this.#held.delete(key);
    if (value !== null) this.#held.set(key, value);
    forgetOldest(this.#held, keysMax);
    if (this.#valueRows < valueRowsMax) this.#addValue(key, value, atUs);
    else this.setValues([...this.#held], atUs);
  }

  /** Replaces all values. */
  setValues(values: readonly (readonly [key: string, value: string])[], atUs: number): void {
    if (values.length === 0 && this.#held.size === 0) return;
    this.#held.clear();
    this.#valueRows = 0;
    this.#addValue(null, null, atUs);
    for (const [key, value] of values) {
      this.#held.set(key, value);
      this.#addValue(key, value, atUs);
    }
  }

  setProgress(leader: number, progress: Progress, atUs: number): void {
    const { term, match, next } = progress;
    const known = this.#known.get(leader);
    if (known?.term === term && known.match === match && known.next === next) return;
    this.#known.set(leader, progress);
    this.#progress.append({ atUs, leader, match, next });
  }

  setTimer(deadlineUs: number, atUs: number): void {
    if (deadlineUs !== this.#deadlineUs) this.#timers.append({ atUs, leftUs: Math.max(0, deadlineUs - atUs) });
    this.#deadlineUs = deadlineUs;
  }

  /** Removes the rows of these recorders, and returns them with their texts. */
  static take(
    recorders: readonly LogRecorder[],
    texts: Texts,
  ): Pick<FilmPart, "logs" | "values" | "progress" | "timers" | "texts"> {
    return {
      logs: recorders.map((each) => each.#log.take()),
      values: recorders.map((each) => each.#values.take()),
      progress: recorders.map((each) => each.#progress.take()),
      timers: recorders.map((each) => each.#timers.take()),
      texts: texts.take(),
    };
  }

  #differs(index: number, term: number | null): boolean {
    const own = this.#termAt(index);
    return term !== null && own !== 0 && own !== term;
  }

  #termAt(index: number): number {
    return this.#terms.findLast(({ from }) => from <= index)?.term ?? 0;
  }

  #add(atUs: number, last: number, term: number, words: string | null): void {
    if (last < this.#last) this.#terms = this.#terms.filter(({ from }) => from <= last);
    else if (last > this.#last && term !== this.#terms.at(-1)?.term) this.#terms.push({ from: this.#last + 1, term });
    this.#last = last;
    const command = this.#texts.numberOf(words, atUs);
    this.#log.append({ atUs, last, term, command, committed: this.#committed, snapshot: this.#snapshot });
  }

  #addValue(key: string | null, value: string | null, atUs: number): void {
    this.#valueRows += 1;
    this.#values.append({ atUs, key: this.#texts.numberOf(key, atUs), value: this.#texts.numberOf(value, atUs) });
  }
}
