import * as fc from "fast-check";
import { expect, inject, it } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { assertLinearizable, checkModel } from "../own-model/check-model.ts";
import { fifoQueue } from "./model.ts";

const enqueue = (value, start, end, more = {}) => ({ input: { f: "enqueue", value }, start, end, ...more });
const dequeue = (output, start, end) => ({ input: { f: "dequeue" }, output, start, end });
const noSearch = { limits: { configurationsMax: 0 } };

/** Calls to a correct queue, with many equal times. Some fail, and some get no answer, with or without an effect. */
function correctCalls(random, { length, spread, unknownPercent, values = Infinity, enqueuePercent = 50 }) {
  const queue: unknown[] = [];
  return Array.from({ length }, (_, at) => {
    const input = random.chance(enqueuePercent, 100) ? { f: "enqueue", value: at % values } : { f: "dequeue" };
    const reach = () => random.between(0, random.pick([1, spread, 2 * spread]));
    const call = { input, start: at - reach(), end: at + reach() };
    if (random.chance(unknownPercent, 200)) return { ...call, outcome: random.pick(["fail", "info"]) };
    const output = input.f === "enqueue" ? queue.push(input.value) : queue.shift();
    return random.chance(unknownPercent, 100) ? { ...call, outcome: "info" } : { ...call, outcome: "ok", output };
  });
}

/** A few calls, of which up to three are moved in time or get another output. */
function randomCalls(seed, values) {
  const random = createRandom(seed);
  const length = random.between(3, 12);
  const unknownPercent = random.pick([0, 15, 35]);
  const calls = correctCalls(random, { length, values, unknownPercent, spread: random.between(1, 4) });
  for (let changes = random.between(1, 4); changes > 0; changes -= 1) {
    const { start, end, output } = random.pick(calls);
    Object.assign(random.pick(calls), random.pick([{ start, end }, { start, end }, { output }, { output: null }]));
  }
  return calls;
}

/** Tries every order of every subset, or with `isFixed` only the given order. */
function bruteForce(calls, isFixed = false, queue = []) {
  const due = Math.min(...calls.map(({ outcome, end }) => (outcome === "ok" ? end : Infinity)));
  if (due === Infinity) return true;
  return (isFixed ? calls.slice(0, 1) : calls).some((call) => {
    if (call.outcome === "fail" || call.start > due) return false;
    const rest = calls.filter((other) => other !== call);
    if (call.input.f === "enqueue") return bruteForce(rest, isFixed, [...queue, call.input.value]);
    const isRight = call.outcome === "info" || (call.output ?? null) === (queue[0] ?? null);
    return isRight && bruteForce(rest, isFixed, queue.slice(1));
  });
}

it.each([
  ["distinct", Infinity, 3_000, noSearch],
  ["repeated", 3, 500, {}],
])(
  "given random calls with %s values, then the verdict is that of brute force",
  async (_, values, quickRuns, options) => {
    const runs = quickRuns * (inject("isThorough") ? 30 : 1);
    const verdicts = (await fc.sample(fc.noBias(fc.nat()), { numRuns: runs })).map((seed) => {
      const calls = randomCalls(seed, values);
      const answered = calls.filter(({ outcome }) => outcome === "ok");
      const { verdict, order, operations } = checkModel(fifoQueue, calls, options);
      expect(verdict, `seed ${seed}`).toBe(answered.length === 0 ? "unknown" : bruteForce(calls) ? "valid" : "invalid");
      if (verdict === "valid") {
        expect(answered.every((call) => order.includes(call)) && bruteForce(order, true), `seed ${seed}`).toBe(true);
      }
      if (verdict === "invalid" && values === Infinity) {
        // Unanswered dequeues are left to the reason, which counts them.
        const proof = operations.filter(({ input, outcome }) => input.f === "enqueue" || outcome === "ok");
        expect(bruteForce(proof), `the picture of seed ${seed}`).toBe(false);
      }
      return verdict;
    });
    for (const wanted of ["valid", "invalid"]) {
      expect(verdicts.filter((each) => each === wanted).length).toBeGreaterThan(runs / 8);
    }
  },
);

it.each([45, 70])(
  "given 10,000 calls of which %i in 100 enqueue, then both verdicts need no search",
  (enqueuePercent) => {
    const calls = correctCalls(createRandom(1), { length: 10_000, spread: 50, unknownPercent: 5, enqueuePercent });
    assertLinearizable({ ...fifoQueue }, calls, noSearch);
    const taken = calls.filter(({ input, output }) => input.f === "dequeue" && output !== undefined);
    Object.assign(taken[1_000], { start: 20_000, end: 20_001 });
    const { verdict, operations } = checkModel(fifoQueue, calls, noSearch);
    expect(verdict).toBe("invalid");
    expect(operations).toContain(taken[1_000]);
    expect(operations.length).toBeLessThanOrEqual(5);
  },
);

it.each([
  [[enqueue(1, 0, 1, { outcome: "fail" }), dequeue(1, 2, 3)], "returned 1, which was never enqueued, or only by"],
  [[dequeue(1, 0, 1), enqueue(1, 2)], "returned 1 before its enqueue started."],
  [[enqueue(1, 0, 1), dequeue(1, 2, 3), dequeue(1, 2, 4)], "call 3 returned 1, which was enqueued once but"],
  [[enqueue(1, 0, 1), enqueue(2, 2, 3), dequeue(2, 4, 5)], "returned 2, but 1 was enqueued earlier"],
  [
    [enqueue(1, 0, 1), dequeue(null, 2, 7), enqueue(2, 3, 4), dequeue(1, 5, 6), dequeue(2, 8, 9)],
    "must have held 1 or 2 at every moment",
  ],
  [
    [enqueue(1, 0, 1), enqueue(2, 2, 3), dequeue(undefined, 0), dequeue(null, 4, 5), dequeue(undefined, 6)],
    "No dequeue returned 2. At least 2 values were missing by then, and at most 1 dequeue with an unknown outcome",
  ],
])("given violation %#, then the assertion names it", (calls, words) => {
  expect(() => assertLinearizable(fifoQueue, calls)).toThrow(words);
});

it("given values that are falsy or objects, then they are compared by content", () => {
  const enqueues = [0, "", false, "null", { a: 1, b: 2 }].map((value, at) => enqueue(value, at, at));
  const dequeues = [0, "", false, "null", { b: 2, a: 1 }, null].map((value, at) => dequeue(value, 9 + at, 9 + at));
  assertLinearizable(fifoQueue, [...enqueues, ...dequeues], noSearch);
});

it("given a copy of the model with another start or step, then the copy decides", () => {
  assertLinearizable({ ...fifoQueue, initial: [7] }, [dequeue(7, 0, 1)]);
  assertLinearizable({ ...fifoQueue, step: (state) => ({ state, output: 7 }) }, [dequeue(7, 0, 1)]);
});

it("given repeated values and no verdict, then the reason asks for distinct ones", () => {
  const { verdict, reason } = checkModel(fifoQueue, [enqueue(1, 0, 1), enqueue(1, 2, 3), dequeue(1, 4, 5)], noSearch);
  expect([verdict, reason]).toEqual(["unknown", expect.stringContaining("Enqueue each value only once")]);
});

it.each([
  [{ f: "push", value: 1 }, '"f" must be "enqueue" or "dequeue"'],
  [{ f: "enqueue", item: 1 }, 'needs a "value"'],
])("given the input %j, then there is no verdict", (input, words) => {
  expect(() => checkModel(fifoQueue, [{ input, start: 0, end: 1 }])).toThrow(words);
});
