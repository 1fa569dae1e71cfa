import { describe, expect, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { mutants } from "../../sim/mutants.ts";
import { builtInBench, builtInExperiment } from "../base/built-in.ts";
import { historyOf, isContradictory } from "../check/index.ts";
import { damageOf } from "../experiment/damage.ts";
import { parseExperiment } from "../experiment/experiment.ts";
import { simulate } from "../experiment/simulate.ts";

/** The number that `adrift run --mutant` tries. */
const seedsMax = 40;

describe("given the experiment that the reference names for a mutant", () => {
  const shown = mutants.flatMap(({ name, laws }) => {
    const damage = damageOf(name);
    return damage === null ? [] : [{ name, laws, ...damage }];
  });

  test.each(shown)(
    "$name: $experiment gives a client a wrong answer, and none without the mutant",
    ({ laws, experiment }) => {
      const { name, text } = builtInExperiment(experiment) ?? { name: experiment, text: "" };
      const parsed = parseExperiment(text, name);
      const benchFile = builtInBench(parsed.bench ?? "five-boards");
      const bench = parseBench(benchFile?.text ?? "", benchFile?.name ?? "");
      const isWrong = (seed: number, mutant: object): boolean =>
        isContradictory(historyOf(simulate(parsed, bench, { seed, ...mutant }).history));
      const seeds = Array.from({ length: seedsMax }, (_, at) => at + 1);
      const seed = seeds.find((each) => isWrong(each, { laws, showsDamage: true })) ?? 0;
      expect(seed).toBeGreaterThan(0);
      expect(isWrong(seed, {})).toBe(false);
    },
    120_000,
  );
});
