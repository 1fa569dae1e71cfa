import { expect, test } from "vitest";
import { parseExact } from "../../../device/node/exact-json.ts";
import type { Call } from "./calls.ts";
import { findDoubts } from "./doubted-reads.ts";
import { judgeByModel } from "./model-calls.ts";

test("the model gets 64-bit ids as bigints, as in the verdict, even those with the digits of a number", () => {
  const calls = ["1152921504606846977", "1152921504606847000"].map(
    (id, key): Call => ({
      client: "c1",
      node: "n0",
      request: { type: "id", key },
      answer: { type: "id_ok", value: parseExact(id) },
      outcome: "ok",
      invokedAtUs: 2 * key,
      completedAtUs: 2 * key + 1,
      isFinal: false,
    }),
  );
  const model = {
    initial: null,
    step: (state, _input, seen) => (typeof seen === "bigint" ? { state, output: seen } : []),
    partition: ({ key }) => key,
  };
  expect(judgeByModel(model, calls).verdict).toBe("valid");
  expect(findDoubts(model, calls, [], null, false)).toEqual([]);
  expect(findDoubts(model, calls, [], [{ type: "id", key: 1 }], false)).toEqual([]);
});
