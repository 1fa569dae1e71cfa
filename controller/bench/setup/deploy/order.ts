/** Which board is updated next, and whether the others can do without it meanwhile. */

import { canGo, type Metadata, metadataFrom } from "../../../../device/removal/index.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import { listed } from "../../../base/words.ts";
import { type BoardStatuses, isInAgreement, leaderOf } from "../../cluster/agreement.ts";
import { clusterStateOf, partitionsText } from "../../cluster/redundancy.ts";

/** Whether a board is in agreement, and has applied all entries up to this index. */
export function hasCaughtUp(board: string, statuses: BoardStatuses, commitIndex: number): boolean {
  return isInAgreement(board, statuses) && (statuses.get(board)?.appliedIndex ?? 0) >= commitIndex;
}

/** Whether this board leads. */
export function isLeader(board: string, statuses: BoardStatuses): boolean {
  const status = statuses.get(board);
  return status !== undefined && status === leaderOf(statuses);
}

/**
 * Why this board must not be restarted now: the others would have no majority that agrees on a leader and has applied the
 * entries up to `commitIndex`. `null`: it may be.
 */
export function whyNotWithout(board: string, statuses: BoardStatuses, commitIndex = 0): string | null {
  const leader = leaderOf(statuses);
  if (leader === null) return "No board leads.";
  const voters = leader.voters.map(boardOf);
  const majority = Math.floor(voters.length / 2) + 1;
  const others = voters.filter((voter) => voter !== board);
  const missing = others.filter((voter) => !isInAgreement(voter, statuses));
  const cluster = { voters, up: voters, topics: metadataFrom([]) };
  if (canGo(cluster, [board, ...missing]).hasMajority) {
    const behind = others.filter((voter) => !hasCaughtUp(voter, statuses, commitIndex));
    if (canGo(cluster, [board, ...behind]).hasMajority) return null;
    return (
      `Without ${board} no majority is left, because ${behind.join(", ")} ${behind.length === 1 ? "has" : "have"} not caught up. ` +
      "A board may be unable to catch up with a leader of a newer version: update it first."
    );
  }
  const need = `Without ${board} at least ${majority} of ${voters.length} boards must agree on a leader`;
  return missing.length === 0
    ? `${need}, and there are only ${others.length} others: this cluster stops while any of its boards is down.`
    : `${need}, and ${missing.join(", ")} ${missing.length === 1 ? "does" : "do"} not.`;
}

/** What a restart does to the event log. `obstacle` ends by itself. `pause` is what no waiting can prevent. */
export type RestartEffects = { readonly obstacle: string | null; readonly pause: string | null };

/** @param topics the result of `askMetadata` */
export function effectsOfRestart(board: string, statuses: BoardStatuses, topics: Metadata | string): RestartEffects {
  if (typeof topics === "string") return { obstacle: topics, pause: null };
  const { stalled } = canGo(clusterStateOf(statuses, topics), [board]);
  const isCatchingUp = (other: string): boolean => other !== board && topics.boardNamed(other)?.isFenced === false;
  // An offline partition has no leader from which to catch up.
  const served = stalled.filter(({ behind }) => !behind.includes(board));
  const waiting = served.filter(({ behind }) => behind.some(isCatchingUp));
  if (waiting.length > 0) {
    const boards = listed([...new Set(waiting.flatMap(({ behind }) => behind.filter(isCatchingUp)))]);
    return {
      obstacle: `${board} is needed for ${partitionsText(waiting)}, until the replicas on ${boards} are in sync.`,
      pause: null,
    };
  }
  const pause = `its restart pauses ${partitionsText(served)}, for lack of other replicas`;
  return { obstacle: null, pause: served.length === 0 ? null : pause };
}

/**
 * The boards in the order in which they are updated: those that take no part, then followers, then the leader. A leader can
 * serve newer followers, but not always older ones. So it stays as long as possible, and the follower with the shortest log,
 * which may be waiting for what its version cannot take, is first.
 */
export function inOrder(boards: readonly string[], statuses: BoardStatuses): readonly string[] {
  const rank = (board: string): number => {
    if (isLeader(board, statuses)) return 2;
    return isInAgreement(board, statuses) ? 1 : 0;
  };
  const lastIndex = (board: string): number => statuses.get(board)?.lastIndex ?? 0;
  return boards.toSorted((one, other) => rank(one) - rank(other) || lastIndex(one) - lastIndex(other));
}

/** The board that takes over from the leader: of the voters that follow it, the one with the longest log. */
export function successorOf(board: string, statuses: BoardStatuses): string | null {
  const voters = leaderOf(statuses)?.voters.map(boardOf) ?? [];
  const able = voters.filter((voter) => voter !== board && isInAgreement(voter, statuses));
  const lastIndex = (name: string): number => statuses.get(name)?.lastIndex ?? 0;
  return able.toSorted((one, other) => lastIndex(other) - lastIndex(one))[0] ?? null;
}
