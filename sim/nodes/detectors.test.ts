import * as fc from "fast-check";
import { expect, test } from "vitest";
import { eventuallyPerfectDetector, heartbeatDetector, heartbeatMs } from "../../device/algorithms/detector/index.ts";
import type { Program } from "../../device/node/index.ts";
import { hostOf } from "./node-host.ts";
import { NodeWorld } from "./nodes.ts";
import { findSmallestFailure, type Judge, type SmallCase } from "./surprises.ts";

/** Pauses n2 for each of these times, and then crashes it. Returns how often n1 has suspected it while it lived. */
function mistakesOf(program: Program, pausesMs: readonly number[]): number {
  const world = new NodeWorld({ ids: ["n1", "n2"], seed: 1, start: hostOf(program) });
  const suspectsAfter = (ms: number): boolean => {
    world.runUntil(world.nowUs + ms * 1_000);
    return world.peek("n1", { type: "read" })?.["suspected"].includes("n2");
  };
  let mistakes = 0;
  for (const pauseMs of pausesMs) {
    expect(suspectsAfter(heartbeatMs)).toBe(false);
    world.pause("n2");
    if (suspectsAfter(pauseMs)) mistakes += 1;
    world.resume("n2");
  }
  world.crash("n2");
  expect(suspectsAfter(2_000)).toBe(true);
  return mistakes;
}

const detectors = Object.entries({ heartbeatDetector, eventuallyPerfectDetector });

test.each(detectors)("%s ends up suspecting exactly the dead", (_name, detector) => {
  const ids = ["n1", "n2", "n3"];
  const small: SmallCase = { ids, clients: [], surprises: ["late", "cut", "dies"], view: { type: "read" } };
  const judge: Judge = ({ views, dead }) => {
    const mistaken = ids.find((id) => !dead.has(id) && `${views.get(id)?.["suspected"]}` !== `${[...dead]}`);
    return mistaken === undefined ? null : `${mistaken} is mistaken.`;
  };
  const { runs, failure } = findSmallestFailure(detector(150), small, judge, 2);
  expect(failure).toBeNull();
  expect(runs).toBeGreaterThan(50);
});

test.each([150, 400, 900])("a timeout of %i ms fails at each longer pause, unless it grows", (timeoutMs) => {
  const pausesMs = Array.from({ length: 10 }, () => timeoutMs + 10);
  expect(mistakesOf(heartbeatDetector(timeoutMs), pausesMs)).toBe(10);
  expect(mistakesOf(eventuallyPerfectDetector(timeoutMs), pausesMs)).toBe(1);
});

test("pauses of up to a second mislead the eventually perfect detector at most at 150, 300 and 600 ms", async () => {
  const pauses = fc.array(fc.integer({ min: 1, max: 1_000 }), { minLength: 10 });
  await fc.assert(
    fc.property(pauses, (pausesMs) => mistakesOf(eventuallyPerfectDetector(150), pausesMs) <= 3),
    { numRuns: 20 },
  );
});
