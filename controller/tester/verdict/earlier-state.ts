/**
 * Doubts the failures that data from before a run can explain.
 *
 * No wrong answer is safe from that doubt, even if it contradicts the model from every initial state: a database also has what no
 * model shows, such as the ids of requests that an earlier run has answered, a lock, or jobs in a queue. Neither is a crash or an
 * outage, which a duplicate key can cause.
 */

import type { Judged } from "../../check/workloads/calls.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";

const advice = "Reset it with --before-each 'COMMAND', or give --before-each true if it keeps no data.";

/** The same judgement, or `unknown` with the advice to reset the server. */
export function doubtEarlierState(judged: Judged, result: RecordedRun, workload: Workload): Judged {
  if (judged.verdict === "invalid" && result.fileDoubt !== undefined)
    return { name: judged.name, verdict: "unknown", reason: `${judged.reason} ${result.fileDoubt}`, calls: [] };
  const data = earlierData(result);
  // Even a program without state may fail to start, as when it creates a table that exists.
  const isCertain = workload.isStateless === true && result.beganAtUs !== null;
  if (judged.verdict !== "invalid" || data === null || isCertain) return judged;
  const reason = `${judged.reason} But the ${data} may be the cause. ${advice}`;
  return { name: judged.name, verdict: "unknown", reason, calls: [] };
}

/** For a valid run: an earlier one may have written the same values. */
export function earlierStateCaveats(result: RecordedRun): readonly string[] {
  const data = earlierData(result);
  return data === null ? [] : [`The ${data} can hide a lost write. ${advice}`];
}

/** A part of a sentence; `null` if the run has begun without such data. */
function earlierData({ outsideServer, backing }: RecordedRun): string | null {
  if (outsideServer === undefined || backing?.beforeEach != null) return null;
  return `nodes use a server outside the test (${outsideServer}), whose data from before this run`;
}
