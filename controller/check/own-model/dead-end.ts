/** Explains where every order ends, in words and as a picture. */

import { alignedRows, count } from "../../base/words.ts";
import { barsOf } from "../explain.ts";
import { excerpt } from "../history/history.ts";
import type { DeadEnd } from "../workloads/calls.ts";
import { type AnswerTexts, answerTexts } from "./answer-texts.ts";
import type { TimedCall } from "./calls.ts";
import { differences, textAt } from "./differences.ts";
import type { GuardedModel, KeyedState } from "./guarded-model.ts";
import type { Orders } from "./orders.ts";
import { relevantPlaces } from "./relevant-calls.ts";
import type { Placed } from "./replay.ts";

type Explanation<Input, Output> = {
  readonly reason: string;
  readonly diagram: string;
  readonly shown: readonly TimedCall<Input, Output>[];
  readonly deadEnd: DeadEnd<number>;
};

const placedMax = 5;
const blockedMax = 4;
const undecidedMax = 4;
const answersMax = 4;
const statesMax = 1_000;
const changesMax = 2;
const lengthMax = 40;
/** Leaves room for the name of a header before its value. */
const lengthWithHeaderMax = 80;

/**
 * Draws the calls that matter in the order that comes farthest, and the calls that real time would allow next.
 *
 * ```
 * 1  call 1  push a     state ["a"]      ├──┤
 * 2  call 2  push b     state ["a","b"]        ├──┤
 * ✗  call 3  pop → "b"  expected "a"                 ├──┤
 * ```
 */
export function explainDeadEnd<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  { farthest, farthestStates, unanswered, possibleKinds }: Orders<State, Input, Output>,
  order: readonly Placed<State, Input, Output>[],
): Explanation<Input, Output> {
  const words = (call: TimedCall<Input, Output>, answer: string): string =>
    `${excerpt(model.describe(call), 60)}${answer === "" ? "" : ` → ${answer}`}`;
  const [due] = farthest.open;
  if (due === undefined) throw new Error("A complete order has no dead end.");
  const isShort = order.length <= placedMax;
  const relevant = isShort ? new Set(order.keys()) : relevantPlaces(model, order, due);
  // The last call, or one that overlaps, often shows why the order cannot be another.
  const isNear = (at: number, { end }: TimedCall<Input, Output>): boolean =>
    at >= order.length - (end > due.start ? placedMax : 1);
  const placed = [...order.entries()].filter(([at, { call }]) => relevant.has(at) || isNear(at, call));
  const rows = placed.map(([at, { call, state }]) => ({
    call,
    mark: String(at + 1),
    text: words(
      call,
      call.output.value === undefined && call.answer !== null ? "" : excerpt(answerTexts(call, []).got),
    ),
    note: describeState(order[at - 1]?.state ?? model.initial, state),
  }));
  for (const call of farthest.open.slice(0, blockedMax)) {
    const { got, expected } = contrast(answerTexts(call, model.outputsOf(farthest.state, call)));
    rows.push({ call, mark: "✗", text: words(call, got), note: expected ? `expected ${expected}` : "not possible" });
  }

  const right = [...farthestStates].slice(0, statesMax).flatMap((state) => model.outputsOf(state, due));
  const texts = answerTexts(due, right);
  const { got, expected } = contrast(texts);
  const doubts = unanswered.filter(({ start }) => start < due.end);
  const barred = doubts.find(({ kind }) => !possibleKinds.has(kind));
  const sentences = [
    `No order of the calls gets past the answer of ${due.name}: ${words(due, got)}.`,
    `In ${farthestStates.size > statesMax ? "many" : "the"} orders that get this far, the model`,
    expected ? `expects ${expected}.` : "does not allow this call.",
    doubts.length > 0 && `That holds whatever became of ${count(doubts.length, "call")} with an unknown outcome.`,
    barred &&
      `Of these, the model never let ${barred.name} take effect: ${words(barred, "?")}. If it could have, correct the model.`,
    farthest.open.length > 1 && "The wrong answer may also be that of an overlapping call.",
  ];
  const heading =
    order.length === 0
      ? `No call can come first (✗) in the initial state ${excerpt(model.initial.text ?? model.initial.key)}:`
      : `The ${isShort ? "end of" : "calls that matter in"} the longest such order, and the calls that cannot follow it (✗):`;
  const hidden = farthest.open.length - blockedMax;
  return {
    reason: sentences.filter(Boolean).join(" "),
    diagram: [heading, ...linesOf(rows), ...(hidden > 0 ? [`… and ${count(hidden, "more call")}`] : [])].join("\n"),
    shown: rows.map(({ call }) => call),
    deadEnd: {
      wrong: placed.length,
      got: texts.got,
      expected: texts.expected.slice(0, answersMax),
      moreExpected: Math.max(0, texts.expected.length - answersMax),
      notes: rows.map(({ note }) => note),
      changes: placed.map(([at, { state }], row) =>
        textOf(state) === textOf(order[at - 1]?.state ?? model.initial) ? null : (rows[row]?.note ?? null),
      ),
      undecided: doubts.slice(-undecidedMax).map(({ index }) => index),
    },
  };
}

