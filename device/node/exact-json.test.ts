import * as fc from "fast-check";
import { expect, test } from "vitest";
import { keyOf, magnitudeOf, numberOf, parseExact, stringifyExact } from "./exact-json.ts";

test.each([
  "9007199254740993",
  "[-170141183460469231731687303715884105727,1.0,1e-07,1E400,0.1234567890123456789012]",
  '{"id":{"a":[4611686018427387905]},"text":"4611686018427387905 \\" 1.0 \\\\","b":2.50}',
  '{"__proto__":1.0,"#0#1":"#1#2","text":{"text":"1.0"}}',
])("%s is written as it was read", (text) => {
  expect(stringifyExact(parseExact(text))).toBe(text);
});

test("what JavaScript has written is read as plain values", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const text = JSON.stringify(value);
      expect(parseExact(text)).toEqual(JSON.parse(text));
      expect(stringifyExact(value, 2)).toBe(JSON.stringify(value, null, 2));
    }),
  );
});

test("whole numbers of any size keep their value", async () => {
  await fc.assert(
    fc.property(fc.bigInt(), (whole) => {
      expect(BigInt(magnitudeOf(numberOf(String(whole))))).toBe(whole);
    }),
  );
});

test.each([
  ["1.50", "15e-1", true],
  ["1.0", "1.00", true],
  ['{"a":1,"b":1e-07}', '{"b":1e-7,"a":1}', true],
  ["1.0", "1", false],
  ["9007199254740993", "9007199254740992", false],
  ["9007199254740993", '"9007199254740993"', false],
  ["0.10000000000000000001", "0.1", false],
])("whether %s equals %s is %s", (one, other, isEqual) => {
  expect(keyOf(parseExact(one)) === keyOf(parseExact(other))).toBe(isEqual);
});
