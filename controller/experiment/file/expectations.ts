/** What an experiment expects of its run. */

import { findWord, plainWord } from "../../../device/spelling/words.ts";
import { formatDurationUs, isDuration, parseDurationUs } from "../../../sim/kernel/duration.ts";

/** A promise that a run can keep or break. */
export type Promised =
  /** The operations could have happened one after the other, each between its begin and its end. */
  | { readonly kind: "linearizable" }
  /** No operation took effect twice, and no acknowledged one is missing. */
  | { readonly kind: "exactly-once" }
  /** No two clients relied on the same lock at the same time. */
  | { readonly kind: "one-holder" }
  /** No write of a client that had lost its lock followed one of a later holder. */
  | { readonly kind: "no-late-writes" }
  /** After each such moment, some client operation succeeds within `withinUs`. */
  | { readonly kind: "available"; readonly withinUs: number; readonly of: Moment }
  /** After each such moment, a board leads a majority within `withinUs`. */
  | { readonly kind: "leader"; readonly withinUs: number; readonly of: Moment };

/** `heal`: each time that the last active fault ends. `fault`: each time that a fault begins. */
export type Moment = "heal" | "fault";

/** A promise, and whether the run must keep it or, to show a failure, break it. */
export type Expectation = { readonly promise: Promised; readonly outcome: "kept" | "broken" };

const safety = ["linearizable", "exactly-once", "one-holder", "no-late-writes"] as const;
type SafetyKind = (typeof safety)[number];

/** Whether the experiment expects clients to observe wrong answers. */
export function expectsWrongAnswer(expect: readonly Expectation[]): boolean {
  return expect.some(({ promise: { kind }, outcome }) => outcome === "broken" && isSafety(kind));
}

function isSafety(kind: string): kind is SafetyKind {
  return safety.some((each) => each === kind);
}

/** The notation of a promise in a file. */
export const promisePattern =
  /^(?:linearizable|exactly-once|one-holder|no-late-writes|(available|leader) within (.+) of (heal|fault))$/;

/** Whether the text is a promise, in any spelling. */
export function isPromise(text: string): boolean {
  return findWord(text, safety) !== undefined || isDuration(promisePattern.exec(plainWord(text))?.[2] ?? "");
}

/** Parses a text for which `isPromise` holds. */
export function parsePromise(text: string): Promised {
  const kind = findWord(text, safety);
  if (kind !== undefined) return { kind };
  const [, what, duration = "", moment] = promisePattern.exec(plainWord(text)) ?? [];
  return {
    kind: what === "leader" ? "leader" : "available",
    withinUs: parseDurationUs(duration),
    of: moment === "fault" ? "fault" : "heal",
  };
}

/** Formats a promise for a file. */
export function formatPromise(promise: Promised): string {
  switch (promise.kind) {
    case "linearizable":
    case "exactly-once":
    case "one-holder":
    case "no-late-writes":
      return promise.kind;
    case "available":
    case "leader":
      return `${promise.kind} within ${formatDurationUs(promise.withinUs)} of ${promise.of}`;
    default:
      return promise satisfies never;
  }
}
