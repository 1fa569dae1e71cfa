/** Separates boards on a bench: by the planner or, with only virtual cables, by cutting those between them. */

import { type Bench, cablesToSplit } from "../../hardware/bench.ts";
import type { Wish } from "./planner/demand.ts";
import type { OneWayCables, PlanAction } from "./planner/fault-actions.ts";

/** The separations that experiments can ask for. */
export type Separation = Extract<Wish, { readonly kind: "split" | "isolate" }> | OneWayCables;

/** Finds the actions on a bench with real cutters; `null` if there are none. */
export type Planner = (wish: Separation, bench: Bench) => readonly PlanAction[] | null;

/**
 * The actions for a separation. If the planner finds no exact solution, treats every cable as cuttable; racks refuse
 * such experiments before the run.
 */
export function separationActions(wish: Separation, bench: Bench, planner: Planner): readonly PlanAction[] {
  if (!isVirtual(bench)) {
    const planned = planner(wish, bench);
    if (planned !== null) return planned;
  }
  switch (wish.kind) {
    case "split":
      return cablesToSplit(bench, wish.groups).map(cutBothWays);
    case "isolate": {
      const others = bench.boards.map(({ name }) => name).filter((name) => !wish.boards.includes(name));
      return cablesToSplit(bench, [wish.boards, others]).map(cutBothWays);
    }
    case "one-way-cables":
      return wish.boards.flatMap((board) => oneWayCuts(bench, board, wish.loses));
    default:
      return wish satisfies never;
  }
}

function isVirtual({ cutters }: Bench): boolean {
  return cutters.every(({ driver }) => driver === "virtual");
}

function cutBothWays(cable: string): PlanAction {
  return { kind: "cut", cable, direction: "both" };
}

/** Outgoing messages enter a cable at the board's own end, incoming ones at the other. */
function oneWayCuts(bench: Bench, board: string, loses: "incoming" | "outgoing"): readonly PlanAction[] {
  return bench.cables
    .filter((cable) => cable.ends.some((end) => end.node === board))
    .map(({ name: cable, ends }) => {
      const isFirst = ends[0].node === board;
      const direction = isFirst === (loses === "outgoing") ? "fromFirstEnd" : "fromSecondEnd";
      return { kind: "cut", cable, direction };
    });
}
