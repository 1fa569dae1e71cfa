import { createRequire } from "node:module";
import { afterEach, expect, test, vi } from "vitest";

const { createDelayRandom, createRandom } = createRequire(import.meta.url)("./seeded.cjs");

afterEach(() => void vi.unstubAllEnvs());

function draws(seed: string, length: number): number[] {
  vi.stubEnv("ADRIFT_SEED", seed);
  return Array.from({ length }, createRandom());
}

test("given the same seed, then a node draws the same numbers, spread over [0, 1)", () => {
  const numbers = draws("1/n0/1", 1_000);
  expect(draws("1/n0/1", 1_000)).toEqual(numbers);
  expect(new Set(numbers.map((each) => Math.floor(10 * each)))).toEqual(new Set([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]));
});

test("given a seed for delays, then they depend on the time, but not on earlier draws or on the start", () => {
  const delaysAt = (start: string, times: readonly number[]) => {
    vi.stubEnv("ADRIFT_DELAY_SEED", "7");
    vi.stubEnv("ADRIFT_SEED", start);
    const clock = { nowMs: 0 };
    const random = createDelayRandom("operations/", clock);
    return times.map((nowMs) => Object.assign(clock, { nowMs }) && random());
  };
  expect(delaysAt("7/n0/2", [900, 900])).toEqual(delaysAt("7/n0/1", [0, 5, 5, 900, 900]).slice(-2));
  const tenths = delaysAt("7/n0/1", [...Array(100).keys()]).map((each) => Math.floor(10 * each));
  expect(new Set(tenths).size).toBe(10);
});

test("given many nodes that draw many ids, then no id is drawn twice", () => {
  // With 32 bits for a number or for the state, about 30 would be.
  const ids = Array.from({ length: 50 }, (_, node) => draws(`6/n${node}/1`, 10_000)).flat();
  expect(new Set(ids).size).toBe(ids.length);
});
