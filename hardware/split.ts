/** Chooses cables to cut so that a bench splits into groups of boards. */

import { reachability } from "./graph.ts";
import type { Bench, NodeName } from "./model.ts";

/** The search considers at most this many cables between switches. */
const trunksMax = 10;

/**
 * The cables to cut so that no board receives messages from another group: cables between boards of different groups,
 * and the smallest sufficient set of cables between switches. If there is none, all cables of boards outside the
 * largest group. (With one broker only the group on its side keeps its internal connections; each other board is then
 * isolated.)
 */
export function cablesToSplit(bench: Bench, groups: readonly (readonly NodeName[])[]): readonly string[] {
  const isSwitch = new Set(bench.switches.map((each) => each.name));
  const isBoard = new Set(bench.boards.map((board) => board.name));
  const groupOf = (node: NodeName) => groups.findIndex((group) => group.includes(node));
  const direct = bench.cables
    .filter(({ ends: [one, other] }) => isBoard.has(one.node) && isBoard.has(other.node))
    .filter(({ ends: [one, other] }) => groupOf(one.node) !== groupOf(other.node))
    .map(({ name }) => name);
  const trunks = bench.cables
    .filter((cable) => cable.ends.every((end) => isSwitch.has(end.node)))
    .map(({ name }) => name);
  for (const chosen of subsets(trunks.slice(0, trunksMax))) {
    const cables = [...direct, ...chosen];
    if (isSplit(bench, groups, cables)) return cables;
  }

  const largest = groups.reduce((one, other) => (other.length > one.length ? other : one), []);
  const outside = new Set(groups.filter((group) => group !== largest).flat());
  return bench.cables.filter((cable) => cable.ends.some((end) => outside.has(end.node))).map(({ name }) => name);
}

function isSplit(bench: Bench, groups: readonly (readonly NodeName[])[], cables: readonly string[]): boolean {
  const after = reachability(bench, { cutCables: new Set(cables) });
  return groups.every((group) =>
    group.every((sender) => after.receiversOf(sender).every((receiver) => group.includes(receiver))),
  );
}

/** All subsets, smaller ones first. */
export function subsets(items: readonly string[]): readonly (readonly string[])[] {
  let all: (readonly string[])[] = [[]];
  for (const item of items) all = [...all, ...all.map((subset) => [...subset, item])];
  return all.toSorted((one, other) => one.length - other.length);
}
