/** Plans the test run of an experiment with a learner's own nodes. */

import { YamlFileError } from "../../../hardware/bench.ts";
import type { TextFile } from "../../base/built-in.ts";
import { UserError } from "../../base/shell.ts";
import { problems } from "../../experiment/feasibility/problems.ts";
import { adapterKind } from "../../experiment/programs/adapter-kinds.ts";
import { faultsSpelledFor, type ProgramExperiment } from "../../experiment/programs/program-experiment.ts";
import { nodeFaultKinds } from "../../tester/plan/faults/kinds.ts";
import { benchOfNodes } from "../../tester/plan/find-bench.ts";
import type { Workload } from "../../tester/plan/workloads/workload.ts";
import { checkNodeNames } from "../../tester/programs/service-hosts.ts";
import type { NodeProgramGiven, TestPlan } from "../../tester/test-plan.ts";
import { kindsTried } from "../../tester/verdict/faults.ts";
import { nodeNamesOf } from "./node-names.ts";
import { workloadSettingsOf } from "./settings.ts";

/**
 * What to run for an experiment.
 *
 * @param benchFile `null` for a cable between every two nodes.
 * @throws {YamlFileError} if the bench does not support a fault
 */
export function planOfFile(
  experiment: ProgramExperiment,
  fileName: string,
  benchFile: TextFile | null,
  program: NodeProgramGiven,
  workload: Workload,
  seed: number,
): TestPlan {
  const bench = benchOfNodes(benchFile, nodesIn(experiment));
  checkNodeNames(bench, experiment.backing?.builtIn);
  const { recorded } = experiment;
  for (const list of ["leaders", "stops"] as const) {
    const stranger = recorded?.[list]?.find(({ node }) => bench.boards.every(({ name }) => name !== node));
    if (stranger)
      throw new UserError(`${fileName}: "${list}" names ${stranger.node}, which is not a node. Remove that line.`);
  }
  const faults = faultsSpelledFor(bench, experiment);
  const found = problems({ faults }, bench, "simulated");
  if (found.length > 0) {
    throw new YamlFileError(found.map(({ line, message }) => ({ file: fileName, line, column: 1, message })));
  }
  const settings: TestPlan["settings"] = {
    workload,
    workloadSettings: workloadSettingsOf(recorded),
    bench,
    clientCount: experiment.clients ?? bench.boards.length,
    durationUs: experiment.durationUs,
    requestsPerSecond: experiment.operationsPerSecond,
    latency: { meanMs: experiment.latencyUs / 1_000, distribution: recorded?.latencyDist ?? "constant" },
    faults: [],
    scheduled: faults,
    recorded,
    faultIntervalUs: 0,
    allowsErrors: (recorded?.availability ?? 1) < 1,
    network: experiment.network,
    backing: experiment.backing,
  };
  // As in `--nemesis`, an overlap may leave a fault without effect, but each kind must happen.
  const wanted = recorded === undefined ? [] : faults.map(({ fault }) => fault);
  const kinds = kindsTried({ faults: [...wanted, ...(recorded?.stops ?? []).map(({ fault }) => ({ kind: fault }))] });
  const ofAdapters = new Set(wanted.flatMap((fault) => (fault.kind === "adapter" ? adapterKind(fault.name) : [])));
  const asked = [...nodeFaultKinds.filter((kind) => kinds.has(kind)), ...ofAdapters];
  const demands = { ...settings, faults: asked, availability: recorded?.availability ?? null };
  return { settings, demands, program, firstSeed: seed, runs: 1, isReal: recorded?.real === true };
}

/** The number of nodes or their names; `null` if the experiment gives neither. */
export function nodesIn({ nodeCount, nodeNames }: ProgramExperiment): number | readonly string[] | null {
  return (nodeNames && nodeNamesOf({ nodes: nodeNames }, "")) ?? nodeCount;
}
