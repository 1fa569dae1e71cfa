/** All lab checks. `lab.yaml` refers to them by name. */

import { broadcastCheck } from "./broadcast-checks.ts";
import type { Check } from "./check.ts";
import { electionCheck, judgeLeaders, judgeWaking } from "./election-checks.ts";
import { gapCheck, secondBenchCheck } from "./experiment-checks.ts";
import { fenceCheck } from "./fence-checks.ts";
import { leaseCheck } from "./lease-checks.ts";
import { lieCheck } from "./lie-checks.ts";
import { machineCheck } from "./machine-checks.ts";
import { mergeCheck } from "./merge-checks.ts";
import { causalCheck, clockCheck, isLess, isVectorBefore } from "./order-checks.ts";
import { registerCheck } from "./register-checks.ts";
import { requestCheck } from "./request-checks.ts";
import { campaignCheck } from "./rule-checks.ts";
import { figure8Check } from "./schedule-checks.ts";
import { allOrdersCheck, nonBlockingCheck } from "./thread-checks.ts";
import { completeLogElections, singleLeaderElections, voteCheck } from "./vote-checks.ts";

/** The checks by name. */
export const checks = {
  "best-effort": broadcastCheck("best-effort"),
  reliable: broadcastCheck("reliable"),
  uniform: broadcastCheck("uniform"),
  lamport: clockCheck("lamport", "consistent", isLess),
  vector: clockCheck("vector", "exact", isVectorBefore),
  causal: causalCheck,
  majority: registerCheck("majority"),
  atomic: registerCheck("atomic"),
  campaign: campaignCheck,
  "figure-8": figure8Check,
  counter: mergeCheck("counter"),
  list: mergeCheck("list"),
  text: mergeCheck("text"),
  "same-machines": machineCheck("empty"),
  snapshot: machineCheck("snapshot"),
  "late-snapshot": machineCheck("late snapshot"),
  "all-orders": allOrdersCheck,
  "non-blocking": nonBlockingCheck,
  lost: requestCheck(["cut"], true),
  repeated: requestCheck(["cut", "late"]),
  restarts: requestCheck(["cut", "late", "restarts"]),
  "single-leader": voteCheck(singleLeaderElections, false),
  "complete-log": voteCheck(completeLogElections, true),
  "lease-ends": leaseCheck(false),
  "lease-lasts": leaseCheck(true),
  fenced: fenceCheck({ surprises: ["late"], isSumChecked: false }),
  "fenced-reads": fenceCheck({ surprises: ["late"], isSumChecked: true }),
  "fenced-restarts": fenceCheck({ surprises: ["late", "restarts"], isSumChecked: true }),
  "one-leader": electionCheck(judgeLeaders),
  "one-wakes": electionCheck(judgeWaking),
  gap: gapCheck,
  "second-bench": secondBenchCheck,
  consistent: lieCheck(false),
  agreement: lieCheck(true),
} satisfies Record<string, Check>;

/** Whether any of these checks can also generate larger random cases. */
export function haveLargerCases(names: readonly CheckName[]): boolean {
  return names.some((name) => checks[name].trySeed !== undefined);
}

/** The name of a check. */
export type CheckName = keyof typeof checks;

/** Their names. */
export const checkNames = Object.keys(checks) as [CheckName, ...CheckName[]];
