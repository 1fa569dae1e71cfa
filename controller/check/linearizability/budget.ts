/**
 * The cost limits of a check. Work is counted, so that a history gets the same verdict on every machine; the time
 * limit is optional.
 */

/** The bounds of the search for an order of the operations. */
export type CheckLimits = {
  /** How many configurations the search may explore in total. */
  readonly configurationsMax: number;
  /** How many configurations the search keeps at a time. With `valuesMax`, this bounds memory. */
  readonly frontierMax: number;
  /** How many values that no client observed the search may consider for one key. */
  readonly valuesMax: number;
  /** The time limit. Ignored without a clock. */
  readonly durationMsMax: number;
};

/** High enough that raising them rarely decides another history. */
export const checkLimits: CheckLimits = {
  configurationsMax: 50_000_000,
  frontierMax: 20_000,
  valuesMax: 1_000_000,
  durationMsMax: 60_000,
};

/** Counts the work of one check against its limits. */
export class Budget {
  readonly limits: CheckLimits;
  readonly #nowMs: (() => number) | null;
  readonly #endMs: number;
  #explored = 0;
  #timeIsUp = false;

  constructor(limits: CheckLimits, nowMs: (() => number) | null) {
    this.limits = limits;
    this.#nowMs = nowMs;
    this.#endMs = nowMs === null ? Number.POSITIVE_INFINITY : nowMs() + limits.durationMsMax;
  }

  /** How many configurations were explored so far. */
  get explored(): number {
    return this.#explored;
  }

  /** Counts one configuration. Returns `false` once the budget is spent. */
  take(): boolean {
    this.#explored += 1;
    if (this.#nowMs !== null && (this.#explored & 1023) === 0 && this.#nowMs() > this.#endMs) this.#timeIsUp = true;
    return !this.isSpent;
  }

  get isSpent(): boolean {
    return this.#timeIsUp || this.#explored > this.limits.configurationsMax;
  }

  /** Which limit was reached, as part of a sentence. */
  get reason(): string {
    return this.#timeIsUp
      ? `the check reached its time limit of ${this.limits.durationMsMax / 1_000} s`
      : `the search needs to explore more than ${this.limits.configurationsMax} configurations`;
  }
}
