/** The verdict on a history, with the operations that prove it. */

import type { Json } from "../../device/json.ts";
import { findMiscounts, type Miscount } from "./exactly-once.ts";
import { countOf, describe, diagramOf, lastAnswerOf } from "./explain.ts";
import { showName } from "./history/history.ts";
import { isOnLog } from "./history/log-operations.ts";
import { countOutcomes, type History, type Operation } from "./history/operations.ts";
import { withInitialValue } from "./initial-value.ts";
import { contradictionBy, findLateWrites, hasTokens, type LateWrite } from "./late-writes.ts";
import { Budget, type CheckClock, type CheckLimits, checkLimits } from "./linearizability/budget.ts";
import { checkInRounds, undecidedText } from "./linearizability/keys.ts";
import { linearize, type Undecided } from "./linearizability/linearize.ts";
import { type Progress, progressOf } from "./progress.ts";
import { proveFirstWrong } from "./wrong-answer/first-wrong.ts";

/** `unknown`: the check reached a limit before it had an answer. */
export type VerdictName = "valid" | "invalid" | "unknown";

/** The result of one check. */
export type CheckResult = {
  readonly name: "linearizable" | "exactly-once" | "no-late-writes" | "records";
  readonly verdict: VerdictName;
  /** Whole sentences, for people. */
  readonly reason: string;
  /** A few operations that contradict each other; empty unless `invalid`. */
  readonly operations: readonly Operation[];
  /** The same operations as a text diagram; empty unless `invalid`. */
  readonly diagram: string;
};

/** The verdict on a whole history. Plain JSON. */
export type Verdict = {
  readonly verdict: VerdictName;
  /** The reason of the check that decided the verdict. */
  readonly reason: string;
  readonly operations: readonly Operation[];
  readonly diagram: string;
  readonly checks: readonly CheckResult[];
  readonly progress: Progress;
  readonly statistics: {
    readonly events: number;
    readonly operations: number;
    readonly ok: number;
    readonly fail: number;
    readonly info: number;
    readonly processes: number;
    readonly keys: number;
    /** From the first event to the last. */
    readonly durationUs: number;
    /** How many configurations the search explored, and how many it kept at a time at most. */
    readonly configurationsExplored: number;
    readonly configurationsMax: number;
  };
};

/** The assumptions, limits and clock of a check. */
export type CheckOptions = {
  /** What each key holds before the first event. By default it is absent. */
  readonly initialValue?: Json;
  /** Limits of the search; the others are those of `checkLimits`. */
  readonly limits?: Partial<CheckLimits>;
  /**
   * The clock for `durationMsMax`. Without it, only counted limits apply, and the verdict is the same on every
   * machine.
   */
  readonly nowMs?: CheckClock;
};

/** Checks the keys of a history for linearizability. */
export function judge(recorded: History, options: CheckOptions = {}): Verdict {
  const history = withInitialValue(recorded, options.initialValue);
  const budget = new Budget({ ...checkLimits, ...options.limits }, options.nowMs ?? null);
  const miscounts = findMiscounts(history);
  const lateWrites = findLateWrites(history);
  const linearizable = checkLinearizable(history, budget, miscounts, lateWrites);
  const checks = [
    linearizable,
    checkExactlyOnce(miscounts, linearizable.verdict),
    ...(hasTokens(history) ? [checkLateWrites(lateWrites)] : []),
  ];
  const decisive = checks.find(({ verdict }) => verdict === "invalid") ?? linearizable;
  return {
    verdict: decisive.verdict,
    reason: decisive.reason,
    operations: decisive.operations,
    diagram: decisive.diagram,
    checks,
    progress: progressOf(history),
    statistics: {
      events: history.events,
      operations: history.operations.length,
      ...countOutcomes(history.operations),
      processes: history.processes,
      keys: history.byKey.size,
      durationUs: history.endUs - history.startUs,
      configurationsExplored: budget.explored,
      configurationsMax: budget.keptMax,
    },
  };
}

