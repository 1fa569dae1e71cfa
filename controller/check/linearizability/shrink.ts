/** Shrinks a contradictory history to a few operations that already contradict each other, in the sense of `window.ts`. */

import type { Json } from "../../../device/json.ts";
import { isEqual } from "../../../device/machine/json-equal.ts";
import { isPair, type Operation } from "../history/operations.ts";
import { Budget, type CheckLimits, checkLimits } from "./budget.ts";
import { outcomeOf } from "./search.ts";
import { believing, endOf, farthestFirst, type Relaxed, searchRelaxed, windowMax, windowOf } from "./window.ts";

/** The work limits of a single candidate and of all candidates, in configurations, so that the result is reproducible. */
const candidateLimits: CheckLimits = { ...checkLimits, configurationsMax: 100_000, frontierMax: 2_000 };
const configurationsMax = 1_500_000;
/** The limit of a candidate once the contradiction is small. */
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
  let candidateMax = candidateLimits.configurationsMax;
  const hasBudget = (): boolean => left > 0;

  function isContradictory(candidate: Relaxed): boolean {
    const budget = new Budget({ ...candidateLimits, configurationsMax: Math.min(candidateMax, left) }, null);
    const { verdict } = outcomeOf(searchRelaxed(candidate, budget));
    left -= budget.explored + candidate.operations.length;
    return verdict === "invalid";
  }
  const isContradictionAnywhere = (believed: readonly Operation[]): boolean =>
    isContradictory(windowOf(known, believed));

  const believable = farthestFirst(known, place);
  const window = nearContradiction(believable, windowMax, isContradictionAnywhere);
  const around = window === null ? null : minimal(window, isContradictionAnywhere, hasBudget);
  if (around !== null) candidateMax = finishConfigurationsMax;

  const before = around ?? believable.filter((each) => endOf(each) <= place);
  // Thanks to its lookahead, the search may find the contradiction before the answer that completes it.
  const isEarly = around === null && isContradictory(believing(prefix, before));
  const all = isEarly ? prefix : known;
  const shows = (believed: readonly Operation[]): boolean => isContradictory(believing(all, believed));
  const candidates = around ?? (isEarly ? before : believable);
  const near = around ?? nearContradiction(candidates, candidates.length, shows) ?? candidates;
  return withSources(minimal(near, shows, hasBudget), all);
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
  for (let size = Math.ceil(believed.length / 2); size >= 1 && hasBudget();) {
    let leftOut = false;
    for (let start = 0; start < believed.length && hasBudget();) {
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
