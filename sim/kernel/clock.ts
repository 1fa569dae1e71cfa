/**
 * A board's monotonic clock and wall clock, which differ from the world's time.
 *
 * The monotonic clock drifts, but never jumps or goes back; the board measures durations with it. The wall clock is the
 * same oscillator plus an offset that can jump, as when a time server corrects it. All values are whole microseconds
 * below 2^53, so results are exact on every machine.
 */
export class BoardClock {
  /** The monotonic clock showed `fromLocalUs` at `fromWorldUs` and has drifted by `driftPpm` since. */
  #fromWorldUs: number;
  #fromLocalUs: number;
  #driftPpm = 0;
  #wallOffsetUs: number;

  /** A clock without drift. At `worldUs` its monotonic time is `monotonicUs` and its wall time `wallUs`. */
  constructor(worldUs: number, monotonicUs: number, wallUs: number) {
    this.#fromWorldUs = worldUs;
    this.#fromLocalUs = monotonicUs;
    this.#wallOffsetUs = wallUs - monotonicUs;
  }

  /** The monotonic time at `worldUs`, which must not be before the last change of drift. */
  monotonicUs(worldUs: number): number {
    const elapsedUs = worldUs - this.#fromWorldUs;
    if (this.#driftPpm === 0) return this.#fromLocalUs + elapsedUs;
    // Whole seconds are calculated separately, so that no product reaches 2^53 in a long run.
    const seconds = Math.floor(elapsedUs / million);
    const restUs = elapsedUs - seconds * million;
    return this.#fromLocalUs + elapsedUs + seconds * this.#driftPpm + Math.floor((restUs * this.#driftPpm) / million);
  }

  /** The wall time at `worldUs`. */
  wallUs(worldUs: number): number {
    return this.monotonicUs(worldUs) + this.#wallOffsetUs;
  }

  /**
   * The first world time at which the monotonic clock shows `monotonicUs` or more. Valid until the next `setDrift`. For
   * a time that has passed: the last change of drift.
   */
  worldUs(monotonicUs: number): number {
    const waitUs = monotonicUs - this.#fromLocalUs;
    if (waitUs <= 0) return this.#fromWorldUs;
    if (this.#driftPpm === 0) return this.#fromWorldUs + waitUs;
    const rate = million + this.#driftPpm;
    const seconds = Math.floor(waitUs / rate);
    const restUs = waitUs - seconds * rate;
    return this.#fromWorldUs + seconds * million + Math.ceil((restUs * million) / rate);
  }

  /** From `worldUs` on the clock gains `driftPpm` microseconds per second of the world, or loses them if negative. */
  setDrift(worldUs: number, driftPpm: number): void {
    if (!Number.isInteger(driftPpm) || Math.abs(driftPpm) > driftPpmMax) {
      throw new RangeError(
        `A clock cannot drift by ${driftPpm} ppm: give a whole number from -${driftPpmMax} to ${driftPpmMax}.`,
      );
    }
    this.#fromLocalUs = this.monotonicUs(worldUs);
    this.#fromWorldUs = worldUs;
    this.#driftPpm = driftPpm;
  }

  /** Sets the wall clock forward by `byUs`, or back. */
  jumpWall(byUs: number): void {
    this.#wallOffsetUs += byUs;
  }
}

/** Far worse than any quartz, for experiments with leases. */
export const driftPpmMax = 500_000;

const million = 1_000_000;
