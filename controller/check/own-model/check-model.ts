/** Decides whether recorded calls are linearizable with respect to a user's model. */

import { count, grouped } from "../../base/words.ts";
import type { VerdictName } from "../check.ts";
import { excerpt } from "../history/history.ts";
import { countOutcomes } from "../history/operations.ts";
import { Budget, type CheckClock, type CheckLimits, limitsFor } from "../linearizability/budget.ts";
import { checkInRounds } from "../linearizability/keys.ts";
import { checkQueue } from "../queue/check.ts";
import { isFifoQueue } from "../queue/model.ts";
import type { DeadEnd } from "../workloads/calls.ts";
import { type TimedCall, timeCalls } from "./calls.ts";
import { explainDeadEnd } from "./dead-end.ts";
import { GuardedModel, requireModel } from "./guarded-model.ts";
import { withHeadersIfUsed } from "./http-headers.ts";
import { type Call, type Model, ModelError } from "./model.ts";
import { Orders, reachOf } from "./orders.ts";
import { replay } from "./replay.ts";
import { search } from "./searches.ts";
import { describeUnanswered, type Unanswered, whyUnanswered } from "./unanswered.ts";

/** The verdict on some calls. */
export type ModelVerdict<Input = unknown, Output = unknown> = {
  /** `unknown` if the search reached a limit, or if no call succeeded. */
  readonly verdict: VerdictName;
  /** Whole sentences, for people. They also count the calls that threw or never returned. */
  readonly reason: string;
  /** If `invalid`: a picture of where every order ends, as lines of text. */
  readonly diagram: string;
  /** The calls in that picture. */
  readonly operations: readonly Call<Input, Output>[];
  /**
   * If `valid`: a verified order of all answered calls, and of the unanswered ones that take effect in it. If
   * `invalid`: the order of the invalid part that comes farthest, or none if `fifoQueue` needed no search.
   */
  readonly order: readonly Call<Input, Output>[];
  /** Counts of the calls, their outcomes, their processes, and the parts of the model's `partition`. */
  readonly statistics: Readonly<Record<"operations" | "ok" | "fail" | "info" | "processes" | "keys", number>>;
};

/** The limits of a check against a model. */
export type ModelCheckOptions = {
  /** The default is 60,000. A higher one also raises the limits of work and memory. */
  readonly timeLimitMs?: number | undefined;
  /** Replaces single limits. */
  readonly limits?: Partial<CheckLimits>;
  /** The clock for the time limit. With `() => 0`, the verdict is the same on every machine. */
  readonly nowMs?: CheckClock;
  /** The line of each call in a file, by which explanations then name it. */
  readonly lines?: readonly number[];
};

/** The options of `assertLinearizable`. */
export type AssertionOptions = ModelCheckOptions & {
  /** Also fails if a call threw (`error`) or has not returned (`pending`). By default, both are allowed. */
  readonly failOn?: readonly Unanswered[] | undefined;
};

/**
 * Searches for an order of the calls that agrees with real time, and in which the model gives all recorded answers.
 *
 * @throws ModelError if the model throws, changes an argument or is malformed; HistoryError for a malformed call, or
 *   for clocks that cannot be compared.
 */
export function checkModel<State, Input, Output>(
  model: Model<State, Input, Output>,
  calls: readonly Call<Input, Output>[],
  options: ModelCheckOptions = {},
): ModelVerdict<Input, Output> {
  const { deadEnd: _, wrong: __, ...verdict } = checkWithDeadEnd(model, calls, options);
  return verdict;
}

/** Like `checkModel`, with a field that the library does not publish. It is missing if the check needed no search, and names calls by their indexes. */
export function checkWithDeadEnd<State, Input, Output>(
  model: Model<State, Input, Output>,
  calls: readonly Call<Input, Output>[],
  { timeLimitMs, limits, nowMs = () => performance.now(), lines }: ModelCheckOptions,
): ModelVerdict<Input, Output> & { readonly deadEnd: DeadEnd<number> | undefined; readonly wrong: number | undefined } {
  requireModel(model);
  if (!Array.isArray(calls)) throw new TypeError("The calls must be an array, such as recorder.calls.");
  if (!((timeLimitMs ?? 1) > 0)) throw new RangeError("timeLimitMs must be a number above 0.");
  const guarded = new GuardedModel<State, Input, Output>(model);
  const check = isFifoQueue(model) ? checkQueuePart : checkPart;
  const checkParts = (seen: readonly Call<Input, Output>[]) => {
    const { timed, overlapsOwn } = timeCalls<Input, Output>(seen, lines);
    const effective = timed.filter(({ outcome }) => outcome !== "fail");
    const parts = Map.groupBy(effective, (call) => guarded.partOf(call));
    const budget = new Budget({ ...limitsFor(timeLimitMs), ...limits }, nowMs);
    const results = checkInRounds(parts, budget, (part) => check(guarded, part, budget));
    return { timed, overlapsOwn, parts, budget, results };
  };
  const { timed, overlapsOwn, parts, budget, results } = withHeadersIfUsed(calls, checkParts);
  const outcomes = countOutcomes(timed);
  const combined = outcomes.ok === 0 ? noEvidence : combine(results, outcomes.ok, budget);
  const { verdict, reason, diagram = "", shown = [], order = [], deadEnd, wrong } = combined;
  const caveats = verdict === "valid" && overlapsOwn ? [coarseClock] : [];
  return {
    verdict,
    reason: [reason, ...caveats, ...describeUnanswered(guarded, timed, calls)].join(" "),
    diagram,
    deadEnd,
    wrong,
    operations: shown.flatMap(({ index }) => calls[index] ?? []),
    order: order.flatMap(({ index }) => calls[index] ?? []),
    statistics: {
      operations: timed.length,
      ...outcomes,
      processes: new Set(timed.map(({ process, index }) => process || index)).size,
      keys: parts.has(null) ? 0 : parts.size,
    },
  };
}

