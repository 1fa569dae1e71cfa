/** The step of a run that is shown, and the ways to move from it. */

import { useEffect, useMemo, useState } from "preact/hooks";
import type { Trace } from "../../course/trace/trace.ts";
import { reducedMotion } from "../tab/reduced-motion.ts";
import { type Filter, foldAt, foldsOf, type Span, stepBeside } from "./folding.ts";

/** Steps are given by their indexes. */
export type Cursor = {
  readonly trace: Trace;
  readonly at: number;
  readonly filter: Filter;
  /** Those that are closed. A fold is open while one of its steps is shown. */
  readonly folds: readonly Span[];
  /** Whether some steps led to a problem. These are then the key steps; otherwise, those that change something are. */
  readonly hasCauses: boolean;
  readonly targets: Readonly<Record<"previous" | "next" | "previousKey" | "nextKey" | "last", number>>;
  readonly isPlaying: boolean;
  /** Shows a step, and pauses. */
  go(to: number): void;
  togglePlaying(): void;
  setFilter(filter: Filter): void;
};

/** Stands in where there is no run. */
export const noTrace: Trace = { steps: [], frames: [] };

const durationMs = { step: 800, sentence: 2_000 };

/** Each new trace opens at its end, where a failing run has its violation, unless it `playsAtOnce`. */
export function useCursor(trace: Trace, playsAtOnce = false): Cursor {
  const { steps } = trace;
  const last = steps.length - 1;
  // Without nodes, the last step only repeats the verdict.
  const end = hasNodes(trace) ? last : Math.max(0, last - 1);
  const plays = playsAtOnce && !reducedMotion.matches;
  const opening = { trace, at: plays ? 0 : (trace.opensAt ?? end), wantsToPlay: plays };
  const [state, setState] = useState(opening);
  const { at, wantsToPlay } = state.trace === trace ? state : opening;
  const isPlaying = wantsToPlay && at < last;

  const hasCauses = steps.some(({ isCause }) => isCause);
  const [chosen, setFilter] = useState<Filter>("news");
  const filter = chosen === "causes" && !hasCauses ? "news" : chosen;
  const allFolds = useMemo(() => foldsOf(steps, filter), [steps, filter]);
  const open = foldAt(allFolds, at);
  const folds = useMemo(() => allFolds.filter((fold) => fold !== open), [allFolds, open]);

  const keySteps = steps.flatMap((step, index) => ((hasCauses ? step.isCause : step.isMoment) ? index : []));
  const targets = {
    previous: Math.max(0, stepBeside(folds, at, -1)),
    next: Math.min(last, stepBeside(folds, at, 1)),
    previousKey: keySteps.findLast((index) => index < at) ?? 0,
    nextKey: keySteps.find((index) => index > at) ?? last,
    last,
  };
  useEffect(() => {
    if (!isPlaying) return;
    const { turn, notes, isMoment } = steps[at] ?? {};
    const ms = (turn ? notes : isMoment) ? durationMs.sentence : durationMs.step;
    const timer = setTimeout(() => setState({ trace, at: targets.next, wantsToPlay }), ms);
    return () => clearTimeout(timer);
  }, [trace, isPlaying, at]);

  const go = (to: number): void => setState({ trace, at: to, wantsToPlay: false });
  const togglePlaying = (): void => setState({ trace, at: at >= end && !isPlaying ? 0 : at, wantsToPlay: !isPlaying });
  return { trace, at, filter, folds, hasCauses, targets, isPlaying, go, togglePlaying, setFilter };
}

/** Whether the steps are turns of nodes. */
export function hasNodes({ steps }: Trace): boolean {
  return steps.some(({ turn }) => turn !== undefined);
}
