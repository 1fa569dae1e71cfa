import { expect, test } from "vitest";
import { isStranded } from "./recovery.ts";

const partition = { replicas: [1, 2, 3], isr: [1], elr: [], lastLeader: null };

test.each([
  ["its leader and another replica", false, [1, 2]],
  ["its leader and a board that can take over a replica", false, [1, 4]],
  ["only its leader, which then is its only replica", false, [1]],
  ["no board that may lead", true, [2, 3, 4]],
])("given a partition whose cluster keeps %s, then it is stranded: %s", (_, expected, numbers) => {
  const members = numbers.map((number) => ({ number }));
  expect(isStranded({ partition, settings: { minIsr: 2 } }, members)).toBe(expected);
});
