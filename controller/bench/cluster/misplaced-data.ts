/** Which running boards have a data directory that does not belong on the bench, according to their statuses. */

import { type Obstacle, strangersOf } from "../../../device/replica/data-directory/obstacles.ts";
import { benchCommand } from "../../base/advice.ts";
import { listed } from "../../base/words.ts";
import type { BoardStatuses } from "./agreement.ts";
import { type BoardRow, namesWithOtherKeys } from "./board-table.ts";

/** What is wrong with a board's data directory, and the remedy. */
export type DataProblem = Omit<Obstacle, "kind"> & { readonly kind: "foreign" | "copied" };

type Rows = readonly Pick<BoardRow, "board" | "presence" | "status" | "hasOtherKeys">[];

/** The statuses of the boards that are online. */
export function onlineStatuses(rows: Rows): BoardStatuses {
  return new Map(
    rows.flatMap(({ board, presence, status }) => (presence === "online" && status !== null ? [[board, status]] : [])),
  );
}

/** Finds the boards of another cluster, and those that run twice. */
export function dataProblems(rows: Rows): readonly DataProblem[] {
  const statuses = onlineStatuses(rows);
  const mayRecover = namesWithOtherKeys(rows).length === 0;
  return [...statuses].flatMap(([board, { copies }]) => [
    ...foreignData(board, statuses, mayRecover),
    ...(copies === undefined ? [] : [copiedData(board, copies)]),
  ]);
}

/** Of two clusters, the one with fewer boards is reported, or both. It may still be the one with the wanted data. */
function foreignData(board: string, statuses: BoardStatuses, mayRecover: boolean): readonly DataProblem[] {
  // A replaced board has an obstacle of its own, and does not count against its successor.
  const isReplaced = (name: string): boolean => statuses.get(name)?.replacedBy !== undefined;
  const others = strangersOf(board, statuses).filter((other) => !isReplaced(other));
  if (isReplaced(board) || 2 * others.length < statuses.size) return [];
  const what = `its data belongs to a cluster that was bootstrapped separately from that of ${listed(others)}, so it is kept out, with its data untouched`;
  const lengthOf = (name: string): number => statuses.get(name)?.lastIndex ?? 0;
  const isLonger = others.every((other) => lengthOf(other) < lengthOf(board));
  const keep = mayRecover
    ? `To continue from it, run "${benchCommand("recover", "--from", board)}".`
    : "To continue from it, first give all boards the latest keys.";
  const cure =
    `This board ${isLonger ? "has the longer log, and " : ""}may hold the only copy of its cluster's data. ${keep} ` +
    `Otherwise put the board's own disk back. Or keep a copy of its data directory, and let it join without that data: "${benchCommand("flash", board)} --image FILE --drive DRIVE --join" for an SD card. ` +
    `On an adopted board, run "${benchCommand("adopt", "--remove", "USER@HOST")}", and adopt it again with --set-aside. ` +
    `On this machine, stop the bench, and add "--rejoin ${board}" to its command.`;
  return [{ board, kind: "foreign", what, cure }];
}

function copiedData(board: string, [kept, stopped]: readonly string[]): DataProblem {
  const what = `two copies of this board have run within the last minute: ${kept} takes part, and ${stopped} has stopped itself`;
  const cure = `Switch off the second one, and keep its disk until you have checked the cluster's data. To reuse it as a new board, run "${benchCommand("adopt", "USER@HOST", "--set-aside")}", or write its card with "${benchCommand("flash", "BOARD")} --image FILE --drive DRIVE --join".`;
  return { board, kind: "copied", what, cure };
}
