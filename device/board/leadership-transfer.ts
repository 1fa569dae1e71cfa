/** Hands leadership over before a shutdown, so that the cluster does not wait for an election timeout. */

import { setTimeout as pause } from "node:timers/promises";
import type { Replica } from "../replica/replica.ts";
import type { BoardClock } from "./board-clock.ts";

/** A follower that has not replied for this many heartbeats is not a candidate for a transfer. */
const silentHeartbeatsMax = 3;
const retryEveryMs = 300;

/** Transfers leadership to the active follower with the longest log, and waits until this board no longer leads. */
export async function transferLeadership(
  replica: Replica,
  clock: BoardClock,
  heartbeatMs: number,
  untilMs: number,
): Promise<void> {
  while (replica.raft?.role === "leader" && performance.now() < untilMs) {
    const target = nextLeader(replica, clock.monotonicUs() - silentHeartbeatsMax * heartbeatMs * 1_000);
    if (target === null) return;
    replica.request({ type: "transfer", client: "", request: 0, to: target }, 0);
    const retryAtMs = Math.min(untilMs, performance.now() + retryEveryMs);
    while (replica.raft?.role === "leader" && performance.now() < retryAtMs) {
      await pause(5);
    }
  }
}

/** Of the voters that have replied since `sinceUs`, the one with the highest match index. */
function nextLeader({ raft }: Replica, sinceUs: number): string | null {
  if (raft === null) return null;
  const { voters } = raft.configuration;
  const followers = raft.followers().filter(({ member, lastContactAt }) => {
    return voters.includes(member) && lastContactAt >= sinceUs;
  });
  return followers.toSorted((one, other) => other.matchIndex - one.matchIndex)[0]?.member ?? null;
}
