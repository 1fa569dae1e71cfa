/** Compares a stored file with the lines of a repeated run, as they are produced. */

import { fitsPlaceholders } from "./secrets/placeholder.ts";

/** The first line that differs; `null` on the side that has already ended. */
export type Difference = {
  readonly file: string;
  readonly line: number;
  readonly kept: string | null;
  readonly now: string | null;
};

/** Finds the first line in which a repeated run differs from the stored file. */
export class Comparison {
  readonly #file: string;
  readonly #kept: string;
  #offset = 0;
  #line = 0;
  #difference: Difference | null = null;

  constructor(file: string, kept: string) {
    this.#file = file;
    this.#kept = kept;
  }

  /** Compares the next line of the repeated run. */
  add(now: string): void {
    if (this.#difference !== null) return;
    this.#line += 1;
    const isEqual = this.#kept.startsWith(`${now}\n`, this.#offset);
    const end = isEqual ? this.#offset + now.length : this.#kept.indexOf("\n", this.#offset);
    // The fingerprint covers the secrets that the stored line lacks.
    const isSame = isEqual || (end !== -1 && fitsPlaceholders(this.#kept.slice(this.#offset, end), now));
    if (isSame) this.#offset = end + 1;
    else this.#differ(now);
  }

  /** Ends the comparison. Returns the difference, if there is one. */
  finish(): readonly Difference[] {
    if (this.#difference === null && this.#offset < this.#kept.length) {
      this.#line += 1;
      this.#differ(null);
    }
    return this.#difference === null ? [] : [this.#difference];
  }

  #differ(now: string | null): void {
    const isAtEnd = this.#offset >= this.#kept.length;
    const end = this.#kept.indexOf("\n", this.#offset);
    const kept = isAtEnd ? null : end === -1 ? this.#lastLine() : this.#kept.slice(this.#offset, end);
    this.#difference = { file: this.#file, line: this.#line, kept, now };
  }

  /** The text after the last newline, with a note, since the missing newline may be the only difference. */
  #lastLine(): string {
    return `${this.#kept.slice(this.#offset)} (and no newline after it)`;
  }
}
