import { describe, expect, test } from "vitest";
import type { ConsistencyModel } from "../isolation/levels.ts";
import type { Step } from "../isolation/transaction.ts";
import type { Call } from "./calls.ts";
import { checkTransactions } from "./transactions.ts";

let clients = 0;

/** A transaction from `fromMs` to `toMs`, with the values that it read. */
function transaction(fromMs: number, toMs: number, txn: readonly Step[], outcome: Call["outcome"] = "ok"): Call {
  clients += 1;
  const request = { type: "txn", txn: txn.map(([kind, key, value]) => [kind, key, kind === "r" ? null : value]) };
  const answer = outcome === "ok" ? { type: "txn_ok", txn } : { type: "error", code: 30 };
  const times = { invokedAtUs: fromMs * 1_000, completedAtUs: toMs * 1_000 };
  return { client: `c${clients}`, node: "n0", request, answer, outcome, ...times, isFinal: false };
}

const models: readonly ConsistencyModel[] = [
  "read-uncommitted",
  "read-committed",
  "serializable",
  "strict-serializable",
];

/** The weakest model that the transactions violate. */
function violated(data: "lists" | "registers", calls: readonly Call[]): ConsistencyModel | undefined {
  const broken = models.filter((model) => checkTransactions(calls, data, [model]).verdict === "invalid");
  expect(broken).toEqual(models.slice(models.length - broken.length));
  return broken[0];
}

describe("the weakest model that is violated", () => {
  test("none, if an order explains everything", () => {
    const first = transaction(0, 10, [["append", 1, 1]]);
    const second = transaction(5, 20, [
      ["r", 1, [1]],
      ["append", 1, 2],
      ["r", 1, [1, 2]],
    ]);
    expect(violated("lists", [first, second, transaction(30, 40, [["r", 1, [1, 2]]])])).toBeUndefined();
  });

  test("strict-serializable, if a read misses a write that had ended", () => {
    const write = transaction(0, 10, [["append", 1, 1]]);
    const read = transaction(20, 30, [["r", 1, null]]);
    const calls = [write, read, transaction(40, 50, [["r", 1, [1]]])];
    expect(violated("lists", calls)).toBe("strict-serializable");
    expect(checkTransactions(calls, "lists", ["strict-serializable"]).reason).toContain("had its answer before");
  });

  test("serializable, if each of two transactions misses the other's write", () => {
    const steps = (read: number, written: number): readonly Step[] => [
      ["r", read, null],
      ["append", written, 7],
    ];
    const both = [transaction(0, 10, steps(1, 2)), transaction(0, 10, steps(2, 1))];
    const reads: readonly Step[] = [
      ["r", 1, [7]],
      ["r", 2, [7]],
    ];
    expect(violated("lists", [...both, transaction(20, 30, reads)])).toBe("serializable");
  });

  test("read-committed, if a transaction reads what another one took back", () => {
    const aborted = transaction(0, 10, [["w", 1, 5]], "fail");
    expect(violated("registers", [aborted, transaction(20, 30, [["r", 1, 5]])])).toBe("read-committed");
  });

  test("read-committed, if two transactions read each other's writes", () => {
    const one = transaction(0, 10, [
      ["w", 1, 1],
      ["r", 2, 2],
    ]);
    const other = transaction(0, 10, [
      ["w", 2, 2],
      ["r", 1, 1],
    ]);
    expect(violated("registers", [one, other])).toBe("read-committed");
  });
});

test("two reads that disagree about the order of a list show a lost append", () => {
  const appends = [1, 2].map((element) => transaction(0, 10, [["append", 1, element]]));
  const reads = [[1], [2]].map((elements) => transaction(20, 30, [["r", 1, elements]]));
  const { verdict, reason, calls } = checkTransactions([...appends, ...reads], "lists", ["read-committed"]);
  expect(verdict).toBe("invalid");
  expect(reason).toContain("disagree about element 1");
  expect(calls).toEqual(reads);
});
