import { expect, test } from "vitest";
import { allMutants } from "../../../sim/mutants.ts";
import { catchingSeeds } from "./catching-seeds.ts";
import { measureStrength } from "./strength.ts";

const names = allMutants.map(({ name }) => name);
const storedSeedOf = (name) => catchingSeeds[name] ?? 1;
const [late, lateSeed] = Object.entries(catchingSeeds).find(([, seed]) => seed > 20);

/** Measures with workers for which `seedOf` gives the only seed that catches a mutant. Returns the ranges that ran for `late`. */
async function measure(seedOf, from, seeds) {
  const ranges: number[][] = [];
  const pool = {
    work(next, take) {
      for (let job = next(); job !== null; job = next()) {
        const { mutant, fromSeed, seedsMax } = job;
        if (mutant === late) ranges.push([fromSeed, seedsMax]);
        take({ mutant, caught: seedOf(mutant) >= fromSeed && seedOf(mutant) < fromSeed + seedsMax });
      }
    },
  };
  const strength = await measureStrength(
    pool,
    { from, seeds },
    () => false,
    () => {},
  );
  return { missed: strength.missed, ranges };
}

test("every stored seed belongs to a mutant", () => {
  expect(names).toEqual(expect.arrayContaining(Object.keys(catchingSeeds)));
});

test("given that the stored seed catches a mutant, then no other seed runs", async () => {
  expect(await measure(storedSeedOf, 1, 300)).toEqual({ missed: [], ranges: [[lateSeed, 1]] });
});

test("given that the stored seed misses, then the search starts at the first seed", async () => {
  const ranges = [
    [lateSeed, 1],
    [1, 300],
  ];
  expect(await measure(() => 1, 1, 300)).toEqual({ missed: [], ranges });
  expect(await measure(() => 301, 1, 300)).toEqual({ missed: names, ranges });
});

test.each([
  { where: "after", from: 1, seeds: lateSeed - 1 },
  { where: "before", from: lateSeed + 1, seeds: 20 },
])("given a stored seed $where the campaign's seeds, then it does not count", async ({ from, seeds }) => {
  const { missed, ranges } = await measure(storedSeedOf, from, seeds);
  expect(missed).toContain(late);
  expect(ranges).toEqual([[from, seeds]]);
});
