import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { createRandom } from "../../../device/random.ts";
import { isExplainable, simulate } from "./database.fixture.ts";
import { checkIsolation } from "./isolation.ts";
import { type ConsistencyModel, consistencyModels, isAtLeast, levelOf } from "./levels.ts";
import type { Data, Step, Transaction } from "./transaction.ts";

/**
 * Reads a history such as `wx1 ry | fail ax2 rx12`: a step is its kind, its key and the digits of its values. The
 * transactions are concurrent, except that `|` waits for all before it, and `>` does so in one process.
 */
function historyOf(text: string, data: Data): Transaction[] {
  let [now, process] = [0, 0];
  return text.split(/(?=[,|>])/).map((part) => {
    if (!part.startsWith(",")) now += 2;
    if (!part.startsWith(">")) process += 1;
    const steps = Array.from(part.matchAll(/\b([raw])([x-z])(\d*)\b/g), ([, kind, key, digits = ""]): Step => {
      const values = Array.from(digits, Number);
      if (kind === "r") return ["r", key, data === "lists" ? values : (values[0] ?? null)];
      return [kind === "a" ? "append" : "w", key, values[0]];
    });
    const outcome = (["fail", "info"] as const).find((word) => part.includes(word)) ?? "ok";
    const completedAt = outcome === "ok" ? now + 1 : Number.POSITIVE_INFINITY;
    return { steps, outcome, process: `p${process}`, invokedAt: now, completedAt };
  });
}

function check(text: string, model: ConsistencyModel, writesFollowReads = false) {
  const data = /\ba[x-z]/.test(text) ? "lists" : "registers";
  return checkIsolation(historyOf(text, data), { data, models: [model], writesFollowReads });
}

describe("an anomaly violates one model, and not the next weaker one", () => {
  test.each<[string, string, ConsistencyModel, ConsistencyModel | null]>([
    ["unwritten-value", "wx1, rx2", "read-uncommitted", null],
    ["unwritten-value", "ax1, rx21", "read-uncommitted", null],
    ["duplicate-elements", "ax1, rx11", "read-uncommitted", null],
    ["G0", "ax1 ay1, ax2 ay2, rx12 ry21", "read-uncommitted", null],
    ["G0", "ax1 ax3, ax2, rx123", "read-uncommitted", null],
    ["G1a", "fail wx1, rx1", "read-committed", "strong-read-uncommitted"],
    ["G1a", "fail ax1, ax2, rx12", "read-committed", "read-uncommitted"],
    ["G1b", "wx1 wx2, rx1", "read-committed", "read-uncommitted"],
    ["G1b", "ax1 ax2, rx1", "read-committed", "read-uncommitted"],
    ["G1c", "wx1 ry1, wy1 rx1", "read-committed", "read-uncommitted"],
    ["G1c", "info ax1 ay1, ax2 ry1, rx21", "read-committed", "read-uncommitted"],
    ["future-read", "rx1 wx1", "read-committed", "read-uncommitted"],
    ["incompatible-order", "ax1, ax2, rx1, rx2", "read-committed", "read-uncommitted"],
    ["internal", "wx1 rx2, wx2", "snapshot-isolation", "strong-read-committed"],
    ["internal", "rx rx1, ax1", "repeatable-read", "read-committed"],
    ["internal", "ax1 rx", "snapshot-isolation", "read-committed"],
    ["lost-update", "rx wx1, rx wx2", "snapshot-isolation", "read-committed"],
    ["G-single-item", "ax1 ay1, rx1 ry", "snapshot-isolation", "read-committed"],
    ["G-single-item", "wx1 wy1, wx2 wy2, rx1 ry2", "snapshot-isolation", "read-committed"],
    ["G-nonadjacent-item", "wx1, wy1, rx1 ry, rx ry1", "snapshot-isolation", "read-committed"],
    ["G2-item", "rx ay1, ry ax1", "repeatable-read", "strong-snapshot-isolation"],
    ["G0-process", "ax1 > ax2, rx21", "strong-session-read-uncommitted", "serializable"],
    ["G0-realtime", "ax1 | ax2, rx21", "strong-read-uncommitted", "strong-session-serializable"],
    ["G1c-process", "rx1 > wx1", "strong-session-read-committed", "serializable"],
    ["G1c-realtime", "rx1 | info wx1", "strong-read-committed", "strong-session-serializable"],
    ["G-single-item-process", "wx1 > wx2 > rx1", "strong-session-snapshot-isolation", "serializable"],
    ["G-single-item-realtime", "ax1 | rx", "strong-snapshot-isolation", "strong-session-serializable"],
    ["G-single-item-realtime", "wx1 | wx2 | rx1", "strict-serializable", "strong-session-serializable"],
  ])("%s: %s", (anomaly, history, violated, kept) => {
    expect(check(history, violated).reason).toContain(`Anomaly ${anomaly} (`);
    expect(check(history, "strict-serializable").reason).toContain(`Anomaly ${anomaly} (`);
    if (kept !== null) expect(check(history, kept).verdict).toBe("valid");
  });
});

