import { expect, test } from "vitest";
import { ExactNumber } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import type { Model } from "../own-model/model.ts";
import type { Call } from "./calls.ts";
import { judgeByModel } from "./model-calls.ts";

type Step = Model<unknown, Body>["step"];

/** Judges a put, and then a get with this answer. */
function judge(get: Step, answer: Body) {
  const call = (type: string, fields: Body, atUs: number): Call => ({
    client: "c1",
    node: "n0",
    request: { type },
    answer: { type: `${type}_ok`, in_reply_to: 1, ...fields },
    outcome: "ok",
    invokedAtUs: atUs,
    completedAtUs: atUs + 1,
    isFinal: false,
  });
  const step: Step = (state, input, ...rest) => (input.type === "put" ? { state: 7 } : get(state, input, ...rest));
  return judgeByModel({ initial: null, step }, [call("put", {}, 0), call("get", answer, 2)]);
}

const read: Step = (state) => ({ state, output: state });
const giving =
  (output: unknown): Step =>
  (state) => ({ state, output });
const accepting =
  (types: string): Step =>
  (state, _, seen) =>
    Array.isArray(seen) && seen.map((each) => typeof each).join() !== types ? [] : { state, output: seen };
const exactId = new ExactNumber("9007199254740993");
const noKey = { type: "error", code: 20, text: "no such key" };

test.each<[string, Step, Body]>([
  ["a lone value", read, { value: 7 }],
  ["several fields", giving({ value: 7, version: 1 }), { version: 1, value: 7 }],
  ["a number of another language", read, { value: new ExactNumber("7.0") }],
  ["a 64-bit number", giving([2n ** 53n + 1n]), { value: [new ExactNumber("9007199254740993")] }],
  ["a 64-bit number with the digits of a number", giving(1700000000000000300n), { value: 1700000000000000300 }],
  ["a large number of JavaScript as that", giving(2 ** 60), { value: 2 ** 60 }],
  ["numbers if no integer needs more", accepting("number"), { value: [2 ** 60] }],
  ["bigints if one integer needs it", accepting("bigint,bigint,number"), { value: [2 ** 60, exactId, 7] }],
  ["an error about the data", giving({ error: 20 }), noKey],
])("the model sees %s", (_, get, answer) => {
  expect(judge(get, answer).verdict).toBe("valid");
});

test.each<[string, Step, Body]>([
  ["a wrong value", read, { value: 8 }],
  ["a rounded 64-bit number", giving(2n ** 53n + 1n), { value: 2 ** 53 }],
  ["a lost value", read, {}],
  ["null", giving(7), { value: null }],
  ["a lost key", (state) => ({ state, output: state ?? { error: 20 } }), noKey],
  ["an answer that the model rejects", (state, _, seen) => (seen === 8 ? [] : { state, output: seen }), { value: 8 }],
])("%s is the fault of the program", (_, get, answer) => {
  expect(judge(get, answer).verdict).toBe("invalid");
});

test.each<[string, Step, Body]>([
  ["never allows one", () => [], { value: 7 }],
  ["always missing, and that of the program a number", giving(undefined), { value: 7 }],
  ["that of the program an object", read, { result: 7 }],
  ["contains NaN", giving(Number.NaN), { value: 7 }],
  ["a bigint below 2^53", giving(7n), { value: 7 }],
  ["contains a Set", giving(new Set([7])), { value: [7] }],
  ["{ error: 20 }", read, noKey],
])("a model that does not fit gives no verdict: %s", (reason, get, answer) => {
  expect(judge(get, answer)).toMatchObject({ verdict: "unknown", reason: expect.stringContaining(reason) });
});

test("given a wrong answer, then the promise has it and the first allowed ones as whole texts", () => {
  const long = "x".repeat(100);
  const anyOfSix: Step = (state) => [1, 2, 3, 4, 5, 6].map((number) => ({ state, output: long + number }));
  expect(judge(anyOfSix, { value: long }).deadEnd).toMatchObject({
    wrong: 1,
    got: `"${long}"`,
    expected: [1, 2, 3, 4].map((number) => `"${long}${number}"`),
    moreExpected: 2,
  });
});
