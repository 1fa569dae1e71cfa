/** What a board that has rejoined under a new identity does with the records of its former one. */

import type { Inheritance } from "../storage/disk.ts";
import { canGo } from "./can-go.ts";
import type { Copies, Metadata } from "./event-log-copies.ts";
import { type RemovalRules, removalRules } from "./rules.ts";

/** Decides from metadata that includes the board's admission. `diskId` is that of the folder with the records. */
export function inheritanceOf(
  topics: Metadata,
  board: string,
  diskId: string,
  rules: RemovalRules = removalRules,
): Inheritance {
  if (topics.boardNamed(board)?.disk !== diskId) return "setAside";
  return rules.trustsInheritedRecords(onlyCopiesOf(topics, board, rules).length) ? "trust" : "verify";
}

/** The partitions that no other registered board has. Raft's majority has admitted this board, so its voters do not matter. */
export function onlyCopiesOf(topics: Metadata, board: string, rules: RemovalRules = removalRules): readonly Copies[] {
  const up = topics.boards.filter(({ isFenced }) => !isFenced).map(({ name }) => name);
  return canGo({ voters: [], up, topics }, [board], rules).onlyCopies;
}
