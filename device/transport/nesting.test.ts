import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isNestedDeeper } from "./nesting.ts";

test("given any JSON, then its depth is counted, without brackets in strings", async () => {
  const key = fc.string({ unit: fc.constantFrom("[", "{", "}", "]", '"', "\\", "a") });
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof(key, fc.array(tie("json"), { maxLength: 3 }), fc.dictionary(key, tie("json"), { maxKeys: 3 })),
  }));
  await fc.assert(
    fc.property(json, (value) => {
      const text = JSON.stringify(value);
      const depth = depthOf(value);
      expect(isNestedDeeper(text, depth)).toBe(false);
      if (depth > 0) expect(isNestedDeeper(text, depth - 1)).toBe(true);
    }),
    { numRuns: 300 },
  );
});

test("given an unterminated string, then the rest of the text counts as part of it", () => {
  expect(isNestedDeeper('["\\"[[[', 1)).toBe(false);
});

function depthOf(value: unknown): number {
  return typeof value === "object" && value !== null ? 1 + Math.max(0, ...Object.values(value).map(depthOf)) : 0;
}
