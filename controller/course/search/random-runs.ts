/** Checks with random or planned runs. Their seeds are fixed, so the same code always gets the same verdict. */

import type { Json } from "../../../device/json.ts";
import { createRandom } from "../../../device/random.ts";
import { count, listed, ordinal } from "../../base/words.ts";
import { type Check, type Failure, outcomeOf, type Problem, stated, withCasesOf } from "../check.ts";
import { Stop } from "../scenes/caller.ts";
import { failureOf, findingOf } from "../scenes/cases.ts";
import { neededOf } from "../scenes/long-case.ts";
import type { Learner } from "../script/learner.ts";
import { endInCalm } from "./calm.ts";
import { FreeRun, type Step } from "./free-run.ts";
import { RunStory } from "./run-story.ts";
import type { Fault, Scenario, Setup, Task } from "./scenario.ts";
import { type Aim, playAtRandom } from "./scheduler.ts";

/** A run that a lab chooses. */
export type Plan = { readonly setup: Setup; readonly moves: Parameters<FreeRun["takeAll"]>[0] };

type RandomCheck = Check & Required<Pick<Check, "trySeed" | "seeds">>;

/** How a run begins. */
type Start = { readonly setup: Setup; readonly seed: number };

/** The data needed to repeat a failure: its start, the steps that it needs, and the patience that shows it. */
type Again = Start & { readonly steps: readonly Step[]; readonly turns: number };

/** For each node: the turns after which a calm network counts as stuck. */
const patience = { verdict: 20_000, shrinking: 100 };

const faultTexts: Readonly<Record<Fault, string>> = {
  lose: "losses",
  repeat: "duplicates",
  restart: "restarts",
  die: "deaths",
};

/** A check whose random cases are the runs of `scenario`. */
export function withRandomRuns(check: Check, scenario: Scenario, aim?: Aim): RandomCheck {
  const { runs, setups, faults } = scenario;
  const runner = runnerOf(scenario, false);
  const sizes = setups.map(({ ids }) => ids.length);
  const nodes = [...new Set([Math.min(...sizes), Math.max(...sizes)])].join(" to ");
  const disturbances = listed(["delays", ...faults.map((fault) => faultTexts[fault])]);
  return {
    ...withCasesOf(check, "setup", runner),
    trySeed(learner, seed) {
      const setup = setups[seed % setups.length] ?? setups[0];
      const play = (run: FreeRun) => playAtRandom(run, setup, createRandom(`steps ${seed}`), aim);
      return runner.tryRun(learner, { setup, seed }, play, `found in the ${ordinal(seed)} random run`);
    },
    seeds: { ...runs, text: `random runs of ${nodes} nodes with ${disturbances}` },
  };
}

/** A check that tries plans in their order. @param found Default: the number of the run. */
export function planCheck(task: Task, createPlans: () => readonly Plan[], found?: string): Check {
  const { tryRun, repeat, runAgain } = runnerOf(task, true);
  function search(learner: Learner) {
    const plans = createPlans();
    let failure: Failure | null = null;
    for (const [place, { setup, moves }] of plans.entries()) {
      const play = (run: FreeRun) => run.takeAll(moves);
      failure ??= tryRun(learner, { setup, seed: 1 }, play, found ?? `found in the ${ordinal(place + 1)} run`);
    }
    return outcomeOf(failure, `holds in all ${count(plans.length, "run")}`);
  }
  return { search, repeat, runAgain };
}

/** Plays runs of a task, and shortens those that fail. @param keepsProblem Whether the problem must stay the same. */
export function runnerOf(task: Task, keepsProblem: boolean) {
  function begin(learner: Learner, { setup, seed }: Start, story?: RunStory): FreeRun {
    learner.entropy = createRandom(seed);
    learner.journal.clear();
    return new FreeRun(task, setup, story?.rules ?? task.rulesOf(learner, { ...setup, seed }), seed, story);
  }

  function replay(run: FreeRun, steps: readonly Step[], turns: number): Problem | null {
    run.takeAll(steps);
    return endInCalm(run, turns * run.ids.length);
  }

  function show(learner: Learner, again: Again, found: string): Failure | null {
    const story = new RunStory(learner, task, again.setup, again.seed);
    const run = begin(learner, again, story);
    const ending = replay(run, again.steps, again.turns);
    // The rules of some labs call the learner's functions directly.
    const { error } = run.world.log.find((event) => event.kind === "fails") ?? {};
    const problem = error instanceof Stop ? error.end({ story: story.sentences }) : ending;
    const shown = { story: story.sentences, recording: story.recording, isStorm: run.isStorm };
    return problem === null ? null : failureOf({ ...shown, ...stated(problem) }, found, again);
  }

  /** A run that is shown is slow, so it ends early if nothing changes later. */
  function confirm(learner: Learner, start: Start, steps: readonly Step[], found: string): Failure | null {
    const problemAfter = (turns: number) => JSON.stringify(replay(begin(learner, start), steps, turns));
    const isBrief = problemAfter(patience.shrinking) === problemAfter(patience.verdict);
    return show(learner, { ...start, steps, turns: isBrief ? patience.shrinking : patience.verdict }, found);
  }

  /** @param play takes the steps of the run */
  function tryRun(learner: Learner, start: Start, play: (run: FreeRun) => void, found: string): Failure | null {
    const run = begin(learner, start);
    play(run);
    const problem = replay(run, [], patience.verdict);
    if (problem === null) return null;
    function fails(steps: readonly Step[]): boolean {
      const other = replay(begin(learner, start), steps, patience.shrinking);
      return keepsProblem ? JSON.stringify(other) === JSON.stringify(problem) : other !== null;
    }
    const steps = withPlainRequests(neededOf(run.steps, fails), fails);
    return (
      confirm(learner, start, steps, `${found}, and shortened`) ??
      // The shorter run may have failed only for lack of patience.
      confirm(learner, start, run.steps, found) ??
      unrepeated(problem, { ...start, steps: run.steps, turns: patience.verdict })
    );
  }

  function repeat(learner: Learner, given: Json): Failure | null {
    const [again, found] = [given as Again, "the same case as before"];
    // Other code may need more patience than that for which the steps were shortened.
    return learner.tracedLines === undefined
      ? confirm(learner, again, again.steps, found)
      : show(learner, again, found);
  }

  return { begin, tryRun, repeat, runAgain: (learner: Learner, again: Json) => show(learner, again as Again, "") };
}

/** A failure that did not happen again still counts. */
function unrepeated(problem: Problem, again: unknown): Failure | null {
  const advice = "To see the steps of this failure, use `node.random()` instead of `crypto`.";
  return failureOf(findingOf(problem, [advice]), "in a run that did not repeat", again);
}

/** Takes the first offer wherever that fails too. An unusual request that the failure does not need would mislead. */
function withPlainRequests(steps: readonly Step[], fails: (steps: readonly Step[]) => boolean): readonly Step[] {
  return steps.reduce((kept, step, at) => {
    const plain = step.kind === "request" && step.offer > 0 ? kept.with(at, { ...step, offer: 0 }) : null;
    return plain !== null && fails(plain) ? plain : kept;
  }, steps);
}
