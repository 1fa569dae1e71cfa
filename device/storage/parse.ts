/** Validates JSON that was read from a disk. */

import { isCount, isObject, isText } from "../json.ts";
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
  return isCount(term) && (votedFor === null || isText(votedFor)) ? { term, votedFor } : null;
}

function isTextList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every(isText);
}
