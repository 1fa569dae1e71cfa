/** Runs one seed of a campaign and checks invariants, liveness and the history. */

import { createDiskTrials } from "../../sim/checks/disks/disk-trials.ts";
import { watchLimits } from "../../sim/checks/limit-watch.ts";
import { demandRepairOfLoss } from "../../sim/cluster/unnoticed-loss.ts";
import type { Laws } from "../../sim/laws.ts";
import { historyOf } from "../check/index.ts";
import type { RunEvent, SimulatedRun } from "../experiment/run-result.ts";
import type { Conditions } from "../experiment/session.ts";
import { simulate } from "../experiment/simulate.ts";
import { checkerOf } from "../services/check-history.ts";
import { services } from "../services/services.ts";
import { readyBenches } from "./benches.ts";
import { drawScenario, type Scenario } from "./scenario.ts";

export type SeedOptions = {
  /** The laws that boards follow, for instance those of a mutant; lawful by default. */
  readonly laws?: Laws;
  /** The numbers (from 1) of the faults to apply; all by default. */
  readonly onlyFaults?: readonly number[];
  readonly onEvent?: (event: RunEvent) => void;
  readonly shouldContinue?: (atUs: number) => boolean;
};

/** What was wrong with a run: the invariant, demand or check that failed, and details. */
export type Failure = { readonly by: string; readonly detail: string; readonly atUs: number | null };

export type SeedResult = {
  readonly seed: number;
  readonly failure: Failure | null;
  /** The checker reached its limit before a verdict. */
  readonly undecided: boolean;
  readonly scenario: Scenario;
  readonly run: SimulatedRun;
};

/** Runs one seed. The same seed and options always give an identical result. */
export function runSeed(seed: number, options: SeedOptions = {}): SeedResult {
  const drawn = drawScenario(seed, readyBenches());
  const scenario = options.onlyFaults === undefined ? drawn : withFaults(drawn, options.onlyFaults);
  const run = simulate(scenario.experiment, scenario.bench, {
    seed,
    ...conditionsOf(scenario),
    checkDisk: createDiskTrials(seed, scenario.bench.cluster),
    watchLimits,
    demandMore: demandRepairOfLoss,
    ...(options.laws === undefined ? {} : { laws: options.laws }),
    ...(options.onEvent === undefined ? {} : { onEvent: options.onEvent }),
    ...(options.shouldContinue === undefined ? {} : { shouldContinue: options.shouldContinue }),
  });
  return { seed, scenario, run, ...judge(run, scenario) };
}

/** The conditions that a scenario adds to its experiment. */
export function conditionsOf(scenario: Scenario): Conditions {
  const { network, disk, diskErrorPpm, turnUs, replica, raft, pendingPerClientMax, service } = scenario;
  const conditions = { adversarial: true, network, disk, diskErrorPpm, turnUs, replica, raft, pendingPerClientMax };
  const settings = service === null ? {} : { serviceSettings: { [service.name]: service.settings } };
  return { ...conditions, differences: scenario.differences, ...settings };
}

/** The scenario with only the faults of these numbers. */
export function withFaults(scenario: Scenario, numbers: readonly number[]): Scenario {
  const faults = scenario.experiment.faults.filter(({ line }) => numbers.includes(line));
  return { ...scenario, experiment: { ...scenario.experiment, faults } };
}

/** Usually a few hundred configurations suffice. Without this limit, a single history could take many minutes. */
const limits = { configurationsMax: 3_000_000 };

function judge(
  run: SimulatedRun,
  scenario: Scenario,
): { readonly failure: Failure | null; readonly undecided: boolean } {
  if (run.violation !== null) {
    const { invariant, board, detail, atUs } = run.violation;
    return { failure: { by: invariant, detail: `${board}: ${detail}`, atUs }, undecided: false };
  }
  const verdict = checkerOf(services, scenario)(historyOf(run.history), { limits });
  if (verdict.verdict === "invalid") {
    return { failure: { by: "linearizable", detail: verdict.reason, atUs: null }, undecided: false };
  }
  const undecided = verdict.verdict === "unknown";
  if (run.liveness === null) return { failure: null, undecided };
  const { demand, detail } = run.liveness;
  return { failure: { by: `liveness: ${demand}`, detail, atUs: run.durationUs }, undecided };
}
