import { expect, inject, it } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { Budget, checkLimits } from "../linearizability/budget.ts";
import { timeCalls } from "./calls.ts";
import { checkModel } from "./check-model.ts";
import { changing, growing, growthOf, historyOf } from "./growing.fixture.ts";
import { searchByGrowth } from "./growth.ts";
import { GuardedModel } from "./guarded-model.ts";
import { Orders } from "./orders.ts";
import { breadthFirst } from "./searches.ts";

/** Counted work is the same on every machine. These steps take a few seconds at most. */
const check = (model, calls) => checkModel(model, calls, { nowMs: () => 0, limits: { configurationsMax: 150_000 } });
const declaration = (where) => where && { where, isRead: ({ type }) => type === "read" };
const declared = (name) => ({ ...growing[name].model, grows: declaration(growthOf[name]) });
const shape = { calls: 200, unanswered: 40, seed: 2 };

it.each(Object.entries({ ...growing, ...changing }))("a correct %s with 40 unanswered calls is valid", (_, subject) => {
  const { verdict, statistics } = check(subject.model, historyOf(subject, shape));
  expect(statistics.info).toBeGreaterThanOrEqual(40);
  expect(verdict).toBe("valid");
});

it.each(Object.keys(growing))("a correct %s that declares its growth is valid", (name) => {
  expect(check(declared(name), historyOf(growing[name], shape)).verdict).toBe("valid");
});

it.each(["list", "list, newest first", "string", "sorted set", "Set"])(
  "a %s that loses one element is invalid",
  (name) => {
    const { verdict, reason, diagram } = check(declared(name), historyOf(growing[name], { ...shape, lostAfter: 0.8 }));
    expect(verdict).toBe("invalid");
    expect(reason).toContain("The model declares that its state only grows");
    expect(diagram).toMatch(/✗ +call 1[6-9]\d +read/);
  },
);

it.each(["list", "list, newest first", "Set"])("a %s that is read only in the end gets either verdict", (name) => {
  const model = declared(name);
  const request = (_, item) => (item < 197 ? { type: "add", item } : { type: "read" });
  const verdictOf = (lostAfter) => check(model, historyOf({ model, request }, { ...shape, lostAfter })).verdict;
  expect([verdictOf(1), verdictOf(0.8)]).toEqual(["valid", "invalid"]);
});

it("a list whose last read swaps two elements is invalid", () => {
  const calls = historyOf(growing.list, shape);
  const read = calls.findLast(({ output }) => output !== undefined);
  read.output = read.output.with(40, read.output[41]).with(41, read.output[40]);
  expect(check(declared("list"), calls).verdict).toBe("invalid");
});

it("without the declaration, a lost element gives no verdict, and the advice names it", () => {
  const { verdict, reason } = check(growing.list.model, historyOf(growing.list, { ...shape, lostAfter: 0.8 }));
  expect([verdict, reason]).toEqual(["unknown", expect.stringContaining('grows: { where: "at the end"')]);
});

it.each([true, "at the end", { where: "at the end" }, declaration("last")])(
  "the declaration %j is refused",
  (grows) => {
    expect(() => check({ ...growing.list.model, grows }, [])).toThrow('isRead, and as where one of "at the end"');
  },
);

it("a list that seems to grow, but replaces its last element in one order, is not invalid", () => {
  const step = (items, { type, item, replaces }) =>
    type === "add"
      ? { state: append(items.at(-1) === replaces ? items.slice(0, -1) : items, item) }
      : { state: items, output: items };
  const add = (item, start, end, replaces = -1) => ({ input: { type: "add", item, replaces }, start, end });
  const calls = [
    add(1, 0, 10),
    add(2, 1, 11),
    add(3, 2, 12, 1),
    { input: { type: "read" }, output: [2, 3], start: 13, end: 14 },
  ];
  expect(check({ initial: [], step }, calls).verdict).toBe("valid");
  expect(claimsNoOrder({ initial: [], step }, calls)).toBe(false);
});

const sorted = (items) => items.toSorted((one, other) => one - other);
const append = (items, item) => [...items, item];

