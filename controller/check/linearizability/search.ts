/** What all searches for an order have in common. */

import type { Operation } from "../history/operations.ts";
import type { Step } from "./plan.ts";

/** The result of a search or a shortcut. */
export type Outcome =
  /** The order may lack the last steps, which are possible in any state. */
  | { readonly verdict: "valid"; readonly order: readonly Step[] }
  | Refutation
  /** The reason names a limit, as part of a sentence. */
  | { readonly verdict: "unknown"; readonly reason: string };

/** No order explains the history up to about the completion of `at`. */
export type Refutation = { readonly verdict: "invalid"; readonly at: Operation };

/** A search that pauses often. It yields a line before which it has explained all answers, or 0. */
export type Search = Generator<number, Outcome, void>;

/** Runs a search to its end. */
export function outcomeOf(search: Search): Outcome {
  for (;;) {
    const next = search.next();
    if (next.done === true) return next.value;
  }
}

/** The same search for a relaxed history, whose progress shows nothing about the real one. */
export function* withoutProgress(search: Search): Search {
  for (let next = search.next(); ; next = search.next()) {
    if (next.done === true) return next.value;
    yield 0;
  }
}
