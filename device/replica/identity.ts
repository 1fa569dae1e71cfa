/** Boards and their identities in consensus (see `MemberId`). */

import type { MemberId } from "../raft/index.ts";

/** The name of a board. */
export type BoardId = string;

/** Creates an identity for a board that lost its disk. `incarnation` must be random, so that identities are unique. */
export function createIncarnation(board: BoardId, incarnation: number): MemberId {
  return `${board}.${incarnation.toString(16).padStart(8, "0")}`;
}
