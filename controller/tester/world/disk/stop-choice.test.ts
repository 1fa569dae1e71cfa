import { expect, test } from "vitest";
import { createRandom } from "../../../../device/random.ts";
import { DrawnStops, type Opportunity, RecordedStops } from "./stop-choice.ts";

const write: Opportunity = { node: "n0", atUs: 0, after: "write", site: "write", phase: "work", isDirty: true };

/** The places among the opportunities that get a stop. A request succeeds after each. */
function stopsAmong(opportunities: readonly Opportunity[], kinds = ["crash"], seed = 1, mayStop = () => true) {
  let successes = 0;
  const choice = new DrawnStops(kinds, seed, createRandom(seed), { successes: () => successes, mayStop });
  return opportunities.flatMap((opportunity, at) => {
    successes = at;
    return choice.choose(opportunity) === null ? [] : at;
  });
}

test.each([1, 2, 3, 4])("with seed %i, a rare site is tried within two visits, and a frequent one seldom", (seed) => {
  const rare = { ...write, after: "truncate", site: "truncate" } as const;
  const stops = stopsAmong([...Array(900).fill(write), ...Array(5).fill(rare)], ["crash"], seed);
  expect(stops.filter((at) => at >= 900).length).toBeGreaterThan(0);
  expect(stops.length).toBeLessThan(11);
});

test("a write that can tear gets more power cuts than another", () => {
  const stopsOf = (canTear: boolean) => stopsAmong(Array(60).fill({ ...write, canTear }), ["power-cut"], 2).length;
  expect(stopsOf(false)).toBeLessThan(8);
  expect(stopsOf(true)).toBeGreaterThanOrEqual(8);
});

test("endless new sites get a limited number of stops", () => {
  const opportunities = Array.from({ length: 2_000 }, (_, at) => ({ ...write, site: String(at) }));
  expect(stopsAmong(opportunities)).toHaveLength(24);
});

test("no stop is spent where it could show nothing, or while no node may be down", () => {
  expect(stopsAmong(Array(50).fill({ ...write, after: "flush" }))).toEqual([]);
  expect(stopsAmong(Array(50).fill({ ...write, isDirty: false }), ["power-cut"])).toEqual([]);
  expect(stopsAmong(Array(50).fill(write), ["crash"], 1, () => false)).toEqual([]);
});

test("a recorded stop waits for its time, its node and its operation, and happens once", () => {
  const never = { at: "1ms", node: "n0", fault: "crash", after: "rename" } as const;
  const choice = new RecordedStops([never, { at: "5ms", node: "n0", fault: "power-cut", after: "write", skip: 1 }]);
  const due = { ...write, atUs: 6_000 };
  const kinds = [write, { ...due, node: "n1" }, due, due, due].map((each) => choice.choose(each)?.kind);
  expect(kinds).toEqual([undefined, undefined, undefined, "power-cut", undefined]);
  expect(choice.missed).toEqual([never]);
});

test("given a budget, then frequent sites leave a part of it to a rare one, and a run for replacements has only those", () => {
  const rename = { ...write, after: "rename", site: "rename" } as const;
  const opportunities = [...Array(900).fill(write), rename, rename];
  const stopsWith = (limits) => {
    let successes = 0;
    const conditions = { successes: () => successes, mayStop: () => true, ...limits };
    const choice = new DrawnStops(["crash"], 1, createRandom(1), conditions);
    return opportunities.flatMap((opportunity, at) => {
      successes = at;
      return choice.choose(opportunity) === null ? [] : opportunity.after;
    });
  };
  expect(stopsWith({ budget: 4 })).toEqual(["write", "write", "rename"]);
  expect(stopsWith({ budget: 0 })).toEqual([]);
  expect(stopsWith({ budget: 4, isForReplacements: true })).toEqual(["rename"]);
});
