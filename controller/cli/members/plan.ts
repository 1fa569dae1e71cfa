/** Decides from the boards' statuses what a change of members would do, and whether it is safe. */

import type { BoardStatus } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { clientCommand } from "../../base/advice.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { count, listed } from "../../base/words.ts";
import { type BoardStatuses, isInAgreement, removedBoards } from "../../cluster/agreement.ts";

/** The boards that answer now, and the one whose configuration counts. */
export type Survey = { readonly statuses: BoardStatuses; readonly leader: BoardStatus };

/** Sentences about a change. Any obstacle prevents it. */
export type Remarks = { readonly notes: readonly string[]; readonly obstacles: readonly string[] };

/** The voting boards before and after a change. */
export type Plan = Remarks & { readonly before: readonly string[]; readonly after: readonly string[] };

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
export function votersText(voters: readonly string[]): string {
  if (voters.length === 0) return "no voter";
  const failures = count(Math.floor((voters.length - 1) / 2), "failure");
  return `${count(voters.length, "voter")} (${voters.join(", ")}); the cluster survives ${failures}`;
}

/** @param rack the bench of a rack, whose boards the command can configure; otherwise `null` */
export function planAddition(survey: Survey, boards: readonly string[], rack: Bench | null): Plan {
  const after = [...new Set([...boardsIn(survey, willVote), ...boards])].sort();
  const plan = planVoters(survey, after, boards);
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
    `Check that the board.yaml of ${listed(unknown)} lists ${listed(boards)}: a board that is down, or of an earlier release, does not ` +
    'report its list. Before you extend "boards" there, set "founders" to the initial members.';
  const answering = boards.filter((board) => survey.statuses.has(board));
  return withRemarks(plan, {
    notes: unknown.length > 0 ? [advice] : [],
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

/** @throws {UserError} if a board has never been a member */
export function planRemoval(survey: Survey, boards: readonly string[], rack: Bench | null): Plan {
  const unknown = boards.find((name) => membersIn(survey).every(({ board }) => board !== name));
  if (unknown !== undefined)
    throw new UserError(`${unknown} is not a member. The members are ${listed(boardsIn(survey))}.`);
  const stays = (board: string) => !boards.includes(board);
  const plan = planVoters(survey, boardsIn(survey, willVote).filter(stays));
  const stuck = boardsIn(survey, ({ role, isUp }) => role === "joining" && !isUp).filter(stays);
  const notes = (rack?.brokers ?? []).flatMap(({ name, node }) => {
    const users = boardsIn(survey).filter((board) => stays(board) && inboxOf(rack, board)?.name === name);
    if (stays(node) || users.length === 0) return [];
    return `${node} runs the broker ${name}, the inbox of ${listed(users)}. Keep ${node} switched on, and in the bench's file.`;
  });
  if (!stays(boardOf(survey.leader.member))) notes.push(`${boardOf(survey.leader.member)} leads, and hands over.`);
  return withRemarks(plan, {
    notes,
    obstacles: stuck.map((board) => `${board} is joining, but down. Start it, or remove it too.`),
  });
}

/** The plan with further notes and obstacles. */
export function withRemarks(plan: Plan, { notes, obstacles }: Remarks): Plan {
  return { ...plan, notes: [...plan.notes, ...notes], obstacles: [...plan.obstacles, ...obstacles] };
}

function willVote({ role }: Member): boolean {
  return role !== "learner";
}

function planVoters(survey: Survey, after: readonly string[], added: readonly string[] = []): Plan {
  const up = [...boardsIn(survey, ({ isUp }) => isUp), ...added];
  const before = survey.leader.voters.map(boardOf);
  const downIn = (voters: readonly string[]) => voters.filter((board) => !up.includes(board));
  const plan = { before, after, notes: [], obstacles: [] };
  if (after.length === 0) return { ...plan, obstacles: ["A cluster needs at least one voter."] };
  const weak = [before, after].find((voters) => 2 * downIn(voters).length >= voters.length);
  if (weak === undefined)
    return { ...plan, notes: downIn(after).map((board) => `${board} is down, which counts as a failure.`) };
  const obstacle = `No majority of ${listed(weak)} is up. Start ${listed(downIn(weak))}, or first remove the boards that are down.`;
  return { ...plan, obstacles: [obstacle] };
}

function whyUnfit(survey: Survey, board: string, rack: Bench | null): string | null {
  const status = survey.statuses.get(board);
  if (status !== undefined) {
    const isForeign = status.founding !== undefined && status.founding !== (survey.leader.founding ?? status.founding);
    if (!isForeign && status.role !== "stopped") return null;
    return `${board} has ${isForeign ? "the data of another cluster" : "stopped"}. "${clientCommand("status")}" shows what to do.`;
  }
  if (rack === null) {
    return `${board} does not answer. Start it first; a new board needs an empty data folder, without --provision. For "${adrift} up --data DIR", add it to the bench's file, and start the bench again.`;
  }
  // A member's broker rejects a new board until the member lists it.
  const host = inboxOf(rack, board)?.node ?? board;
  if (host !== board && boardsIn(survey).includes(host)) return null;
  return (
    `${board} does not answer. Switch it on. A broker on a machine of its own needs the new bench.yaml: restart "${adrift} broker" ` +
    `with it, or write Mosquitto's files again with "${adrift} broker --mosquitto --write DIR" and your other options, and restart Mosquitto.`
  );
}

function inboxOf(rack: Bench | null, board: string) {
  const inbox = rack?.boards.find(({ name }) => name === board)?.inbox;
  return rack?.brokers.find(({ name }) => name === inbox);
}
