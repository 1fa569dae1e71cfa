/**
 * Checks the records of producers' batches. A few compressed bytes can expand to megabytes, so such batches are checked
 * one at a time, in steps, and with at most half of the board's time.
 */

import { Queue } from "../../../client/queue.ts";
import { type Batch, type CheckedRecords, checkRecords, type Decompressors } from "../../../partitions/batch/index.ts";
import type { OpenRequest } from "../connections/index.ts";
import { limits } from "../limits.ts";

type Sender = Pick<OpenRequest<"produce">["connection"], "isClosed">;
type Done = (checked: CheckedRecords) => void;

/** The checks of one board. */
export class RecordChecks {
  readonly #decompressors: Decompressors;
  /** Only the first has begun, and holds expanded records. A connection has at most one. */
  readonly #large = new Queue<{ steps: Generator<void, CheckedRecords>; sender: Sender; done: Done }>();
  /** When the last step began; `null` once the next `run` has seen how long it took. */
  #steppedUs: number | null = null;
  #dueUs = 0;

  constructor(decompressors: Decompressors) {
    this.#decompressors = decompressors;
  }

  /** Returns the result. For a large batch it returns `null`, and `run` calls `done` unless the sender has gone. */
  check(batch: Batch, sender: Sender, done: Done): CheckedRecords | null {
    const steps = checkRecords(batch, this.#decompressors, limits.expandedAtOnceBytes);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    if (step.value.kind === "accepted" || step.value.error !== "messageTooLarge") return step.value;
    this.#large.add({ steps: checkRecords(batch, this.#decompressors, limits.expandedBytes), sender, done });
    return null;
  }

  nextWakeUs(): number {
    return this.#steppedUs !== null ? 0 : this.#large.size > 0 ? this.#dueUs : Number.POSITIVE_INFINITY;
  }

  /** Takes one step, unless the board is resting from the last. */
  run(nowUs: number): void {
    if (this.#steppedUs !== null) {
      this.#dueUs = nowUs + (nowUs - this.#steppedUs);
      this.#steppedUs = null;
      return;
    }
    while (this.#large.first?.sender.isClosed === true) this.#large.removeFirst();
    const { first } = this.#large;
    if (first === undefined || nowUs < this.#dueUs) return;
    this.#steppedUs = nowUs;
    const step = first.steps.next();
    if (step.done !== true) return;
    this.#large.removeFirst();
    first.done(step.value);
  }
}
