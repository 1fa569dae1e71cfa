/** What an experiment expects of its run. */

import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import type { ServicePromise } from "../services/services.ts";

/** A promise that a run can keep or break. */
export type Promised =
  /** The operations could have happened one after the other, each between its begin and its end. */
  | { readonly kind: "linearizable" }
  /** No operation took effect twice, and no acknowledged one is missing. */
  | { readonly kind: "exactly-once" }
  /** A promise of safety that a service judges. */
  | { readonly kind: ServicePromise }
  /** After each such moment, some client operation succeeds within `withinUs`. */
  | { readonly kind: "available"; readonly withinUs: number; readonly of: Moment }
  /** After each such moment, a board leads a majority within `withinUs`. */
  | { readonly kind: "leader"; readonly withinUs: number; readonly of: Moment };

/** `heal`: each time that the last active fault ends. `fault`: each time that a fault begins. */
export type Moment = "heal" | "fault";

/** A promise, and whether the run must keep it or, to show a failure, break it. */
export type Expectation = { readonly promise: Promised; readonly outcome: "kept" | "broken" };

/** Whether the experiment expects clients to observe wrong answers. */
export function expectsWrongAnswer(expect: readonly Expectation[]): boolean {
  return expect.some(({ promise, outcome }) => outcome === "broken" && !("withinUs" in promise));
}

/** Formats a promise for a file. */
export function formatPromise(promise: Promised): string {
  if (!("withinUs" in promise)) return promise.kind;
  return `${promise.kind} within ${formatDurationUs(promise.withinUs)} of ${promise.of}`;
}