it.each(["unordered", "anywhere"])("a list that grows %s may accept a read in any order", (where) => {
  const step = (items, { type, item }, seen) =>
    type === "add"
      ? { state: append(items, item) }
      : { state: items, output: seen && String(sorted(seen)) === String(sorted(items)) ? seen : items };
  const model = { initial: [], step, grows: declaration(where) };
  const calls = [
    { input: { type: "add", item: 1 }, start: 0, end: 1 },
    ...[2, 3, 4].map((item) => ({ input: { type: "add", item }, start: item })),
    { input: { type: "read" }, output: [3, 1], start: 5, end: 6 },
  ];
  expect(check(model, calls).verdict).toBe("valid");
  expect(claimsNoOrder(model, calls)).toBe(false);
});

it("a model that copies only the answer to an addition may still declare its growth", () => {
  const step = (items, { type, item }, seen) =>
    type === "add" ? { state: append(items, item), output: seen } : { state: items, output: items };
  const calls = [
    { input: { type: "add", item: 1 }, output: "a random id", start: 0, end: 1 },
    { input: { type: "read" }, output: [], start: 2, end: 3 },
  ];
  expect(claimsNoOrder({ initial: [], step, grows: declaration("at the end") }, calls)).toBe(true);
});

it.each(["at the end", "unordered"])(
  "a list that grows %s may copy a part of each element from the answer",
  (where) => {
    const step = (items, { type, item }, seen) =>
      type === "add"
        ? { state: append(items, item) }
        : { state: items, output: items.map((each, at) => ({ item: each, time: seen?.[at]?.time })) };
    const callsWith = (second) => [
      { input: { type: "add", item: 1 }, start: 0, end: 1 },
      { input: { type: "add", item: 2 }, start: 2 },
      { input: { type: "read" }, output: [1, second].map((item) => ({ item, time: 10 * item })), start: 3, end: 4 },
    ];
    const model = { initial: [], step, grows: declaration(where) };
    expect([claimsNoOrder(model, callsWith(2)), claimsNoOrder(model, callsWith(3))]).toEqual([false, true]);
  },
);

it("a conditional write that changes nothing in most states is not taken for a read", () => {
  const step = (items, { type, item, match }) => {
    if (type === "read") return { state: items, output: items };
    const isAllowed = match === undefined || match === items.join();
    return { state: isAllowed ? append(items, item) : items, output: isAllowed };
  };
  const calls = [
    ...Array.from({ length: 9 }, (_, item) => ({ input: { type: "add", item }, start: item })),
    { input: { type: "add", item: 99, match: "7,2,8,0,5" }, output: true, start: 20, end: 21 },
    { input: { type: "read" }, output: [7, 2, 8, 0, 5, 99], start: 22, end: 23 },
  ];
  expect(check({ initial: [], step, grows: declaration("at the end") }, calls).verdict).toBe("valid");
});

it("a declaration that the longest order refutes proves nothing", () => {
  // A read may always return an empty list, so its answers do not only grow.
  const step = (items, { type, item }, seen) =>
    type === "add" ? { state: append(items, item) } : { state: items, output: seen?.length === 0 ? seen : items };
  const read = (output, start) => ({ input: { type: "read" }, output, start, end: start + 1 });
  const calls = [
    { input: { type: "add", item: 1 }, start: 0, end: 1 },
    { input: { type: "add", item: 2 }, start: 2 },
    read([], 3),
    read([1, 2], 5),
  ];
  const model = { initial: [], step, grows: declaration("at the end") };
  expect([claimsNoOrder(model, calls), hasNoOrder(model, calls)]).toEqual([false, false]);
});

const appendIfLength = (items, item) => (items.length === item % 4 ? append(items, item) : items);
const appendIfLast = (items, item) => (items.at(-1) % 2 === item % 2 ? append(items, 7) : items);
const addIfAbsent = (items, item) => (items.includes(item) ? items : append(items, item));

