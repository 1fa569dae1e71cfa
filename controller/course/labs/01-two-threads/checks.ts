/** Checks of code that two threads run at the same time, in all orders of their steps. */

import type { Json } from "../../../../device/json.ts";
import { createRandom } from "../../../../device/random.ts";
import { count, grouped, listed, ordinal } from "../../../base/words.ts";
import { type Pictured, pictured } from "../../../experiment/report/figure.ts";
import type { Check, Failure, Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { type Finding, type LongCase, withLongCases } from "../../scenes/long-case.ts";
import type { Learner } from "../../script/learner.ts";
import { Process, RunningThread, type TakenStep, threadNames } from "./threads.ts";

/** More steps than an addition needs. A thread that busy-waits for the other one uses them all up. */
const stepsMax = 200;
/** Random switches and stops happen within this many steps, and a story shows as many of a longer run's beginning. */
const earlySteps = 30;
/** The random orders in which thread 1 stops. */
const stoppedOrders = 100;
/** Enough switches to cover all 20 interleavings of two threads with three steps each. */
const switchesMax = 5;
const runsMax = 5_000;
/** Thread 2 stops interfering after this many steps of thread 1, which may double its pauses between tries. */
const contestedStepsMax = 100_000;
/** A try can begin with a long pause. Only its last steps are shown. */
const shownStepsMax = 6;

/** One order of the steps of two threads. */
type Run = {
  readonly times: number;
  /** The places, counted in steps, at which the processor could have switched to the other thread. */
  readonly places: readonly number[];
  readonly steps: readonly TakenStep[];
  readonly process: Process;
  /** The numbers of the threads that never finish. */
  readonly stuck: readonly number[];
};

type RunOptions = {
  /** The number of steps after which the first thread stops for good. Default: it does not stop. */
  readonly stop?: number | null;
  /** How often each thread adds 1. Default: once. */
  readonly times?: number;
  /** Whether to record the learner's lines. */
  readonly isShown?: boolean;
};

/** A larger case: how often each thread adds, and after which numbers of steps the processor switches. */
type Order = { readonly switches: readonly number[]; readonly times: number };

/** Two threads each add 1. In every order of their steps, the counter must be 2 in the end. In larger cases they add again. */
const smallOrdersCheck: Check = {
  search(learner) {
    let runs = 0;
    let lists: (readonly number[])[] = [[]];
    for (let length = 0; length <= switchesMax; length += 1) {
      const longer: (readonly number[])[] = [];
      for (const switches of lists) {
        if (runs === runsMax) break;
        runs += 1;
        const run = runThreads(learner, switches);
        const problem = problemOf(run);
        if (problem !== null) {
          const found = `in the ${ordinal(runs)} order of the steps`;
          // The second run finds the learner's lines. If the code uses `crypto`, it may not fail again.
          const failure = smallOrdersCheck.repeat(learner, switches) ?? failureOf(run, problem, found, switches);
          return { summary: found, failure: { ...failure, found } };
        }
        // A run with one more switch is identical up to the last switch, so only later places are new.
        const first = (switches.at(-1) ?? -1) + 1;
        for (const place of run.places) if (place >= first) longer.push([...switches, place]);
      }
      lists = longer;
    }
    const areAll = runs < runsMax && lists.length === 0;
    return { summary: `right in ${areAll ? "all " : ""}${count(runs, "order")} of the steps`, failure: null };
  },
  repeat(learner, again) {
    const { switches, times } = (Array.isArray(again) ? { switches: again, times: 1 } : again) as Order;
    const run = runThreads(learner, switches, { times, isShown: true });
    const problem = problemOf(run);
    return problem === null ? null : failureOf(run, problem, "the same order as before", again);
  },
  trySeed(learner, seed) {
    const { switches, times } = orderOf(seed);
    const run = runThreads(learner, switches, { times });
    const problem = problemOf(run);
    if (problem === null) return null;
    const first = failureOf(run, problem, `a random run, seed ${seed}`, { switches, times });
    return { ...(smallOrdersCheck.repeat(learner, first.again) ?? first), found: first.found };
  },
};

function orderOf(seed: number): Order {
  const random = createRandom(seed);
  const times = random.between(2, 5);
  return { times, switches: Array.from({ length: earlySteps }, (_, place) => place).filter(() => random.chance(1, 2)) };
}

/** Thread 2 adds 1 just before each write of thread 1, for as long as thread 1 keeps trying. */
const contention: LongCase = {
  // A right answer that retries by recursion would run out of stack with many more.
  sizes: [1_100],
  run(learner, triesMax) {
    const { problem, taken } = contend(learner, triesMax, () => false);
    if (problem === null) return null;
    // A step's line is recorded one step ahead.
    const isShown = (step: number) => step < earlySteps || step >= taken - 2 * shownStepsMax - 1;
    const { steps, process } = contend(learner, triesMax, isShown);
    return explained(steps, problem, process);
  },
};

/** No addition is lost, in any order of the steps. */
export const allOrdersCheck = withLongCases(smallOrdersCheck, [contention]);

/** If one thread stops at any step and never continues, the other one must still finish. */
export const nonBlockingCheck: Check = {
  usualCase: { stop: stepsMax, switches: [1] },
  search(learner) {
    for (let seed = 0; seed <= stoppedOrders; seed += 1) {
      const { switches, times } = seed === 0 ? { switches: [], times: 1 } : orderOf(seed);
      for (let stop = 0; stop < (seed === 0 ? stepsMax : earlySteps); stop += 1) {
        const run = runThreads(learner, switches, { stop, times });
        const first = blockingOf(run, stop, { stop, switches, times });
        const failure = first && (nonBlockingCheck.repeat(learner, first.again) ?? first);
        if (failure !== null) return { summary: failure.found, failure };
        if (run.steps.filter(({ thread }) => thread === 0).length < stop) break;
      }
    }
    return { summary: "holds wherever thread 1 stops", failure: null };
  },
  repeat(learner, again) {
    const { stop = Number(again), switches = [], times = 1 } = Object(again);
    return blockingOf(runThreads(learner, switches, { stop, times, isShown: true }), stop, again);
  },
};

function blockingOf(run: Run, stop: number, again: Json): Failure | null {
  if (run.stuck.length === 0 && run.process.stop === null) return null;
  const found = `thread 1 stops after ${count(stop, "step")}`;
  return failureOf(run, "Thread 1 has stopped, and thread 2 never finishes.", found, again);
}

/** Runs both threads. With `stop`, the first one stops after that many steps, and the second one then runs alone. */
function runThreads(
  learner: Learner,
  switches: readonly number[],
  { stop = null, times = 1, isShown = false }: RunOptions = {},
): Run {
  beat();
  const process = new Process(learner, () => isShown);
  const takenMax = stepsMax * times;
  const threads = [
    new RunningThread(0, times, stop ?? takenMax, process),
    new RunningThread(1, times, takenMax, process),
  ];
  const steps: TakenStep[] = [];
  const places: number[] = [];
  let [running, other]: readonly RunningThread[] = threads;
  while (running !== undefined && other !== undefined && (running.canRun || other.canRun)) {
    const isChoice = running.canRun && other.canRun;
    if (isChoice) places.push(steps.length);
    if (isChoice ? switches.includes(steps.length) : !running.canRun) [running, other] = [other, running];
    steps.push(...running.run());
  }
  const stuck = threads.filter(({ isDone, number }) => !isDone && (stop === null || number === 1));
  return { times, places, steps, process, stuck: stuck.map(({ number }) => number + 1) };
}

/**
 * Runs the case `contention`. A try is the steps up to a write of thread 1. Of the steps, it returns those of the first and
 * the last try, and between them one that stands for all others.
 *
 * @param isShown whether to record the learner's line after this number of thread 1's steps
 */
function contend(learner: Learner, triesMax: number, isShown: (taken: number) => boolean) {
  let taken = 0;
  const process = new Process(learner, () => isShown(taken));
  const first = new RunningThread(0, 1, 5 * contestedStepsMax, process);
  let second: RunningThread | null = null;
  let additions = 0;
  let tries = 0;
  let firstTry: readonly TakenStep[] = [];
  let lastTry: readonly TakenStep[] = [];
  /** The latest steps since the last try. */
  let steps: TakenStep[] = [];

  /** Thread 2 finishes its addition, unless it must wait for the lock. */
  function runSecond(): void {
    while (second?.canRun === true) second.run();
    if (second?.isDone !== true || process.stop !== null) return;
    second = null;
    additions += 1;
    steps.push({ thread: 1, text: `adds 1: the counter is ${process.counter}`, place: null });
  }

  for (; first.canRun; taken += 1) {
    beat();
    const isTry = first.isAboutToWrite;
    if (isTry && tries < triesMax && taken < contestedStepsMax) {
      second ??= new RunningThread(1, 1, stepsMax, process);
    }
    runSecond();
    if (first.canRun) steps.push(...first.run());
    steps = steps.slice(-shownStepsMax);
    if (!isTry) continue;
    tries += 1;
    if (tries === 1) firstTry = steps;
    else lastTry = steps;
    steps = [];
  }
  runSecond();

  const stuck = [...(first.isDone ? [] : [1]), ...(second === null ? [] : [2])];
  const deeds = `Thread 1 added 1 once, and thread 2 did so ${count(additions, "time")}`;
  const loss = process.counter === additions + 1 ? null : `${deeds}, but the counter is ${grouped(process.counter)}.`;
  const others = tries > 2 ? [{ thread: 0, text: `fails ${count(tries - 2, "more time")}`, place: null }] : [];
  const problem = process.stop?.message ?? stuckProblemOf(stuck) ?? loss;
  return { taken, steps: [...firstTry, ...others, ...lastTry, ...steps], process, problem };
}

function problemOf({ times, process: { counter, stop }, stuck }: Run): string | null {
  const loss = `Both threads added 1${times === 1 ? "" : `, ${times} times each`}, but the counter is ${counter}.`;
  return stop?.message ?? stuckProblemOf(stuck) ?? (counter === 2 * times ? null : loss);
}

function stuckProblemOf(stuck: readonly number[]): string | null {
  if (stuck.length === 0) return null;
  return stuck.length === 2 ? "Neither thread ever finishes." : `Thread ${stuck[0]} never finishes.`;
}

function failureOf({ steps, process }: Run, problem: string, found: string, again: Json): Failure {
  const unyielded = [...new Set(process.processor.unyielded.values())];
  const advice = unyielded.length === 0 ? "" : ` A step does nothing without \`yield\`: see ${listed(unyielded)}.`;
  const left = steps.slice(earlySteps, -shownStepsMax);
  const others = [...new Set(left.map(({ thread }) => thread))].map((thread) => ({
    thread,
    text: "takes more steps",
    place: null,
  }));
  return { ...explained(steps.toSpliced(earlySteps, left.length, ...others), problem + advice, process), found, again };
}

/** If the code has failed, that is the problem of the run instead of `problem`. */
function explained(steps: readonly TakenStep[], problem: string, { stop, recording }: Process): Finding & Pictured {
  const events = steps.map(({ thread, text }) => ({ node: `thread ${thread + 1}`, mark: "●", text }) as const);
  const story = steps.map(({ thread, text, place }): Sentence => ({ text: `Thread ${thread + 1} ${text}.`, place }));
  const figure = pictured({ kind: "events", nodes: threadNames, events });
  return { problem: stop?.end({ story, recording }) ?? problem, ...figure, story, recording };
}
