/** Lab 21: nodes decide one proposed value, whatever happens to their messages, and do decide once the network is calm. */

import { createRandom, shuffled } from "../../../../device/random.ts";
import { count, ordinal } from "../../../base/words.ts";
import { type Check, type Failure, outcomeOf } from "../../check.ts";
import { neededOf } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { playgroundOf } from "../../scenes/tracing.ts";
import type { Learner } from "../../script/learner.ts";
import { unrepeated, withRandomRuns } from "../../search/random-runs.ts";
import type { Fault, RandomSetup, Scenario } from "../../search/scenario.ts";
import { Adversary, type Faults, plots, type Requests } from "./decision-adversary.ts";
import { playContest } from "./decision-contest.ts";
import { decisionRules, decisionRunRules } from "./decision-rules.ts";
import { DecisionRun, type Step } from "./decision-run.ts";

/** All that is needed to repeat a run. With `calm`, the network is calm after the steps, and the nodes must decide. */
type Schedule = {
  readonly size: number;
  readonly steps: readonly Step[];
  readonly calm?: { readonly losesOld: boolean };
};

/** A schedule that was played, and what went wrong in it. */
type Played = Schedule & { readonly problem: string | null };

/** Each lap plays all plots with this many nodes. The first laps have no variations, so their failures are plain. */
const sizes = [3, 3, 3, 3, 5, 5, 5, 4, 3, 5, 3, 11, 3, 5, 6, 3, 5, 3, 7, 3];
const plainLaps = 8;
/** Three nodes reach a rare state most often, and at the lowest cost. */
const contestSizes = [3, 3, 3, 5, 3, 3, 4, 5];
const contestsPerLap = 15;
/** The messages and timers for each node after which a calm network counts as stuck. */
const patience = { verdict: 20_000, shrinking: 200 };

/** A decision must be the very text that was proposed. */
const oddValues = ["constructor", "0", "007", "null", "a:b, c", ` Seat "Ä|1", ${"and so on ".repeat(30)}`];

/** Creates the check that no two decisions differ. A lone proposer must decide, since silence would pass otherwise. */
export function agreementCheck(faults: Faults): Check {
  const fixed = [3, 4, 5, 2, 1, 11].flatMap((size) =>
    ["A", ""].map((value): Schedule => ({ size, steps: [proposal(`n${size}`, value)], calm: { losesOld: false } })),
  );
  const laps = faults.repeats && !faults.restarts ? plainLaps : sizes.length;
  return checkOf(faults.repeats ? [] : fixed, laps, faults, false);
}

/** Rivals that begin together, and a proposer that is cut off for long. */
const stalls = [3, 5, 2].flatMap((size): Schedule[] => [
  { size, steps: boardsOf(size).map((node, at) => proposal(node, "ABCDE".charAt(at))), calm: { losesOld: false } },
  ...[1, 12, 1_100].map(
    (times): Schedule => ({
      size,
      steps: [proposal("n1", "A"), { kind: "timeout", node: "n1", times }],
      calm: { losesOld: true },
    }),
  ),
]);

/** The check that each node that was asked decides, once the network is calm. */
export const progressCheck = checkOf(stalls, 12, { repeats: true, restarts: true }, true);

function checkOf(fixed: readonly Schedule[], laps: number, faults: Faults, endsCalm: boolean): Check {
  const plotted = laps * plots.length;
  const seeds = plotted + (endsCalm ? 0 : laps * contestsPerLap);
  const tryRun = (learner: Learner, seed: number, requests: Requests) => {
    // Contests follow the plots. In the random cases, they take turns with them, lap by lap.
    const isContest = !endsCalm && seed >= plotted && (seed < seeds || Math.floor(seed / plots.length) % 2 === 0);
    const { problem, ...schedule } = isContest
      ? contest(learner, seed, faults, requests)
      : attack(learner, seed, faults, requests, endsCalm);
    const found = `found in the ${ordinal(fixed.length + seed + 1)} run, and shortened`;
    return smallestFailure(learner, schedule, problem, found);
  };
  const hostile: Check = {
    search(learner) {
      let failure: Failure | null = null;
      for (const each of fixed)
        failure ??= smallestFailure(learner, each, play(learner, each).problem, "in a simple case");
      if (failure === null) {
        const requests = requestsOf(learner);
        for (let seed = 0; seed < seeds && failure === null; seed += 1) failure = tryRun(learner, seed, requests);
      }
      return outcomeOf(failure, `holds in ${count(fixed.length + seeds, "hostile run")}`);
    },
    repeat: (learner, again) => failureOf(learner, again as Schedule, "the same case as before"),
    playing: { usual: { ids: boardsOf(3) }, rulesOf: decisionRules },
  };
  // The shared search finds nodes that get stuck, but seldom a second decision. So the adversary goes on beside it.
  const shared = withRandomRuns(hostile, scenarioOf(faults, endsCalm));
  return {
    ...shared,
    trySeed: (learner, seed) => shared.trySeed(learner, seed) ?? tryRun(learner, seeds + seed, requestsOf(learner)),
    seeds: { ...shared.seeds, text: `${shared.seeds.text}, and in as many further hostile runs` },
  };
}

