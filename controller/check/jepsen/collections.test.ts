import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Question } from "../any-verdict.ts";
import { inTurn, verdictOn } from "./histories.fixture.ts";

const full = { model: "set-full" };
const strict = { ...full, linearizable: true };

/** The verdict, the anomaly, and the lines of the operations that show it. */
async function judged(text: string, question: Question = {}): Promise<string> {
  const { verdict, reason, operations } = await verdictOn(text, question);
  const anomaly = /Anomaly ([\w-]+)/.exec(reason)?.slice(1) ?? [];
  return [verdict, ...anomaly, ...operations.map(({ invokeLine }) => invokeLine)].join(" ");
}

/** A slow read that overlaps all of `during`. */
function around(before: string, during: string, result: string): string {
  return [inTurn(before), "9 :invoke :read nil", inTurn(during), `9 :ok :read ${result}`].join("\n");
}

test.each<[steps: string, set: string, setFull?: string, linearizable?: string]>([
  ["add 1; add 2 → :info; read nil → [1]; read nil → [1 2]", "valid"],
  ["add 1 → :info; read nil → [1]; read nil → []", "invalid lost 1 3 5"],
  ["add 1 → :fail; read nil → [1]; read nil → []", "invalid lost 1 3 5"],
  ["add 1; add 1 → :fail; read nil → []", "invalid lost 1 5"],
  ["add 1; read nil → [1]; read nil → :info", "valid"],
  ["add 1; read nil → []; read nil → [1]", "valid", "valid", "invalid stale 1 3"],
  ["add 1 → :fail; read nil → [1]", "valid", "valid", "invalid failed-add 1 3"],
  ["add 1 → :fail; add 1 → :info; read nil → [1]", "valid"],
  ["add 1; read nil → [1 1]; read nil → [1]", "valid", "invalid duplicated 1 3"],
  ['add 1; read nil → [1 "1"]; read nil → [1]', "invalid unexpected 3"],
  ["read nil → [1]; add 1; read nil → [1]", "invalid unexpected 1 3"],
  ["add {:a 1 :b 2}; read nil → [{:b 2 :a 1}]", "valid"],
  ["add 1; read nil → [1]; add 2", "unknown", "valid"],
  ["add 1 → :info; read nil → []", "valid", "unknown"],
])("sets: %s", async (steps, ...[set, setFull = set, linearizable = setFull]) => {
  const verdicts = await Promise.all([{}, full, strict].map((question) => judged(inTurn(steps), question)));
  expect(verdicts).toEqual([set, setFull, linearizable]);
});

test.each([
  ["may lack what a concurrent read has", around("add 1 → :info", "read nil → [1]", "[]"), "valid", "valid"],
  [
    "may have what a concurrent read lacks",
    around("add 1; add 2 → :info", "read nil → [1]", "[1 2]"),
    "valid",
    "valid",
  ],
  ["may have a later add", around("read nil → []", "read nil → []; add 1", "[1]"), "valid", "valid"],
  ["is the last one only for set", around("add 1", "read nil → []", "[1]"), "valid", "invalid lost 1 4"],
  [
    "hides no loss",
    around("add 1 → :info", "read nil → [1]; read nil → []", "[]"),
    "invalid lost 1 4 6",
    "invalid lost 1 4 6",
  ],
])("a slow read %s", async (_title, text, set, setFull) => {
  expect([await judged(text), await judged(text, strict)]).toEqual([set, setFull]);
});

test("set reports the stale reads that it allows", async () => {
  const { reason } = await verdictOn(inTurn("add 1; read nil → []; read nil → [1]"));
  expect(reason).toContain("Other reads missed 1 element");
});

test("the figures of set-full cover all keys, also those after an invalid one", async () => {
  const steps = "add [:a 1]; read [:a nil] → [:a [1]]; read [:a nil] → [:a []]";
  const rows = inTurn(`${steps}; add [:b 1]; add [:b 2] → :info; read [:b nil] → [:b []]; read [:b nil] → [:b [1]]`);
  const timed = rows
    .split("\n")
    .map((row, at) =>
      row.replace(/(\S+) (\S+) (\S+) (.*)/, `{:process $1 :type $2 :f $3 :value $4 :time ${at * 1e7}}`),
    );
  const verdict = await verdictOn(timed.join("\n"), full);
  expect(verdict).toMatchObject({
    counts: { attempted: 3, stable: 1, lost: 1, "never-read": 1, stale: 1, duplicated: 0, unexpected: 0 },
    latenciesMs: { stable: { max: 30 }, lost: { max: 10 } },
  });
  expect(verdict.reason).toMatch(/^Key "a": .* of all keys: 3 attempted, .* Stable latency: median 30 ms/);
  expect(await verdictOn(rows, full)).toMatchObject({ latenciesMs: { stable: null, lost: null } });
});

