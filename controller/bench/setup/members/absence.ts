/** Why a board does not take part, or a cluster has no leader, according to the boards' statuses. */

import { boardOf } from "../../../../device/transport/message-codec.ts";
import { count, listed } from "../../../base/words.ts";
import { type BoardStatuses, isInAgreement, leaderOf } from "../../cluster/agreement.ts";

/** A sentence about what keeps a board from following the leader with all entries up to `commitIndex`. */
export function whyBehind(board: string, statuses: BoardStatuses, commitIndex: number): string {
  const status = statuses.get(board);
  const leader = leaderOf(statuses);
  if (status === undefined) return `${board} does not answer.`;
  if (status.role === "opening") return `${board} is reading its data.`;
  if (status.role === "stopped") return `${board} has stopped.`;
  if (status.doubtedBy !== undefined) return `The data of ${board} may be stale, so it takes no part.`;
  if (status.replacedBy !== undefined) return `The cluster of ${board} has been replaced, so it takes no part.`;
  if (leader === null) return whyNoLeader(statuses);
  const leading = boardOf(leader.member);
  if (leader.strangers?.includes(board)) return `${board} has the data of another cluster.`;
  const lack = missingFromList(statuses, [board, leading]);
  if (lack !== null) return lack;
  if (!isInAgreement(board, statuses)) return `${board} answers, but receives nothing from the leader ${leading}.`;
  const lag = commitIndex - status.appliedIndex;
  if (lag > 0) return `${board} has ${count(lag, "entry", "entries")} left to apply.`;
  return `${board} follows ${leading}, and has no vote yet.`;
}

/** Sentences about a cluster in which no board leads. */
export function whyNoLeader(statuses: BoardStatuses): string {
  if (statuses.size === 0) return "No board answers.";
  const voters = [...new Set([...statuses.values()].flatMap((status) => status.voters.map(boardOf)))];
  const silent = voters.filter((board) => !statuses.has(board));
  const reasons = [
    ...(silent.length === 0 ? [] : [`There is no answer from ${listed(silent)}.`]),
    missingFromList(statuses, voters) ?? [],
  ].flat();
  return ["No board leads.", ...reasons].join(" ");
}

/** A board drops the payloads of any board that its `board.yaml` does not list. */
function missingFromList(statuses: BoardStatuses, boards: readonly string[]): string | null {
  for (const board of boards) {
    const lacking = boards.filter((other) => statuses.get(board)?.boards?.includes(other) === false);
    if (lacking.length > 0) return `The board.yaml of ${board} lacks ${listed(lacking)}.`;
  }
  return null;
}
