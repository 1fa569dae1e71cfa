/** The cache's time. It follows the leader's wall clock, but never falls below a time that the log or a client has seen. */

import { countMax, jumpMaxMs } from "../../../machine/cache/index.ts";

/** While it is ahead of the wall clock, it runs at this rate: keys still expire, and the wall clock catches up. */
const rateWhenAhead = 0.99;

/** The time of one leader. */
export class Clock {
  /** The board's monotonic time at the last `advance`. */
  nowUs: number;
  /** Whole milliseconds since 1970. */
  nowMs = 0;
  #exactMs: number;
  readonly #wallMs: () => number;

  /** `loggedMs`: the latest time in the log. */
  constructor(wallMs: () => number, loggedMs: number, nowUs: number) {
    this.#wallMs = wallMs;
    this.#exactMs = loggedMs;
    this.nowUs = nowUs;
    this.advance(nowUs);
  }

  advance(nowUs: number): void {
    const elapsedMs = Math.max(0, nowUs - this.nowUs) / 1_000;
    const wallMs = Math.min(this.#wallMs(), jumpMaxMs);
    this.#exactMs = Math.min(Math.max(wallMs, this.#exactMs + rateWhenAhead * elapsedMs), countMax);
    this.nowMs = Math.floor(this.#exactMs);
    this.nowUs = nowUs;
  }
}
