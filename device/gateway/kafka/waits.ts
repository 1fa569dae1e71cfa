/** Requests that wait for a condition, such as metadata that this board has not applied yet. */

import { limits } from "./limits.ts";

type Wait = { readonly isMet: () => boolean; readonly deadlineUs: number; readonly done: () => void };

/** The waits of one gateway. Each turn tests all conditions, so these must be cheap. */
export class Waits {
  readonly #waits = new Set<Wait>();

  /** Calls `done` when the condition holds or the deadline has passed, possibly at once. It must check which. */
  until(isMet: () => boolean, deadlineUs: number, done: () => void): void {
    if (isMet() || this.#waits.size >= limits.waits) done();
    else this.#waits.add({ isMet, deadlineUs, done });
  }

  /** Calls `done` in a later `run`, after the waits that are already due. */
  later(done: () => void): void {
    this.#waits.add({ isMet: () => true, deadlineUs: 0, done });
  }

  /** Ends the waits that are due: one, and more while the board has time. */
  run(nowUs: number, hasTime: () => boolean): void {
    for (const wait of this.#waits) {
      if (nowUs < wait.deadlineUs && !wait.isMet()) continue;
      this.#waits.delete(wait);
      wait.done();
      if (!hasTime()) return;
    }
  }

  nextWakeUs(): number {
    let nextUs = Number.POSITIVE_INFINITY;
    for (const { isMet, deadlineUs } of this.#waits) nextUs = Math.min(nextUs, isMet() ? 0 : deadlineUs);
    return nextUs;
  }
}

/** Starts a task for each item, and calls `done` with all results, in the order of the items. */
export function gather<Item, Result>(
  items: readonly Item[],
  start: (item: Item, done: (result: Result) => void) => void,
  done: (results: readonly Result[]) => void,
): void {
  const results: Result[] = [];
  let missing = items.length;
  if (missing === 0) done(results);
  for (const [at, item] of items.entries()) {
    start(item, (result) => {
      results[at] = result;
      missing -= 1;
      if (missing === 0) done(results);
    });
  }
}
