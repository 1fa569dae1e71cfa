/** Explains the wrong answer of an invalid history: what the client received, and why that is impossible. */

import type { FailureExplanation, Sentence } from "../../base/failure-explanation.ts";
import { count, listed, seconds } from "../../base/words.ts";
import type { Verdict } from "../check.ts";
import { findMiscounts } from "../exactly-once.ts";
import { describeTogether, lastAnswerOf } from "../explain.ts";
import { showName } from "../history/history.ts";
import type { History, Operation } from "../history/operations.ts";
import { simpleReason } from "./reasons.ts";
import { answerSentence, endUsOf } from "./words.ts";

/** The first two sentences of an explanation, and the operation that they are about. */
export type WrongAnswer = Pick<FailureExplanation, "observed" | "impossible"> & {
  readonly wrong: Operation;
  /** Whether it is the write of a client that had lost its lock. */
  readonly isLateWrite: boolean;
};

/** How many other operations the general sentence names. */
const namedMax = 3;

/** `null` unless the verdict is `invalid` because of an answer. */
export function wrongAnswerOf({ byKey }: History, verdict: Verdict): WrongAnswer | null {
  const wrong = lastAnswerOf(verdict.operations);
  if (verdict.verdict !== "invalid" || wrong === null) return null;
  const broken = (name: string) => verdict.checks.find((each) => each.name === name && each.verdict === "invalid");
  const [newer, late] = broken("no-late-writes")?.operations ?? [];
  if (newer !== undefined && late?.key === wrong.key && late.invokedAtUs <= endUsOf(wrong)) {
    return { wrong: late, isLateWrite: true, observed: answerSentence(late), impossible: lostLock(late, newer) };
  }
  // Other checks allow some answers that one order would forbid, so only their own reason applies.
  const impossible =
    broken("linearizable")?.reason === verdict.reason
      ? withoutOrder(wrong, byKey.get(wrong.key) ?? [], verdict.operations)
      : { atUs: endUsOf(verdict.operations[0] ?? wrong), text: verdict.reason };
  return { wrong, isLateWrite: false, observed: answerSentence(wrong), impossible };
}

function lostLock(late: Operation, newer: Operation): Sentence {
  const text =
    `Only the holder of the lock may write, and ${showName(late.process)} had lost it: ${showName(newer.process)} had ` +
    `written at ${seconds(endUsOf(newer))} as a later holder, with a greater token.`;
  return { atUs: endUsOf(newer), text };
}

/** @param all The operations on the key. @param shown Those that the checker found to contradict each other. */
function withoutOrder(wrong: Operation, all: readonly Operation[], shown: readonly Operation[]): Sentence {
  const own = all.find(({ invokeLine }) => invokeLine === wrong.invokeLine) ?? wrong;
  const others = shown.filter((each) => each !== wrong);
  const atUs = endUsOf(others.at(-1) ?? wrong);
  const until = all.filter(({ invokeLine }) => invokeLine < (wrong.completeLine ?? 0));
  const [miscount] = findMiscounts({ byKey: new Map([[wrong.key, until]]) });
  const counted =
    miscount !== undefined && lastAnswerOf(miscount.operations) === own ? { atUs, text: miscount.reason } : null;
  const special =
    miscount?.kind === "repeated" && counted !== null ? counted : (simpleReason(own, all, shown) ?? counted);
  if (special !== null) return special;
  if (others.length === 0) {
    return { atUs, text: `No order of the operations on ${showName(wrong.key)} gives this answer.` };
  }
  const texts = describeTogether(others);
  const named = others.map((each, at) => `${showName(each.process)}'s “${texts[at]}” at ${seconds(endUsOf(each))}`);
  const more = named.length > namedMax ? [count(named.length - namedMax, "earlier operation")] : [];
  const list = listed([...named.slice(-namedMax), ...more]);
  const text = `Each operation takes effect at one moment between its request and its answer, and no such order fits both this answer and ${list}.`;
  return { atUs, text };
}
