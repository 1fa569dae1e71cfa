/** Which steps of a long run are folded away. */

import type { TraceStep } from "../../course/trace/trace.ts";

/** The steps that stay: all, those that are no mere repeats, or those that led to the problem. */
export type Filter = "all" | "news" | "causes";

/** Consecutive steps, by their indexes. */
export type Span = { readonly first: number; readonly last: number };

/** A single step needs no more room than its fold. */
const foldedMin = 2;

/** The spans that a filter folds. The first and the last step always stay. */
export function foldsOf(steps: readonly TraceStep[], filter: Filter): readonly Span[] {
  const folds: Span[] = [];
  let first = 0;
  for (const [at, { isRoutine, isCause }] of steps.entries()) {
    const stays = { all: true, news: !isRoutine, causes: isCause }[filter];
    if (!stays && at > 0 && at < steps.length - 1) continue;
    if (at - first >= foldedMin) folds.push({ first, last: at - 1 });
    first = at + 1;
  }
  return folds;
}

/** The fold that contains a step. */
export function foldAt(folds: readonly Span[], at: number): Span | undefined {
  return folds.find(({ first, last }) => first <= at && at <= last);
}

/** The nearest step before or after `at` that is not folded. */
export function stepBeside(folds: readonly Span[], at: number, direction: -1 | 1): number {
  const fold = foldAt(folds, at + direction);
  if (fold === undefined) return at + direction;
  return direction < 0 ? fold.first - 1 : fold.last + 1;
}
