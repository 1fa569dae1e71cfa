/** Checks of code that two threads run at the same time, in all orders of their steps. */

import type { Json } from "../../../device/json.ts";
import { createRandom } from "../../../device/random.ts";
import { pictured } from "../../report/figure.ts";
import { count, ordinal } from "../../words.ts";
import type { Check, Failure, Sentence } from "../check.ts";
import { functionOf, type Learner, LearnerMistake } from "../learner.ts";
import { beat } from "../pulse.ts";
import type { Memory, Step, Thread } from "../types.ts";

/** More steps than an addition needs. A thread that busy-waits for the other one uses them all up. */
const stepsMax = 30;
/** Enough switches to cover all 20 interleavings of two threads with three steps each. */
const switchesMax = 5;
const runsMax = 5_000;

/** A step that a thread has taken. */
type TakenStep = { readonly thread: number; readonly text: string; readonly place: string | null };

/** One order of the steps of two threads. */
type Run = {
  readonly times: number;
  /** The places, counted in steps, at which the processor could have switched to the other thread. */
  readonly places: readonly number[];
  readonly steps: readonly TakenStep[];
  readonly counter: number;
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
export const allOrdersCheck: Check = {
  search(learner) {
    let runs = 0;
    let lists: (readonly number[])[] = [[]];
    for (let length = 0; length <= switchesMax; length += 1) {
      const longer: (readonly number[])[] = [];
      for (const switches of lists) {
        if (runs === runsMax) break;
        runs += 1;
        const run = runThreads(learner, switches);
        if (problemOf(run) !== null) {
          const found = `in the ${ordinal(runs)} order of the steps`;
          const failure = allOrdersCheck.repeat(learner, switches as Json);
          return { summary: found, failure: failure && { ...failure, found } };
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
    const random = createRandom(seed);
    const times = random.between(2, 5);
    const switches = Array.from({ length: stepsMax }, (_, place) => place).filter(() => random.chance(1, 2));
    if (problemOf(runThreads(learner, switches, { times })) === null) return null;
    const failure = allOrdersCheck.repeat(learner, { switches, times });
    return failure && { ...failure, found: `a random run, seed ${seed}` };
  },
};

/** If one thread stops at any step and never continues, the other one must still finish. */
export const nonBlockingCheck: Check = {
  search(learner) {
    const summary = "holds wherever thread 1 stops";
    for (let stop = 0; stop < stepsMax; stop += 1) {
      const failure = nonBlockingCheck.repeat(learner, stop);
      if (failure !== null) return { summary: failure.found, failure };
      if (runThreads(learner, [], { stop }).steps.filter(({ thread }) => thread === 0).length < stop) break;
    }
    return { summary, failure: null };
  },
  repeat(learner, again) {
    const stop = Number(again);
    const run = runThreads(learner, [], { stop, isShown: true });
    if (run.stuck.length === 0) return null;
    const found = `thread 1 stops after ${count(stop, "step")}`;
    return failureOf(run, "Thread 1 has stopped, and thread 2 never finishes.", found, again);
  },
};

/** What the threads share, and what the processor can do with it. */
class Processor implements Memory {
  readonly values = new Map<string, number>();
  readonly #placeOf: () => string | null;
  #owner: number | null = null;

  /** @param placeOf returns the learner's line that is running */
  constructor(placeOf: () => string | null) {
    this.#placeOf = placeOf;
  }

  readonly load = (name: string): Step =>
    this.#step(
      () => this.#valueOf(name),
      (value) => `loads ${value}`,
    );
  readonly add = (one: number, other: number): Step => {
    needNumbers(one, other);
    return this.#step(
      () => one + other,
      (sum) => `adds: ${sum}`,
    );
  };

  readonly store = (name: string, value: number): Step =>
    this.#step(
      () => {
        this.values.set(name, value);
        return value;
      },
      () => `stores ${value}`,
    );

  readonly compareAndSwap = (name: string, expected: number, next: number): Step =>
    this.#step(
      () => {
        if (this.#valueOf(name) !== expected) return 0;
        this.values.set(name, next);
        return 1;
      },
      (swapped) => (swapped === 1 ? `swaps ${expected} for ${next}` : `finds no ${expected}`),
    );

  readonly lock = (): Step => ({
    ...this.#step(
      (thread) => {
        this.#owner = thread;
        return 1;
      },
      () => "locks",
    ),
    waits: () => this.#owner !== null,
  });

  readonly unlock = (): Step =>
    this.#step(
      (thread) => {
        if (this.#owner !== thread) throw new LearnerMistake("A thread unlocks, but does not have the lock.");
        this.#owner = null;
        return 1;
      },
      () => "unlocks",
    );

  #valueOf(name: string): number {
    return this.values.get(name) ?? 0;
  }

  #step(run: Step["run"], text: Step["text"]): Step {
    return { run, text, place: this.#placeOf() };
  }
}

