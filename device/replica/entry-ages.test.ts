import { expect, test } from "vitest";
import { createRandom } from "../random.ts";
import { EntryAges } from "./entry-ages.ts";

test("given entries over weeks, in bursts and with pauses, then no age is too high, and none much too low", () => {
  const random = createRandom(1);
  const ages = new EntryAges();
  const appliedUs: number[] = [];
  let nowUs = 0;
  for (let index = 0; index < 40_000; index += 1) {
    nowUs += random.between(0, random.pick([1_000, 300_000, 500_000_000]));
    ages.applied(index, nowUs);
    appliedUs.push(nowUs);
  }
  const wrong = appliedUs.filter((atUs, index) => {
    const [trueMs, ageMs] = [(nowUs - atUs) / 1_000, ages.ageMs(index, nowUs)];
    return ageMs > trueMs || ageMs < trueMs - 101 - trueMs / 64;
  });
  expect(wrong).toEqual([]);
});

test("the entries of a snapshot are as old as the first entry after it", () => {
  const ages = new EntryAges();
  expect(ages.ageMs(7, 5_000_000)).toBe(0);
  ages.applied(100, 6_000_000);
  expect(ages.ageMs(7, 8_000_000)).toBe(2_000);
});
