/**
 * The cache's time, by which keys and saved replies expire. A wall clock that jumps ahead would delete keys early, and a
 * monotonic clock stops while the cluster is off. So the cache's time continues from the log's last entry, and monotonic
 * clocks advance it. Each entry also records how far it is behind the true time (`behindMs`), and a later leader skips ahead
 * to restore that distance.
 *
 * Under one leader, the time never goes back. While anything can expire, it skips only time that has passed by a majority of
 * trusted clocks (`true-time.ts`), so a minority of wrong clocks deletes nothing.
 *
 * For example, a client sets a key with `EX 600` at 12:00, with `behindMs` 0, and the cluster loses power. At 12:30 a new
 * leader continues from 12:00. If a majority of trusted clocks has reached 12:30, it skips to 12:30, and the key has
 * expired. If no clock is trusted, the key lives for another ten minutes.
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

/** Wider bounds do not count as a trusted time, and a trusted clock may be this much earlier than the log. */
const trustToleranceMs = 2_000;

/**
 * Added to an entry's `behindMs` when the true time is no longer known. The sum is still an upper bound, by which no
 * release skips any time, and the log keeps the last trusted time.
 */
const unknownMs = 0x4000_0000_0000;

/** Whether a new leader could skip a pause after this entry's `behindMs`, once it has the true time. */
export function maySkipBy(behindMs: CacheMachine["behindMs"]): boolean {
  return behindMs !== null && (behindMs ?? 0) <= jumpMaxMs;
}

/** The cache's time on one board. */
export class Clock implements Moment {
  /** The board's monotonic time at the last `advance`. */
  nowUs = 0;
  nowMs = 0;
  wallAheadMs = 0;
  readonly #context: Context;
  /** How far the last trusted time was ahead of the cache's; `null` if there was none, and on a standby. */
  #trustedAheadMs: number | null = null;
  /** Whether that distance held when the keys got their lives. Only then may the clock skip by it. */
  #isMeasured = false;
  /** Whether an earlier leader has left expiring keys. Its time then stands in for a trusted one that the log lacks. */
  #isInherited = false;
  #hasWarned = false;
  /** The cache's time was at least `ms` at the monotonic time `us`. */
  #origin = { ms: 0, us: 0 };
  /** The entry that `follow` has last seen. */
  #entry = { token: -1, number: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  /** For a leader's entries: see `CacheEntry`. */
  get behindMs(): number | null {
    return this.#trustedAheadMs === null ? null : this.#trustedAheadMs + (this.#isMeasured ? 0 : unknownMs);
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
    clock.#isInherited = machine.canExpire;
    // The estimate comes from clocks that were not checked, so it counts only if they are trusted from the start.
    const behindMs = machine.behindMs ?? (bounds === null ? null : machine.estimatedBehindMs);
    if (behindMs !== null) {
      const isUnknown = !maySkipBy(behindMs);
      clock.#trustedAheadMs = behindMs - (isUnknown ? unknownMs : 0) - (clock.nowMs - this.nowMs);
      clock.#isMeasured = machine.canExpire && !isUnknown;
    }
    if (bounds !== null && clock.trusts(bounds)) clock.catchUp(bounds);
    return clock;
  }

  /** Whether the clocks have reached the last trusted time. Logs a warning otherwise. */
  trusts({ latestMs }: Bounds): boolean {
    const { rules, host } = this.#context;
    if (this.#trustedAheadMs === null && !this.#isInherited) return true;
    const earlierMs = this.nowMs + (this.#trustedAheadMs ?? 0) - latestMs;
    if (earlierMs <= trustToleranceMs || rules.trustsEarlierClocks(earlierMs)) return true;
    if (!this.#hasWarned) {
      const reason = `They are ${Math.round(earlierMs / 1_000)} s earlier than a time in the log. Until they reach it, keys age only while the cluster runs. Set the clocks if they are wrong.`;
      host.warn("the cache does not trust the boards' clocks", { reason });
    }
    this.#hasWarned = true;
    return false;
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
    const isNarrow = bounds !== null && bounds.latestMs - bounds.earliestMs <= trustToleranceMs;
    if (isNarrow) this.#trustedAheadMs = Math.min(bounds.latestMs, jumpMaxMs) - this.nowMs;
    this.#isMeasured = isNarrow;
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
