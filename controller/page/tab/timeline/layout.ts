/** Places the rows of the past: one for each board, and one for all clients. */

import { type Bench, controllerNode, type NodeName } from "../../../../hardware/model.ts";

export type Row = {
  readonly kind: "board" | "clients";
  readonly name: NodeName;
  /** The middle of the row and its height, in pixels. */
  readonly y: number;
  readonly height: number;
};

/** The height of the clients' row, as a share of a board's. */
const clientsShare = 0.9;
const heightMax = 92;

/** Places a bench between `top` and `bottom`. */
export function layOut(bench: Bench, top: number, bottom: number): readonly Row[] {
  const boards = boardsOf(bench);
  const units = boards.length + clientsShare;
  const height = Math.min(heightMax, (bottom - top) / units);
  const y = top + (units - clientsShare / 2) * height;
  return [
    ...boardRows(boards, top, height),
    { kind: "clients", name: controllerNode, y, height: clientsShare * height },
  ];
}

export function boardRows(boards: readonly NodeName[], top: number, height: number): readonly Row[] {
  return boards.map((name, at) => ({ kind: "board", name, y: top + (at + 0.5) * height, height }));
}

/** The boards of one switch are neighbours, so that a cut trunk is one disconnection. */
export function boardsOf({ boards, switches, cables }: Bench): readonly NodeName[] {
  const switchOf = (board: NodeName): number =>
    switches.findIndex(({ name }) =>
      cables.some(({ ends }) => ends.every(({ node }) => node === name || node === board)),
    );
  return boards.map(({ name }) => name).sort((one, other) => switchOf(one) - switchOf(other));
}
