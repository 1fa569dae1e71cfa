/** Wakes the replica at its next deadline. */

import type { BoardClock } from "./board-clock.ts";

/** A timer that only moves to an earlier time, so that most inputs need no new timeout. */
export class WakeTimer {
  readonly #clock: Pick<BoardClock, "monotonicUs">;
  readonly #wake: () => void;
  #timeout: NodeJS.Timeout | undefined;
  /** The time of the pending wake-up; infinity if there is none, or if the clock has changed since. */
  #atUs = Number.POSITIVE_INFINITY;

  constructor(clock: Pick<BoardClock, "monotonicUs">, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  /** Schedules a wake-up, unless an earlier one is already scheduled. */
  arm(atUs: number): void {
    if (atUs >= this.#atUs) return;
    clearTimeout(this.#timeout);
    this.#atUs = atUs;
    const inMs = Math.ceil((atUs - this.#clock.monotonicUs()) / 1_000);
    this.#timeout = setTimeout(this.#onTimeout, Math.max(0, inMs));
  }

  /** Lets the next `arm` replace the pending wake-up, whose delay is now wrong. */
  clockChanged(): void {
    this.#atUs = Number.POSITIVE_INFINITY;
  }

  /** Clears the timeout. If it has fired in this turn, its wake-up still follows. */
  stop(): void {
    clearTimeout(this.#timeout);
  }

  /**
   * After a pause of this process, late timers fire before the sockets are read. The leader's heartbeat may have
   * arrived, so read the sockets first: otherwise each pause would cause an election.
   */
  readonly #onTimeout = (): void => {
    setImmediate(() => {
      this.#atUs = Number.POSITIVE_INFINITY;
      this.#wake();
    });
  };
}
