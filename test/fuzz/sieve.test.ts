import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Sieve } from "./sieve.ts";

const upTo = (count) => Array.from({ length: count }, (_, at) => at);

/** Sifts with a suite whose case fails if `fails(changes, case)`, and counts the cases that it runs. */
async function sift(changeCount, caseCount, fails) {
  const caught: number[] = [];
  let runs = 0;
  const firstFailure = (changes, cases) => {
    for (const [at, each] of cases.entries()) {
      runs += 1;
      if (fails(changes, each)) return { by: `case ${each}`, suspects: [each], remaining: cases.slice(at) };
    }
    return null;
  };
  const sieve = new Sieve(
    async (changes, cases) => firstFailure(changes, cases),
    (change) => caught.push(change),
  );
  const survivors = await sieve.survivorsOf(upTo(changeCount), upTo(caseCount));
  return { survivors, caught, runs };
}

it("for any faults, also those that need several changes, the survivors are the changes that pass every case alone", async () => {
  const fault = fc.record({ needs: fc.uniqueArray(fc.nat(11), { minLength: 1, maxLength: 3 }), at: fc.nat(7) });
  await fc.assert(
    fc.property(fc.array(fault), async (faults) => {
      const fails = (changes, each) =>
        faults.some(({ needs, at }) => at === each && needs.every((change) => changes.includes(change)));
      const { survivors, caught } = await sift(12, 8, fails);
      const failsAlone = (change) => upTo(8).some((each) => fails([change], each));
      expect(survivors).toEqual(upTo(12).filter((change) => !failsAlone(change)));
      expect(caught.toSorted((one, other) => one - other)).toEqual(upTo(12).filter(failsAlone));
    }),
  );
});

it("given one faulty change among many, then the suite runs little more than once", async () => {
  const { caught, runs } = await sift(32, 300, (changes, each) => each === 150 && changes.includes(7));
  expect(caught).toEqual([7]);
  expect(runs).toBeLessThan(320);
});

it("given a case that fails without a change, then no change is blamed", async () => {
  await expect(sift(4, 3, (_, each) => each === 1)).rejects.toThrow("The unchanged code fails");
});
