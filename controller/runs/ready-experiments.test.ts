import { describe, expect, inject, test } from "vitest";
import { Chronicler } from "../analysis/chronicler.ts";
import { concludeRun } from "../analysis/conclude.ts";
import {
  defaultBench,
  readyBench,
  readyExperiment,
  readyExperimentNames,
  simulatedExperimentNames,
} from "../base/ready.ts";
import { simulate } from "../experiment/simulate.ts";
import { services } from "../services/services.ts";
import { prepare } from "./prepare.ts";

/** One with a service, and one with snapshots. */
const few = ["zookeeper-follower-cut", "smaller-cluster"];
const cases = inject("isThorough")
  ? (["push", "pull"] as const).map(
      (kind) => [kind, [...readyExperimentNames(), ...simulatedExperimentNames()]] as const,
    )
  : [["pull", few] as const];

describe.each(cases)("given %s replication", (replication, names) => {
  test.each(names)("then %s is valid", (name) => {
    const { experiment, bench } = prepare(
      readyExperiment(name) ?? expect.unreachable(),
      "simulated",
      ({ bench }) => readyBench(bench ?? defaultBench) ?? expect.unreachable(),
      { replication },
    );
    const chronicler = new Chronicler(bench, services);
    const run = simulate(experiment, bench, { seed: 1, onEvent: (event) => chronicler.add(event) });
    expect(run).toMatchObject({ violation: null, liveness: null });
    const { judgement } = concludeRun(experiment, bench, run, chronicler);
    expect(judgement.verdict, JSON.stringify(judgement)).toBe("valid");
  });
});
