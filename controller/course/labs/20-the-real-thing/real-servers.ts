/** A learner's experiment with a real Redis, its counterpart on our cache, and the learner's runs of real servers. */

import { YamlDocument } from "../../../../device/spelling/yaml-document.ts";
import { type Bench, parseBench } from "../../../../hardware/bench.ts";
import { withPython3 } from "../../../base/child/python-names.ts";
import type { VerdictName } from "../../../check/check.ts";
import { parseExperiment } from "../../../experiment/experiment.ts";
import { problems } from "../../../experiment/feasibility/problems.ts";
import type { Experiment, Target } from "../../../experiment/model.ts";
import { parseProgramExperiment } from "../../../experiment/programs/program-experiment.ts";
import type { Mistake } from "../../script/learner.ts";

/** The name of the file with a list of `RealRun`, next to the experiment. */
export const realRunsFile = "real-runs.json";

/** The experiment as the judge receives it: the exports of a script. */
export type ServerExperiment = {
  /** The learner's file. */
  readonly text: string;
  /** The same faults on our cache. */
  readonly imitation: Experiment;
  readonly bench: Bench;
  /** The oldest first. */
  readonly realRuns: readonly RealRun[];
};

/** A finished run of an adapter. */
export type RealRun = {
  /** The adapter's file and its arguments, such as `zookeeper.py local`. */
  readonly adapter: string;
  /** The experiment's file; `null` for `adrift test`. */
  readonly text: string | null;
  readonly verdict: VerdictName;
  /** The first promise that is not kept; without one, the workload's. */
  readonly promise: string;
  readonly reason: string;
};

/** A higher rate would make the simulation too slow for feedback on each save. */
const writesPerSecondMax = 500;

/** Gives our cache the same nodes, faults and rate of writes as Redis. @throws {YamlFileError} if the text is invalid */
export function readServerExperiment(
  text: string,
  file: string,
  realRuns: readonly RealRun[],
): ServerExperiment | Mistake {
  const real = parseProgramExperiment(text, file);
  const { nodeCount, operationsPerSecond, durationUs } = real;
  const isSentinel = withPython3(real.program).join(" ") === "python3 sentinel.py";
  if (!isSentinel || nodeCount === null || nodeCount < 3 || nodeCount > 7) {
    const { line } = new YamlDocument(text).positionOf([isSentinel ? "nodes" : "program"]);
    const problem = 'This lab needs "program: [python3, sentinel.py]", and "nodes" from 3 to 7.';
    return { problem, place: `${file}:${line}` };
  }
  const names = Array.from({ length: nodeCount }, (_, node) => `n${node}`);
  const bench = parseBench(`boards: [${names.join(", ")}]`, "own-nodes.yaml");
  const [problem] = problems(real, bench, "simulated");
  if (problem !== undefined) return { problem: problem.message, place: `${file}:${problem.line}` };
  // Half of Redis's requests are reads.
  const rate = Math.min(Math.ceil(operationsPerSecond / 2), writesPerSecondMax);
  const workload = `workload: { kind: cache, clients: ${nodeCount}, operationsPerSecond: ${rate} }`;
  const ours = parseExperiment(`duration: 1s\n${workload}\nprotocols: { redis: { mode: best-effort } }`, file);
  const faults = real.faults.map(({ fault, ...scheduled }, place) => {
    if (!("target" in fault)) return { ...scheduled, fault };
    // A follower of our Raft may be the cache's master, so faults take the replicas of the first master, n0, in turn.
    const targets: Partial<Record<Target["kind"], Target>> = {
      leader: { kind: "cache-leader" },
      follower: { kind: "named", names: [`n${1 + (place % (nodeCount - 1))}`] },
    };
    return { ...scheduled, fault: { ...fault, target: targets[fault.target.kind] ?? fault.target } };
  });
  return { text, imitation: { ...ours, durationUs, faults }, bench, realRuns };
}
