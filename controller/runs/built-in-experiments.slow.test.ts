import { describe, expect, inject, test } from "vitest";
import {
  builtInBench,
  builtInExperiment,
  builtInExperimentNames,
  defaultBench,
  simulatedExperimentNames,
} from "../base/built-in.ts";
import { simulateAndConclude } from "../experiment/analysis/whole-run.ts";
import { prepare } from "./prepare.ts";

/** One with a service, and one with snapshots. */
const few = ["zookeeper-follower-cut", "smaller-cluster"];
const cases = inject("isThorough")
  ? (["push", "pull"] as const).map(
      (kind) => [kind, [...builtInExperimentNames(), ...simulatedExperimentNames()]] as const,
    )
  : [["pull", few] as const];

describe.each(cases)("given %s replication", (replication, names) => {
  test.each(names)("then %s is valid", (name) => {
    const { experiment, bench } = prepare(
      builtInExperiment(name) ?? expect.unreachable(),
      "simulated",
      ({ bench }) => builtInBench(bench ?? defaultBench) ?? expect.unreachable(),
      { replication },
    );
    const { run, judgement } = simulateAndConclude(experiment, bench, { seed: 1 });
    expect(run).toMatchObject({ violation: null, liveness: null });
    expect(judgement.verdict, JSON.stringify(judgement)).toBe("valid");
  });
});
