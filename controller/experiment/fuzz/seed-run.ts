/** Runs one seed of a campaign and checks invariants, liveness and the history. */

import { defaultRaftOptions } from "../../../device/raft/index.ts";
import type { Replication } from "../../../hardware/model.ts";
import { createDiskTests } from "../../../sim/checks/disks/disk-tests.ts";
import { checkOpens, createDurableChecks } from "../../../sim/checks/disks/durable-checks.ts";
import { watchLimits } from "../../../sim/checks/limit-watch.ts";
import { demandLargeEntry, slowLinksOf } from "../../../sim/checks/slow-links.ts";
import { demandRepairOfLoss } from "../../../sim/cluster/unnoticed-loss.ts";
import type { DiskCheck } from "../../../sim/cluster/world-settings.ts";
import { runOperatorScenario } from "../../../sim/operations/scenario.ts";
import { type History, historyOf } from "../../check/history/operations.ts";
import type { SimulatedRun } from "../run-result.ts";
import { checkerOf } from "../services/check-history.ts";
import { serviceOf } from "../services/service.ts";
import { services } from "../services/services.ts";
import type { Conditions, SimulationSettings } from "../session.ts";
import { type SimulateOptions, simulate } from "../simulate.ts";
import { drawScenario, type Scenario } from "./scenario.ts";

export type SeedOptions = Pick<SimulateOptions, "laws" | "onEvent" | "shouldContinue"> & {
  /** The numbers (from 1) of the faults to apply; all by default. */
  readonly onlyFaults?: readonly number[];
  /** Default: push. */
  readonly replication?: Replication | undefined;
};

/** What was wrong with a run: the invariant, demand or check that failed, and details. */
export type Failure = { readonly by: string; readonly detail: string; readonly atUs: number | null };

export type SeedResult = {
  readonly seed: number;
  readonly failure: Failure | null;
  /** The checker reached its limit before a verdict. */
  readonly undecided: boolean;
  /** The acknowledged records that are gone, as the settings allow. 0 if the seed has failed. */
  readonly lostRecords: number;
  readonly scenario: Scenario;
  readonly run: SimulatedRun;
};

/** Runs one seed. The same seed and options always give an identical result. */
export function runSeed(seed: number, { onlyFaults, replication, ...settings }: SeedOptions = {}): SeedResult {
  const drawn = drawScenario(seed, replication);
  const scenario = onlyFaults === undefined ? drawn : withFaults(drawn, onlyFaults);
  const run = simulate(scenario.experiment, scenario.bench, { ...settingsOfSeed(seed, scenario), ...settings });
  const history = historyOf(run.history);
  const { failure, undecided } = judge(run, history, scenario);
  const countLost = failure === null ? serviceOf(services, scenario.experiment.workload)?.countLost : undefined;
  return { seed, scenario, run, failure, undecided, lostRecords: countLost?.(history, scenario) ?? 0 };
}

/** The settings of one run of a seed. They have state, so each run needs its own. */
export function settingsOfSeed(seed: number, scenario: Scenario): SimulationSettings {
  const tryChanges = createDiskTests(seed, scenario.bench.cluster);
  const checkDisk: DiskCheck = (board, world) => checkOpens(board, world) ?? tryChanges(board);
  const checks = { checkDisk, checkDurable: createDurableChecks(seed, scenario.drawsIdentity), watchLimits };
  const demandMore: SimulationSettings["demandMore"] = (world, laws) => {
    const broken = scenario.hasOperator
      ? runOperatorScenario(seed, scenario.experiment.raft.replication ?? "push", laws)
      : null;
    if (broken === null) return demandRepairOfLoss(world);
    world.invariants.report(broken.invariant, broken.board, broken.detail);
    return null;
  };
  const settings = { seed, ...conditionsOf(scenario), ...checks, demandMore };
  if (scenario.slowLinks === null) return settings;
  const { entryBytesMax = defaultRaftOptions.entryBytesMax } = scenario.raft;
  const createLinks = slowLinksOf(scenario.slowLinks);
  return { ...settings, createLinks, demandMore: (world) => demandLargeEntry(world, entryBytesMax) };
}

/** The conditions that a scenario adds to its experiment. */
export function conditionsOf(scenario: Scenario): Conditions {
  const { network, disk, diskErrorPpm, turnUs, replica, raft, pendingPerClientMax, service, slowMember } = scenario;
  const conditions = { adversarial: true, network, disk, diskErrorPpm, turnUs, replica, raft, pendingPerClientMax };
  const settings = service === null ? {} : { serviceSettings: { [service.name]: service.settings } };
  const { differences, drawsIdentity, badDisk } = scenario;
  const endings = { ...(slowMember && { slowMember }), ...(badDisk && { badDisk }) };
  return { ...conditions, differences, ...settings, ...(drawsIdentity && { founding: null }), ...endings };
}

/** The scenario with only the faults of these numbers. */
export function withFaults(scenario: Scenario, numbers: readonly number[]): Scenario {
  const faults = scenario.experiment.faults.filter(({ line }) => numbers.includes(line));
  return { ...scenario, experiment: { ...scenario.experiment, faults } };
}

/** Usually a few hundred configurations suffice. Without this limit, a single history could take many minutes. */
const limits = { configurationsMax: 3_000_000 };

function judge(run: SimulatedRun, history: History, scenario: Scenario): Pick<SeedResult, "failure" | "undecided"> {
  if (run.violation !== null) {
    const { invariant, board, detail, atUs } = run.violation;
    return { failure: { by: invariant, detail: `${board}: ${detail}`, atUs }, undecided: false };
  }
  const verdict = checkerOf(services, scenario)(history, { limits });
  if (verdict.verdict === "invalid") {
    const by = verdict.checks.find((check) => check.verdict === "invalid")?.name ?? "linearizable";
    return { failure: { by, detail: verdict.reason, atUs: null }, undecided: false };
  }
  // The checker lacks the faults, which decide whether weak settings allow a loss. The service's invariants have judged that.
  const undecided = verdict.verdict === "unknown" && scenario.service?.runsWorkload !== true;
  if (run.liveness === null) return { failure: null, undecided };
  const { demand, detail } = run.liveness;
  return { failure: { by: `liveness: ${demand}`, detail, atUs: run.durationUs }, undecided };
}
