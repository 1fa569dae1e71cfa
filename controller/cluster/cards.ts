/** Which running boards have a card that does not belong on the bench, according to their statuses. */

import { benchCommand } from "../base/advice.ts";
import { listed } from "../base/words.ts";
import type { BoardStatuses } from "./agreement.ts";
import type { BoardRow } from "./board-table.ts";

/** What is wrong with a board's card, and the remedy. */
export type CardProblem = { readonly board: string; readonly what: string; readonly cure: string };

/** Finds the boards of another founding, and those that run twice. */
export function cardProblems(rows: readonly Pick<BoardRow, "board" | "presence" | "status">[]): readonly CardProblem[] {
  const statuses = new Map(
    rows.flatMap(({ board, presence, status }) => (presence === "online" && status !== null ? [[board, status]] : [])),
  );
  return [...statuses].flatMap(([board, { copies }]) => [
    ...foreignCard(board, statuses),
    ...(copies === undefined ? [] : [copiedCard(board, copies)]),
  ]);
}

/** Of two foundings, the one with more boards is taken for the right one. If they have as many, both are reported. */
function foreignCard(board: string, statuses: BoardStatuses): readonly CardProblem[] {
  const keepsOut = (one: string, other: string): boolean => statuses.get(one)?.strangers?.includes(other) === true;
  const others = [...statuses.keys()].filter((other) => keepsOut(board, other) || keepsOut(other, board));
  if (2 * others.length < statuses.size) return [];
  const what = `its card belongs to another founding of the cluster than that of ${listed(others)}, so it is kept out, with its data untouched`;
  const cure =
    `Put its own card back. Or let it join without that data: "${benchCommand("flash", board)} --image FILE --node ARCHIVE --drive DRIVE --join" for a card. ` +
    `On this machine, stop the bench, and add "--rejoin ${board}" to its command.`;
  return [{ board, what, cure }];
}

function copiedCard(board: string, [kept, stopped]: readonly string[]): CardProblem {
  const what = `two copies of its card have run within the last minute: ${kept} takes part, and ${stopped} has stopped itself`;
  const cure = `Switch off the second one, or write its card again under another name, with "${benchCommand("flash", "BOARD")} --image FILE --node ARCHIVE --drive DRIVE --join".`;
  return { board, what, cure };
}
