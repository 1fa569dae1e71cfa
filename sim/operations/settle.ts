/** The checks between two actions. */

import { settleTopics } from "./event-log-topics.ts";
import type { Owner } from "./rack-operator.ts";
import { statusesUs } from "./rack.ts";

/** Waits until the boards in the rack are the voters, have all writes and records, and have seen each other's statuses. */
export function settle(owner: Owner): void {
  const { rack, ledger } = owner;
  owner.untilAllVote();
  const keys = [...ledger.promised];
  const commitIndex = owner.leader?.board.status?.commitIndex ?? 0;
  owner.until(() => rack.cards.every(({ board }) => (board.status?.appliedIndex ?? 0) >= commitIndex));
  for (const card of rack.cards) ledger.checkKeys(card, keys);
  const seenUs = rack.queue.nowUs + statusesUs;
  settleTopics(owner);
  owner.until(() => rack.queue.nowUs >= seenUs && owner.leader !== undefined);
}
