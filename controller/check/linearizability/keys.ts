/** Shares a budget among keys. Linearizability is local (Herlihy and Wing, 1990), so each is checked by itself. */

import { count } from "../../base/words.ts";
import type { Budget } from "./budget.ts";
import type { Undecided } from "./linearize.ts";
import type { Outcome } from "./search.ts";

/**
 * Checks all keys in rounds, and stops at the first invalid one. A key that needs more than its allowance starts again in
 * the next round, with eight times as much. So a hard key delays no other, and only one at a time occupies memory.
 */
export function checkInRounds<Key, Op, Result extends Pick<Outcome, "verdict">>(
  keys: ReadonlyMap<Key, readonly Op[]>,
  budget: Budget,
  check: (operations: readonly Op[]) => Result,
): ReadonlyMap<Key, Result> {
  const results = new Map<Key, Result>();
  const left = new Map(keys);
  for (let factor = 8; left.size > 0; factor *= 8) {
    for (const [key, operations] of left) {
      // The shortcuts need no budget, so the first round is always completed.
      if (budget.isExhausted && results.has(key)) return results;
      Object.assign(budget.progress, { keys: keys.size, keysDone: keys.size - left.size, shareOfKey: 0 });
      budget.allow(left.size === 1 ? Number.POSITIVE_INFINITY : factor * (64 + operations.length));
      const result = check(operations);
      results.set(key, result);
      if (result.verdict === "invalid") return results;
      if (result.verdict === "valid" || !budget.isSpent) left.delete(key);
    }
  }
  return results;
}

const namedMax = 10;

/**
 * Explains the verdict `unknown` in whole sentences.
 *
 * @param undecided The keys without a verdict, as they are shown; `null` in a history without keys.
 */
export function undecidedText(
  undecided: readonly (readonly [key: string | null, Undecided])[],
  keys: number,
  budget: Budget,
): string {
  const reason = budget.isExhausted ? budget.reason : undecided[0]?.[1].reason;
  const which = keys > 1 ? ` on ${undecided.length} of ${count(keys, "key")}` : "";
  const extents = undecided
    .slice(0, namedMax)
    .map(([key, { extent }]) => (key === null ? `So far, ${extent}.` : `Key ${key}: ${extent}.`));
  if (undecided.length > namedMax) extents.push(`The other ${undecided.length - namedMax} are not listed.`);
  const seconds = Math.max(600, Math.ceil(budget.limits.durationMsMax / 100));
  return (
    `No verdict${which}, because ${reason}. ${extents.join(" ")} To search longer and with more memory, ` +
    `run "adrift check --time-limit ${seconds} FILE" on the history. Fewer concurrent or unanswered operations also help.`
  );
}
