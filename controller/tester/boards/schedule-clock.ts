/** The time of a fault schedule. It stands still while a person or the hardware carries out a step. */

import type { Waiting } from "./waiting.ts";

/** A step that is later than this delays the next ones, so that a stall of the machine shortens no fault. */
const lateUsMax = 50_000;

/** A clock that runs only during `advanceTo`. */
export class ScheduleClock {
  readonly #waiting: Waiting;
  /** The schedule's time when the clock last stopped. */
  #stoppedAtUs = 0;
  /** The run's time when the clock started again; `null` while it stands still. */
  #runsSinceUs: number | null = null;

  constructor(waiting: Waiting) {
    this.#waiting = waiting;
  }

  get nowUs(): number {
    if (this.#runsSinceUs === null) return this.#stoppedAtUs;
    return this.#stoppedAtUs + this.#waiting.nowUs() - this.#runsSinceUs;
  }

  /** Waits until the schedule has reached this time. @throws {Stopped} */
  async advanceTo(toUs: number): Promise<void> {
    this.#runsSinceUs = this.#waiting.nowUs();
    await this.#waiting.until(() => this.nowUs >= toUs);
    this.#stoppedAtUs = Math.min(this.nowUs, toUs + lateUsMax);
    this.#runsSinceUs = null;
  }
}