test("a transaction with an unknown outcome may commit late, or never", () => {
  expect(check("info wx1 > rx > rx1, info wy1 | ry", "strict-serializable").verdict).toBe("valid");
});

test("the values of an aborted transaction may be written again", () => {
  expect(check("fail ax1 | ax1 | rx1 | fail ax1", "strict-serializable").verdict).toBe("valid");
});

test("only Maelstrom orders a write after the read of its transaction under read-uncommitted", () => {
  const history = "rx2 wx1 wy1, ry1 wy2 wx2";
  expect(check(history, "read-uncommitted").verdict).toBe("valid");
  expect(check(history, "read-uncommitted", true).reason).toContain("Anomaly G0");
});

test.each([
  ["wx1, wx1, rx1", 'At key "x", 1 is written more than once'],
  ["fail wx1, info wx2", "No transaction succeeded"],
])("there is no verdict on %s", (history, reason) => {
  expect(check(history, "serializable")).toMatchObject({ verdict: "unknown", reason: expect.stringContaining(reason) });
});

test("each of several models is checked, since neither need include the other", () => {
  const models = ["strong-snapshot-isolation", "serializable"] as const;
  const violated = (text: string) =>
    checkIsolation(historyOf(text, "lists"), { data: "lists", models, writesFollowReads: false }).name;
  expect([violated("ax1 | rx"), violated("rx ay1, ry ax1")]).toEqual(models);
});

test("a stale read is explained with three transactions, however many lie between them", () => {
  const { reason, shown } = check("wx1 > wy1 > wx2 > wy2 > wy3 > wy4 > rx1", "strong-session-serializable");
  expect(shown.map(({ steps }) => steps.join())).toEqual(["w,x,1", "w,x,2", "r,x,1"]);
  expect(reason).toMatchInlineSnapshot(
    `"Anomaly G-single-item-process (T1 is the first below): T2 changed key "x" after T1; T1 changed key "x" after T2. So each would have to come before itself. At key "x", 1 is older than 2: one client ran T1 and then T2. At key "x", 2 is older than 1: one client ran T2 and then T3; T3 read 1 at key "x", which T1 wrote."`,
  );
});

test("two stores that never exchange their writes are refuted by a few transactions", () => {
  const run = (seed: number, store: number) => {
    const shape = { count: 100, clientCount: 1, keyCount: 8, writesPerKeyMax: 1_000 };
    return simulate({ ...shape, seed, data: "registers", level: levelOf("strict-serializable") }).map((each) => ({
      ...each,
      steps: each.steps.map(([kind, key, value]): Step => [kind, key, value === null ? null : `${store}.${value}`]),
    }));
  };
  const demands = { data: "registers", models: ["serializable"], writesFollowReads: false } as const;
  const found = [1, 2, 3, 4, 5].map((seed) => checkIsolation([...run(seed, 1), ...run(-seed, 2)], demands));
  expect(found.map(({ verdict }) => verdict)).toContain("invalid");
  expect(Math.max(...found.map(({ shown }) => shown.length))).toBeLessThan(10);
});

