/** The verdict on a list of events. */

import type { CheckOptions, Verdict } from "./check.ts";
import { withEvidence } from "./evidence.ts";
import type { HistoryEvent } from "./history/history.ts";
import { historyOf } from "./history/operations.ts";
import { judgeWithLogs } from "./logs/logs.ts";

/**
 * Checks a history given as events in real-time order.
 *
 * @throws HistoryError if the events are not a valid history.
 */
export function checkHistory(events: Iterable<HistoryEvent>, options: CheckOptions = {}): Verdict {
  return withEvidence(judgeWithLogs(historyOf(events), options));
}
