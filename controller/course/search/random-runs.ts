/** Adds random runs to a check. Their seeds are fixed, so the same code always gets the same verdict. */

import type { Json } from "../../../device/json.ts";
import { createRandom } from "../../../device/random.ts";
import { listed, ordinal } from "../../base/words.ts";
import { type Check, type Failure, type Problem, stated } from "../check.ts";
import { neededOf } from "../scenes/long-case.ts";
import type { Learner } from "../script/learner.ts";
import { FreeRun, type Step } from "./free-run.ts";
import { RunStory } from "./run-story.ts";
import type { Fault, Scenario, Setup } from "./scenario.ts";
import { playAtRandom } from "./scheduler.ts";

/** The data needed to repeat a failure: the number of its run, the steps that it needs, and the patience that shows it. */
type Again = { readonly randomRun: number; readonly steps: readonly Step[]; readonly turns: number };

/** For each node: the turns after which a calm network counts as stuck. */
const patience = { verdict: 20_000, shrinking: 100 };

const faultTexts: Readonly<Record<Fault, string>> = {
  lose: "losses",
  repeat: "duplicates",
  restart: "restarts",
  die: "deaths",
};

/** A check whose random cases are the runs of `scenario`. */
export function withRandomRuns(check: Check, scenario: Scenario): Check & Required<Pick<Check, "trySeed" | "seeds">> {
  const { runs, setups, faults } = scenario;
  const setupOf = (number: number): Setup => setups[number % setups.length] ?? setups[0];

  function begin(learner: Learner, number: number, story?: RunStory): FreeRun {
    const setup = setupOf(number);
    learner.entropy = createRandom(number);
    return new FreeRun(scenario, setup, story?.rules ?? scenario.rulesOf(learner, setup), number, story);
  }

  function replay(run: FreeRun, steps: readonly Step[], turns: number): Problem | null {
    for (const step of steps) run.take(step);
    return run.end(turns * run.ids.length);
  }

  function show(learner: Learner, again: Again, found: string): Failure | null {
    const { randomRun: number, steps, turns } = again;
    const story = new RunStory(learner, scenario, setupOf(number), number);
    const run = begin(learner, number, story);
    const problem = replay(run, steps, turns);
    const shown = { story: story.sentences, recording: story.recording, isStorm: run.isStorm };
    return problem === null ? null : { ...stated(problem), ...shown, found, picture: [], again };
  }

  /** A run that is shown is slow, so it ends early if nothing changes later. */
  function failureOf(learner: Learner, number: number, steps: readonly Step[], found: string): Failure | null {
    const problemAfter = (turns: number) => JSON.stringify(replay(begin(learner, number), steps, turns));
    const isBrief = problemAfter(patience.shrinking) === problemAfter(patience.verdict);
    return show(learner, { randomRun: number, steps, turns: isBrief ? patience.shrinking : patience.verdict }, found);
  }

  function trySeed(learner: Learner, number: number): Failure | null {
    const run = begin(learner, number);
    const all = playAtRandom(run, setupOf(number), createRandom(`steps ${number}`));
    if (replay(run, [], patience.verdict) === null) return null;
    const steps = neededOf(all, (fewer) => replay(begin(learner, number), fewer, patience.shrinking) !== null);
    const found = `found in the ${ordinal(number)} random run`;
    // The shorter run may have failed only for lack of patience.
    return failureOf(learner, number, steps, `${found}, and shortened`) ?? failureOf(learner, number, all, found);
  }

  const sizes = setups.map(({ ids }) => ids.length);
  const nodes = [...new Set([Math.min(...sizes), Math.max(...sizes)])].join(" to ");
  const disturbances = listed(["delays", ...faults.map((fault) => faultTexts[fault])]);
  return {
    ...check,
    trySeed,
    seeds: { ...runs, text: `random runs of ${nodes} nodes with ${disturbances}` },
    repeat(learner, again) {
      if (!isRandomRun(again)) return check.repeat(learner, again);
      const { randomRun: number, steps } = again;
      const found = "the same case as before";
      // Other code may need more patience than that for which the steps were shortened.
      return learner.tracedLines === undefined ? failureOf(learner, number, steps, found) : show(learner, again, found);
    },
    runAgain: (learner, again) =>
      isRandomRun(again) ? show(learner, again, "") : (check.runAgain ?? check.repeat)(learner, again),
  };
}

function isRandomRun(again: Json): again is Again {
  return Object.hasOwn(Object(again), "randomRun");
}