/** Checks key by key until one is contradictory. A miscount is a contradiction already. */
function checkLinearizable(
  history: History,
  budget: Budget,
  [miscount]: readonly Miscount[],
  lateWrites: readonly LateWrite[],
): CheckResult {
  const name = "linearizable";
  const keys = new Map([...history.byKey].filter(([, operations]) => !operations.some(isOnLog)));
  const suspects = new Map(keys);
  const refuted = (invalidKey: string, near: Operation): CheckResult => {
    const { key, operations, reason } = proveFirstWrong(suspects, invalidKey, near, budget);
    const late = lateWrites.find((each) => each.key === key && operations.includes(each.operations[1]));
    const general = late === undefined ? contradictionOf(key, operations) : contradictionBy(late);
    return invalid(name, reason ?? general, operations);
  };
  const miscounted = lastAnswerOf(miscount?.operations ?? []);
  if (miscount !== undefined && miscounted !== null) return refuted(miscount.key, miscounted);
  const undecided: [string, Undecided][] = [];
  for (const [key, outcome] of checkInRounds(keys, budget, (operations) => linearize(operations, budget))) {
    if (outcome.verdict === "invalid") return refuted(key, outcome.at);
    if (outcome.verdict === "valid") suspects.delete(key);
    else undecided.push([`"${showName(key)}"`, outcome]);
  }
  const result = (verdict: VerdictName, reason: string): CheckResult => ({
    name,
    verdict,
    reason,
    operations: [],
    diagram: "",
  });
  if (undecided.length > 0) return result("unknown", undecidedText(undecided, keys.size, budget));
  const log = [...history.byKey.keys()].find((key) => !keys.has(key));
  if (log === undefined) return result("valid", explanationOf(history));
  return result("unknown", `Key "${showName(log)}" is a log of records, which this check does not cover.`);
}

function explanationOf({ operations, byKey }: History): string {
  if (operations.length === 0) return "The history has no operations.";
  const count = operations.length === 1 ? "The only operation" : `Each of ${operations.length} operations`;
  const keys = countOf(byKey.size, "key");
  return `${count} on ${keys} can have taken effect at one moment between its invocation and its completion.`;
}

/** In a linearizable history each operation takes effect once, so a valid first check decides this one too. */
function checkExactlyOnce([miscount]: readonly Miscount[], linearizable: VerdictName): CheckResult {
  const name = "exactly-once";
  if (miscount !== undefined) return invalid(name, miscount.reason, miscount.operations);
  if (linearizable === "valid") {
    const reason = "Each operation took effect at most once, and each acknowledged one exactly once.";
    return { name, verdict: "valid", reason, operations: [], diagram: "" };
  }
  const reason =
    "No lost or repeated add or append was found, but without an order of all operations there may be one.";
  return { name, verdict: "unknown", reason, operations: [], diagram: "" };
}

function checkLateWrites([late]: readonly LateWrite[]): CheckResult {
  const name = "no-late-writes";
  if (late !== undefined) return invalid(name, late.reason, late.operations);
  const reason = "No client wrote with an older token than that of an earlier write.";
  return { name, verdict: "valid", reason, operations: [], diagram: "" };
}

function invalid(name: CheckResult["name"], reason: string, operations: readonly Operation[]): CheckResult {
  return { name, verdict: "invalid", reason, operations, diagram: diagramOf(operations) };
}

function contradictionOf(key: string, operations: readonly Operation[]): string {
  const [only] = operations;
  if (operations.length === 1 && only !== undefined) {
    return `${showName(only.process)} observed "${describe(only)}", which no operation on key "${showName(key)}" explains.`;
  }
  return (
    `These ${operations.length} operations on key "${showName(key)}" contradict each other: in whatever order they took effect, ` +
    "each at one moment between its invocation and its completion, clients cannot have seen what they saw."
  );
}
