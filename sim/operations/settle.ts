/** The checks between two actions. */

import { settleTopics } from "./event-log-topics.ts";
import { statusesUs } from "./rack.ts";
import type { RackOperator } from "./rack-operator.ts";

/** Waits until the boards in the rack are the voters, have all writes and records, and have seen each other's statuses. */
export function settle(operator: RackOperator): void {
  const { rack, ledger } = operator;
  operator.untilAllVote();
  const keys = [...ledger.promised];
  const commitIndex = operator.leader?.board.status?.commitIndex ?? 0;
  operator.until(() => rack.directories.every(({ board }) => (board.status?.appliedIndex ?? 0) >= commitIndex));
  for (const directory of rack.directories) ledger.checkKeys(directory, keys);
  const seenUs = rack.queue.nowUs + statusesUs;
  settleTopics(operator);
  operator.until(() => rack.queue.nowUs >= seenUs && operator.leader !== undefined);
}
