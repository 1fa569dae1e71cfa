/** The controller's time as a board knows it: an interval that certainly contains it. */

import type { Echo } from "./payloads.ts";

/** Linux slews a clock by at most 500 parts per million, and a crystal is off by less than 100. */
const rateDifferenceMax = 600e-6;

/**
 * Every payload carries its sender's earliest time, which is a lower bound for the receiver too. So the times of all boards
 * order each effect after its cause, as Lamport's clocks do.
 */
export class BoundedClock {
  readonly #ownUs: () => number;
  /** The best known bounds of the controller's time, each at a time of the own clock. */
  #lower: { readonly ownUs: number; readonly us: number } | null = null;
  #upper: Echo | null = null;
  #stampUs = 0;

  /** @param ownUs The board's monotonic clock. */
  constructor(ownUs: () => number) {
    this.#ownUs = ownUs;
  }

  /** The earliest time that it can be now. Grows with each call. */
  stamp(): number {
    this.#stampUs = Math.max(this.#stampUs + 1, Math.floor(this.#earliestUs(this.#ownUs())));
    return this.#stampUs;
  }

  /** The latest time that it can be now; `null` before the first echo. */
  latestUs(): number | null {
    return this.#upper === null ? null : Math.ceil(latestBy(this.#upper, this.#ownUs()));
  }

  /** Takes the time of a payload that has just arrived. */
  witness(us: number): void {
    const ownUs = this.#ownUs();
    this.#stampUs = Math.max(this.#stampUs, us);
    if (us > this.#earliestUs(ownUs)) this.#lower = { ownUs, us };
  }

  echoed(echo: Echo): void {
    const ownUs = this.#ownUs();
    if (latestBy(echo, ownUs) < latestBy(this.#upper, ownUs)) this.#upper = echo;
  }

  #earliestUs(ownUs: number): number {
    return this.#lower === null ? 0 : this.#lower.us + (ownUs - this.#lower.ownUs) * (1 - rateDifferenceMax);
  }
}

function latestBy(echo: Echo | null, ownUs: number): number {
  if (echo === null) return Number.POSITIVE_INFINITY;
  return echo.receivedUs + (ownUs - echo.ownUs) * (1 + rateDifferenceMax);
}
