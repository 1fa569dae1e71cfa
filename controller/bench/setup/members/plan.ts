/** The members according to the boards' statuses, and the plan for adding boards. */

import {
  canGo,
  drainingBoards,
  failuresSurvived,
  forecast,
  type Metadata,
  type Tolerance,
} from "../../../../device/removal/index.ts";
import type { BoardStatus } from "../../../../device/transport/envelope.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import type { Bench } from "../../../../hardware/bench.ts";
import { clientCommand } from "../../../base/advice.ts";
import { adrift, adriftElsewhere } from "../../../base/invocation.ts";
import { count, listed } from "../../../base/words.ts";
import { type BoardStatuses, isInAgreement, removedBoards } from "../../cluster/agreement.ts";
import { type BenchTolerance, clusterStateOf, toleranceText } from "../../cluster/redundancy.ts";

/** The boards that answer now, and the one whose configuration counts. */
export type Survey = { readonly statuses: BoardStatuses; readonly leader: BoardStatus };

/** A survey with the event log's metadata. */
export type FullSurvey = Survey & { readonly topics: Metadata };

/** Sentences about a change. Any obstacle prevents it. */
export type Remarks = { readonly notes: readonly string[]; readonly obstacles: readonly string[] };

/** The voting boards before and after a change, and what the cluster survives with them. */
export type Plan = Remarks & {
  readonly before: readonly string[];
  readonly after: readonly string[];
  readonly survives: { readonly before: Tolerance; readonly after: Tolerance };
};

/** A board in the configuration. `joining`: a learner that gets a vote when it has caught up. */
export type Member = {
  readonly board: string;
  readonly member: string | null;
  readonly role: "voter" | "joining" | "learner" | "removed";
  /** Whether it answers with this identity, and leads or follows the leader. */
  readonly isUp: boolean;
};

/** The members, and then the removed boards. */
export function membersIn({ statuses, leader }: Survey): readonly Member[] {
  const { voters, learners, pinned = [] } = leader;
  const members = [...voters, ...learners].map((member): Member => {
    const board = boardOf(member);
    const role = voters.includes(member) ? "voter" : pinned.includes(board) ? "learner" : "joining";
    return { board, member, role, isUp: statuses.get(board)?.member === member && isInAgreement(board, statuses) };
  });
  const removed = removedBoards(leader);
  return [...members, ...removed.map((board): Member => ({ board, member: null, role: "removed", isUp: false }))];
}

/** The names of the members that match. Removed boards are no members. */
export function boardsIn(survey: Survey, matches: (member: Member) => boolean = () => true): readonly string[] {
  return membersIn(survey).flatMap((each) => (each.role !== "removed" && matches(each) ? [each.board] : []));
}

/** `3 voters (pi-1, pi-2, pi-3); the cluster survives 1 failure` */
export function votersText(voters: readonly string[], tolerance: BenchTolerance | null): string {
  if (voters.length === 0) return "no voter";
  const survival = tolerance === null ? "" : `; the cluster ${toleranceText(tolerance)}`;
  return `${count(voters.length, "voter")} (${voters.join(", ")})${survival}`;
}

/** @param rack the bench of a rack, whose boards the command can configure; otherwise `null` */
export function planAddition(survey: FullSurvey, boards: readonly string[], rack: Bench | null): Plan {
  const voting = planVoters(survey, boards, []);
  const { up, topics } = clusterStateOf(survey.statuses, survey.topics);
  const expected = [...up, ...boards];
  const weak = [voting.before, voting.after].find((voters) => !canGo({ voters, up: expected, topics }, []).hasMajority);
  const cancelled = drainingBoards(topics).filter((board) => boards.includes(board));
  const plan = withRemarks(voting, {
    notes: cancelled.map(
      (board) => `The removal of ${board} is cancelled. Replicas that have moved stay where they are.`,
    ),
    obstacles:
      weak === undefined
        ? []
        : [
            noMajorityText(
              weak,
              weak.filter((board) => !expected.includes(board)),
            ),
          ],
  });
  const unfit = boards.flatMap((board) => whyUnfit(survey, board, rack) ?? []);
  if (rack !== null) {
    const known = [...boards, ...membersIn(survey).map(({ board }) => board)];
    const others = [...survey.statuses.keys()].filter((board) => !known.includes(board));
    const notes = others.map(
      (board) => `${board} also runs, and may join before all members list it. Add it too, or switch it off.`,
    );
    return withRemarks(plan, { notes, obstacles: unfit });
  }
  const unknown = boardsIn(survey).filter((board) => survey.statuses.get(board)?.boards === undefined);
  const advice =
    `Check that the board.yaml of ${listed(unknown)} lists ${listed(boards)}: a board that is down does not ` +
    'report its list. Before you extend "boards" there, set "founders" to the initial members.';
  const answering = boards.filter((board) => survey.statuses.has(board));
  return withRemarks(plan, {
    notes: unknown.length > 0 && cancelled.length < boards.length ? [advice] : [],
    obstacles: [...unfit, ...unlisted(survey, answering)],
  });
}

