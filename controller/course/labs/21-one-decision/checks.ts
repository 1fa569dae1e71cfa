/** Lab 21: nodes decide one proposed value, whatever happens to their messages, and do decide once the network is calm. */

import { createRandom, type Random, shuffled } from "../../../../device/random.ts";
import { count, ordinal } from "../../../base/words.ts";
import { type Check, type Failure, outcomeOf } from "../../check.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import type { FreeRun, Step } from "../../search/free-run.ts";
import { runnerOf, withRandomRuns } from "../../search/random-runs.ts";
import type { Fault, RandomSetup, Scenario } from "../../search/scenario.ts";
import { Adversary, type Faults, plots, type Requests, requestsIn } from "./decision-adversary.ts";
import { playContest } from "./decision-contest.ts";
import { fewAttempts, findCollision, findRepetition, type Probe, type Reuse } from "./decision-reuse.ts";
import { decisionRules, decisionRunRules, hostileOffers, oddValues, proposal } from "./decision-rules.ts";

/** After its steps, the network is calm, and the nodes must decide. */
type SimpleCase = { readonly size: number; readonly steps: readonly Step[] };

/** Each lap plays all plots with this many nodes. The first laps have no variations, so their failures are plain. */
const sizes = [3, 3, 3, 3, 5, 5, 5, 4, 3, 5, 3, 11, 3, 5, 6, 3, 5, 3, 7, 3];
const plainLaps = 8;
/** Three nodes reach a rare state most often, and at the lowest cost. */
const contestSizes = [3, 3, 3, 5, 3, 3, 4, 5];
const contestsPerLap = 15;
/** For how long a proposer is cut off at most. */
const timeoutsMax = 1_100;

const collisionPlot = ["a prepares axb", "c prepares bcy", "a offers axb", "c offers bcy"];
/** Each several times, since it depends on the order of two promises with the same ballot. */
const restartPlots = plots.filter((plot) => plot.includes("a restarts")).flatMap((plot) => [plot, plot, plot, plot]);

/** Creates the check that no two decisions differ. A lone proposer must decide, since silence would pass otherwise. */
export function agreementCheck(faults: Faults): Check {
  const fixed = [3, 4, 5, 2, 1, 11].flatMap((size) =>
    ["A", ""].map((value) => ({ size, steps: [proposal(`n${size}`, value)] })),
  );
  const laps = faults.repeats && !faults.restarts ? plainLaps : sizes.length;
  return checkOf(faults.repeats ? [] : fixed, laps, faults, false);
}

/** Rivals that begin together, and a proposer that is cut off for long. */
const stalls = [3, 5, 2].flatMap((size): SimpleCase[] => [
  { size, steps: boardsOf(size).map((node) => proposal(node)) },
  ...[1, 12, timeoutsMax].map((times): SimpleCase => {
    return { size, steps: [proposal("n1"), { kind: "timeouts", node: "n1", times }, { kind: "mute", node: "n1" }] };
  }),
]);

/** The check that each node that was asked decides, once the network is calm. */
export const progressCheck = checkOf(stalls, 12, { repeats: true, restarts: true }, true);

