/**
 * Lets other processes try the next variants while this one runs the present one. Most variants pass, and those need no run here.
 * One that fails is run here again, so the result is the same with any number of processes.
 */

import type { RunWatcher } from "../run/driver.ts";
import { keyOfVariant, type Variant } from "./variant.ts";

/** What the search needs of an attempt that does not fail as wanted. */
export type Outcome = {
  /** See `kindOfFailure`. */
  readonly kind: string | null;
  /** How many attempts it counts for. */
  readonly weight: number;
};

/** A variant, with the `recoveryMs` that replaces the model file's. */
export type Trial = { readonly variant: Variant; readonly recoveryMs: number | undefined };

/** Another process. `screen` gives `null` if it could not complete the run. */
export type Screener = { isIdle(): boolean; screen(trial: Trial, watcher: RunWatcher): Promise<Outcome | null> };

/** The screening for one search. */
export class Screening {
  readonly #screeners: readonly Screener[];
  readonly #recoveryMs: number | undefined;
  readonly #watcher: RunWatcher;
  readonly #outcomes = new Map<string, Promise<Outcome | null>>();

  constructor(screeners: readonly Screener[], recoveryMs: number | undefined, watcher: RunWatcher) {
    this.#screeners = screeners;
    this.#recoveryMs = recoveryMs;
    this.#watcher = watcher;
  }

  /** Begins as many of these variants as there are idle processes. */
  begin(variants: Iterable<Variant>): void {
    for (const variant of variants) {
      const screener = this.#screeners.find((each) => each.isIdle());
      if (screener === undefined) return;
      const key = keyOfVariant(variant);
      if (this.#outcomes.has(key)) continue;
      this.#outcomes.set(key, screener.screen({ variant, recoveryMs: this.#recoveryMs }, this.#watcher));
    }
  }

  /** `null` unless this variant was screened. */
  outcomeOf(variant: Variant): Promise<Outcome | null> {
    return this.#outcomes.get(keyOfVariant(variant)) ?? Promise.resolve(null);
  }
}