/** Without `yield`, a learner's variable contains the step instead of its result. */
function needNumbers(...values: readonly unknown[]): void {
  if (values.every((value) => typeof value === "number")) return;
  throw new LearnerMistake("This step needs numbers. Is `yield` missing before the step that returns them?");
}

/** A thread that has been started. */
class RunningThread {
  readonly number: number;
  readonly #code: Thread;
  #next: Step | null = null;
  #taken = 0;
  readonly #takenMax: number;

  constructor(number: number, code: Thread, takenMax: number) {
    this.number = number;
    this.#code = code;
    this.#takenMax = takenMax;
    this.#advance(0);
  }

  get isDone(): boolean {
    return this.#next === null;
  }

  get canRun(): boolean {
    return this.#next !== null && this.#taken < this.#takenMax && this.#next.waits?.() !== true;
  }

  /** Executes the next step. */
  run(): TakenStep {
    if (this.#next === null) throw new RangeError("The thread is done.");
    const { run, text, place } = this.#next;
    const result = run(this.number);
    this.#taken += 1;
    this.#advance(result);
    return { thread: this.number, text: text(result), place };
  }

  #advance(result: number): void {
    const { value, done } = this.#code.next(result);
    if (done !== true && typeof value?.run !== "function") {
      throw new LearnerMistake('`yield` needs a step, such as: yield load("counter")');
    }
    this.#next = done === true ? null : value;
  }
}

/** Runs both threads. With `stop`, the first one stops after that many steps, and the second one then runs alone. */
function runThreads(
  learner: Learner,
  switches: readonly number[],
  { stop = null, times = 1, isShown = false }: RunOptions = {},
): Run {
  beat();
  const add = functionOf<(memory: Memory) => Thread>(learner, "default");
  const processor = new Processor(() => (isShown ? learner.lineOf() : null));
  function* addRepeatedly(): Thread {
    for (let time = 0; time < times; time += 1) {
      const code = add(processor);
      if (typeof Object(code)[Symbol.iterator] === "function") yield* code;
      else throw new LearnerMistake("The function is not a thread. Begin it with `function*`, with a star.");
    }
  }
  const takenMax = stepsMax * times;
  const threads = [
    new RunningThread(0, addRepeatedly(), stop ?? takenMax),
    new RunningThread(1, addRepeatedly(), takenMax),
  ];
  const steps: TakenStep[] = [];
  const places: number[] = [];
  let [running, other]: readonly RunningThread[] = threads;
  while (running !== undefined && other !== undefined && (running.canRun || other.canRun)) {
    const isChoice = stop === null && running.canRun && other.canRun;
    if (isChoice) places.push(steps.length);
    if (isChoice ? switches.includes(steps.length) : !running.canRun) [running, other] = [other, running];
    steps.push(running.run());
  }
  const stuck = threads.filter(({ isDone, number }) => !isDone && (stop === null || number === 1));
  return {
    times,
    places,
    steps,
    counter: processor.values.get("counter") ?? 0,
    stuck: stuck.map(({ number }) => number + 1),
  };
}

function problemOf({ times, counter, stuck }: Run): string | null {
  if (stuck.length === 2) return "Neither thread ever finishes.";
  if (stuck.length === 1) return `Thread ${stuck[0]} never finishes.`;
  if (counter === 2 * times) return null;
  return `Both threads added 1${times === 1 ? "" : `, ${times} times each`}, but the counter is ${counter}.`;
}

function failureOf({ steps }: Run, problem: string, found: string, again: Json): Failure {
  const events = steps.map(({ thread, text }) => ({ node: `thread ${thread + 1}`, mark: "●", text }) as const);
  const story = steps.map(({ thread, text, place }): Sentence => ({ text: `Thread ${thread + 1} ${text}.`, place }));
  return { problem, found, ...pictured({ kind: "events", nodes: ["thread 1", "thread 2"], events }), story, again };
}
