import { describe, expect, test } from "vitest";
import type { Json } from "../../../device/json.ts";
import { Budget, checkLimits } from "../linearizability/budget.ts";
import { bank } from "./bank.ts";
import { counter } from "./counter.ts";
import type { JepsenOperation } from "./event.ts";
import type { Model, ModelOptions } from "./model.ts";
import { set } from "./set.ts";
import { listAppend, rwRegister } from "./transactions.ts";

/** An operation between two positions, with the value of its answer. */
type Row = readonly [from: number, to: number, f: string, value: Json, outcome?: "fail" | "info"];

function operationsOf(rows: readonly Row[]): JepsenOperation[] {
  return rows.map(([from, to, f, value, outcome]) => ({
    process: String(from),
    f,
    key: null,
    value: f === "read" ? null : value,
    result: outcome === undefined ? value : null,
    outcome: outcome ?? "ok",
    invokePosition: from,
    completePosition: to,
    invokeLine: from,
    completeLine: to,
    invokedAtNs: null,
    completedAtNs: null,
  }));
}

/** The verdict, the anomaly, and the lines of the operations that show it. */
function check(model: Model, rows: readonly Row[], options: Partial<ModelOptions> = {}): string {
  const found = model.check(operationsOf(rows), { budget: new Budget(checkLimits, null), ...options });
  const anomaly = /^Anomaly ([\w-]+)/.exec(found.reason)?.slice(1) ?? [];
  return [found.verdict, ...anomaly, ...found.operations.map(({ invokeLine }) => invokeLine)].join(" ");
}

const add = (from: number, to: number, value: Json, outcome?: "fail" | "info"): Row =>
  outcome === undefined ? [from, to, "add", value] : [from, to, "add", value, outcome];
const read = (from: number, to: number, value: Json): Row => [from, to, "read", value];
const transaction = (from: number, to: number, ...steps: Json[]): Row => [from, to, "txn", steps];

test.each<[string, Row[], string]>([
  ["a read may miss a concurrent add", [add(1, 4, 2), read(2, 3, 0)], "valid"],
  ["a read may count a concurrent add", [read(1, 3, 2), add(2, 4, 2)], "valid"],
  ["a read must count an acknowledged add", [add(1, 2, 2), read(3, 4, 0)], "invalid read-too-low 1 3"],
  ["a read must not count a later add", [read(1, 2, 2), add(3, 4, 2)], "invalid read-too-high 1"],
  ["a read must not count a failed add", [add(1, 2, 2, "fail"), read(3, 4, 2)], "invalid read-too-high 3"],
  ["an add with an unknown outcome may count late", [add(1, 2, 2, "info"), read(3, 4, 0), read(5, 6, 2)], "valid"],
  ["a concurrent decrement may count", [add(1, 2, 5), add(3, 6, -2), read(4, 5, 3)], "valid"],
  ["an acknowledged decrement must count", [add(1, 2, 5), add(3, 4, -2), read(5, 6, 5)], "invalid read-too-high 3 5"],
  ["adds alone show nothing", [add(1, 2, 1)], "unknown"],
])("counter: %s", (_title, rows, expected) => {
  expect(check(counter, rows)).toBe(expected);
});

test.each<[string, Row[], string]>([
  ["only the last read counts", [add(1, 2, 7), read(3, 4, []), read(5, 6, [7, 7])], "valid"],
  ["an acknowledged element must be there", [add(1, 2, 7), add(3, 4, 8), read(5, 6, [8])], "invalid lost 1 5"],
  ["nil is the empty set", [add(1, 2, 7), read(3, 4, null)], "invalid lost 1 3"],
  ["an element must have been added", [add(1, 2, 7), read(3, 4, [7, 9])], "invalid unexpected 3"],
  ["an element must not precede its add", [read(1, 2, [7]), add(3, 4, 7)], "invalid unexpected 1 3"],
  ["other attempts may be there or not", [add(1, 2, 7, "info"), add(3, 4, 8, "fail"), read(5, 6, [8])], "valid"],
  ["an add after the last read is not lost, but unchecked", [read(1, 2, []), add(3, 4, 7)], "unknown"],
  ["there is no verdict without a read", [add(1, 2, 7)], "unknown"],
])("set: %s", (_title, rows, expected) => {
  expect(check(set, rows)).toBe(expected);
});

describe("bank", () => {
  const opening = read(1, 2, { a: 10, b: 0 });

  test.each<[Json, Partial<ModelOptions>, string]>([
    [{ a: 3, b: 7 }, {}, "valid"],
    [{ a: 3, b: 8 }, {}, "invalid wrong-total 1 3"],
    [{ a: 3, b: 7 }, { totalAmount: 100 }, "invalid wrong-total 1"],
    [{ a: 11, b: -1 }, {}, "invalid negative-value 3"],
    [{ a: 11, b: -1 }, { allowNegativeBalances: true }, "valid"],
    [{ a: 10, b: null }, {}, "invalid nil-balance 3"],
    [{ a: 10, c: 0 }, {}, "invalid unexpected-key 1 3"],
  ])("a second read of %j with %j is %s", (balances, options, expected) => {
    expect(check(bank, [opening, read(3, 4, balances)], options)).toBe(expected);
  });

  test("a transfer may open an account", () => {
    const transfer: Row = [3, 4, "transfer", { from: "a", to: "c", amount: 1 }];
    expect(check(bank, [opening, transfer, read(5, 6, { a: 9, b: 0, c: 1 })])).toBe("valid");
  });
});

test("adds of one value without a read are those of a counter", () => {
  expect([counter, set].filter(({ fits }) => fits(operationsOf([add(1, 2, 1), add(3, 4, 1)])))).toEqual([counter]);
});

test("transactions are strictly serializable unless another model is given", () => {
  const stale = [transaction(1, 2, ["append", "x", 1]), transaction(3, 4, ["r", "x", null])];
  expect(check(listAppend, stale)).toBe("invalid G-single-item-realtime 1 3");
  expect(check(listAppend, stale, { consistencyModels: ["serializable"] })).toBe("valid");
});

describe.each<[Model, Row[]]>([
  [counter, [add(1, 2, 1), read(3, 4, 1)]],
  [set, [add(1, 2, 1), read(3, 4, [1])]],
  [bank, [read(1, 2, { a: 1 })]],
  [listAppend, [transaction(1, 2, ["append", 1, 1], ["r", 1, [1]])]],
  [rwRegister, [transaction(1, 2, ["w", 1, 1], ["r", 1, 1])]],
])("model %#", (model, rows) => {
  const all = [counter, set, bank, listAppend, rwRegister];

  test("is the only one that fits its history", () => {
    expect(all.filter(({ fits }) => fits(operationsOf(rows)))).toEqual([model]);
  });

  test("refuses a read of another model", () => {
    expect(() => check(model, [...rows, read(5, 6, "text")])).toThrow(/must/);
  });
});
