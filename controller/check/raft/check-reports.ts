/** The verdict on the reports of a learner's Raft. */

import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { seconds } from "../../base/words.ts";
import type { Call } from "../workloads/calls.ts";
import { checkAnswers } from "./answers.ts";
import { Applied, serviceIn } from "./applied.ts";
import type { AwaitChange } from "./awaits.ts";
import { reportsOf, type Slack } from "./boots.ts";
import { checkCommits, checkCounted } from "./commit-checks.ts";
import { Elections } from "./elections.ts";
import { Logs } from "./logs.ts";
import { checkRetries } from "./retries.ts";
import { Earliest, type RaftViolation } from "./violation.ts";

/** What a run recorded. */
export type ReportedRun = {
  readonly nodes: readonly string[];
  readonly events: readonly NodeEvent[];
  /** All calls of `lin-kv`; `null` for another workload, and if some were still open at the end. */
  readonly calls: readonly Call[] | null;
  readonly slack: Slack;
  readonly awaits?: readonly AwaitChange[] | undefined;
  /** See `Reports.isSampled`. */
  readonly isSampled?: boolean;
  /** Whether a leader may commit old entries by counting, as long as none is lost. */
  readonly allowsCounting: boolean;
  /** Whether clients repeat requests, which must take effect once. */
  readonly hasRetries?: boolean;
};

/** The earliest violation, and how much the reports show. */
export type CheckedReports = {
  readonly violation: RaftViolation | null;
  readonly leaderCount: number;
  readonly committedCount: number;
  /** Whether the check ended early, because a single node compacted entries that it had not reported. */
  readonly isPartial: boolean;
};

/** Returns `null` if no node has reported anything. */
export function checkReports(run: ReportedRun): CheckedReports | null {
  const { events } = run;
  if (!events.some(({ kind }) => kind === "report")) return null;
  const service = serviceIn(events);
  if (service === null) return checkState(run);
  const earliest = new Earliest();
  const applied = new Applied(earliest);
  for (const event of events) applied.add(event);
  const { violation } = earliest;
  const counts = { leaderCount: applied.leaders.size, committedCount: applied.entries.size, isPartial: false };
  const hasLogs = events.some((each) => each.kind === "report" && each.report.type === "raft_commit");
  if (service.guesses && (violation === null || !hasLogs)) return { ...counts, violation };
  // The clients' answers come from Adrift's service, and the check of their history covers them.
  const cause = checkState({ ...run, calls: null }).violation;
  if (cause === null || cause.atUs > (violation?.atUs ?? Infinity)) return { ...counts, violation };
  if (violation === null || !service.guesses) return { ...counts, violation: cause };
  if (cause.property === violation.property) return { ...counts, violation };
  const rule = `If the guessed fields are right, the cause is at ${seconds(cause.atUs)}: ${cause.problem} ${cause.rule}`;
  return { ...counts, violation: { ...violation, rule } };
}

/** Checks the reports of roles, votes, logs and commit indexes. */
function checkState(run: ReportedRun): CheckedReports {
  const { nodes, events, calls, slack, awaits = [], isSampled = false, allowsCounting, hasRetries } = run;
  const reports = reportsOf(nodes, events, slack, awaits, isSampled);
  const earliest = new Earliest();
  const logs = new Logs(reports, earliest);
  const elections = new Elections(reports, logs, earliest);
  for (const step of reports.steps) {
    logs.add(step);
    // The clients' history still shows a wrong answer.
    if (logs.hasGap) break;
    elections.add(step);
  }
  logs.end();
  checkCommits(reports, logs, earliest);
  if (!allowsCounting) for (const commit of logs.counted) checkCounted(reports, commit, earliest);
  elections.end();
  // A single node is its own majority, and may not have committed its log again since a restart.
  const committed = nodes.length === 1 ? logs.logOf(nodes[0] ?? "") : logs.committed;
  // A wrong answer follows from any other violation, even from one that shows later.
  if (calls !== null && !logs.hasGap && earliest.violation === null) {
    if (hasRetries === true) checkRetries(committed, calls, earliest);
    checkAnswers(reports, committed, calls, earliest);
  }
  return {
    violation: earliest.violation,
    leaderCount: elections.leaders.size,
    committedCount: committed.length,
    isPartial: logs.hasGap,
  };
}