test.each([
  ["enqueue 1; enqueue 2; dequeue nil → 2; drain nil → [1 2]", "valid"],
  ["dequeue nil; enqueue 1 → :info; drain nil → []", "valid"],
  ["enqueue 1; enqueue 1; drain nil → [1]", "invalid lost 3 5"],
  ["enqueue 1; dequeue nil → :fail", "unknown"],
  ["enqueue 1; dequeue nil", "invalid lost 1 3"],
  ["enqueue 1; enqueue 2; dequeue nil → :fail; dequeue nil → 1", "unknown"],
  ["enqueue 1; dequeue nil → :fail; drain nil → :fail", "unknown"],
  ["drain nil → []; enqueue 1", "unknown"],
  ["enqueue 1; dequeue nil → :info; drain nil → []", "unknown"],
  ["enqueue 1; enqueue 2; dequeue nil → :info; drain nil → []", "invalid lost 1 7"],
  ["enqueue 1; enqueue 2; drain nil → :info; drain nil → []", "unknown"],
  ["enqueue 1; drain nil → :info; drain nil → [1]", "valid"],
  ["enqueue 1; drain nil → :info; dequeue nil → 2", "invalid unexpected 5"],
  ["dequeue nil → 1; enqueue 1", "invalid unexpected 1 3"],
  ["enqueue [:a 1]; drain [:a nil] → [:a [1]]; dequeue [:b nil] → [:b 1]", "invalid unexpected 5"],
])("total-queue: %s is %s", async (steps, expected) => {
  expect(await judged(inTurn(steps))).toBe(expected);
});

test.each([
  [":value nil :error :empty", "nil :empty", "invalid lost 1 3"],
  [":value :exhausted", ":exhausted", "invalid lost 1 3"],
  [":value nil :error :connection-refused", "nil :connection-refused", "unknown"],
  [':value nil :error "the pool is :empty"', "nil the pool is :empty", "unknown"],
])(
  "total-queue: a dequeue that fails with %s shows a loss only if it names an empty queue",
  async (map, row, expected) => {
    const events = [":invoke :f :enqueue :value 1", ":ok :f :enqueue :value 1", ":invoke :f :dequeue"];
    const edn = [...events, `:fail :f :dequeue ${map}`].map((fields) => `{:process 0 :type ${fields}}`).join("\n");
    const columns = `${inTurn("enqueue 1")}\n1 :invoke :dequeue nil\n1 :fail :dequeue ${row}`;
    expect([await judged(edn), await judged(columns)]).toEqual([expected, expected]);
  },
);

test("total-queue counts each copy of an element", async () => {
  const text = inTurn("enqueue 1; enqueue 1 → :info; enqueue 2; enqueue 2; drain nil → [1 1 1 3 3]");
  const counts = { attempted: 4, acknowledged: 3, ok: 2, lost: 2, recovered: 1, duplicated: 1, unexpected: 2 };
  expect(await verdictOn(text)).toMatchObject({ counts });
});

test.each([
  ["total-queue", "drain nil → 3", "line 1: a drain must return a set or a list"],
  ["total-queue", "add 1", 'must be "enqueue", "dequeue" or "drain"'],
  ["set-full", "read nil → 3", "a read must return a set or a list"],
])("%s refuses %s", async (model, steps, message) => {
  await expect(verdictOn(inTurn(steps), { model })).rejects.toThrow(message);
});

test.each<[Question, string[]]>([
  [{ model: "set" }, ["add", "read"]],
  [strict, ["add", "read"]],
  [{ model: "total-queue" }, ["enqueue", "dequeue", "drain"]],
])("a correct system with concurrent clients and timeouts is never invalid for %j", async (question, functions) => {
  const step = fc.tuple(fc.nat(2), fc.constantFrom(...functions), fc.nat(7));
  const property = fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), async (steps) => {
    const rows: string[] = [];
    const stored: number[] = [];
    const apply = (f: string, value: number): string => {
      if (f === "dequeue") return String(stored.shift() ?? "nil");
      if (f === "read" || f === "drain") return `[${f === "read" ? [...new Set(stored)] : stored.splice(0)}]`;
      stored.push(value);
      return String(value);
    };
    const open = new Map<number, { f: string; value: number; result?: string }>();
    for (const [process, f, value] of steps) {
      const call = open.get(process);
      if (call === undefined) {
        open.set(process, { f, value });
        rows.push(`${process} :invoke :${f} ${value}`);
      } else if (call.result === undefined) call.result = apply(call.f, call.value);
      else {
        open.delete(process);
        rows.push(`${process} ${value === 3 ? ":info" : ":ok"} :${call.f} ${call.result}`);
      }
    }
    expect(await judged(rows.join("\n"), question)).not.toMatch(/invalid/);
  });
  await fc.assert(property);
});
