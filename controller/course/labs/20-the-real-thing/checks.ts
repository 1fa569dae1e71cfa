/** Lab 20: the same fault on our cache and on a real Redis, and both kinds of reads on a real ZooKeeper. */

import { adriftElsewhere } from "../../../base/invocation.ts";
import { painter } from "../../../base/paint.ts";
import { count } from "../../../base/words.ts";
import type { ConcludedRun } from "../../../experiment/analysis/conclude.ts";
import { simulateAndConclude } from "../../../experiment/analysis/whole-run.ts";
import { drawLanes } from "../../../experiment/report/lanes.ts";
import { type Check, type Outcome, plainStory } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Learner } from "../../script/learner.ts";
import type { RealRun, ServerExperiment } from "./real-servers.ts";

/** With its margin, the picture fits into 80 columns. */
const columns = 76;
const folder = "my-labs/20-the-real-thing";
/** By this time, our cache has its first master. */
const firstMasterUs = 1_000_000;
const seedsMax = 100;

/** The check that the learner's faults make our cache lose acknowledged writes. */
const ourCacheCheck = checkOf((learners) => {
  const run = imitate(learners);
  const picture = drawLanes(run, columns, painter(false));
  if (lostIn(run) > 0) return { summary: ourLoss(run), picture, failure: null };
  return failed("Our cache loses no acknowledged write with these faults.", "in the simulator", [], picture);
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
  const shouldContinue = (): boolean => {
    beat();
    return true;
  };
  const namesNoNode = imitation.faults.every(({ fault }) => "target" in fault && fault.target.kind !== "named");
  if (namesNoNode) return simulateAndConclude(imitation, bench, { seed: 1, shouldContinue });
  const beginning = { ...imitation, durationUs: firstMasterUs, faults: [] };
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const { services } = simulateAndConclude(beginning, bench, { seed, shouldContinue });
    const masters = services.flatMap(({ lanes }) => lanes).find(({ name }) => name === "cache");
    if (masters?.spans[0]?.board === "n0") return simulateAndConclude(imitation, bench, { seed, shouldContinue });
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
  const steps = ["Open a second terminal in the same folder, and run:", `sudo ${adriftElsewhere} ${command}`];
  return failed(
    problem,
    "no such run of a real server",
    [...steps, "When the run has ended, its result appears here."],
    [],
  );
}

function failed(problem: string, found: string, steps: readonly string[], picture: readonly string[]): Outcome {
  const story = plainStory(steps);
  return { summary: found, failure: { problem, found, picture, story, again: null } };
}