function checkOf(fixed: readonly SimpleCase[], laps: number, faults: Faults, endsCalm: boolean): Check {
  const scenario = scenarioOf(faults, endsCalm);
  const { begin, tryRun, repeat } = runnerOf(scenario, false);
  const plotted = laps * plots.length;
  const seeds = plotted + (endsCalm ? 0 : laps * contestsPerLap);
  const requestsOf = (learner: Learner) => requestsIn(begin(learner, hostileStart(3, true)));

  function tryHostile(learner: Learner, seed: number, requests: Requests): Failure | null {
    const lap = Math.floor(seed / plots.length);
    // Contests follow the plots. In the random cases, they take turns with them, lap by lap.
    const isContest = !endsCalm && seed >= plotted && (seed < seeds || lap % 2 === 0);
    const random = createRandom(JSON.stringify(isContest ? [seed, faults] : [seed, faults, endsCalm]));
    const size = isContest ? random.pick(contestSizes) : (sizes[lap % sizes.length] ?? 3);
    function play(run: FreeRun): void {
      const adversary = new Adversary(run, random, faults, requests);
      if (isContest) playContest(run, adversary, random);
      else playPlot(run, adversary, random, seed, faults, endsCalm);
    }
    return tryRun(learner, hostileStart(size, endsCalm), play, `found in the ${ordinal(fixed.length + seed + 1)} run`);
  }

  /** If a ballot can be used twice, it is, and then the proposers compete. */
  function tryReuse(learner: Learner, requests: Requests): Failure | null {
    function probeOf(size: number): Probe {
      const run = begin(learner, hostileStart(size, false));
      return { run, adversary: new Adversary(run, createRandom(1), faults, requests) };
    }
    function compete(size: number, reuse: Reuse | null, moves: readonly (readonly string[])[]): Failure | null {
      if (reuse === null) return null;
      let failure: Failure | null = null;
      for (const [seed, plot] of moves.entries()) {
        const play = (run: FreeRun) => {
          run.takeAll(reuse.opening);
          const adversary = new Adversary(run, createRandom(seed), faults, requests, reuse.rivals);
          adversary.values.length = 0;
          for (const move of plot) adversary.play(move);
        };
        failure ??= tryRun(learner, hostileStart(size, false), play, "in a long case that uses a ballot twice");
      }
      return failure;
    }
    if (faults.restarts)
      return compete(
        3,
        findRepetition(() => probeOf(3), timeoutsMax),
        restartPlots,
      );
    return (
      compete(11, findCollision(probeOf(11), fewAttempts), [collisionPlot]) ??
      compete(3, findCollision(probeOf(3), timeoutsMax), [collisionPlot])
    );
  }

  const hostile: Check = {
    search(learner) {
      let failure: Failure | null = null;
      for (const { size, steps } of fixed)
        failure ??= tryRun(learner, hostileStart(size, true), (run) => run.takeAll(steps), "in a simple case");
      if (failure !== null) return outcomeOf(failure);
      const requests = requestsOf(learner);
      for (let seed = 0; seed < seeds; seed += 1) failure ??= tryHostile(learner, seed, requests);
      if (!endsCalm && faults.repeats === faults.restarts) failure ??= tryReuse(learner, requests);
      return outcomeOf(failure, `holds in ${count(fixed.length + seeds, "hostile run")}`);
    },
    repeat,
    playing: { usual: { ids: boardsOf(3) }, rulesOf: decisionRules },
  };
  // The shared search finds nodes that get stuck, but seldom a second decision. So the adversary goes on beside it.
  const shared = withRandomRuns(hostile, scenario);
  return {
    ...shared,
    trySeed: (learner, seed) => shared.trySeed(learner, seed) ?? tryHostile(learner, seeds + seed, requestsOf(learner)),
    seeds: { ...shared.seeds, text: `${shared.seeds.text}, and in as many further hostile runs` },
  };
}

/** `scenarioOf` gives the runs with this `given` their own requests and their end. */
function hostileStart(size: number, endsCalm: boolean) {
  return { setup: { ids: boardsOf(size), given: endsCalm ? "hostile, then calm" : "hostile" }, seed: 1 };
}

function scenarioOf({ repeats, restarts }: Faults, endsCalm: boolean): Scenario {
  const setupOf = (size: number): RandomSetup => ({ ids: boardsOf(size), stepsMax: 40 * size, requestsMax: 5 });
  const allowed = { lose: true, repeat: repeats, restart: restarts, die: endsCalm };
  return {
    runs: { early: 0, late: 200 },
    setups: [setupOf(3), ...[3, 2, 3, 4, 3, 5].map(setupOf)],
    faults: (Object.keys(allowed) as Fault[]).filter((fault) => allowed[fault]),
    rulesOf(learner, { given }, narrate) {
      const rules = decisionRunRules(learner, narrate);
      if (given !== undefined) return { ...rules, requestsAt: hostileOffers, endsAtOnce: given === "hostile" };
      return endsCalm ? rules : { ...rules, judgeEnd: undefined };
    },
  };
}

/** Plays a plot with the variations of this seed. */
function playPlot(run: FreeRun, adversary: Adversary, random: Random, seed: number, faults: Faults, endsCalm: boolean) {
  const lap = Math.floor(seed / plots.length);
  const varies = (oneIn: number) => lap >= plainLaps && random.chance(1, oneIn);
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
    // An acceptor must not forget anything, whatever it has just done.
    if (faults.restarts && lap % 2 === 1) for (const role of "bxy") adversary.play(`${role} restarts`);
    else if (varies(6)) adversary.play("b restarts");
    adversary.play(move);
  }
  if (endsCalm) disturbEnd(run, adversary, random);
  else if (varies(2)) adversary.play(random.pick(["b wins axb", "b wins bcy", "b talks axcy"]));
}

/** The last faults before the calm. */
function disturbEnd(run: FreeRun, adversary: Adversary, random: Random): void {
  const { ids } = run;
  const dead = shuffled(ids, random, random.chance(2, 3) ? Math.floor((ids.length - 1) / 2) : 0);
  for (const node of dead) run.take({ kind: "die", node });
  if (random.chance(1, 2)) run.take(proposal(random.pick(ids), "Y"));
  if (!random.chance(1, 2)) return;
  // A request that has arrived must be answered again if all answers are lost.
  if (random.chance(1, 3)) adversary.play(random.pick(["a asks axbcy", "a reaches axbcy"]));
  for (const node of ids) run.take({ kind: "mute", node });
}
