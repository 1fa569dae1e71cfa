/** Solves a wish: finds the cables to cut and the pairs of boards to separate by brokers. */

import { type Bench, controllerNode, type NodeName, reachability } from "../../../hardware/bench.ts";
import { type Demand, demandOf, type Wish } from "./demand.ts";
import { brokerCutter, type Cuttable, meansOf, type NotCuttable } from "./means.ts";
import { type Pair, searchLeast } from "./search.ts";
import { wiringOf } from "./wiring.ts";

/** A solution by names, in the order of the bench. */
export type Solution = {
  readonly cables: readonly string[];
  readonly pairs: readonly { readonly from: NodeName; readonly to: NodeName }[];
  /** Whether no cheaper solution exists; `false` if the search reached its limit. */
  readonly isLeast: boolean;
};

/** Which means the search may use. */
export type Allowed = "physical" | "all";

/**
 * Finds the cheapest solution; `null` if there is none, `"unknown"` if the search reached its limit.
 *
 * Solutions without software rules come first. Among several, prefers fewer cables pulled by hand, then fewer
 * software rules, withheld pairs and cables, and finally cables that are listed earlier.
 */
export function solve(wish: Wish, bench: Bench): Solution | null | "unknown" {
  if (wish.kind === "cut")
    return obstaclesTo(wish.cables, bench).length === 0 ? { cables: wish.cables, pairs: [], isLeast: true } : null;
  const demand = demandOf(wish, bench);
  const physical = solveWith(demand, bench, "physical");
  if (physical !== null && physical !== "unknown") return physical;
  const soft = solveWith(demand, bench, "all");
  if (soft === null || soft === "unknown") return physical ?? soft;
  return { ...soft, isLeast: soft.isLeast && physical === null };
}

/** Solves a demand with the allowed means. */
export function solveWith(demand: Demand, bench: Bench, allowed: Allowed): Solution | null | "unknown" {
  const wiring = wiringOf(bench);
  const means = bench.cables.map((cable) => meansOf(bench, cable));
  const costs = costsFor(bench.cables.length, bench.boards.length);
  const costOf = (cable: number): number => {
    const able = means[cable];
    if (able === undefined || able.means === null) return Number.POSITIVE_INFINITY;
    if (able.means === "soft" && allowed === "physical") return Number.POSITIVE_INFINITY;
    return costs[able.means] + costs.cable + cable;
  };
  const found = searchLeast({
    ...demand,
    wiring,
    bundleCosts: wiring.bundles.map(({ cables }) => cables.reduce((sum, cable) => sum + costOf(cable), 0)),
    healedOver: wiring.bundles.map(({ cables }) =>
      cables.flatMap((cable) => healedOver(means[cable]).map(wiring.numberOf)),
    ),
    pairCost: allowed === "all" && brokerCutter(bench) !== null ? costs.pair : Number.POSITIVE_INFINITY,
  });
  if (found === null || found === "unknown") return found;
  const cables = new Set(found.cut.flatMap((bundle) => wiring.bundles[bundle]?.cables ?? []));
  return {
    cables: bench.cables.filter((_, cable) => cables.has(cable)).map(({ name }) => name),
    pairs: found.withheld.map((pair) => namesOf(pair, bench)),
    isLeast: found.isProved,
  };
}

/** Why these cables cannot all be cut: those without a cutter, and those that could not be healed. */
export function obstaclesTo(
  names: readonly string[],
  bench: Bench,
): readonly { readonly cable: string; readonly why: string }[] {
  const { reaches } = reachability(bench, { cutCables: new Set(names) });
  return bench.cables
    .filter(({ name }) => names.includes(name))
    .flatMap((cable) => {
      const means = meansOf(bench, cable);
      if (means.means === null) return [{ cable: cable.name, why: means.why }];
      return healedOver(means)
        .filter((node) => !reaches(controllerNode, node))
        .map((node) => ({
          cable: cable.name,
          why: `can only be healed through ${node}, which the controller would not reach`,
        }));
    });
}

/** The names of a pair. */
export function namesOf({ receiver, sender }: Pair, bench: Bench) {
  return { from: bench.boards[sender]?.name ?? "", to: bench.boards[receiver]?.name ?? "" };
}

function healedOver(means: Cuttable | NotCuttable | undefined): readonly NodeName[] {
  return means === undefined || means.means === null || means.healedOver === null ? [] : [means.healedOver];
}

/**
 * Encodes the criteria as digits of one number, so that sums compare digit by digit: people, software rules, pairs,
 * cables, positions in the bench's list. With 256 cables and 32 boards the largest sum is 2.7e15, below 2^53.
 */
function costsFor(cableCount: number, boardCount: number) {
  const pairCount = boardCount * (boardCount - 1);
  const cable = (cableCount * (cableCount - 1)) / 2 + 1;
  const pairDigit = cable * (cableCount + 1);
  const soft = pairDigit * (pairCount + 1);
  const hand = soft * (cableCount + pairCount + 1);
  return { cable, soft, hand, physical: 0, pair: soft + pairDigit };
}
