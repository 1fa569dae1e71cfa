/** Validates JSON that was read from a disk. */

import type { Configuration, HardState } from "../raft/types.ts";

/** Parses a configuration; `null` if `value` is not one. Format 1 has no `pinned`. */
export function parseConfiguration(value: unknown): Configuration | null {
  if (!isObject(value)) return null;
  const { voters, votersOutgoing, learners, learnersNext, autoLeave, pinned = [] } = value;
  const listed = isTextList(voters) && isTextList(votersOutgoing) && isTextList(learners) && isTextList(learnersNext);
  return listed && typeof autoLeave === "boolean" && isTextList(pinned)
    ? { voters, votersOutgoing, learners, learnersNext, autoLeave, pinned }
    : null;
}

/** Parses a hard state; `null` if `value` is not one. */
export function parseHardState(value: unknown): HardState | null {
  if (!isObject(value)) return null;
  const { term, votedFor } = value;
  return isWholeNumber(term) && (votedFor === null || isText(votedFor)) ? { term, votedFor } : null;
}

/** Parses JSON; `undefined` if `text` is not JSON. */
export function parseJson(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    return value;
  } catch {
    return undefined;
  }
}

/** Whether a value is a JSON object, not a list. */
export function isObject(value: unknown): value is { readonly [key: string]: unknown } {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether a value is a string. */
export function isText(value: unknown): value is string {
  return typeof value === "string";
}

/** Whether a value is a whole number of at least 0, such as a term, an index or a size. */
export function isWholeNumber(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function isTextList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every(isText);
}
