/** Translates a wish for a bench into the pairs of boards that must, or must not, communicate. */

import { type Bench, type NodeName, reachability } from "../../../hardware/bench.ts";
import type { Pair } from "./search.ts";

/** What a user wants a bench to do. */
export type Wish =
  /** Separates the groups from each other; within a group nothing changes. Each board is in one group. */
  | { readonly kind: "split"; readonly groups: readonly (readonly NodeName[])[] }
  /** Separates these boards from all others. */
  | { readonly kind: "isolate"; readonly boards: readonly NodeName[] }
  /** Blocks messages from boards of `from` to boards of `to`, and no others. */
  | { readonly kind: "one-way"; readonly from: readonly NodeName[]; readonly to: readonly NodeName[] }
  /** Cuts these cables, whatever the effect on the boards. */
  | { readonly kind: "cut"; readonly cables: readonly string[] };

/** A wish about which boards can communicate. */
export type Separation = Exclude<Wish, { readonly kind: "cut" }>;

/** The pairs to separate, and the pairs that must remain connected. Pairs that were never connected are in neither. */
export type Demand = { readonly apart: readonly Pair[]; readonly together: readonly Pair[] };

/** Determines the pairs for a separation. */
export function demandOf(wish: Separation, bench: Bench): Demand {
  const { receives } = reachability(bench);
  const isApart = separates(wish);
  const apart: Pair[] = [];
  const together: Pair[] = [];
  for (const [receiver, to] of bench.boards.entries()) {
    for (const [sender, from] of bench.boards.entries()) {
      if (receiver === sender || !receives(to.name, from.name)) continue;
      (isApart(from.name, to.name) ? apart : together).push({ receiver, sender });
    }
  }
  return { apart, together };
}

/** The groups of boards that a wish separates from each other. */
export function groupsOf(
  wish: Exclude<Separation, { kind: "one-way" }>,
  bench: Bench,
): readonly (readonly NodeName[])[] {
  if (wish.kind === "split") return wish.groups;
  return [wish.boards, bench.boards.map(({ name }) => name).filter((name) => !wish.boards.includes(name))];
}

function separates(wish: Separation): (from: NodeName, to: NodeName) => boolean {
  switch (wish.kind) {
    case "split": {
      const groupOf = new Map(wish.groups.flatMap((group, number) => group.map((board) => [board, number] as const)));
      return (from, to) => groupOf.get(from) !== groupOf.get(to);
    }
    case "isolate":
      return (from, to) => wish.boards.includes(from) !== wish.boards.includes(to);
    case "one-way":
      return (from, to) => wish.from.includes(from) && wish.to.includes(to);
    default:
      return wish satisfies never;
  }
}
