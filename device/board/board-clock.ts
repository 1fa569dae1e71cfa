/** A board's monotonic and wall clock, with the time that it was given, and with simulated drift and jumps for benches of local processes. */

import { countSleep } from "../broker/sleep-counter.ts";
import type { Clock } from "../replica/host.ts";

/** A simulated drift, and what both clocks showed when it began. `wallUs` excludes the machine's sleep until then. */
type Drift = {
  readonly ppm: number;
  readonly sinceUs: number;
  readonly monotonicUs: number;
  readonly wallUs: number;
};

/** The clocks of a board. A simulated drift affects both, a jump only the wall clock. */
export class BoardClock implements Clock {
  /** `null` without a simulated drift: the clocks are then those of the operating system, with its corrections. */
  #drift: Drift | null = null;
  #jumpedUs = 0;
  readonly #sleptUs = countSleep();
  /** The given time minus the monotonic clock and the sleep; `null` while the machine's wall clock is right. The board may not set that. */
  #givenUs: number | null = null;

  /** Whether a simulated drift or jump has made the clocks wrong. */
  get hasFault(): boolean {
    return this.#drift !== null || this.#jumpedUs !== 0;
  }

  monotonicUs(): number {
    return this.#drift === null ? trueUs() : this.#drift.monotonicUs + elapsedUs(this.#drift);
  }

  wallMs(): number {
    return Math.floor((this.#wallUs + this.#jumpedUs) / 1_000);
  }

  /** Shows this time from now on, unless the machine's clock is between `fromUs` and `toUs`. Simulated faults stay. */
  set(wallUs: number, fromUs: number, toUs: number): void {
    const machineUs = Date.now() * 1_000;
    this.#givenUs = machineUs >= fromUs && machineUs <= toUs ? null : wallUs - trueUs() - this.#sleptUs();
  }

  /** Sets the drift in parts per million. Positive: the clocks run fast. */
  setDrift(ppm: number): void {
    this.#drift = { ppm, sinceUs: trueUs(), monotonicUs: this.monotonicUs(), wallUs: this.#wallUs - this.#sleptUs() };
  }

  /** Moves the wall clock forward; negative: back. */
  jump(byUs: number): void {
    this.#jumpedUs += byUs;
  }

  /** The wall clock without jumps. */
  get #wallUs(): number {
    if (this.#drift !== null) return this.#drift.wallUs + elapsedUs(this.#drift) + this.#sleptUs();
    return this.#givenUs === null ? Date.now() * 1_000 : this.#givenUs + trueUs() + this.#sleptUs();
  }
}

/** The time that drifting clocks have shown since the drift began. */
function elapsedUs({ ppm, sinceUs }: Drift): number {
  const elapsed = trueUs() - sinceUs;
  return elapsed + Math.floor((elapsed * ppm) / 1_000_000);
}

/** Microseconds since the process started, on the machine's monotonic clock. */
function trueUs(): number {
  return Math.floor(performance.now() * 1_000);
}
