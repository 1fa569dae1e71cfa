import { expect, test } from "vitest";
import { defaultRaftOptions, type Raft } from "../../device/raft/index.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import { HeartbeatChecks } from "./heartbeat-checks.ts";

/** Follower pi-2 has just answered the leader of term 1. Returns what is wrong with each further message. */
function startChecks() {
  const checks = new HeartbeatChecks({ ...defaultRaftOptions, leaseReads: true });
  const raft = { id: "pi-2", role: "follower", term: 1, leaseUntil: 0 } as unknown as Raft;
  const sent = (message: PeerMessage) => checks.sent(message, 1_000, raft, () => []);
  sent({ type: "heartbeatReply", from: "pi-2", to: "pi-1", term: 1, round: 1 });
  const campaign = (term: number, transfer: boolean) =>
    sent({ type: "vote", from: "pi-3", to: "pi-2", term, transfer, lastIndex: 1, lastTerm: 1 });
  const vote = (term: number) => sent({ type: "voteReply", from: "pi-2", to: "pi-3", term, granted: true });
  return { campaign, vote };
}

test("given a candidate that the leader did not ask to campaign, when a follower with a recent heartbeat votes, then a promise is broken", () => {
  const { campaign, vote } = startChecks();
  campaign(2, false);
  expect(vote(2)).toContain("it was ready to vote for pi-3");
});

test("given leadership transfers in several terms, when a slow follower votes in the first of them, then no promise is broken", () => {
  const { campaign, vote } = startChecks();
  for (const term of [2, 4, 6]) campaign(term, true);
  expect(vote(2)).toBeNull();
  expect(vote(3)).not.toBeNull();
});
