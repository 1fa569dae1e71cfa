/**
 * Lets the clients of one entry join the next. Most write again as soon as they have their reply. If the next entry left
 * before that, they would form two groups that take turns, and each write would wait for two entries.
 */

/** The wait lasts at most as long as the last entry took, and never longer than this. */
const waitUsMax = 20_000;

/** Fewer changes are no sign of clients that write in a loop. */
const changesMin = 8;

/** After waits in vain, up to this many entries leave at once. */
const skippedMax = 64;

/** When a leader in `majority` seals its open batch. Changes are counted from the leader's election. */
export class GroupCommit {
  /** When the present wait ends; 0 without one. */
  untilUs = 0;
  /** The number of changes that ends it earlier. */
  #awaited = 0;
  /** When the last entry was sent, from `logged` until the wait begins. */
  #sentUs: number | null = null;
  /** The waits to leave out now, and after the next one in vain. */
  #skipped = 0;
  #nextSkipped = 0;

  /** Call when the log has `answered` further changes, of `changes` in all. */
  logged(answered: number, changes: number, sentUs: number): void {
    this.untilUs = 0;
    this.#awaited = changes + answered;
    this.#sentUs = answered >= changesMin && this.#skipped === 0 ? sentUs : null;
    this.#skipped = Math.max(0, this.#skipped - 1);
  }

  /** Call in each turn. The wait begins in the one that sends the replies. */
  update(changes: number, nowUs: number): void {
    if (this.#sentUs !== null) this.untilUs = nowUs + Math.min(nowUs - this.#sentUs, waitUsMax);
    this.#sentUs = null;
    const hasAll = changes >= this.#awaited;
    if (this.untilUs === 0 || (!hasAll && nowUs < this.untilUs)) return;
    this.untilUs = 0;
    this.#skipped = hasAll ? 0 : this.#nextSkipped;
    // Independent clients complete every second wait by chance, so a failure weighs more than a success.
    this.#nextSkipped = hasAll ? Math.floor(this.#nextSkipped / 2) : Math.min(3 * this.#nextSkipped + 1, skippedMax);
  }
}
