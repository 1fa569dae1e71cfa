/**
 * Doubts the failures that data from before a run can explain.
 *
 * No wrong answer is safe from that doubt, even if it contradicts the model from every initial state: a database also has what no
 * model shows, such as the ids of requests that an earlier run has answered, a lock, or jobs in a queue.
 */

import type { Judged } from "../../check/workloads/calls.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";

/** The same judgement, or `unknown` with the advice to reset the server. */
export function doubtEarlierState(judged: Judged, result: RecordedRun, workload: Workload): Judged {
  const { outsideServer, backing, beganAtUs } = result;
  if (judged.verdict !== "invalid" || outsideServer === undefined || backing?.beforeEach != null) return judged;
  // A start may create tables. After it, a program must not die, and what has worked must work again.
  if ((judged.name === "program" && beganAtUs !== null) || judged.name === "recovery") return judged;
  if (workload.isStateless === true && beganAtUs !== null) return judged;
  const reason =
    `${judged.reason} But the nodes use a server outside the test (${outsideServer}), whose data from before this run may be ` +
    "the cause. Reset it with --before-each 'COMMAND', or give --before-each true if it keeps no data.";
  return { name: judged.name, verdict: "unknown", reason, calls: [] };
}
