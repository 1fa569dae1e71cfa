/** Notices an election timer that no heartbeat restarts, so that the page can show the deadline of a real board. */

/** One look may fall between two heartbeats, and pull's answers come less often. */
const looksMin = 2;

/** A board's election timer, as it is seen once in each heartbeat interval. */
export class RunningTimer {
  #deadlineUs = Number.POSITIVE_INFINITY;
  /** How many later looks have found the same deadline. */
  #looks = 0;

  /** Returns whether the deadline should be published now. */
  look(deadlineUs = Number.POSITIVE_INFINITY): boolean {
    this.#looks = deadlineUs === this.#deadlineUs && Number.isFinite(deadlineUs) ? this.#looks + 1 : 0;
    this.#deadlineUs = deadlineUs;
    return this.#looks === looksMin;
  }

  /** The timer's part of the board's status. */
  status(deadlineUs: number | undefined, nowUs: number): { readonly timeoutInMs?: number } {
    if (this.#looks < looksMin || deadlineUs !== this.#deadlineUs) return {};
    return { timeoutInMs: Math.max(0, Math.round((deadlineUs - nowUs) / 1_000)) };
  }
}
