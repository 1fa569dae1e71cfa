import * as fc from "fast-check";
import { expect, inject, it } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { Budget, checkLimits } from "../linearizability/budget.ts";
import { timeCalls } from "./calls.ts";
import { checkModel } from "./check-model.ts";
import { GuardedModel } from "./guarded-model.ts";
import { Orders, reachOf } from "./orders.ts";
import { breadthFirst, depthFirst } from "./searches.ts";

const times = (length, make) => Array.from({ length }, make);

/** A random table of steps, each with up to three outcomes or none, and calls that mostly follow it. */
function randomCase(seed) {
  const random = createRandom(seed);
  const below = (bound) => random.between(0, bound);
  const [states, inputs, parts, spread, unknown] = [2 + below(4), 1 + below(4), 1 + below(2), 1 + below(9), below(5)];
  const outcomes = () => times(random.pick([0, 1, 1, 1, 1, 2, 3]), () => ({ state: below(states), output: below(3) }));
  const table = times(states, () => times(inputs, outcomes));
  const model = { initial: 0, step: (state, { f }) => table[state][f], partition: ({ part }) => part };
  const real = [0, 0];
  const calls = times(2 + below(9), (_, index) => {
    const input = { f: below(inputs), part: below(parts) };
    const possible = model.step(real[input.part], input);
    const span = { start: 2 * index - below(spread), end: 2 * index + below(spread) };
    if (possible.length === 0) return { input, ...span, outcome: random.pick(["fail", "info"]) };
    const { state, output } = random.pick(possible);
    real[input.part] = state;
    if (random.chance(unknown, 8)) return { input, start: span.start - below(8), outcome: "info" };
    return { input, ...span, outcome: "ok", output: random.chance(1, 4) ? below(3) : output };
  });
  return { model, calls, seed };
}

/** The same calls, made by up to three processes with a clock that seldom ticks. `turn` is their true order. */
function withCoarseClock(calls, seed) {
  const random = createRandom(seed);
  const clocks = times(random.between(1, 4), () => 0);
  return calls.map((call, turn) => {
    const process = random.between(0, clocks.length);
    const start = clocks[process] + random.pick([0, 0, 0, 1]);
    const hasEnd = call.outcome === "ok" || random.chance(1, 2);
    clocks[process] = start + (hasEnd ? random.pick([0, 0, 1]) : 0);
    return { ...call, process, turn, start, end: hasEnd ? clocks[process] : null };
  });
}

/** Tries every order of every subset, without parts. Returns the time of the first answer that none gets past. */
function bruteForce(model, calls, states = [0, 0], isFixed = false) {
  const due = Math.min(...calls.map(({ outcome, end }) => (outcome === "ok" ? end : Infinity)));
  let reach = due;
  for (const call of isFixed ? calls.slice(0, 1) : calls) {
    if (call.outcome === "fail" || call.start > due) continue;
    if (calls.some(({ process, turn, outcome }) => process === call.process && turn < call.turn && outcome === "ok"))
      continue;
    const rest = calls.filter((other) => other !== call);
    for (const { state, output } of model.step(states[call.input.part], call.input)) {
      if (reach === Infinity || (call.outcome === "ok" && output !== call.output)) continue;
      reach = Math.max(reach, bruteForce(model, rest, states.with(call.input.part, state), isFixed));
    }
  }
  return reach;
}

async function forRandomCases(check) {
  const numRuns = inject("isThorough") ? 50_000 : 2_000;
  const verdicts = (await fc.sample(fc.noBias(fc.nat()), { numRuns })).map((seed) =>
    check(randomCase(seed), `seed ${seed}`),
  );
  for (const wanted of [true, false])
    expect(verdicts.filter((each) => each === wanted).length).toBeGreaterThan(numRuns / 8);
}

it("given random models and calls, then the verdict is that of brute force, and a valid order works as it stands", async () => {
  await forRandomCases(({ model, calls }, name) => {
    const { verdict, order } = checkModel(model, calls, { nowMs: () => 0 });
    const answered = calls.filter(({ outcome }) => outcome === "ok");
    const isValid = bruteForce(model, calls) === Infinity;
    expect(verdict, name).toBe(answered.length === 0 ? "unknown" : isValid ? "valid" : "invalid");
    if (isValid) {
      const missing = answered.filter((call) => !order.includes(call));
      expect([missing, bruteForce(model, order, [0, 0], true)], name).toEqual([[], Infinity]);
    }
    return isValid;
  });
});

it("given equal times and unknown outcomes, then the verdict is that of brute force, or valid with a caveat", async () => {
  await forRandomCases(({ model, calls: precise, seed }, name) => {
    const calls = withCoarseClock(precise, seed + 1);
    const { verdict, reason } = checkModel(model, calls, { nowMs: () => 0 });
    const binding = reason.includes("Use a finer clock") ? calls.map((call) => ({ ...call, turn: 0 })) : calls;
    const isValid = bruteForce(model, binding) === Infinity;
    const hasAnswer = calls.some(({ outcome }) => outcome === "ok");
    expect(verdict, name).toBe(hasAnswer ? (isValid ? "valid" : "invalid") : "unknown");
    return isValid;
  });
});

it.each([
  ["breadth first", breadthFirst],
  ["eager", (orders, budget) => depthFirst(orders, budget, "eager")],
  ["lazy", (orders, budget) => depthFirst(orders, budget, "lazy")],
])("given the search %s alone, then it ends at the same answer as brute force", async (strategy, start) => {
  await forRandomCases(({ model, calls: all }, name) => {
    const calls = all.filter(({ input }) => input.part === 0);
    const budget = new Budget(checkLimits, null);
    const orders = new Orders(new GuardedModel(model), timeCalls(calls).timed, budget);
    const search = start(orders, budget);
    let next = search.next();
    while (!next.done) next = search.next();
    const reach = calls[orders.farthest.open[0]?.index]?.end ?? Infinity;
    if (strategy === "lazy" && !next.value) expect(reach, name).toBeLessThanOrEqual(bruteForce(model, calls));
    else expect([next.value, reach], name).toEqual([true, bruteForce(model, calls)]);
    return reachOf(orders.farthest) === Infinity;
  });
});
