/** The machine of lab 1: a memory, and the steps that threads can take on it. */

import { count } from "../../../base/words.ts";
import { isSealed, seal } from "../../judge/border.ts";
import { valueText } from "../../scenes/results.ts";
import { LearnerMistake } from "../../script/learner.ts";
import type { Memory, Step } from "../../types.ts";

/** What the threads share, and what the processor can do with it. */
export class Processor implements Memory {
  readonly values = new Map<string, number>();
  /** The lines of the steps that were described, but not yielded. Empty unless lines are recorded. */
  readonly unyielded = new Map<Step["run"], string>();
  readonly #placeOf: () => string | null;
  #owner: number | null = null;

  /** @param placeOf returns the learner's line that is running */
  constructor(placeOf: () => string | null) {
    this.#placeOf = placeOf;
  }

  readonly load = (name: string): Step => {
    needName("load", name);
    return this.#step(
      () => this.#valueOf(name),
      (value) => `loads ${value}${whereOf("from", name)}`,
    );
  };

  readonly add = (one: number, other: number): Step => {
    needNumbers("add", one, other);
    return this.#step(
      () => one + other,
      (sum) => `adds: ${sum}`,
    );
  };

  readonly store = (name: string, value: number): Step => {
    needName("store", name);
    needNumbers("store", value);
    return this.#write(
      () => {
        this.values.set(name, value);
        return value;
      },
      () => `stores ${value}${whereOf("in", name)}`,
    );
  };

  readonly compareAndSwap = (name: string, expected: number, next: number): Step => {
    needName("compareAndSwap", name);
    needNumbers("compareAndSwap", expected, next);
    return this.#write(
      () => {
        if (this.#valueOf(name) !== expected) return 0;
        this.values.set(name, next);
        return 1;
      },
      (swapped) => (swapped === 1 ? `swaps ${expected} for ${next}` : `finds no ${expected}`) + whereOf("in", name),
    );
  };

  readonly lock = (): Step =>
    seal({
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
        if (this.#owner !== thread)
          throw new LearnerMistake(
            "A thread unlocks, but does not have the lock. Is `yield lock()` missing, or its `yield`?",
          );
        this.#owner = null;
        return 1;
      },
      () => "unlocks",
    );

  #valueOf(name: string): number {
    return this.values.get(name) ?? 0;
  }

  #step(run: Step["run"], text: Step["text"]): Step {
    const place = this.#placeOf();
    if (place !== null) this.unyielded.set(run, place);
    return seal({ run, text, place });
  }

  #write(run: Step["run"], text: Step["text"]): Step {
    return seal({ ...this.#step(run, text), writes: true });
  }
}

/** The story names only other values than the counter, which shows a misspelt name. */
function whereOf(preposition: string, name: string): string {
  return name === "counter" ? "" : ` ${preposition} ${valueText(name)}`;
}

function needName(step: string, name: unknown): void {
  if (typeof name === "string") return;
  throw new LearnerMistake(`\`${step}\` needs a name first, such as "counter", but got ${argumentText(name)}.`);
}

function needNumbers(step: string, ...values: readonly unknown[]): void {
  for (const value of values) {
    if (typeof value === "number") continue;
    // Without `yield`, a learner's variable contains the step instead of its result.
    const advice = isMadeOfStep(value) ? " Is `yield` missing before the step that returns the number?" : "";
    throw new LearnerMistake(
      `\`${step}\` needs ${count(values.length, "number")}, but got ${argumentText(value)}.${advice}`,
    );
  }
}

/** Whether a value is a step, or the string that results from `step + 1`. */
function isMadeOfStep(value: unknown): boolean {
  return typeof value === "string" ? value.includes("[object Object]") : isSealed(Object(value));
}

function argumentText(value: unknown): string {
  return isMadeOfStep(value) ? "a step" : valueText(value);
}