describe("the inference of the order of writes", () => {
  function verdictOn(all: readonly Step[][]) {
    const history = all.map((steps, at): Transaction => {
      return { steps, outcome: "ok", process: String(at), invokedAt: 2 * at, completedAt: 2 * at + 1 };
    });
    return checkIsolation(history, { data: "registers", models: ["serializable"], writesFollowReads: false }).verdict;
  }
  const read = (key: string | number): Step => ["r", key, 1];
  const write = (key: string | number, value = 1): Step => ["w", key, value];
  /** Each transaction reads the key that the one before it wrote. */
  const chain = (from: number, length: number) =>
    Array.from({ length }, (_, at) => [read(from + at), write(from + at + 1)]);

  test("finds a distant stale read, however many unrelated transactions follow", () => {
    const [first, second] = [
      [write("x"), write(0)],
      [read(8), write("x", 2), write(9)],
    ];
    const stale = [first, ...chain(0, 8), second, ...chain(9, 9), [read(18), read("x")]];
    const unrelated = Array.from({ length: 45_000 }, (_, at) => [write(100 + at)]);
    expect([verdictOn(stale), verdictOn([...stale, ...unrelated])]).toEqual(["invalid", "invalid"]);
  });

  test("gives no verdict if it reaches its limit", () => {
    // The order at each key follows from that at the key before it, so each round finds only one.
    const historyOf = (length: number) => {
      const overwrites = Array.from({ length }, (_, key) => write(key, 2));
      return [...chain(0, length).reverse(), [write(0), write("x")], [read("x"), ...overwrites]];
    };
    expect([verdictOn(historyOf(100)), verdictOn(historyOf(400))]).toEqual(["valid", "unknown"]);
  });
});

describe.each(["lists", "registers"] as const)("on simulated %s", (data) => {
  const numRuns = inject("isThorough") ? 2_000 : 80;
  const models = fc.constantFrom(...consistencyModels);
  const shape = {
    seed: fc.nat(),
    clientCount: fc.integer({ min: 1, max: 5 }),
    keyCount: fc.integer({ min: 1, max: 3 }),
  };
  const verdictOf = (history: readonly Transaction[], model: ConsistencyModel) =>
    checkIsolation(history, { data, models: [model], writesFollowReads: true });

  test("a database that keeps a model is never invalid", async () => {
    const property = fc.property(fc.record(shape), models, (workload, model) => {
      const history = simulate({ ...workload, data, level: levelOf(model), count: 40, writesPerKeyMax: 12 });
      const { verdict, reason } = verdictOf(history, model);
      expect(verdict, reason).toBe("valid");
    });
    await fc.assert(property, { numRuns });
  });

  const strong = consistencyModels.filter((model) => isAtLeast(levelOf(model), "snapshot"));
  const small = { data, count: 6, writesPerKeyMax: 12 };

  test("a small history of any database is valid if some order explains it", async () => {
    const property = fc.property(fc.record(shape), models, fc.constantFrom(...strong), (workload, kept, demanded) => {
      const history = simulate({ ...workload, ...small, level: levelOf(kept) });
      fc.pre(history.some(({ outcome }) => outcome === "ok") && isExplainable(history, data, levelOf(demanded)));
      const { verdict, reason } = verdictOf(history, demanded);
      expect(verdict, reason).toBe("valid");
    });
    await fc.assert(property, { numRuns });
  });

  // Inference is not complete, so this is not a property of all histories, and the cases are fixed.
  test("small histories of any database get the verdict of trying every order", () => {
    for (let seed = 0; seed < numRuns * 2; seed += 1) {
      const random = createRandom(`small ${seed}`);
      const workload = { seed, clientCount: random.between(1, 6), keyCount: random.between(1, 4) };
      const history = simulate({ ...workload, ...small, level: levelOf(random.pick(consistencyModels)) });
      if (!history.some(({ outcome }) => outcome === "ok")) continue;
      const demanded = random.pick(strong);
      const { verdict, reason } = verdictOf(history, demanded);
      expect(verdict, `case ${seed}: ${reason}`).toBe(
        isExplainable(history, data, levelOf(demanded)) ? "valid" : "invalid",
      );
    }
  });

  test.each<[ConsistencyModel, ConsistencyModel]>([
    ["strong-read-committed", "snapshot-isolation"],
    ["strong-snapshot-isolation", "serializable"],
    ["serializable", "strong-session-serializable"],
    ["strong-session-serializable", "strict-serializable"],
  ])("a long history that is only %s is not %s, as a few transactions show", (kept, demanded) => {
    const count = inject("isThorough") ? 20_000 : 500;
    const level = levelOf(kept);
    const history = simulate({ seed: 1, data, level, count, clientCount: 5, keyCount: 4, writesPerKeyMax: 32 });
    expect(verdictOf(history, kept).verdict).toBe("valid");
    const { verdict, shown } = verdictOf(history, demanded);
    expect(verdict).toBe("invalid");
    expect(shown.length).toBeLessThanOrEqual(6);
  });
});
