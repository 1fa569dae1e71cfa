import { expect, test } from "vitest";
import { quantilesOf } from "../../base/quantiles.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { stableElements } from "./stable-latency.ts";

/** A call from `fromMs` to `toMs`; without `toMs`, its outcome is unknown. */
function call(fromMs: number, toMs: number | null, isFinal = false): Call {
  const times = { invokedAtUs: fromMs * 1_000, completedAtUs: toMs === null ? null : toMs * 1_000 };
  return {
    client: "c1",
    node: "n0",
    request: {},
    answer: {},
    outcome: toMs === null ? "info" : "ok",
    isFinal,
    ...times,
  };
}

const has = (...times: Parameters<typeof call>) => ({ elements: [7], call: call(...times) });
const lacks = (...times: Parameters<typeof call>) => ({ elements: [], call: call(...times) });

test.each([
  ["no read misses it", call(0, 10), [has(500, 501)], [0]],
  ["only a concurrent read misses it", call(0, 10), [lacks(5, 20), has(30, 31)], [0]],
  ["reads miss it, up to the start of the last", call(0, 10), [has(20, 21), lacks(110.9, 300), has(400, 401)], [100]],
  ["reads end in another order", call(0, 10), [lacks(60, 61), lacks(20, 90), has(70, 71)], [50]],
  ["a read returns it before it is acknowledged", call(0, 100), [has(10, 20), lacks(50, 51), has(200, 201)], [30]],
  ["it is never acknowledged", call(0, null), [lacks(5, 6), has(30, 40), lacks(60, 61), has(70, 71)], [20]],
  ["it is lost", call(0, 10), [has(20, 21), lacks(30, 31)], []],
  ["one final read misses it", call(0, 10), [lacks(30, 31, true), has(32, 33, true)], []],
  ["it is never read", call(50, 60), [lacks(0, 1)], []],
])("the stable latency of an element if %s", (_case, added, reads, latenciesMs) => {
  const stable = stableElements({ adds: [{ element: 7, call: added }], reads });
  expect(stable.map(({ latencyMs }) => latencyMs)).toEqual(latenciesMs);
});

test("a quantile is one of the values: the upper one of two in the middle", () => {
  expect(quantilesOf([100, 9, 20, 3])).toEqual({ min: 3, median: 20, p95: 100, p99: 100, max: 100 });
  expect(quantilesOf([])).toBeNull();
});
