/** The actions with which a bench separates boards for an experiment. */

import type { Bench, Cable, NodeName } from "../../../hardware/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { Wish } from "./demand.ts";
import { meansOf } from "./means.ts";
import { type Solution, solve } from "./solve.ts";

/** The actions of plans, which every kind of bench supports. */
export type PlanAction =
  | Extract<BenchAction, { readonly kind: "cut" }>
  | { readonly kind: "withhold"; readonly from: NodeName; readonly to: NodeName };

/** Cuts one direction of boards' cables. `loses` is relative to the board. */
export type OneWayCables = {
  readonly kind: "one-way-cables";
  readonly boards: readonly NodeName[];
  readonly loses: "incoming" | "outgoing";
};

/** The actions for a fault of an experiment, on a bench with real cutters; `null` if none are found. */
export function faultActions(wish: Wish | OneWayCables, bench: Bench): readonly PlanAction[] | null {
  if (wish.kind === "one-way-cables") {
    const cables = bench.cables.filter(({ ends }) => ends.some(({ node }) => wish.boards.includes(node)));
    const isAble = cables.every((cable) => {
      const means = meansOf(bench, cable);
      return means.means !== null && means.cutsOneWay;
    });
    if (isAble) return cables.map((cable) => oneWayCut(cable, wish));
  }
  const solution = solve(pairwise(wish, bench), bench);
  return solution === null || solution === "unknown" ? null : actionsOf(solution, bench);
}

/** If not all cables of some boards can be cut one way, the boards are separated pair by pair. */
export function pairwise(wish: Wish | OneWayCables, { boards }: Bench): Wish {
  if (wish.kind !== "one-way-cables") return wish;
  const all = boards.map(({ name }) => name);
  const [from, to] = wish.loses === "outgoing" ? [wish.boards, all] : [all, wish.boards];
  return { kind: "one-way", from, to };
}

/** Cables in the order of the bench, then withheld pairs. */
export function actionsOf({ cables, pairs }: Solution, bench: Bench): readonly PlanAction[] {
  const inOrder = bench.cables.map(({ name }) => name).filter((name) => cables.includes(name));
  return [
    ...inOrder.map((cable) => ({ kind: "cut", cable, direction: "both" }) as const),
    ...pairs.map((pair) => ({ kind: "withhold", ...pair }) as const),
  ];
}

/** Outgoing messages enter a cable at the board's own end, incoming ones at the other. */
function oneWayCut({ name, ends }: Cable, { boards, loses }: OneWayCables): PlanAction {
  const isBoard = ends.map(({ node }) => boards.includes(node));
  // Between two of the boards, one's outgoing messages are the other's incoming ones, so both directions are lost.
  if (isBoard.every(Boolean)) return { kind: "cut", cable: name, direction: "both" };
  const direction = (isBoard[0] === true) === (loses === "outgoing") ? "fromFirstEnd" : "fromSecondEnd";
  return { kind: "cut", cable: name, direction };
}
