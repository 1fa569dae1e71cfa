/** Records the changes of one board's log. */

import { Columns } from "./columns.ts";
import { logColumns } from "./film.ts";

/** The end of a log, as a board reports it. */
export type LogEnd = {
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly commitIndex: number;
  /** The last entry that a snapshot replaced. */
  readonly snapshotIndex: number;
  /** The term of an entry; `null` if it is unknown. */
  termAt(index: number): number | null;
};

export class LogRecorder {
  readonly rows = new Columns(logColumns);
  #last = 0;
  #term = 0;
  #committed = 0;

  read(log: LogEnd, atUs: number): void {
    const { lastIndex, lastTerm, commitIndex, snapshotIndex } = log;
    if (lastIndex === this.#last && lastTerm === this.#term && commitIndex === this.#committed) return;
    this.#committed = commitIndex;
    // Entries of several terms may arrive together.
    for (let index = Math.max(this.#last, snapshotIndex) + 1; index < lastIndex; index += 1) {
      const term = log.termAt(index) ?? lastTerm;
      if (term !== (log.termAt(index + 1) ?? lastTerm)) this.#add(atUs, index, term);
    }
    this.#add(atUs, lastIndex, lastTerm);
  }

  /** The board removed the entries after `last`. */
  truncate(last: number, term: number, atUs: number): void {
    if (last < this.#last) this.#add(atUs, last, term);
  }

  #add(atUs: number, last: number, term: number): void {
    this.#last = last;
    this.#term = term;
    this.rows.append({ atUs, last, term, committed: this.#committed });
  }
}
