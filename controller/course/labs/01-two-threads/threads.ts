/** Runs the learner's threads of lab 1, one step at a time. */

import { isSealed } from "../../judge/border.ts";
import { Caller, lineOfFunction, orStop, Stop } from "../../scenes/caller.ts";
import { isIterable, valueText } from "../../scenes/results.ts";
import { recordingOf } from "../../scenes/tracing.ts";
import { functionOf, type Learner, LearnerMistake } from "../../script/learner.ts";
import { lined, type Recording } from "../../trace/recording.ts";
import type { Memory, Step, Thread } from "../../types.ts";
import { Processor } from "./processor.ts";

/** A step that a thread has taken. */
export type TakenStep = { readonly thread: number; readonly text: string; readonly place: string | null };

/** What the learner writes. */
type Add = (memory: Memory) => Thread;

/** The names of the threads, in the order of their numbers. */
export const threadNames = ["thread 1", "thread 2"];

/** One run of the learner's program. Its threads share the processor and the variables of the script. */
export class Process {
  readonly #learner: Learner;
  readonly processor: Processor;
  readonly recording: Recording | undefined;
  /** Set once the code of a thread has failed. No thread runs after that. */
  stop: Stop | null = null;
  #add: Add | undefined;

  /** @param isShown whether to record the learner's line of the next step */
  constructor(learner: Learner, isShown: () => boolean) {
    learner.journal.clear();
    this.#learner = learner;
    this.processor = new Processor(() => (isShown() ? learner.lineOf() : null));
    this.recording = recordingOf(learner, threadNames);
    for (const name of [...threadNames, "memory"]) this.recording?.set(name, { isSoftware: true });
    this.recording?.set("memory", lined("counter: 0"));
    this.recording?.tell("The counter is 0.");
  }

  get counter(): number {
    return this.processor.values.get("counter") ?? 0;
  }

  /** The code of a thread that adds 1 so many times. */
  *additions(times: number): Thread {
    this.#add ??= functionOf<Add>(this.#learner, "default");
    const { load, add, store, compareAndSwap, lock, unlock } = this.processor;
    for (let time = 0; time < times; time += 1) {
      const code = this.#add.call(undefined, { load, add, store, compareAndSwap, lock, unlock });
      if (isIterable(code)) yield* code;
      else throw new LearnerMistake("The function is not a thread. Begin it with `function*`, with a star.");
    }
  }

  /** Runs a step of a thread. Returns `null` if this step or an earlier one has failed. */
  attempt<Result>(
    thread: string,
    describe: () => string,
    action: () => Result,
    place: string | null = null,
  ): Result | null {
    if (this.stop !== null) return null;
    const placeOf = () => place ?? lineOfFunction(this.#learner, this.#add);
    const result = orStop(() => new Caller(this.#learner, thread).step(describe, action, placeOf));
    if (!(result instanceof Stop)) return result;
    this.stop = result;
    return null;
  }
}

/** A thread that has been started. */
export class RunningThread {
  readonly number: number;
  readonly #name: string;
  readonly #code: Thread;
  #next: Step | null = null;
  #taken = 0;
  readonly #takenMax: number;
  readonly #process: Process;

  /** @param times how often the thread adds 1 */
  constructor(number: number, times: number, takenMax: number, process: Process) {
    this.#process = process;
    this.number = number;
    this.#name = `thread ${number + 1}`;
    this.#code = process.additions(times);
    this.#takenMax = takenMax;
    process.attempt(
      this.#name,
      () => "starts",
      () => this.#advance(0),
    );
  }

  get isDone(): boolean {
    return this.#next === null;
  }

  get canRun(): boolean {
    if (this.#process.stop !== null) return false;
    return this.#next !== null && this.#taken < this.#takenMax && this.#next.waits?.() !== true;
  }

  get isAboutToWrite(): boolean {
    return this.#next?.writes === true;
  }

  /** Executes the next step, and returns it. Returns none if the processor rejects it. */
  run(): readonly TakenStep[] {
    if (this.#next === null) throw new RangeError("The thread is done.");
    const { run, text: textOf, place } = this.#next;
    const [process, name] = [this.#process, this.#name];
    const result = process.attempt(
      name,
      () => "takes its next step",
      () => run(this.number),
      place,
    );
    if (result === null) return [];
    const text = textOf(result);
    this.#taken += 1;
    process.attempt(
      name,
      () => `continues with the result ${result}`,
      () => this.#advance(result),
    );
    process.recording?.set("memory", lined(`counter: ${process.counter}`));
    process.recording?.set(name, lined(text));
    process.recording?.tell(`Thread ${this.number + 1} ${text}.`, [], place);
    return [{ thread: this.number, text, place }];
  }

  #advance(result: number): void {
    const { value, done } = this.#code.next(result);
    if (done !== true && !isSealed(value)) {
      throw new LearnerMistake(`\`yield\` needs a step, such as load("counter"), but got ${valueText(value)}.`);
    }
    this.#next = done === true ? null : value;
    if (this.#next !== null) this.#process.processor.unyielded.delete(this.#next.run);
  }
}
