/** Partitions the boards of a bench into groups: the cables to cut, and the groups that result. */

import { type Bench, cablesToSplit, type NodeName, reachability } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { UserError } from "../../base/shell.ts";
import { capitalized } from "../../base/words.ts";

/** Boards that can communicate with each other, in the order of the bench. */
export type Group = readonly NodeName[];

/**
 * Validates groups. A single group is completed by a second one of all other boards.
 *
 * @throws {UserError} if a name is unknown or repeated, or a board is missing.
 */
export function completeGroups(bench: Bench, given: readonly Group[]): readonly Group[] {
  const boards = bench.boards.map(({ name }) => name);
  const named = given.flat();
  for (const name of named)
    if (!boards.includes(name)) throw new UserError(capitalized(unknownName("board", name, boards)));
  const twice = named.find((name, at) => named.indexOf(name) < at);
  if (twice !== undefined) throw new UserError(`${twice} is in two groups: a board can only be in one.`);
  const left = boards.filter((board) => !named.includes(board));
  const groups = given.filter((group) => group.length > 0);
  if (groups.length === 1 && left.length > 0) return [...groups, left];
  if (groups.length === 0 || (groups.length === 1 && left.length === 0)) {
    throw new UserError('Give at least two groups, as in "pi-1,pi-2 | pi-3,pi-4,pi-5".');
  }
  if (left.length > 0) {
    const [is, it] = left.length === 1 ? ["is", "Every board"] : ["are", "Each of them"];
    throw new UserError(`In which group ${is} ${left.join(", ")}? ${it} must be in one.`);
  }
  return groups;
}

/** The cuts of a partition, and their effect. */
export type Partition = {
  readonly cables: readonly string[];
  /** The groups that result. */
  readonly groups: readonly Group[];
  /** Boards that are isolated from the rest of their group, because the cables of the bench allow no better. */
  readonly alone: readonly NodeName[];
};

/** Computes the cuts that separate the groups. */
export function planPartition(bench: Bench, wanted: readonly Group[]): Partition {
  const cables = cablesToSplit(bench, wanted);
  const groups = groupsWith(bench, new Set(cables));
  const lonely = groups.filter((group) => group.length === 1).flat();
  const alone = lonely.filter((board) => wanted.some((group) => group.length > 1 && group.includes(board)));
  return { cables, groups, alone };
}

/** The groups of boards that can communicate while these cables are cut. */
export function groupsWith(bench: Bench, cutCables: ReadonlySet<string>): readonly Group[] {
  const { receives } = reachability(bench, { cutCables });
  const left = bench.boards.map(({ name }) => name);
  const groups: Group[] = [];
  for (let first = left.shift(); first !== undefined; first = left.shift()) {
    const group = [first];
    for (const member of group) {
      const joined = left.filter((other) => receives(member, other) && receives(other, member));
      for (const board of joined) left.splice(left.indexOf(board), 1);
      group.push(...joined);
    }
    groups.push(bench.boards.map(({ name }) => name).filter((name) => group.includes(name)));
  }
  return groups;
}
