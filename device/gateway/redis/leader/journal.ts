/** Records how to undo the changes of a script, in case it exceeds a limit. */

import type { Steps } from "../commands/index.ts";
import type { Change } from "./batch.ts";

/** The undo steps of one attempt. */
export class Journal {
  readonly #steps: (() => void)[] = [];
  readonly #used = new Set<Change>();

  /** Only the state before the first use of a change needs to be recorded. */
  isFirstUseOf(change: Change): boolean {
    return this.#used.size < this.#used.add(change).size;
  }

  add(step: () => void): void {
    this.#steps.push(step);
  }

  /** Runs the steps, the latest first. */
  *undo(): Steps<void> {
    for (let step = this.#steps.pop(); step !== undefined; step = this.#steps.pop()) {
      step();
      if (this.#steps.length % 256 === 255) yield;
    }
  }
}
