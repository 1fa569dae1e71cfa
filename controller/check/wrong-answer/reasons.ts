/** Simple reasons why an answer is impossible. Each is a proof by itself, from all operations on the key. */

import type { Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import type { Sentence } from "../../base/failure-explanation.ts";
import { showName } from "../history/history.ts";
import { isPair, type Operation } from "../history/operations.ts";
import { endOf } from "../linearizability/window.ts";
import { endUsOf, toldBefore, valueText } from "./words.ts";

type Case = {
  readonly wrong: Operation;
  readonly key: string;
  /** The value that `wrong` found; `undefined` if its answer does not show it. */
  readonly found: Json | undefined;
  /** The other operations that may have changed the key before the answer. */
  readonly changes: readonly Operation[];
  /** The operations that were answered before `wrong` began. The best to name come first. */
  readonly before: readonly Operation[];
};

/**
 * The first reason that applies; `null` if none does.
 *
 * @param all The operations on the key, with `wrong`.
 * @param shown The operations to prefer as witnesses.
 */
export function simpleReason(
  wrong: Operation,
  all: readonly Operation[],
  shown: readonly Operation[],
): Sentence | null {
  const changes = all.filter((each) => each !== wrong && mayChange(each) && !isBefore(wrong, each));
  const lines = new Set(shown.map(({ invokeLine }) => invokeLine));
  const rank = (each: Operation): number => (lines.has(each.invokeLine) ? 2 : 0) + (mayChange(each) ? 1 : 0);
  const before = all
    .filter((each) => isBefore(each, wrong))
    .sort((one, other) => rank(other) - rank(one) || other.invokeLine - one.invokeLine);
  const facts = { wrong, key: showName(wrong.key), found: foundBy(wrong), changes, before };
  for (const reason of [lostText, fallenCounter, neverWritten, replacedTwice, overwritten, unchanged]) {
    const sentence = reason(facts);
    if (sentence !== null) return sentence;
  }
  return null;
}

function lostText({ wrong, key, changes, before }: Case): Sentence | null {
  const text = wrong.op === "read" ? (wrong.result ?? "") : wrong.op === "append" ? wrong.result : undefined;
  if (typeof text !== "string" || !changes.every(({ op }) => op === "append")) return null;
  const lost = before.find(({ op, value }) => op === "append" && typeof value === "string" && !text.includes(value));
  if (lost !== undefined) {
    return witnessed(
      lost,
      `${valueText(lost.value)} was appended`,
      "and no client removed text, but this answer lacks it",
    );
  }
  for (const earlier of before) {
    const left = leftBy(earlier);
    if (typeof left !== "string" || text.startsWith(left)) continue;
    let common = 0;
    while (left[common] === text[common]) common += 1;
    const start = left.lastIndexOf(" ", common - 1) + 1;
    const part = (whole: string): string => valueText(whole.slice(start, common + 8));
    const instead = common === text.length ? "ends before that" : `has ${part(text)} in that place`;
    return witnessed(earlier, `${key} contained ${part(left)}`, `and clients only append, but this answer ${instead}`);
  }
  return null;
}

function fallenCounter({ wrong, key, found, changes, before }: Case): Sentence | null {
  const isRising = changes.length > 0 && changes.every(({ op, value }) => op === "add" && Number(value) > 0);
  const number = found === null ? 0 : found;
  if (!isRising || typeof number !== "number") return null;
  const higher = before.find((each) => Number(leftBy(each)) > number);
  if (higher === undefined) return null;
  const least = Number(leftBy(higher)) + (wrong.op === "add" ? Number(wrong.value) : 0);
  const rest = `and clients only add to it, so it had to be at least ${least} now`;
  return witnessed(higher, `${key} was ${valueText(leftBy(higher))}`, rest);
}

function neverWritten({ wrong, key, found, changes }: Case): Sentence | null {
  if (found == null || isEmpty(wrong, found) || changes.some((each) => mayLeave(each, found))) return null;
  const text = `${key} cannot have been ${valueText(found)}${wrong.op === "read" ? "" : " before that"}: no operation until then gave it that value.`;
  return { atUs: endUsOf(wrong), text };
}

/** Two operations have each replaced a value that the key had only once. */
function replacedTwice({ wrong, key, found, changes }: Case): Sentence | null {
  const replaces = (each: Operation): boolean =>
    found != null && isSame(foundBy(each), found) && !isEmpty(each, found) && !mayLeave(each, found);
  if (found == null || !replaces(wrong)) return null;
  const other = changes.find((each) => replaces(each) && (each.completeLine ?? 0) < (wrong.completeLine ?? 0));
  if (other === undefined || changes.filter((each) => mayLeave(each, found)).length > 1) return null;
  const what = `it had changed ${key} from ${valueText(found)} to ${valueText(leftBy(other))}`;
  return witnessed(
    other,
    what,
    `and ${key} became ${valueText(found)} only once, so only one of them can have found that value`,
  );
}

/** A stale read or a lost write: the key had another value after each operation that can have left this one. */
function overwritten({ wrong, key, found, changes, before }: Case): Sentence | null {
  if (found === undefined || isEmpty(wrong, found)) return null;
  const lastLine = lastLineOf(changes.filter((each) => mayLeave(each, found)));
  const later = before.find((each) => {
    const left = leftBy(each);
    return each.invokeLine > lastLine && left !== undefined && !isEqual(left, found);
  });
  if (later === undefined) return null;
  const undone = found === null ? "deleted it" : `set it to ${valueText(found)}`;
  return witnessed(later, stateAfter(later, key), `and no client ${undone} afterwards`);
}

/** A cas was refused although the key had the expected value. */
function unchanged({ wrong: { op, value, result }, key, changes, before }: Case): Sentence | null {
  if (op !== "cas" || result !== false || !isPair(value)) return null;
  const lastLine = lastLineOf(changes.filter((each) => !isSame(leftBy(each), value[0])));
  const last = before.find((each) => each.invokeLine > lastLine && isSame(leftBy(each), value[0]));
  return last === undefined ? null : witnessed(last, stateAfter(last, key), "and no client changed it afterwards");
}

function witnessed(witness: Operation, what: string, rest: string): Sentence {
  return { atUs: endUsOf(witness), text: `${toldBefore(witness, what)}, ${rest}.` };
}

function stateAfter(operation: Operation, key: string): string {
  const value = valueText(leftBy(operation));
  return operation.op === "write" || operation.op === "cas" ? `${key} = ${value} was written` : `${key} was ${value}`;
}

/** The value just before an operation, if its answer shows it. */
export function foundBy({ op, value, result, outcome }: Operation): Json | undefined {
  if (outcome !== "ok") return undefined;
  if (op === "read") return result;
  if (op === "cas") return result === true && isPair(value) ? value[0] : undefined;
  if (op === "add" && Number.isSafeInteger(result) && Number.isSafeInteger(value))
    return Number(result) - Number(value);
  const isAppended =
    op === "append" && typeof result === "string" && typeof value === "string" && result.endsWith(value);
  return isAppended ? result.slice(0, result.length - value.length) : undefined;
}

/** The value just after an operation, if its answer shows it. */
function leftBy({ op, value, result, outcome }: Operation): Json | undefined {
  if (outcome !== "ok") return undefined;
  if (op === "write") return value;
  if (op === "delete") return null;
  if (op === "cas") return result === true && isPair(value) ? value[1] : undefined;
  return result;
}

/** Whether a change, also one with an unknown outcome, can have given the key this value. */
function mayLeave(change: Operation, wanted: Json): boolean {
  const { op, value } = change;
  const left = leftBy(change);
  if (left !== undefined) return isEqual(left, wanted);
  if (op === "add") return typeof wanted === "number";
  if (op === "append") return typeof wanted === "string" && wanted.endsWith(String(value));
  return isSame(op === "cas" && isPair(value) ? value[1] : (value ?? null), wanted);
}

/** An add or append cannot distinguish an absent key from 0 or an empty text. */
function isEmpty({ op }: Operation, found: Json): boolean {
  return (op === "add" && found === 0) || (op === "append" && found === "");
}

function mayChange({ op, result, outcome }: Operation): boolean {
  return outcome !== "fail" && op !== "read" && !(op === "cas" && result === false);
}

/** The line by which all these operations have taken effect. One with an unknown outcome may do so at any time. */
function lastLineOf(operations: readonly Operation[]): number {
  return operations.reduce((line, each) => Math.max(line, endOf(each)), 0);
}

function isBefore(one: Operation, other: Operation): boolean {
  return endOf(one) < other.invokeLine;
}

function isSame(one: Json | undefined, other: Json): boolean {
  return one !== undefined && isEqual(one, other);
}
