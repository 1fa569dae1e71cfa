/** Executes the recipes of one process, which can be paused and killed. */

import type { Call, CallOutcome } from "../../../../device/client/client.ts";
import type { Recipe } from "../../../../device/client/coordination/recipe.ts";

/** The client library and a timer. */
export type RecipePort = {
  /** Sends a call, and later calls `onOutcome` once. */
  submit(call: Call, onOutcome: (outcome: CallOutcome) => void): void;
  wakeAfter(us: number, wake: () => void): void;
};

/** Runs any number of recipes side by side. */
export class RecipeRunner {
  readonly #port: RecipePort;
  /** Increases when the process ends, so that its recipes do not continue. */
  #life = 0;
  #isPaused = false;
  /** The callbacks that became due while the process was paused. */
  #missed: (() => void)[] = [];

  constructor(port: RecipePort) {
    this.#port = port;
  }

  run<Result>(recipe: Recipe<Result>, onEnd: (result: Result) => void = () => undefined): void {
    const life = this.#life;
    const proceed = (outcome: CallOutcome): void => {
      if (life !== this.#life) return;
      if (this.#isPaused) {
        this.#missed.push(() => proceed(outcome));
        return;
      }
      const next = recipe.next(outcome);
      if (life !== this.#life) return;
      if (next.done === true) onEnd(next.value);
      else if (next.value.kind === "pause") this.#port.wakeAfter(next.value.durationUs, () => proceed(nothing));
      else this.#port.submit(next.value, proceed);
    };
    proceed(nothing);
  }

  pause(): void {
    this.#isPaused = true;
  }

  /** Each recipe continues with its next line, as a process does. */
  resume(): void {
    this.#isPaused = false;
    for (const proceed of this.#missed.splice(0)) proceed();
  }

  /** Ends all recipes where they are. */
  kill(): void {
    this.#life += 1;
    this.#isPaused = false;
    this.#missed = [];
  }
}

const nothing: CallOutcome = { type: "ok", result: null };
