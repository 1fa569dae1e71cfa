/** Properties of every plan. */

import { expect } from "vitest";
import { bruteForce, type Case, connectedPairs, costOf, stepsOf, wantsApart } from "./plan.fixture.ts";
import { plan } from "./plan.ts";

/** A plan does exactly what was asked for, uses only available cutters, and can be healed completely. */
export function checkPlan({ bench, wish }: Case): void {
  const planned = plan(wish, bench);
  if (planned.kind === "impossible") {
    expect(planned.why).not.toEqual([]);
    return;
  }
  const { cables, pairs } = stepsOf(planned.steps);
  expect(costOf(bench, cables, pairs)).not.toBeNull();
  const after = connectedPairs(bench, new Set(cables));
  const expected = [...connectedPairs(bench, new Set())].filter((pair) => !wantsApart(wish, pair));
  expect([...after].filter((pair) => !pairs.includes(pair))).toEqual(expected);
  const connected = planned.connections.flatMap(({ receiver, senders }) =>
    senders.map((sender) => `${sender}>${receiver}`),
  );
  expect(connected).toEqual(expected);
}

/** The plan has the minimal cost of all sets of cables. If no set works, there is no plan. */
export function compareWithBruteForce({ bench, wish }: Case): void {
  const planned = plan(wish, bench);
  const { cables, pairs } = planned.kind === "possible" ? stepsOf(planned.steps) : { cables: [], pairs: [] };
  const cost = planned.kind === "possible" ? costOf(bench, cables, pairs) : null;
  expect(cost).toEqual(bruteForce({ bench, wish }));
}
