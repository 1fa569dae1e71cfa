/** Lab 20: the same fault on our cache and on a real Redis, and both kinds of reads on a real ZooKeeper. */

import { adriftElsewhere } from "../../../base/invocation.ts";
import { count } from "../../../base/words.ts";
import type { ConcludedRun } from "../../../experiment/analysis/conclude.ts";
import { type Check, type Outcome, outcomeOf } from "../../check.ts";
import type { Learner } from "../../script/learner.ts";
import { awaitingRun, lanesOf, simulate } from "../03-cut-the-leaders-cable/checks.ts";
import type { RealRun, ServerExperiment } from "./real-servers.ts";

const folder = "my-labs/20-the-real-thing";
/** By this time, our cache has its first master. */
const firstMasterUs = 1_000_000;
const seedsMax = 100;

/** The check that the learner's faults make our cache lose acknowledged writes. */
const ourCacheCheck = checkOf((learners) => {
  const run = imitate(learners);
  const picture = lanesOf(run);
  if (lostIn(run) > 0) return { summary: ourLoss(run), picture, failure: null };
  const problem = "Our cache loses no acknowledged write with these faults.";
  return outcomeOf({ problem, found: "in the simulator", picture, story: [], again: null });
});

/** The check that they do so to a real Redis. Shows both losses. */
const realRedisCheck = checkOf((learners) => {
  const run = learners.realRuns.findLast(({ text }) => text === learners.text);
  const command = `run ${folder}/master-cut.yaml --bench netns`;
  if (run === undefined) return missing("This version of the experiment has not run on a real Redis yet.", command);
  if (run.verdict !== "invalid" || run.promise !== "complete")
    return missing(`The real Redis has shown no loss. ${run.reason}`, command);
  const picture = [`ours   ${ourLoss(imitate(learners))}`, `Redis  ${run.reason.replace(/^.*\. (?=.)/, "")}`];
  return { summary: "the real Redis loses acknowledged writes too", picture, failure: null };
});

const zooKeeperCases = [
  { adapter: "zookeeper.py", verdict: "valid", reads: "reads through the log", shown: "are linearizable" },
  { adapter: "zookeeper.py local", verdict: "invalid", reads: "local reads", shown: "return an overwritten value" },
] as const;

/** The check that a real ZooKeeper has run with both kinds of reads. */
const realZooKeeperCheck = checkOf(({ realRuns }) => {
  for (const { adapter, verdict, reads, shown } of zooKeeperCases) {
    const runs = realRuns.filter((run) => run.adapter === adapter);
    if (runs.some((run) => run.verdict === verdict && run.promise === "linearizable")) continue;
    const command = `test --bench netns --network --node-count 3 --concurrency 4n --rate 100 --nemesis partition -- python3 ${folder}/${adapter}`;
    return missing(`No run of a real ZooKeeper has shown yet that its ${reads} ${shown}.${lastReason(runs)}`, command);
  }
  const picture = zooKeeperCases.map(({ reads, shown }) => `ZooKeeper's ${reads} ${shown}.`);
  return { summary: "only reads through the log are linearizable", picture, failure: null };
});

/** The checks by name. */
export const realServerChecks = {
  "our-cache": ourCacheCheck,
  "real-redis": realRedisCheck,
  "real-zookeeper": realZooKeeperCheck,
};

/** The bundler has checked the file. */
function checkOf(judge: (learners: ServerExperiment) => Outcome): Check {
  const search = (learner: Learner) => judge(learner.instantiate() as ServerExperiment);
  return { search, repeat: (learner) => search(learner).failure };
}

/** If a fault names a node, uses a seed with which n0 is the first master, as in `sentinel.py`. */
function imitate({ imitation, bench }: ServerExperiment): ConcludedRun {
  const namesNoNode = imitation.faults.every(({ fault }) => "target" in fault && fault.target.kind !== "named");
  if (namesNoNode) return simulate(imitation, bench, 1);
  const beginning = { ...imitation, durationUs: firstMasterUs, faults: [] };
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const { services } = simulate(beginning, bench, seed);
    const masters = services.flatMap(({ lanes }) => lanes).find(({ name }) => name === "cache");
    if (masters?.spans[0]?.board === "n0") return simulate(imitation, bench, seed);
  }
  throw new Error(`n0 is not the cache's first master with any of ${seedsMax} seeds.`);
}

function lostIn(run: ConcludedRun): number {
  return run.services.flatMap(({ losses = [] }) => losses).reduce((sum, { answers }) => sum + answers.length, 0);
}

function ourLoss(run: ConcludedRun): string {
  return `${count(lostIn(run), "acknowledged write is", "acknowledged writes are")} lost`;
}

function lastReason(runs: readonly RealRun[]): string {
  const last = runs.at(-1);
  return last === undefined ? "" : ` The last one: ${last.reason}`;
}

function missing(problem: string, command: string): Outcome {
  const failure = { problem, found: "no such run of a real server", picture: [] };
  return awaitingRun(failure, `sudo ${adriftElsewhere} ${command}`, "result");
}
