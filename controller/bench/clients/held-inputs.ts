/**
 * Gives a client on a board one safe time for each of its records, although the board knows the controller's time only as an
 * interval. Records get the interval's start, which is early enough for an invocation. For an answer it would be too early,
 * and could make a right history invalid. So each input waits until that start has passed the latest time of its arrival,
 * like a commit in Spanner.
 */

import { Queue } from "../../../device/client/queue.ts";
import type { BoundedClock } from "../agents/bounded-clock.ts";

/** The inputs of all clients of one board. */
export class HeldInputs {
  readonly #clock: Pick<BoundedClock, "stamp" | "latestUs">;
  readonly #wakeAfter: (us: number, wake: () => void) => void;
  /** A wake-up is pending whenever this is not empty. */
  readonly #held = new Queue<{ readonly dueUs: number; readonly input: () => void }>();

  /** @param clock Must have its upper bound before the first input. */
  constructor(clock: Pick<BoundedClock, "stamp" | "latestUs">, wakeAfter: (us: number, wake: () => void) => void) {
    this.#clock = clock;
    this.#wakeAfter = wakeAfter;
  }

  /** Runs the input later, after all earlier ones. */
  add(input: () => void): void {
    const dueUs = this.#clock.latestUs();
    if (dueUs === null) throw new Error("an input before the controller's time is known");
    this.#held.add({ dueUs, input });
    if (this.#held.size === 1) this.#release();
  }

  #release(): void {
    for (let first = this.#held.first; first !== undefined; first = this.#held.first) {
      const leftUs = first.dueUs - this.#clock.stamp();
      if (leftUs > 0) {
        this.#wakeAfter(leftUs, () => this.#release());
        return;
      }
      first.input();
      this.#held.removeFirst();
    }
  }
}