/** Each has the calls that change its state, and what a read shows. Those without `grows` often look as if they only grew. */
const small = {
  list: { initial: [], changes: [append], grows: "at the end" },
  "list with silent conditions": { initial: [], changes: [append, appendIfLength, appendIfLast], grows: "at the end" },
  "list with answered conditions": {
    initial: [],
    changes: [append, appendIfLength, appendIfLast],
    answersChanges: true,
    grows: "at the end",
  },
  "set with conditions": { initial: [], changes: [addIfAbsent, appendIfLength], show: sorted, grows: "anywhere" },
  "set that answers whether it grew": {
    initial: [],
    changes: [addIfAbsent],
    show: sorted,
    answersChanges: true,
    grows: "unordered",
  },
  "list, declared loosely": { initial: [], changes: [append], grows: "anywhere" },
  "sorted list": { initial: [], changes: [append], show: sorted, grows: "unordered" },
  "length of a list": { initial: [], changes: [append], show: ({ length }) => length, grows: "unordered" },
  "end of a list": { initial: [], changes: [append], show: (items) => items.slice(-2) },
  "bounded list": { initial: [], changes: [(items, item) => append(items, item).slice(-3)] },
  "list with removals": {
    initial: [],
    changes: [append, append, (items, item) => items.filter((each) => each !== item)],
  },
  stack: { initial: [], changes: [append, append, (items) => items.slice(0, -1)] },
  set: { initial: [], changes: [(items, item) => [...new Set(append(items, item))]], show: sorted, grows: "unordered" },
  "sum and product": { initial: 1, changes: [(sum, item) => sum + item, (product) => 2 * product], grows: "anywhere" },
  register: { initial: 0, changes: [(_, item) => item] },
  maximum: { initial: 0, changes: [Math.max], grows: "unordered" },
  counter: { initial: 0, changes: [(sum, item) => sum + item], grows: "unordered" },
  "counter that wraps": { initial: 0, changes: [(sum, item) => (sum + item) % 12] },
  "counter with decrements": { initial: 0, changes: [(sum, item) => sum + item, (sum) => Math.max(0, sum - 1)] },
};

function smallCase({ initial, changes, grows, answersChanges = false, show = (state) => state }, seed) {
  const step = (state, { type, item }) => {
    if (type === "read") return { state, output: show(state) };
    const next = changes[item % changes.length](state, item >> 1);
    return { state: next, output: answersChanges ? next !== state : undefined };
  };
  const request = (random) => (random.chance(2, 3) ? { type: "add", item: random.between(2, 12) } : { type: "read" });
  const model = { initial, step, grows: declaration(grows) };
  const lostAfter = createRandom(seed).pick([0, 0.4, 1]);
  return { model, calls: historyOf({ model, request }, { calls: 8, unanswered: 3, seed, lostAfter }) };
}

/** Stops at the first dead end, as a search that has not found the order yet would. */
function claimsNoOrder(model, calls) {
  const [guarded, budget] = [new GuardedModel(model), new Budget(checkLimits, null)];
  const orders = new Orders(guarded, timeCalls(calls).timed, budget);
  orders.extendFarthest();
  const attempt = searchByGrowth(guarded, orders, budget);
  let next = attempt.next();
  while (!next.done) next = attempt.next();
  return next.value === "outgrown";
}

/** Tries all orders. The whole checker is no reference, because it may itself conclude from growth. */
function hasNoOrder(model, calls) {
  const budget = new Budget(checkLimits, null);
  const orders = new Orders(new GuardedModel(model), timeCalls(calls).timed, budget);
  const attempt = breadthFirst(orders, budget);
  let next = attempt.next();
  while (!next.done) next = attempt.next();
  return next.value && orders.farthest.open.length > 0;
}

it("the argument from growth never contradicts the exhaustive search", () => {
  const seeds = inject("isThorough") ? 6_000 : 100;
  let claims = 0;
  for (const [name, subject] of Object.entries(small)) {
    for (let seed = 0; seed < seeds; seed += 1) {
      const { model, calls } = smallCase(subject, seed);
      if (!claimsNoOrder(model, calls)) continue;
      claims += 1;
      expect(hasNoOrder(model, calls), `${name}, seed ${seed}`).toBe(true);
    }
  }
  expect(claims).toBeGreaterThan(seeds);
});
