import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { assertLinearizable, checkModel, HistoryError, ModelError } from "../index.ts";

const queue = {
  initial: [],
  step: (items, { f, item }) =>
    f === "push" ? { state: [...items, item] } : { state: items.slice(1), output: items[0] },
};
const push = (item, start, end) => ({ input: { f: "push", item }, start, end });
const pop = (output, start, end) => ({ input: { f: "pop" }, output, start, end });
const verdictOf = (model, calls, options) => checkModel(model, calls, { nowMs: () => 0, ...options }).verdict;
/** Valid only if the push that starts and ends later takes effect first. */
const overtaken = [push("a", 1, 3), push("b", 2, 4), pop("b", 5, 6)];

describe("the verdict", () => {
  it("given overlapping calls, then it has the order that explains them", () => {
    expect(assertLinearizable(queue, overtaken).order).toEqual([overtaken[1], overtaken[0], overtaken[2]]);
  });

  it("given a wrong answer, then the error draws where every order ends", () => {
    const calls = [
      push("a", 1, 3),
      push("b", 2, 4),
      push("c", 5),
      { ...pop("c", 6, 8), process: "c2" },
      pop(null, 7, 9),
    ];
    expect(() => assertLinearizable(queue, calls)).toThrowErrorMatchingInlineSnapshot(`
      [Error: INVALID  No order of the calls gets past the answer of call 4: pop → "c". In the orders that get this far, the model expects "a" or "b". That holds whatever became of 1 call with an unknown outcome. The wrong answer may also be that of an overlapping call. 1 call never returned: call 3 (push c).

      The end of the longest such order, and the calls that cannot follow it (✗):
      1  call 1      push a      state ["a"]      ├─────┤
      2  call 2      push b      state ["a","b"]     ├─────┤
      ✗  call 4, c2  pop → "c"   expected "a"                 ├─────┤
      ✗  call 5      pop → null  expected "a"                    ├─────┤]
    `);
  });

  it("given long answers and control characters, then the picture shows the difference as plain text", () => {
    const long = "x".repeat(200);
    const { diagram } = checkModel({ ...queue, describe: () => "\u001b[2J" }, [
      push(`${long}1`, 1, 2),
      pop(`${long}2`, 3, 4),
    ]);
    expect(diagram).toMatch(/\\u001b\[2J → …x+2" +expected …x+1"/);
  });

  it("given an unknown outcome, then it may take effect long after the client gave up, but only once", () => {
    const calls = [{ ...push("a", 1, 2), outcome: "info" }, pop(null, 3, 4), pop("a", 5, 6)];
    expect([verdictOf(queue, calls), verdictOf(queue, [...calls, pop("a", 7, 8)])]).toEqual(["valid", "invalid"]);
  });

  it("given equal times, then calls overlap unless they are of one process", () => {
    const calls = [pop(null, 2, 3), push("a", 1, 2)];
    expect(verdictOf(queue, calls)).toBe("valid");
    expect(
      verdictOf(
        queue,
        calls.map((call) => ({ ...call, process: 0 })),
      ),
    ).toBe("invalid");
  });

  it("given ids that the system chooses, then the model can judge the recorded one", () => {
    const ids = { initial: [], step: (used, _, id) => (used.includes(id) ? [] : { state: [...used, id], output: id }) };
    expect(verdictOf(ids, [pop(7, 1, 2), pop(3, 3, 4)])).toBe("valid");
    expect(checkModel(ids, [pop(7, 1, 2), pop(7, 3, 4)]).reason).toContain("the model does not allow this call");
  });

  it("given a model that rejects a call for lack of an answer, then the reason points to that call", () => {
    const ids = (allowsUnknown) => ({
      initial: 0,
      step: (size, { f }, seen, isUnknown) => {
        if (f === "pop") return { state: size, output: size };
        return seen || (allowsUnknown && isUnknown) ? { state: size + 1, output: seen } : [];
      },
    });
    expect(checkModel(ids(false), [push("a", 1), pop(1, 3, 4)]).reason).toContain("never let call 1 take effect");
    expect(verdictOf(ids(true), [push("a", 1), pop(1, 3, 4)])).toBe("valid");
    expect(verdictOf(ids(true), [push("a", 1, 2), pop(1, 3, 4)])).toBe("invalid");
  });

  it("given a Buffer and a Uint8Array with the same bytes as inputs, then they stay apart", () => {
    const model = { initial: "", step: (state, { item }) => (item ? { state: `${item}` } : { state, output: state }) };
    const calls = [push(Buffer.of(97), 1, 3), push(Uint8Array.of(97), 2, 4), pop("a", 5, 6)];
    expect(verdictOf(model, calls)).toBe("valid");
  });

  it("given the states 0 and -0, then they stay apart", () => {
    const model = { initial: 0, step: (state) => ({ state: -state, output: 1 / state > 0 }) };
    expect(verdictOf(model, [pop(true, 1, 2), pop(false, 3, 4)])).toBe("valid");
  });

  it.each([
    ["Set", new Set(), (set, item) => new Set(set).add(item), (set) => [...set][0]],
    ["Map", new Map(), (map, item) => new Map(map).set(item, 1), (map) => [...map.keys()][0]],
    ["object", {}, (object, item) => ({ ...object, [item]: 1 }), (object) => Object.keys(object)[0]],
  ])("given states that differ only in the order within a %s, then they stay apart", (_, initial, add, first) => {
    const step = (state, { item }) => (item ? { state: add(state, item) } : { state, output: first(state) });
    expect(verdictOf({ initial, step }, overtaken)).toBe("valid");
  });

  it.each([
    [{ a: 1, b: 2 }, { b: 2, a: 1, c: undefined }, "valid"],
    [new Set([1, 2]), runInNewContext("new Set([2, 1])"), "valid"],
    [Buffer.from("a"), Uint8Array.of(97), "valid"],
    [undefined, null, "valid"],
    [undefined, "OK", "invalid"],
    [1, "1", "invalid"],
    [1, 1n, "invalid"],
    [Number.NaN, null, "invalid"],
    [[1, 2], [2, 1], "invalid"],
    [new Map([[1, 2]]), new Map([[1, 3]]), "invalid"],
    [new Date(1), new Date(2), "invalid"],
  ])("given the output %o and the answer %o, then it is %s", (output, answer, verdict) => {
    expect(verdictOf({ initial: 0, step: (state) => ({ state, output }) }, [pop(answer, 1, 2)])).toBe(verdict);
  });

  it.each([[[]], [[push("a", 1)]]])("given no answer at all, then a test fails", (calls) => {
    expect(() => assertLinearizable(queue, calls)).toThrow("UNKNOWN  No call succeeded");
  });
});

describe("limits", () => {
  const hard = [...Array.from({ length: 14 }, (_, item) => push(item, 1, 2)), pop(-1, 3, 4)];
  let clockMs = 0;

  it.each([
    [{ limits: { configurationsMax: 1_000 } }, "more than 1000 configurations"],
    [{ limits: { valuesMax: 1_000 } }, "limit of memory"],
    [{ limits: { frontierMax: 10 } }, "limit of memory"],
    [{ timeLimitMs: 5_000, nowMs: () => 1_000 * clockMs++ }, "time limit of 5 s"],
  ])("given %j, then the verdict is unknown", (options, limit) => {
    const { verdict, reason } = checkModel(queue, hard, options);
    expect(verdict).toBe("unknown");
    expect(reason).toContain(`${limit}. The first 14 of 15 answers have an order.`);
  });

  it("given a hard part, then it hides no wrong answer in another", () => {
    const calls = [...hard, { ...pop(1, 5, 6), input: { f: "pop", key: "easy" } }];
    const { reason } = checkModel({ ...queue, partition: ({ key = "hard" }) => key }, calls);
    expect(reason).toMatch(/^Part "easy": No order/);
  });

  it("given 40 unanswered writes, then a stale read is found without trying their subsets", () => {
    const register = { initial: 0, step: (state, { item }) => (item ? { state: item } : { state, output: state }) };
    const calls = [...Array.from({ length: 40 }, (_, at) => push(at + 2, 0)), push(1, 1, 2), pop(0, 3, 4)];
    expect(verdictOf(register, calls, { limits: { configurationsMax: 20_000 } })).toBe("invalid");
  });
});

describe("a faulty model", () => {
  class Counter {
    #count = 0;
    add = () => {
      this.#count += 1;
      return this;
    };
    key = () => this.#count;
  }
  let outside = 0;

  it.each([
    [{ step: (state) => state.a.b }, /step threw an error for call 1, .*"push".* in the state \[\]: Cannot read/],
    [{ step: (state) => ({ state, output: state.push(1) }) }, /step changed the state/],
    [{ initial: { map: new Map() }, step: ({ map }) => ({ state: { map: map.set(1, 1) } }) }, /changed the state/],
    [{ step: (state, input) => ({ state, output: delete input.f }) }, /step changed the input/],
    [{ step: (state, input) => ({ state, output: Object.assign(input, { f: 1 }) }) }, /step changed the input/],
    [{ initial: [2, 1], stateKey: (state) => state.sort().join() }, /stateKey changed the state/],
    [
      { initial: new Counter(), stateKey: (state) => state.key(), step: (state) => ({ state: state.add() }) },
      /changed the state/,
    ],
    [{ initial: new Counter() }, /contains an instance of Counter.*add a stateKey/],
    [{ stateKey: (state) => state.length }, /stateKey is equal for states that behave differently/],
    [{ step: () => ({ state: outside++ }) }, /another result when call 1 was repeated/],
    [{ step: () => undefined }, /step returned undefined/],
    [{ step: async (state) => ({ state }) }, /step returned a Promise/],
    [{ step: (state) => [true, state] }, /step returned a list with true/],
    [{ step: (state) => ({ state, result: 1 }) }, /step returned an object with state and result/],
    [{ partition: ({ key }) => key }, /partition returned undefined for call 1/],
    [{ partitionBy: () => 1 }, /has the field "partitionBy"/],
    [{ initial: () => [] }, /initial is a state, not a function/],
  ])("gets an error instead of a verdict (%#)", (fault, message) => {
    expect(() => checkModel({ ...queue, initial: [], ...fault }, structuredClone(overtaken))).toThrow(
      expect.objectContaining({ name: ModelError.name, message: expect.stringMatching(message) }),
    );
  });
});

it.each([
  [{ input: 1, output: 2, start: 1, stop: 2 }, '"end" must be a number'],
  [{ input: 1, start: 2, end: 1 }, "before its start"],
  [{ input: 1, start: 1n }, '"start" must be a number'],
  [{ input: 1, start: 1, outcome: "timeout" }, "it must be ok, fail or info"],
  [pop(new URL("a:b"), 1, 2), "its output contains an instance of URL"],
  [null, 'an object with an "input"'],
])("given the malformed call %o, then the error names it", (call, problem) => {
  const check = () => checkModel(queue, [push("a", 0, 1), call]);
  expect(check).toThrow(HistoryError);
  expect(check).toThrow(new RegExp(`^call 2: .*${problem}`));
});

it.each([
  ["replaces a value", (input) => Object.assign(input.body.link, { url: "b" })],
  ["adds a field", (input) => Object.assign(input.body.link, { id: 1 })],
  ["removes a field", (input) => delete input.body.link],
])("a step that %s deep within its input gets an error", (_, change) => {
  const model = { initial: null, step: (state, input) => ({ state, output: void change(input) }) };
  const calls = [{ input: { body: { link: { url: "a" } } }, start: 0, end: 1 }];
  expect(() => checkModel(model, calls)).toThrow(/step changed the input/);
});
