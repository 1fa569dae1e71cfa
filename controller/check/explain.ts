/** Text diagrams of operations: which client did what, and which operations overlapped. */

import type { Json } from "../../device/json.ts";
import { seconds } from "../base/words.ts";
import { show, showName } from "./history/history.ts";
import { pollIn } from "./history/log-operations.ts";
import type { Operation } from "./history/operations.ts";

/**
 * One line for each operation, in the order of their invocations: the operation on the left, and on the right a bar from its
 * invocation to its completion. Time is not to scale: each column is the next begin or end. A bar without an end is an
 * operation with an unknown outcome. Of many operations only the last are shown. If the history names the boards that
 * answered, each line ends with the board, and the last answer is marked as wrong.
 *
 * ```
 * c1  write x 1   ├──┤
 * c2  write x 2         ├──┤
 * c3  read x → 1              ├──┤
 * ```
 */
export function diagramOf(operations: readonly Operation[]): string {
  const sorted = operations.toSorted((a, b) => a.invokeLine - b.invokeLine).slice(-drawnMax);
  const last = lastAnswerOf(sorted);
  const moments = momentsOf(sorted);
  const end = moments.size * columnWidth;
  const names = sorted.map(({ process }) => showName(process));
  const nameWidth = Math.max(0, ...names.map((name) => name.length));
  const texts = describeTogether(sorted);
  const textWidth = Math.max(0, ...texts.map((text) => text.length));
  const lines = sorted.map((operation, index) => {
    const start = (moments.get(operation.invokeLine) ?? 0) * columnWidth;
    const label = `${(names[index] ?? "").padEnd(nameWidth)}  ${(texts[index] ?? "").padEnd(textWidth)}`;
    const bar = `${" ".repeat(start)}${barOf(operation, start, end, moments)}`;
    if (operation.board === null) return `${label}  ${bar}`;
    return `${label}  ${bar.padEnd(end)}  ${answerOf(operation)}${operation === last ? "  ← wrong" : ""}`;
  });
  if (operations.length > drawnMax) lines.unshift(`… ${countOf(operations.length - drawnMax, "operation")} before`);
  return lines.join("\n");
}

const columnWidth = 3;
const drawnMax = 40;

/** The short form of an operation: `read x → 1`. */
export function describe(operation: Operation): string {
  return lineOf(partsOf(operation));
}

/** The parts of an operation's short form, shortened for display. */
export type OperationParts = {
  /** The operation without its answer: `write x 1`. */
  readonly question: string;
  /** The argument as JSON; `null` without one. */
  readonly valueText: string | null;
  /** The result as JSON, or `?` if the outcome is unknown; `null` if there is nothing to show. */
  readonly resultText: string | null;
};

/** Shortens the key, argument and result of an operation. */
export function partsOf({ op, key, value, result, outcome }: Operation): OperationParts {
  const valueText = value === undefined || op === "read" || op === "delete" ? null : show(value, textLengthMax);
  const came = outcome === "ok" && result !== undefined && op !== "write" ? show(result, textLengthMax) : null;
  const poll = op === "poll" ? pollIn(value) : null;
  const argument = poll === null ? valueText : `from offset ${poll.from}`;
  const question = `${op} ${showName(key)}${argument === null ? "" : ` ${argument}`}`;
  return { question, valueText, resultText: outcome === "info" ? "?" : came };
}

/** Joins the parts to the short form. */
export function lineOf({ question, resultText }: OperationParts): string {
  return resultText === null ? question : `${question} → ${resultText}`;
}

/**
 * The short forms of operations shown together. Long texts are cut to the part where they differ, a single long text
 * to its end.
 */
export function describeTogether(operations: readonly Operation[]): readonly string[] {
  return cutTogether(operations).map(describe);
}

/** Removes the common beginning of the results that are long texts. */
export function cutTogether(operations: readonly Operation[]): readonly Operation[] {
  const texts = operations.flatMap(({ result }) => (isLongText(result) ? [result] : []));
  const [first = "", ...others] = texts;
  let common = first.length;
  for (const other of others) while (!other.startsWith(first.slice(0, common))) common -= 1;
  const start = first.lastIndexOf(" ", common - contextLength) + 1;
  return operations.map((operation) => {
    const { result } = operation;
    return isLongText(result) && start > 0 ? { ...operation, result: `…${result.slice(start)}` } : operation;
  });
}

/** The longest value shown in a line. */
const textLengthMax = 32;
/** How much of their common beginning is shown before long texts differ. */
const contextLength = 12;

function isLongText(value: Json | undefined): value is string {
  return typeof value === "string" && value.length > textLengthMax - 2;
}

/** The board and time of the answer: `pi-2 at 7.31 s`. */
function answerOf({ board, completedAtUs }: Operation): string {
  return `${showName(board ?? "")} at ${seconds(completedAtUs ?? 0)}`;
}

/** The operation answered last. Without this answer, the others would not contradict each other. */
export function lastAnswerOf(operations: readonly Operation[]): Operation | null {
  const answered = operations.filter(({ outcome, completeLine }) => outcome === "ok" && completeLine !== null);
  return answered.reduce<Operation | null>(
    (last, each) => ((each.completeLine ?? 0) > (last?.completeLine ?? 0) ? each : last),
    null,
  );
}

/** A count with its noun: `1 key`, `2 keys`. */
export function countOf(count: number, thing: string): string {
  return `${count} ${thing}${count === 1 ? "" : "s"}`;
}

/** Maps the lines at which operations begin and end to the columns of the diagram. */
export function momentsOf(operations: readonly Span[]): ReadonlyMap<number, number> {
  const lines = new Set<number>();
  for (const { invokeLine, completeLine, outcome } of operations) {
    lines.add(invokeLine);
    if (completeLine !== null && outcome !== "info") lines.add(completeLine);
  }
  return new Map([...lines].sort((a, b) => a - b).map((line, number) => [line, number]));
}

/** The part of an operation that its bar shows. */
export type Span = Pick<Operation, "invokeLine" | "completeLine" | "outcome">;

/** The bars of operations that are drawn together, all of the same length. */
export function barsOf(spans: readonly Span[]): readonly string[] {
  const moments = momentsOf(spans);
  const end = moments.size * columnWidth;
  return spans.map((span) => {
    const start = (moments.get(span.invokeLine) ?? 0) * columnWidth;
    return `${" ".repeat(start)}${barOf(span, start, end, moments)}`.padEnd(end + 1);
  });
}

function barOf(
  { outcome, completeLine }: Span,
  start: number,
  end: number,
  moments: ReadonlyMap<number, number>,
): string {
  const last = completeLine === null || outcome === "info" ? undefined : moments.get(completeLine);
  if (last === undefined) return `├${"─".repeat(Math.max(1, end - start - 1))}┈`;
  return `├${"─".repeat(last * columnWidth - start - 1)}┤`;
}
