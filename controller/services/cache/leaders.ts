/** Which board led the cache, and when. */

import { candidatesIn } from "../../../device/gateway/redis/leader/election.ts";
import { Tree } from "../../../device/machine/tree/index.ts";
import type { PeerMessage } from "../../../device/transport/protocol.ts";
import type { CacheEvent } from "../../../sim/services/cache/events.ts";
import { SeenLog } from "../seen-log.ts";

/** The period of one token. */
export type LeaderSpan = {
  readonly board: string;
  readonly token: number;
  readonly fromUs: number;
  readonly toUs: number;
};

/** The periods in the order of their tokens. Where the log was not observed, each begins when a client reached its leader. */
export function leadersOf(events: readonly CacheEvent[], endUs: number): readonly LeaderSpan[] {
  const spans: LeaderSpan[] = [];
  for (const { atUs, leader } of events) {
    const last = spans.at(-1);
    if (last !== undefined && leader !== null && leader.token <= last.token) {
      // A client may reach a leader before the messages show the time without one.
      if (leader.token === last.token) spans[spans.length - 1] = { ...last, toUs: endUs };
      continue;
    }
    if (last !== undefined) spans[spans.length - 1] = { ...last, toUs: Math.min(last.toUs, atUs) };
    if (leader !== null) spans.push({ ...leader, fromUs: atUs, toUs: endUs });
  }
  return spans;
}

/** Derives the changes of the leader from the messages between boards. That needs the log from its beginning. */
export function watchLeaders(nowUs: () => number, emit: (event: CacheEvent) => void): (message: PeerMessage) => void {
  let token: number | undefined;
  const log = new SeenLog({
    applied({ machines }, index) {
      const tree = machines.get("tree");
      if (!(tree instanceof Tree) || tree.latest.index !== index) return true;
      const [first] = candidatesIn(tree);
      const leader = first === undefined ? null : { board: first.board, token: first.token };
      if (first?.token !== token) emit({ atUs: nowUs(), kind: "cacheLeader", index, leader });
      token = first?.token;
      return true;
    },
    lost: (index) => token !== undefined && emit({ atUs: nowUs(), kind: "cacheLeader", index, leader: null }),
  });
  return (message) => log.add(message, nowUs());
}

/** Omits the events before `atUs`, except the one with which the present leader began. */
export function withoutPast(events: readonly CacheEvent[], atUs: number): CacheEvent[] {
  const earlier = events.filter((event) => event.atUs < atUs);
  const present = leadersOf(earlier, atUs).findLast(({ toUs }) => toUs === atUs);
  return events.filter((event) => event.atUs >= atUs || event.atUs === present?.fromUs);
}
