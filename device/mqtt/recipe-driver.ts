/** Executes the recipes of `device/client` with promises. */

import type { Call, CallOutcome } from "../client/client.ts";
import type { Recipe } from "../client/coordination/recipe.ts";

/** Settings of a driver. */
export type RecipeDriverSettings = {
  /** Sends a call. Never rejects. */
  readonly submit: (call: Call) => Promise<CallOutcome>;
  /** The client's monotonic clock. */
  readonly nowUs: () => number;
  /** Called when `nextWakeUs` may have changed. */
  readonly onPause: () => void;
};

/** Executes recipes, and ends them when the client is closed. */
export class RecipeDriver {
  readonly submit: RecipeDriverSettings["submit"];
  readonly nowUs: () => number;
  readonly #onPause: () => void;
  readonly #pauses = new Map<() => void, number>();
  #isClosed = false;

  constructor({ submit, nowUs, onPause }: RecipeDriverSettings) {
    this.submit = submit;
    this.nowUs = nowUs;
    this.#onPause = onPause;
  }

  /** Executes a recipe. Returns `null` if the client is closed before its end. */
  async run<Result>(recipe: Recipe<Result>): Promise<Result | null> {
    let next = recipe.next(nothing);
    while (next.done !== true) {
      const step = next.value;
      const outcome = step.kind === "pause" ? await this.#pause(step.durationUs) : await this.submit(step);
      if (this.#isClosed) return null;
      next = recipe.next(outcome);
    }
    return next.value;
  }

  /** Ends pauses whose time has passed. */
  wake(nowUs: number): void {
    for (const [end, atUs] of this.#pauses) {
      if (nowUs < atUs) continue;
      this.#pauses.delete(end);
      end();
    }
  }

  /** When `wake` must next be called; `Infinity` if no recipe pauses. */
  nextWakeUs(): number {
    return Math.min(...this.#pauses.values());
  }

  /** Ends all recipes. */
  close(): void {
    this.#isClosed = true;
    this.wake(Number.POSITIVE_INFINITY);
  }

  #pause(durationUs: number): Promise<CallOutcome> {
    return new Promise((resolve) => {
      this.#pauses.set(() => resolve(nothing), this.nowUs() + durationUs);
      this.#onPause();
    });
  }
}

const nothing: CallOutcome = { type: "ok", result: null };