function scenarioOf({ repeats, restarts }: Faults, endsCalm: boolean): Scenario {
  const setupOf = (size: number): RandomSetup => ({ ids: boardsOf(size), stepsMax: 40 * size, requestsMax: 5 });
  const allowed = { lose: true, repeat: repeats, restart: restarts, die: endsCalm };
  return {
    runs: { early: 0, late: 200 },
    setups: [setupOf(3), ...[3, 2, 3, 4, 3, 5].map(setupOf)],
    faults: (Object.keys(allowed) as Fault[]).filter((fault) => allowed[fault]),
    rulesOf(learner, _setup, narrate) {
      const rules = decisionRunRules(learner, narrate);
      return endsCalm ? rules : { ...rules, judgeEnd: undefined };
    },
  };
}

/** Plays a plot with the variations of this seed. */
function attack(learner: Learner, seed: number, faults: Faults, requests: Requests, endsCalm: boolean): Played {
  const random = createRandom(JSON.stringify([seed, faults, endsCalm]));
  const lap = Math.floor(seed / plots.length);
  const size = sizes[lap % sizes.length] ?? 3;
  const varies = (oneIn: number) => lap >= plainLaps && random.chance(1, oneIn);
  const run = new DecisionRun(learner, boardsOf(size));
  const adversary = new Adversary(run, random, faults, requests);
  if (random.chance(1, faults.restarts ? 8 : 2)) adversary.copies = 2;
  if (varies(3)) adversary.values.unshift(...shuffled(["", random.pick(oddValues)], random));
  if (varies(3)) {
    // Begins with higher ballots, and with old messages on their way.
    for (let left = random.pick([1, 2, 3, 8, 8]); left > 0; left -= 1)
      for (const role of "ac") adversary.play(`${role} asks`);
  }
  const plot = plots[seed % plots.length] ?? [];
  for (const move of endsCalm ? plot.slice(0, random.between(0, plot.length) + 1) : plot) {
    while (varies(lap < sizes.length ? 8 : 3)) adversary.play();
    if (varies(6)) adversary.play("b restarts");
    adversary.play(move);
  }
  const { steps } = adversary;
  if (!endsCalm) {
    if (varies(2)) adversary.play(random.pick(["b wins axb", "b wins bcy", "b talks axcy"]));
    return { size, steps, problem: run.problem };
  }
  const dead = shuffled(run.ids, random, random.chance(2, 3) ? Math.floor((size - 1) / 2) : 0);
  for (const node of dead) adversary.take({ kind: "die", node });
  if (random.chance(1, 2)) adversary.take(proposal(random.pick(run.ids), "Y"));
  const losesOld = random.chance(1, 2);
  // A request that has arrived must be answered again if all answers are lost.
  if (losesOld && random.chance(1, 3)) adversary.play(random.pick(["a asks axbcy", "a reaches axbcy"]));
  run.calm(losesOld, size * patience.verdict);
  return { size, steps, calm: { losesOld }, problem: run.problem };
}

function contest(learner: Learner, seed: number, faults: Faults, requests: Requests): Played {
  const random = createRandom(JSON.stringify([seed, faults]));
  const size = random.pick(contestSizes);
  const run = new DecisionRun(learner, boardsOf(size));
  const adversary = new Adversary(run, random, faults, requests);
  playContest(run, adversary, random);
  return { size, steps: adversary.steps, problem: run.problem };
}

/** The first two kinds of message that only the proposer sends, in a run without faults. */
function requestsOf(learner: Learner): Requests {
  const { letters } = play(learner, { size: 3, steps: [proposal("n2", "A")], calm: { losesOld: false } });
  const ofOthers = new Set(letters.filter(({ src }) => src !== "n2").map(({ shape }) => shape));
  const [prepare, accept] = new Set(letters.map(({ shape }) => shape).filter((shape) => !ofOthers.has(shape)));
  return { prepare, accept };
}

function smallestFailure(learner: Learner, schedule: Schedule, problem: string | null, found: string): Failure | null {
  if (problem === null) return null;
  const fails = (steps: readonly Step[]) => play(learner, { ...schedule, steps }, patience.shrinking).problem !== null;
  // An empty or odd text that the failure does not need would mislead.
  const withPlain = (steps: readonly Step[], odd: readonly string[], value: string) => {
    const plain = steps.map((step) => ("value" in step && odd.includes(step.value) ? { ...step, value } : step));
    return fails(plain) ? plain : steps;
  };
  const steps = neededOf(withPlain(withPlain(schedule.steps, [""], "X"), oddValues, "W"), fails);
  // The shorter schedule may have failed only for lack of patience.
  const repeated = failureOf(learner, { ...schedule, steps }, found) ?? failureOf(learner, schedule, found);
  return repeated ?? unrepeated(problem, schedule);
}

function failureOf(learner: Learner, again: Schedule, found: string): Failure | null {
  const { problem, story, ids, moves, isStorm, stuck } = play(learner, again, patience.verdict, true);
  if (problem === null) return null;
  const recording =
    learner.tracedLines && playgroundOf(learner, decisionRules(learner), { ids, seed: 1, moves }).recording;
  return { problem, facts: { stuck }, found, picture: [], story, recording, isStorm, again };
}

function play(
  learner: Learner,
  { size, steps, calm }: Schedule,
  turns = patience.verdict,
  isShown = false,
): DecisionRun {
  const run = new DecisionRun(learner, boardsOf(size), isShown);
  for (const step of steps) run.take(step);
  if (calm !== undefined) run.calm(calm.losesOld, size * turns);
  return run;
}

function proposal(node: string, value: string): Step {
  return { kind: "propose", node, value };
}
