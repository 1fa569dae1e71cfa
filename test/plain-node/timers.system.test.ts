/** Generated programs use timers and clocks under plain Node and in the simulator. */

import * as fc from "fast-check";
import { test } from "vitest";
import { batchesOf, createComparison } from "./batch.fixture.ts";

const { expectSame } = createComparison("timers");

/** Each row has the spellings of one delay. */
const delays = [
  ["1", "0", "-1", "1.9", "undefined", "NaN"],
  ["2", "2.5"],
  ["3", "3.01"],
] as const;

const handle = fc.nat(3);

/** The statements of a callback. `starts` are the ways in which they may start further callbacks. */
function statements(starts: fc.Arbitrary<string>, changes: readonly string[]): fc.Arbitrary<string> {
  const change = fc.tuple(fc.constantFrom(...changes), handle).map(([name, at]) => `lane.${name}(${at});`);
  const soon = fc.constantFrom("nextTick(", "microtask(", "promise(");
  const atDepth = (depth: number): fc.Arbitrary<string> => {
    if (depth === 0) return fc.array(change, { maxLength: 1 }).map((all) => all.join(" "));
    const start = fc
      .tuple(fc.oneof(starts, starts, soon), atDepth(depth - 1))
      .map(([call, body]) => `lane.${call}() => { ${body} });`);
    return fc.array(fc.oneof(start, start, change), { maxLength: depth + 1 }).map((all) => all.join(" "));
  };
  return atDepth(3);
}

/** Node runs timers of equal delay in the order of their start, however busy the machine is. */
function timerLane(spellings: readonly string[]): fc.Arbitrary<string> {
  const [delay] = spellings;
  const starts = fc.oneof(
    fc
      .tuple(fc.constantFrom("timeout", "timeout", "interval"), fc.constantFrom(...spellings))
      .map(([name, spelling]) => `${name}(${spelling}, `),
    fc.constantFrom("wait", "schedulerWait", "ticks", "signal").map((name) => `${name}(${delay}, `),
  );
  const changes = ["clear", "clearById", "close", "refresh", "refresh", "unref", "inspect"];
  return statements(starts, changes).map((body) => `library.timerLane(${delay}, (lane) => { ${body} })`);
}

const immediateLane = statements(fc.constant("immediate("), ["clear", "inspect"]).map(
  (body) => `library.immediateLane((lane) => { ${body} })`,
);

/** The lanes race with each other, so each has a record of its own. */
const orders = fc
  .tuple(...delays.map(timerLane), immediateLane)
  .chain((lanes) => fc.subarray(lanes, { minLength: 1, maxLength: 2 }))
  .map((lanes) => `return Promise.all([\n${lanes.join(",\n")},\n]);`);

const wait = fc
  .tuple(
    fc.constantFrom("timeout", "interval", "refreshed", "promise", "signal", "block", "spin"),
    fc.integer({ min: 1, max: 12 }),
  )
  .map(([way, delayMs]) => `await library.measure("${way}", ${delayMs})`);

const race = fc
  .tuple(fc.constantFrom("file", "socket"), fc.boolean())
  .map(([source, blocks]) => `await library.firstAfter("${source}", { blocks: ${blocks} })`);

/** Durations vary, so the results only state which guarantees hold. */
const guarantees = fc
  .array(fc.array(fc.oneof(wait, wait, race), { minLength: 1, maxLength: 2 }), { minLength: 1, maxLength: 3 })
  .map((tasks) => `return Promise.all([\n${tasks.map((steps) => `(async () => [${steps}])(),\n`).join("")}]);`);

test("timers, immediates, ticks and promises run in the same order", async () =>
  expectSame(await batchesOf(orders, { quick: 200, thorough: 2_000 })));

test("no wait ends early on any clock, and after I/O an immediate precedes a timer", async () =>
  expectSame(await batchesOf(guarantees, { quick: 40, thorough: 500 })));