type Row = Readonly<{ call: TimedCall<unknown, unknown>; mark: string; text: string; note: string }>;

/** One line for each row, with a bar for the time of its call. */
export function linesOf(rows: readonly Row[]): readonly string[] {
  const bars = barsOf(
    rows.map(({ call: { start, end, outcome } }) => ({ invokeLine: start, completeLine: end, outcome })),
  );
  const table = rows.map(({ call: { name, process }, mark, text, note }, at) => [
    mark,
    process === "" ? name : `${name}, ${/^\d+$/.test(process) ? "process " : ""}${excerpt(process)}`,
    text,
    note,
    bars[at] ?? "",
  ]);
  return alignedRows(table, () => false).map((line) => line.trimEnd());
}

/** A short state in full. Of a long one, the parts that a call has changed: `state.bolts.stock = 7`. */
function describeState(before: KeyedState<unknown>, after: KeyedState<unknown>): string {
  const [former, text] = [textOf(before), textOf(after)];
  if (text.length <= lengthMax) return `state ${excerpt(text, lengthMax)}`;
  if (text === former) return "state unchanged";
  const paths = before.text === null || after.text === null ? [] : [...differences(before.value, after.value)];
  if (paths.every(({ length }) => length === 0)) return `state ${whereDifferent([text, former])[0]}`;
  const changes = paths.slice(0, changesMax).map((path) => {
    const [name, part] = [`state${excerpt(path.join(""), lengthMax)}`, textAt(after.value, path)];
    if (part === null) return `${name} removed`;
    return `${name} = ${whereDifferent([part, textAt(before.value, path) ?? ""])[0]}`;
  });
  return [...changes, ...(paths.length > changesMax ? ["…"] : [])].join(", ");
}

function textOf({ text, key }: KeyedState<unknown>): string {
  return text ?? key;
}

/** The answer of a call beside the right ones. `expected` is empty if there is none. */
function contrast({ got: whole, expected: right, showsHeader }: AnswerTexts): { got: string; expected: string } {
  const max = showsHeader ? lengthWithHeaderMax : lengthMax;
  const [got = "", ...expected] = whereDifferent([whole, ...right.slice(0, answersMax)], max);
  if (right.length > answersMax) expected.push(count(right.length - answersMax, "other"));
  return { got, expected: [...new Set(expected)].join(" or ") };
}

/** Cuts long texts to the part where they begin to differ. */
function whereDifferent(texts: readonly string[], max = lengthMax): readonly string[] {
  const [first = ""] = texts;
  let common = 0;
  while (common < first.length && texts.every((text) => text[common] === first[common])) common += 1;
  const longest = Math.max(...texts.map(({ length }) => length));
  const from = longest > max ? Math.min(common - max / 4, longest - max + 1) : 0;
  return texts.map((text) => excerpt(from > 0 ? `…${text.slice(from)}` : text, max));
}
