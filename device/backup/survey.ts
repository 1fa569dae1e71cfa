/** The input and the refusals that the decisions of `restore` and `recover` share. */

import { membersOf } from "../raft/configuration.ts";
import type { Configuration, MemberId } from "../raft/index.ts";
import type { BootRecord } from "../storage/index.ts";
import type { BoardStatus } from "../transport/envelope.ts";
import { boardOf } from "../transport/message-codec.ts";

/** The part of a board's status that the decisions use. */
export type RunningBoard = Pick<
  BoardStatus,
  "member" | "role" | "term" | "lastIndex" | "lastTerm" | "voters" | "founding" | "strangers" | "replacedBy"
>;

/** The boards as a command finds them. */
export type Survey = {
  readonly cluster: string;
  /** The boards that get the data. */
  readonly founders: readonly string[];
  /** The other boards, whose data directories are out of reach. */
  readonly absent: readonly string[];
  /** The absent boards that are gone or empty, according to the operator. */
  readonly without: readonly string[];
  /** The boards that answer, by name. */
  readonly statuses: ReadonlyMap<string, RunningBoard>;
  /** The boards and standalone brokers that answer with other keys. Default: none. */
  readonly otherKeys?: readonly string[];
};

/** Why a command must not replace the boards' data. */
export type Refusal =
  | { readonly kind: "otherKeys"; readonly machines: readonly string[] }
  | { readonly kind: "workingMajority"; readonly leader: RunningBoard }
  /** The best log belongs to a cluster of another name. */
  | { readonly kind: "otherCluster"; readonly best: Survivor; readonly expected: string }
  /** The cluster of this board has replaced that of the best log. */
  | { readonly kind: "replaced"; readonly best: Survivor; readonly by: string }
  | { readonly kind: "intactMajority"; readonly members: readonly MemberId[] }
  /** The others are a majority, and only the best log's sightings make them older copies. */
  | { readonly kind: "doubtedMajority"; readonly best: Survivor }
  | { readonly kind: "possibleMajority"; readonly unknown: readonly string[] }
  | { readonly kind: "betterLog"; readonly board: RunningBoard }
  | { readonly kind: "secondCluster"; readonly members: readonly MemberId[] }
  | { readonly kind: "possibleSecondCluster"; readonly unknown: readonly string[] };

type Survivor = { readonly name: string; readonly boot: BootRecord };

/** The absent boards that do not answer, and for which the operator has not vouched. They may have their data. */
export function unknownBoards({ absent, without, statuses }: Survey): readonly string[] {
  return absent.filter((board) => (statuses.get(board)?.role ?? "opening") === "opening" && !without.includes(board));
}

/** The members of a configuration that are on these boards. */
export function membersOn(boards: readonly string[], configuration: Configuration): readonly MemberId[] {
  return membersOf(configuration).filter((member) => boards.includes(boardOf(member)));
}

/** The absent boards that run with data. */
export function runningElsewhere({ absent, statuses }: Survey): readonly RunningBoard[] {
  return absent.flatMap((board) => statuses.get(board) ?? []).filter(({ lastIndex }) => lastIndex > 0);
}
