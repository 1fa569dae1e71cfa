/**
 * The cache's time, by which keys and saved replies expire. It continues from the log's last entry, and monotonic clocks
 * advance it. It skips only time that has passed by a majority of trusted clocks, so a wrong wall clock deletes nothing.
 */

import { type CacheMachine, countMax, jumpMaxMs } from "../../../machine/cache/index.ts";
import type { Context } from "./context.ts";

/** The time of a command. */
export type Moment = {
  /** The cache's time in whole milliseconds. */
  readonly nowMs: number;
  /** How far the wall clock is ahead of it. Converts the absolute times of clients, as in `EXPIREAT`. */
  readonly wallAheadMs: number;
};

/** The true time, in milliseconds since 1970, is within these bounds. */
export type Bounds = { readonly earliestMs: number; readonly latestMs: number };

/** `wallAheadMs` ignores smaller changes, so that `PEXPIRETIME` returns exactly what `PEXPIREAT` has set. */
export const wallToleranceMs = 250;

/** The cache's time on one board. */
export class Clock implements Moment {
  /** The board's monotonic time at the last `advance`. */
  nowUs = 0;
  nowMs = 0;
  wallAheadMs = 0;
  /** For a leader's entries: see `CacheEntry`. */
  behindMs: number | null = null;
  readonly #context: Context;
  /** The cache's time was at least `ms` at the monotonic time `us`. */
  #origin = { ms: 0, us: 0 };
  /** The entry that `follow` has last seen. */
  #entry = { token: -1, number: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Counts from the machine's last entry, as a standby does. A new entry may set the time back: a leader that has
   * restarted lacks the time since the entry before, and has measured its keys' lives from there.
   */
  follow(machine: CacheMachine, nowUs: number): void {
    const { token } = machine;
    const number = machine.numberOf(token);
    if (token !== this.#entry.token || number !== this.#entry.number) {
      this.#entry = { token, number };
      this.#origin = { ms: machine.nowMs, us: nowUs };
    }
    this.advance(nowUs);
  }

  /** Returns the clock of a new leader. While nothing can expire, it may skip to the wall clock, which older releases use. */
  lead(machine: CacheMachine, bounds: Bounds | null): Clock {
    const clock = new Clock(this.#context);
    clock.#origin = machine.canExpire ? this.#origin : { ms: Math.max(this.nowMs, this.#wallMs()), us: this.nowUs };
    clock.advance(this.nowUs);
    // The estimate comes from clocks that were not checked, so it counts only if they are trusted from the start.
    clock.behindMs = machine.behindMs ?? (bounds === null ? null : machine.estimatedBehindMs);
    if (bounds !== null) clock.catchUp(bounds);
    return clock;
  }

  /** Skips the time that has certainly passed since `behindMs` was measured. No key may have been written meanwhile. */
  catchUp(bounds: Bounds): void {
    const ms = Math.min(bounds.earliestMs - (this.behindMs ?? Number.POSITIVE_INFINITY), jumpMaxMs);
    if (ms > this.nowMs) {
      this.#origin = { ms, us: this.nowUs };
      this.wallAheadMs = 0;
      this.advance(this.nowUs);
    }
    this.measure(bounds);
  }

  measure(bounds: Bounds | null): void {
    this.behindMs = bounds === null ? null : Math.min(bounds.latestMs, jumpMaxMs) - this.nowMs;
  }

  advance(nowUs: number): void {
    this.nowUs = Math.max(nowUs, this.nowUs);
    this.nowMs = Math.min(this.#origin.ms + Math.floor((this.nowUs - this.#origin.us) / 1_000), countMax);
    const aheadMs = this.#wallMs() - this.nowMs;
    if (Math.abs(aheadMs - this.wallAheadMs) <= wallToleranceMs) return;
    const skippedMs = this.#context.rules.skippedMs(aheadMs);
    this.#origin = { ms: this.#origin.ms + skippedMs, us: this.#origin.us };
    this.nowMs += skippedMs;
    this.wallAheadMs = aheadMs - skippedMs;
  }

  #wallMs(): number {
    return Math.min(Math.floor(this.#context.host.wallMs()), jumpMaxMs);
  }
}