/** A sentence for each running board whose `board.yaml` lacks a member or one of these boards. */
export function unlisted(survey: Survey, boards: readonly string[]): readonly string[] {
  const all = [...new Set([...boardsIn(survey), ...boards])];
  return all.flatMap((board) => {
    const lacking = all.filter((other) => survey.statuses.get(board)?.boards?.includes(other) === false);
    if (lacking.length === 0) return [];
    return `The board.yaml of ${board} lacks ${listed(lacking)}. Extend "boards" there, and restart ${board} while the others run.`;
  });
}

/** The plan with further notes and obstacles. */
export function withRemarks(plan: Plan, { notes, obstacles }: Remarks): Plan {
  return { ...plan, notes: [...plan.notes, ...notes], obstacles: [...plan.obstacles, ...obstacles] };
}

/** What every plan has. Learners that are joining count as voters afterwards. */
export function planVoters(survey: FullSurvey, added: readonly string[], removed: readonly string[]): Plan {
  const cluster = clusterStateOf(survey.statuses, survey.topics);
  const voters = boardsIn(survey, ({ role }) => role !== "learner");
  const after = [...new Set([...voters, ...added])].filter((board) => !removed.includes(board)).sort();
  const down = after.filter((board) => !cluster.up.includes(board) && !added.includes(board));
  return {
    before: cluster.voters,
    after,
    survives: {
      before: failuresSurvived(canGo(cluster, [])),
      after: failuresSurvived(forecast({ ...cluster, voters }, added, removed)),
    },
    notes: down.map((board) => `${board} is down, and these numbers count it as failed.`),
    obstacles: [],
  };
}

/** The obstacle for voters of which too many are down. */
export function noMajorityText(voters: readonly string[], down: readonly string[]): string {
  if (voters.length === 0) return "A cluster needs at least one voter.";
  return `No majority of ${listed(voters)} is up. Start ${listed(down)}, or first remove the boards that are down.`;
}

function whyUnfit(survey: Survey, board: string, rack: Bench | null): string | null {
  const status = survey.statuses.get(board);
  if (status !== undefined) {
    const isForeign = status.founding !== undefined && status.founding !== (survey.leader.founding ?? status.founding);
    if (!isForeign && status.role !== "stopped") return null;
    return `${board} has ${isForeign ? "the data of another cluster" : "stopped"}. "${clientCommand("status")}" shows what to do.`;
  }
  if (rack === null) {
    return `${board} does not answer. Start it first; a new board needs an empty data directory, without --provision. For "${adrift} up --data DIR", add it to the bench's file, and start the bench again.`;
  }
  // A member's broker rejects a new board until the member lists it.
  const host = inboxOf(rack, board)?.node ?? board;
  if (host !== board && boardsIn(survey).includes(host)) return null;
  return (
    `${board} does not answer. Switch it on. A broker on a machine of its own needs the new bench.yaml: restart "${adriftElsewhere} broker" ` +
    `with it, or write Mosquitto's files again with "${adrift} broker --mosquitto --write DIR" and your other options, and restart Mosquitto.`
  );
}

/** The broker from which a board of a rack receives its messages. */
export function inboxOf(rack: Bench | null, board: string): Bench["brokers"][number] | undefined {
  const inbox = rack?.boards.find(({ name }) => name === board)?.inbox;
  return rack?.brokers.find(({ name }) => name === inbox);
}
