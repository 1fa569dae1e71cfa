/** Polls briefly before a thread sleeps, since a sleep and its wake-up cost more than most commands of a script. */

/** Long enough for the other thread to wake up and answer. */
const spinMsMax = 0.05;

const skipsMax = 1_024;

/** The spins of one thread. They fail while the other thread has no core of its own, and then become rare. */
export class Spinner {
  readonly #nowMs: () => number;
  /** The waits to skip after the next failure. Each failure doubles it, and each success halves it. Never reset. */
  #backoff = 0;
  /** The waits that remain to be skipped since the last failure. */
  #skips = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Polls `isReady` for at most 50 µs. If the result is false, the caller should sleep. */
  until(isReady: () => boolean): boolean {
    if (isReady()) return true;
    if (this.#skips > 0) {
      this.#skips -= 1;
      return false;
    }
    const untilMs = this.#nowMs() + spinMsMax;
    // The clock is read last, so that a spin fails if the other thread had to take this core to answer.
    for (let hasSucceeded = false; this.#nowMs() < untilMs; hasSucceeded = isReady()) {
      if (!hasSucceeded) continue;
      this.#backoff >>= 1;
      return true;
    }
    this.#skips = this.#backoff;
    this.#backoff = Math.min(2 * this.#backoff + 1, skipsMax);
    return false;
  }
}
