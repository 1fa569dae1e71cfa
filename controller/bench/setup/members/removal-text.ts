/** The plan for removing boards, in words. `device/removal` makes the decisions. */

import {
  drainingBoards,
  forecast,
  type Move,
  type RemovalObstacle,
  type RemovalPlan,
} from "../../../../device/removal/index.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { count, listed } from "../../../base/words.ts";
import { clusterStateOf, partitionsText } from "../../cluster/redundancy.ts";
import { boardsIn, type FullSurvey, inboxOf, noMajorityText, type Remarks } from "./plan.ts";

/** What the operator must know before confirming. */
export function removalRemarks(survey: FullSurvey, removal: RemovalPlan, rack: Bench | null): Remarks {
  const { boards, moves, obstacle } = removal;
  const stays = (board: string): boolean => !boards.includes(board);
  const notes = (rack?.brokers ?? []).flatMap(({ name, node }) => {
    const users = boardsIn(survey).filter((board) => stays(board) && inboxOf(rack, board)?.name === name);
    if (stays(node) || users.length === 0) return [];
    return `${node} runs the broker ${name}, the inbox of ${listed(users)}. Keep ${node} switched on, and in the bench's file.`;
  });
  if (!stays(boardOf(survey.leader.member))) notes.push(`${boardOf(survey.leader.member)} leads, and hands over.`);
  if (moves.length > 0) notes.push(`First the other boards take over ${partitionsText(moves)}.`);
  const others = drainingBoards(survey.topics).filter(stays);
  if (others.length > 0) notes.push(`The removal of ${listed(others)} has begun too, so no replicas move there.`);
  return {
    notes: [...notes, ...shortageNotes(survey, boards), ...lossNotes(removal)],
    obstacles: obstacle === null ? [] : [obstacleText(obstacle)],
  };
}

/** Why a removal cannot go on, and the cure. */
export function obstacleText(obstacle: RemovalObstacle): string {
  switch (obstacle.kind) {
    case "noMajority":
      return noMajorityText(obstacle.voters, obstacle.down);
    case "joiningButDown":
      return obstacle.boards.map((board) => `${board} is joining, but down. Start it, or remove it too.`).join("\n");
    case "blocked":
      return Array.from(
        Map.groupBy(obstacle.moves, cureOf),
        ([cure, moves]) => `The other boards cannot take over ${partitionsText(moves)}. ${cure}`,
      ).join("\n");
    case "unplannedLoss": {
      const holders = listed([...new Set(obstacle.partitions.flatMap(({ missing }) => missing))]);
      return `Since the plan was shown, no running member has all records of ${partitionsText(obstacle.partitions)}. Start ${holders} before you continue, or the next plan gives those records up.`;
    }
    default:
      return obstacle satisfies never;
  }
}

function cureOf({ blockedBy }: Move): string {
  if (blockedBy !== null && blockedBy.length > 0)
    return `Start ${listed(blockedBy)} with the event log's port, or first remove what is down for good.`;
  return "A move needs a leader, and a remaining board that serves the event log. Provide both, or delete the topic.";
}

function shortageNotes({ statuses, topics }: FullSurvey, boards: readonly string[]): readonly string[] {
  const { partitions } = forecast(clusterStateOf(statuses, topics), [], boards);
  const short = partitions.filter(({ copies, replicationFactor }) => copies > 0 && copies < replicationFactor);
  const weakest = new Map(short.toSorted((one, other) => other.copies - one.copies).map((each) => [each.topic, each]));
  return Array.from(weakest.values(), ({ topic, copies, replicationFactor, minIsr }) => {
    const note = `Topic ${topic} will have only ${copies} of its ${count(replicationFactor, "replica")}, until you add or start other boards.`;
    return copies >= minIsr
      ? note
      : `${note} That is below its min.insync.replicas, so acks=all gives fewer copies than the topic asks for.`;
  });
}

function lossNotes({ losses, dead }: RemovalPlan): readonly string[] {
  return Array.from(
    Map.groupBy(losses, ({ uncleanElections }) => uncleanElections),
    ([isUnclean, partitions]) => {
      const holders = listed(dead.filter((board) => partitions.some(({ missing }) => missing.includes(board))));
      const loss = `Records are lost with ${holders}: no running member has all of ${partitionsText(partitions)}.`;
      return isUnclean
        ? `${loss} Unclean elections are allowed there, so those partitions go on without them.`
        : `${loss} Those partitions stay offline until a board with the records is a running member again. To go on without the records, set the topic's unclean.leader.election.enable, or delete the topic.`;
    },
  );
}