/**
 * Like `checkModel`, for a test.
 *
 * @throws Error with the explanation and the picture, unless the verdict is `valid` and no call matches `failOn`.
 */
export function assertLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  calls: readonly Call<Input, Output>[],
  { failOn = [], ...options }: AssertionOptions = {},
): ModelVerdict<Input, Output> {
  if (!Array.isArray(failOn) || failOn.some((kind) => kind !== "error" && kind !== "pending")) {
    throw new TypeError('failOn must be an array with "error", "pending" or both.');
  }
  const result = checkModel(model, calls, options);
  const { verdict, reason, diagram } = result;
  if (verdict !== "valid") throw new Error(`${verdict.toUpperCase()}  ${reason}\n\n${diagram}`.trimEnd());
  const found = failOn.find((kind) => calls.some((call) => whyUnanswered(call) === kind));
  if (found !== undefined) throw new Error(`UNANSWERED  A call matches "${found}" in failOn. ${reason}`);
  return result;
}

/** It keeps no states, so only one part at a time occupies memory. */
type PartVerdict = {
  readonly verdict: VerdictName;
  readonly reason: string;
  readonly diagram?: string;
  readonly deadEnd?: DeadEnd<number>;
  /** For a queue: the place of the wrong call in `shown`. */
  readonly wrong?: number;
  /** For `unknown`: what would let the check finish. */
  readonly advice?: string;
  readonly shown?: readonly { readonly index: number }[];
  readonly order?: readonly { readonly index: number; readonly at: number }[];
};

const noEvidence: PartVerdict = {
  verdict: "unknown",
  reason: "No call succeeded, so the history shows nothing about the system.",
};
const coarseClock = "Some calls of one process counted as overlapping, because of equal times. Use a finer clock.";
const growthDeclared =
  "Those calls have too many orders to try each. The model declares that its state only grows, so the search " +
  "dropped each order whose state had outgrown a later answer.";
const limitAdvice =
  "Try fewer concurrent or unanswered calls, a higher time limit, or a model with a partition or stateKey.";
const growthAdvice =
  'If no call removes anything, declare that in the model, as in grows: { where: "at the end", isRead } for a list.';
/** How many steps may be spent on checking that `stateKey` has hidden no order. */
const recheckStepsMax = 100_000;

function checkPart<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  calls: readonly TimedCall<Input, Output>[],
  budget: Budget,
): PartVerdict {
  const orders = new Orders(model, calls, budget);
  const verdict = search(model, orders, budget);
  const { answered, farthest } = orders;
  if (verdict === "unknown") {
    const explained = grouped(answered.filter(({ end }) => end < reachOf(farthest)).length);
    const reason = `The first ${explained} of ${grouped(answered.length)} answers have an order.`;
    const mayDeclare = model.grows === undefined && orders.unanswered.length > 0;
    return { verdict, reason, advice: mayDeclare ? `${limitAdvice} ${growthAdvice}` : limitAdvice };
  }
  const placed = replay(model, calls, farthest);
  const order = placed.map(({ call: { index }, at }) => ({ index, at }));
  if (verdict === "valid") return { verdict, reason: "", order };
  const exact = model.withoutStateKey();
  if (exact !== null) {
    const extra = budget.extra(recheckStepsMax);
    const again = new Orders(exact, calls, extra);
    search(exact, again, extra);
    if (reachOf(again.farthest) > reachOf(farthest)) {
      throw new ModelError("The model's stateKey is equal for states that behave differently. Correct or remove it.");
    }
  }
  const { reason, ...picture } = explainDeadEnd(model, orders, placed);
  return {
    verdict: "invalid",
    reason: verdict === "outgrown" ? `${reason} ${growthDeclared}` : reason,
    order,
    ...picture,
  };
}

function checkQueuePart<State, Input, Output>(
  model: GuardedModel<State, Input, Output>,
  calls: readonly TimedCall<Input, Output>[],
  budget: Budget,
): PartVerdict {
  const advice = "Enqueue each value only once, also in a retry: the check then needs no search.";
  return checkQueue(calls) ?? { ...checkPart(model, calls, budget), advice };
}

function combine(results: ReadonlyMap<string | null, PartVerdict>, answers: number, budget: Budget): PartVerdict {
  const having = (wanted: VerdictName) => [...results].filter(([, { verdict }]) => verdict === wanted);
  const undecided = having("unknown");
  const [part = null, worst] = having("invalid")[0] ?? undecided[0] ?? [];
  if (worst === undefined) {
    const order = [...results.values()].flatMap((each) => each.order ?? []).sort((a, b) => a.at - b.at);
    const reason = `One order of the calls agrees with real time, and the model gives ${count(answers, "answer")} in it as recorded.`;
    return { verdict: "valid", reason, order };
  }
  const name = part === null || part === "" ? "" : `Part "${excerpt(part)}": `;
  if (worst.verdict === "invalid") return { ...worst, reason: `${name}${worst.reason}` };
  const limit = budget.isExhausted ? budget.reason : "the search reached its limit of memory";
  const others = undecided.length > 1 ? ` In all, ${undecided.length} of ${results.size} parts have no verdict.` : "";
  return {
    ...worst,
    reason: `${name}No verdict, because ${limit}. ${worst.reason}${others} ${worst.advice}`,
  };
}
