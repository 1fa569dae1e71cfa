/**
 * Shrinks a contradictory history to a few operations that already contradict each other.
 *
 * Leaving out an operation must not create a new contradiction: without the write of 7, a read of 7 would look wrong. So an
 * operation is never assumed not to have happened. Instead, less is assumed about it:
 *
 * - a read (or a cas that did not swap) is dropped, as it only constrains;
 * - any other operation is doubted: it may or may not have taken effect between its invocation and its completion, and its
 *   result is ignored.
 *
 * If no order explains the history even so, the operations that are still believed contradict each other, whatever the
 * others did. As none of the others need have taken effect, the believed ones are contradictory by themselves.
 */

import type { Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import { isPair, type Operation } from "../history/operations.ts";
import { Budget, type CheckLimits, checkLimits } from "./budget.ts";
import { linearize } from "./linearize.ts";

/** The work limits of a single trial and of all trials, in configurations, so that the result is reproducible. */
const trialLimits: CheckLimits = { ...checkLimits, configurationsMax: 100_000, frontierMax: 2_000 };
const configurationsMax = 1_500_000;
/** The limit of a trial once the contradiction is small. */
const finishConfigurationsMax = 5_000;

/**
 * A small contradictory subset of `operations`, which are all operations on one key in the order of their
 * invocations, known to be contradictory around the completion of `at`. The result is minimal, except for operations
 * added to show where a value came from. If the work limit is reached first, it is still contradictory but larger.
 */
export function shrink(operations: readonly Operation[], at: Operation): Operation[] {
  const known = operations.filter(({ outcome }) => outcome !== "fail");
  const place = at.completeLine ?? Number.POSITIVE_INFINITY;
  const prefix = known.filter(({ invokeLine }) => invokeLine <= place);
  let left = configurationsMax;
  let trialMax = trialLimits.configurationsMax;
  const hasBudget = (): boolean => left > 0;

  function isContradictory(trial: readonly Operation[], kept: ReadonlySet<Operation>, from: "absent" | "any"): boolean {
    const doubted = new Set(trial.filter((operation) => !kept.has(operation)));
    const limits = { ...trialLimits, configurationsMax: Math.min(trialMax, left) };
    const budget = new Budget(limits, null);
    const { verdict } = linearize(trial, budget, doubted, from);
    left -= budget.explored + trial.length;
    return verdict === "invalid";
  }

  /** Whether the `believed` operations contradict each other, whatever the others of `all` did. */
  function isContradiction(all: readonly Operation[], believed: readonly Operation[]): boolean {
    const kept = new Set(believed);
    const trial = all.filter((operation) => kept.has(operation) || canChange(operation));
    return isContradictory(trial, kept, "absent");
  }

  /** Whether they do so from any initial state. This is faster, as only operations around them matter. */
  function isContradictionAnywhere(believed: readonly Operation[]): boolean {
    const kept = new Set(believed);
    const first = believed.reduce((line, { invokeLine }) => Math.min(line, invokeLine), Number.POSITIVE_INFINITY);
    const last = believed.reduce((line, each) => Math.max(line, endOf(each)), 0);
    const meanwhile = known.filter((each) => endOf(each) > first && each.invokeLine < last);
    const trial = meanwhile.filter((operation) => kept.has(operation) || canChange(operation));
    return isContradictory(trial, kept, "any");
  }

  const believable = farthestFirst(known, place);
  const window = nearContradiction(believable, windowMax, isContradictionAnywhere);
  const around = window === null ? null : minimal(window, isContradictionAnywhere, hasBudget);
  if (around !== null) trialMax = finishConfigurationsMax;

  const before = around ?? believable.filter((each) => endOf(each) <= place);
  // Thanks to its lookahead, the search may find the contradiction before the answer that completes it.
  const isEarly = around === null && isContradiction(prefix, before);
  const all = isEarly ? prefix : known;
  const shows = (believed: readonly Operation[]): boolean => isContradiction(all, believed);
  const candidates = around ?? (isEarly ? before : believable);
  const near = around ?? nearContradiction(candidates, candidates.length, shows) ?? candidates;
  return withSources(minimal(near, shows, hasBudget), all);
}

/** How many operations around the contradiction are tried without the history before them. */
const windowMax = 1_024;

function endOf({ outcome, completeLine }: Operation): number {
  return outcome === "ok" ? (completeLine ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY;
}

/** The operations with a known outcome, sorted so that those closest to `line` come last. */
function farthestFirst(operations: readonly Operation[], line: number): Operation[] {
  const distance = ({ completeLine }: Operation): number => Math.abs((completeLine ?? 0) - line);
  return operations.filter(({ outcome }) => outcome === "ok").sort((a, b) => distance(b) - distance(a));
}

function canChange({ op, result }: Operation): boolean {
  return op !== "read" && !(op === "cas" && result === false);
}

/**
 * Adds, for each observed value, the operation that produced it, if there is one in `all`. More operations never
 * remove the contradiction, and the reader sees where a stale value came from.
 */
function withSources(believed: readonly Operation[], all: readonly Operation[]): Operation[] {
  const shown = new Set(believed);
  for (const operation of believed) {
    const seen = seenBy(operation);
    if (seen === undefined || believed.some((other) => leaves(other, seen))) continue;
    const end = operation.completeLine ?? Number.POSITIVE_INFINITY;
    const source = all.findLast((other) => other.invokeLine < end && other.outcome !== "fail" && leaves(other, seen));
    if (source !== undefined) shown.add(source);
  }
  return [...shown].sort((a, b) => a.invokeLine - b.invokeLine);
}

/** The value that an operation observed, if known. */
function seenBy({ op, value, result }: Operation): Json | undefined {
  if (op === "read") return result;
  return op === "cas" && result === true && isPair(value) ? value[0] : undefined;
}

function leaves({ op, value, result }: Operation, seen: Json): boolean {
  if (op === "write") return isEqual(value ?? null, seen);
  if (op === "cas") return result !== false && isPair(value) && isEqual(value[1], seen);
  return (op === "add" || op === "append") && result !== undefined && isEqual(result, seen);
}

/**
 * The smallest tried number of last operations that contradict each other, doubling it each time; `null` if none do.
 */
function nearContradiction(
  operations: readonly Operation[],
  countMax: number,
  isContradiction: (believed: readonly Operation[]) => boolean,
): readonly Operation[] | null {
  for (let count = 4; count < countMax; count *= 2) {
    const last = operations.slice(-count);
    if (isContradiction(last)) return last;
    if (count >= operations.length) return null;
  }
  return null;
}

/** Delta debugging (Zeller and Hildebrandt, 2002): leaves out ever smaller parts, finally single operations. */
function minimal(
  operations: readonly Operation[],
  isContradiction: (believed: readonly Operation[]) => boolean,
  hasBudget: () => boolean,
): readonly Operation[] {
  let believed = operations;
  for (let size = Math.ceil(believed.length / 2); size >= 1 && hasBudget(); ) {
    let leftOut = false;
    for (let start = 0; start < believed.length && hasBudget(); ) {
      const rest = [...believed.slice(0, start), ...believed.slice(start + size)];
      if (rest.length > 0 && isContradiction(rest)) {
        believed = rest;
        leftOut = true;
      } else start += size;
    }
    if (size === 1 && !leftOut) break;
    size = size === 1 ? 1 : Math.ceil(size / 2);
  }
  return believed;
}
