/** Calls a learner's functions directly. Each call is a step of a node, and a call that fails ends the run. */

import { capitalized, count } from "../../base/words.ts";
import type { Sentence } from "../check.ts";
import { sourceOf } from "../judge/border.ts";
import { errorText, functionOf, type Learner, LearnerMistake, stopOf, withFunctions } from "../script/learner.ts";
import { lined, type Recording } from "../trace/recording.ts";
import { type Reader, valueText } from "./results.ts";

type Callable = (...given: readonly unknown[]) => unknown;

/** Far more than a schedule needs. Each call adds to the story. */
const benchCallsMax = 5_000;

/** Runs the learner's code for one node, thread or board. All methods throw a `Stop` if that code fails. */
export class Caller {
  readonly #learner: Learner;
  readonly #node: string;

  constructor(learner: Learner, node: string) {
    this.#learner = learner;
    this.#node = node;
  }

  /** The exported function `name`. It is loaded at its first call, so that a missing one fails where it is needed. */
  exported<Result>(name: string, read: Reader<Result>): (...given: readonly unknown[]) => Result {
    let own: Callable | undefined;
    return (...given) =>
      this.step(
        () => `calls ${callText(name, given)}`,
        () => {
          own ??= functionOf<Callable>(this.#learner, name);
          return read(own(...given), name);
        },
        () => lineOfFunction(this.#learner, own),
      );
  }

  /** Starts the node with the exported function `name`, which must return an object with `methods`. */
  start(name: string, given: readonly unknown[], methods: readonly string[]): Instance {
    let create: Callable | undefined;
    const instance = this.step(
      () => "starts",
      () => {
        create = functionOf<Callable>(this.#learner, name);
        return Object(withFunctions(create(...given), methods, name));
      },
      () => lineOfFunction(this.#learner, create),
    );
    const step: Instance["step"] = (method, describe, action) =>
      this.step(describe, action, () => lineOfMethod(this.#learner, create, method, instance[method]));
    const call: Instance["call"] = (method, values, read) =>
      step(
        method,
        () => `calls ${callText(method, values)}`,
        () => read(instance[method](...values), method),
      );
    return { call, step };
  }

  /** Wraps the bench that a learner's schedule gets, so that each call of it is a step. */
  observed<Bench extends object>(bench: Bench): Bench {
    const { journal } = this.#learner;
    let calls = 0;
    const methods = Object.entries(bench).map(([name, method]) => {
      const call: Callable = (...given) => {
        journal.begin(this.#node, () => `calls ${callText(name, given)}`);
        calls += 1;
        if (calls > benchCallsMax) throw new LearnerMistake(`The bench takes at most ${count(benchCallsMax, "call")}.`);
        method(...given);
        journal.begin(this.#node, () => `continues after ${callText(name, given)}`);
      };
      return [name, call];
    });
    return Object.fromEntries(methods);
  }

  /**
   * Runs `action` as a step of the node.
   *
   * @param placeOf returns the line to show for an error that has none, such as that of a wrong result
   */
  step<Result>(describe: () => string, action: () => Result, placeOf = (): string | null => null): Result {
    const { journal } = this.#learner;
    journal.begin(this.#node, describe);
    journal.recording?.holdPrints();
    try {
      return action();
    } catch (error) {
      const { problem, sentence } = stopOf(this.#learner, error);
      const step = { text: capitalized(sentence.text), place: sentence.place ?? placeOf(), isStop: true };
      if (!journal.isMuted) journal.recording?.noteCode({ error: { text: errorText(error), place: step.place } });
      throw new Stop(this.#node, capitalized(problem), step, error);
    }
  }
}

/** The object with which a node has started. */
export type Instance = {
  call<Result>(method: string, given: readonly unknown[], read: Reader<Result>): Result;
  /** Runs a later step that uses the result of `method`, and blames that method if it fails. */
  step<Result>(method: string, describe: () => string, action: () => Result): Result;
};

/** A run that a stop can end. */
type Narrated = { readonly story: Sentence[]; readonly recording?: Recording | undefined };

/** The learner's code has failed in a step. The message is the problem of the run. */
export class Stop extends Error {
  readonly node: string;
  readonly sentence: Sentence;

  constructor(node: string, problem: string, sentence: Sentence, cause: unknown) {
    super(problem, { cause });
    this.node = node;
    this.sentence = sentence;
  }

  /** Adds the failed step to a run, and returns the problem. */
  end({ story, recording }: Narrated): string {
    story.push(this.sentence);
    recording?.set(this.node, { look: "off", ...lined("stopped") });
    recording?.tell(this.sentence.text, [], this.sentence.place);
    return this.message;
  }
}

/** The result of `action`, or the stop that has ended it. Any other error is a bug in Adrift, and is not caught. */
export function orStop<Result>(action: () => Result): Result | Stop {
  try {
    return action();
  } catch (error) {
    if (error instanceof Stop) return error;
    throw error;
  }
}

/** The problem that `action` finds in a run, or that of the stop that has ended it. */
export function problemOfRun(run: Narrated, action: () => string | null): string | null {
  const result = orStop(action);
  return result instanceof Stop ? result.end(run) : result;
}

/** The line at which a function of the learner begins. */
export function lineOfFunction(learner: Learner, own: unknown): string | null {
  const source = sourceOf(own);
  return source === null ? null : learner.lineOfCode(source);
}

/** Unfinished methods often have the same text, so this prefers the one with this name in the function `create`. */
function lineOfMethod(learner: Learner, create: unknown, name: string, method: unknown): string | null {
  const [outer, source] = [sourceOf(create) ?? "", sourceOf(method)];
  if (source === null) return null;
  const piece = [`${name}: ${source}`, source].find((each) => outer.includes(each));
  return piece === undefined ? learner.lineOfCode(source) : learner.lineOfCode(outer, piece);
}

/** Example: `isVoteFree(null, "n1")`. */
export function callText(name: string, given: readonly unknown[]): string {
  return `${name}(${given.map(valueText).join(", ")})`;
}
