/** Checks of code that two threads run at the same time, in all orders of their steps. */

import { createRandom, type Random } from "../../../../device/random.ts";
import { count, grouped, listed } from "../../../base/words.ts";
import { pictured } from "../../../experiment/report/figure.ts";
import type { Check, Sentence } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import { caseCheck, type Finding } from "../../scenes/cases.ts";
import { type LongCase, withLongCases } from "../../scenes/long-case.ts";
import type { Learner } from "../../script/learner.ts";
import { Process, RunningThread, type TakenStep, threadNames } from "./threads.ts";

/** More steps than an addition needs. A thread that busy-waits for the other one uses them all up. */
const stepsMax = 200;
/** Random switches and stops happen within this many steps, and a story shows as many of a longer run's beginning. */
const earlySteps = 30;
/** The random orders in which thread 1 stops. */
const stoppedOrders = 100;
const runsMax = 5_000;
/** Thread 2 stops interfering after this many steps of thread 1, which may double its pauses between tries. */
const contestedStepsMax = 100_000;
/** A try can begin with a long pause. Only its last steps are shown. */
const shownStepsMax = 6;

/** One order of the steps of two threads. */
type Order = {
  /** After which numbers of steps the processor switches. */
  readonly switches: readonly number[];
  /** How often each thread adds 1. */
  readonly times: number;
  /** The number of steps after which the first thread stops for good. Default: it does not stop. */
  readonly stop?: number;
  /** How often the first thread adds 1 besides. Default: never. */
  readonly lead?: number;
};

const plainOrder: Order = { switches: [], times: 1 };
/** Thread 2 takes a few steps, and then thread 1 adds for long. */
const fallingBehind = [1, 2, 3, 4].map((few) => ({ switches: [0, few], times: 1, lead: 1_100, stop: 2_000 + few }));

/** Two threads each add 1. In every order of their steps, the counter must be 2 in the end. In larger cases they add again. */
const smallOrdersCheck = caseCheck<Order>({
  noun: "order",
  list: () => [plainOrder],
  run(learner, order, all) {
    const { finding, places } = runThreads(learner, order);
    // A run with one more switch is identical up to the last switch, so only later places are new.
    const later = places.filter((place) => place > (order.switches.at(-1) ?? -1)).slice(0, runsMax - all.length);
    for (const place of later) all.push({ ...order, switches: [...order.switches, place] });
    return finding;
  },
  show: showOrder,
  draw: drawOrder,
  found: (nth) => `in the ${nth} order of the steps`,
  summary: (counted, { length }) => `right in ${length < runsMax ? "all " : ""}${counted} of the steps`,
});

/** Earlier releases have stored only an order's switches, or its stop. */
function showOrder(learner: Learner, stored: Order | number[] | number): Finding | null {
  if (typeof stored === "number") return showOrder(learner, { ...plainOrder, stop: stored });
  if (Array.isArray(stored)) return showOrder(learner, { ...plainOrder, switches: stored });
  return runThreads(learner, stored, true).finding;
}

function drawOrder(random: Random): Order {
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
  ...caseCheck<Order & { readonly stop: number }>({
    noun: "order",
    list() {
      const drawn = Array.from({ length: stoppedOrders }, (_, at) => drawOrder(createRandom(at + 1)));
      return [plainOrder, ...drawn].map((order) => ({ ...order, stop: 0 }));
    },
    run(learner, order, all) {
      const { finding, steps } = runThreads(learner, order);
      const isReached = steps.filter(({ thread }) => thread === 0).length === order.stop;
      const stop = order.stop + 1;
      if (isReached && stop < (order.times === 1 ? stepsMax : earlySteps)) all.push({ ...order, stop });
      if (!isReached && order.switches === plainOrder.switches) all.push(...fallingBehind);
      return finding;
    },
    show: showOrder,
    found: (_nth, { stop }) => `thread 1 stops after ${count(stop, "step")}`,
    summary: () => "holds wherever thread 1 stops",
  }),
  usualCase: { switches: [1], times: 1, stop: stepsMax } satisfies Order,
};

/**
 * Runs both threads. `places` are the numbers of steps after which the processor could have switched to the other one.
 *
 * @param isShown whether to record the learner's lines
 */
function runThreads(learner: Learner, order: Order, isShown = false) {
  const { switches, times, stop, lead = 0 } = order;
  beat();
  const process = new Process(learner, () => isShown);
  const takenMax = stepsMax * times;
  const threads = [
    new RunningThread(0, times + lead, stop ?? takenMax, process),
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
  const stuck = threads.filter(({ isDone }) => !isDone).map(({ number }) => number + 1);
  const problem = process.stop?.message ?? problemOf(order, stuck, process.counter);
  return { places, steps, finding: problem === null ? null : findingOf(steps, problem, process) };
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

/** @param stuck the numbers of the threads that have not finished */
function problemOf({ times, stop, lead }: Order, stuck: readonly number[], counter: number): string | null {
  const fate = lead === undefined ? "never finishes" : `needs more than ${stepsMax} steps`;
  if (stop !== undefined) return stuck.includes(2) ? `Thread 1 has stopped, and thread 2 ${fate}.` : null;
  const loss = `Both threads added 1${times === 1 ? "" : `, ${times} times each`}, but the counter is ${counter}.`;
  return stuckProblemOf(stuck) ?? (counter === 2 * times ? null : loss);
}

function stuckProblemOf(stuck: readonly number[]): string | null {
  if (stuck.length === 0) return null;
  return stuck.length === 2 ? "Neither thread ever finishes." : `Thread ${stuck[0]} never finishes.`;
}

function findingOf(steps: readonly TakenStep[], problem: string, process: Process): Finding {
  const unyielded = [...new Set(process.processor.unyielded.values())];
  const advice = unyielded.length === 0 ? "" : ` A step does nothing without \`yield\`: see ${listed(unyielded)}.`;
  const left = steps.slice(earlySteps, -shownStepsMax);
  const others = [...new Set(left.map(({ thread }) => thread))].map((thread) => ({
    thread,
    text: "takes more steps",
    place: null,
  }));
  return explained(steps.toSpliced(earlySteps, left.length, ...others), problem + advice, process);
}

/** If the code has failed, that is the problem of the run instead of `problem`. */
function explained(steps: readonly TakenStep[], problem: string, { stop, recording }: Process): Finding {
  const events = steps.map(({ thread, text }) => ({ node: `thread ${thread + 1}`, mark: "●", text }) as const);
  const story = steps.map(({ thread, text, place }): Sentence => ({ text: `Thread ${thread + 1} ${text}.`, place }));
  if (story.length === 0 && stop === null) story.push({ text: "Neither thread takes a step.", place: null });
  const figure = pictured({ kind: "events", nodes: threadNames, events });
  return { problem: stop?.end({ story, recording }) ?? problem, ...figure, story, recording };
}
