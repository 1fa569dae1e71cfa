/** Parses the promises under `expect`. Separate from `expectations.ts`, which the page needs without the services. */

import { findWord, plainWord } from "../../../device/spelling/words.ts";
import { isDuration, parseDurationUs } from "../../../sim/kernel/duration.ts";
import { servicePromises } from "../services/services.ts";
import type { Promised } from "./expectations.ts";

/** The promises of safety. */
export const safetyWords = ["linearizable", "exactly-once", ...servicePromises] as const;

/** The notation of a promise in a file. */
export const promisePattern = new RegExp(
  `^(?:${safetyWords.join("|")}|(available|leader) within (.+) of (heal|fault))$`,
);

/** Whether the text is a promise, in any spelling. */
export function isPromise(text: string): boolean {
  return findWord(text, safetyWords) !== undefined || isDuration(promisePattern.exec(plainWord(text))?.[2] ?? "");
}

/** Parses a text for which `isPromise` holds. */
export function parsePromise(text: string): Promised {
  const kind = findWord(text, safetyWords);
  if (kind !== undefined) return { kind };
  const [, what, duration = "", moment] = promisePattern.exec(plainWord(text)) ?? [];
  return {
    kind: what === "leader" ? "leader" : "available",
    withinUs: parseDurationUs(duration),
    of: moment === "fault" ? "fault" : "heal",
  };
}
