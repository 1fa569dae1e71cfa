/** Records the asynchronous calls of a test. */

import { exactText } from "./data.ts";
import type { Call } from "./model.ts";

/** Records calls for `checkModel` and `assertLinearizable`. */
export type Recorder<Input, Output = unknown> = {
  /**
   * Runs one call, and passes on its result or its error. After an error, the call's outcome is unknown.
   *
   * @param input What the call asks for, as the model's `step` takes it.
   * @param run Starts the call.
   * @param process The client's name in explanations.
   */
  readonly record: <Result extends Output>(
    input: Input,
    run: () => Result | PromiseLike<Result>,
    process?: string | number,
  ) => Promise<Result>;
  /** All calls so far. Those that are still running have an unknown outcome. */
  readonly calls: readonly Call<Input, Output>[];
};

/** How a recorder treats errors. */
export type RecorderOptions = {
  /** Whether an error proves that its call had no effect, as a refused connection does. A timeout never proves that. */
  readonly hadNoEffect?: (error: unknown) => boolean;
};

/** Shared by all recorders, so that their calls can be checked together. */
let events = 0;

/** Creates a recorder. It numbers starts and ends instead of reading a clock, so fake timers do not affect it. */
export function createRecorder<Input, Output = unknown>(options: RecorderOptions = {}): Recorder<Input, Output> {
  const calls: Call<Input, Output>[] = [];
  return {
    calls,
    record(input, run, process) {
      // A promise would have started before its recorded start. Throws at once, since tests often ignore rejections.
      if (typeof run !== "function") throw new TypeError("record needs a function, as in () => store.get(key).");
      const call = { process, input: copyOf(input), start: ++events };
      const index = calls.push({ ...call, outcome: "info" }) - 1;
      return (async () => {
        try {
          const running = run();
          // Awaiting a synchronous result would make the call overlap with later ones.
          const output = isPromiseLike(running) ? await running : running;
          calls[index] = { ...call, outcome: "ok", output: copyOf(output), end: ++events };
          return output;
        } catch (error) {
          calls[index] = { ...call, outcome: options.hadNoEffect?.(error) ? "fail" : "info", end: ++events };
          throw error;
        }
      })();
    },
  };
}

function isPromiseLike<Result>(value: Result | PromiseLike<Result>): value is PromiseLike<Result> {
  return typeof value === "object" && value !== null && "then" in value && typeof value.then === "function";
}

/** A store may change an object that it has returned. What is not data stays as it is, for the check to refuse. */
function copyOf<Value>(value: Value): Value {
  try {
    exactText(value);
    return structuredClone(value);
  } catch {
    return value;
  }
}
