/** The cuts of a step in words, for boards that are shown without their cables. */

import type { TraceStep } from "../../course/trace/trace.ts";

/** A tag has room for this many names. */
const namesMax = 2;

/** As in the diagram, a node is cut off if its side has no majority. Other cuts are named at both ends. `undefined` if it has none. */
export function cutWordsOf({ panels, sides, cuts = [] }: TraceStep, node: string): string | undefined {
  const nodes = panels.flatMap(({ kind, name }) => (kind === "board" ? name : []));
  const side = sides.find((each) => each.includes(node)) ?? nodes;
  const others = side.filter((other) => other !== node);
  if (2 * side.length <= nodes.length) return others.length === 0 ? "cut off" : `cut off with ${namesOf(others)}`;
  const lost = others.filter((other) => cuts.includes(`${node}-${other}`) || cuts.includes(`${other}-${node}`));
  return lost.length === 0 ? undefined : `cut from ${namesOf(lost)}`;
}

function namesOf(nodes: readonly string[]): string {
  return nodes.length > namesMax ? `${nodes.length} nodes` : nodes.join(", ");
}
