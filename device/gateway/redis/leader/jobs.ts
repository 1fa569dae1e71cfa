/** Runs commands one after the other, each in short steps, so that the board serves Raft in between. */

import { Queue } from "../../../client/queue.ts";
import type { Pending } from "../backend.ts";
import type { Steps } from "../commands/index.ts";
import type { Reply } from "../resp/index.ts";
import { type CacheCaller, Deferred } from "./caller.ts";

/** The steps of a command, up to its reply. */
export type Job = Steps<Reply | Pending>;

/** The commands that have not finished. Only the first has started, so each is atomic. */
export class Jobs {
  readonly #hasTime: () => boolean;
  readonly #mayStart: () => boolean;
  readonly #queue = new Queue<{ readonly job: Job; readonly pending: Deferred | null }>();
  #isRunning = false;

  constructor(hasTime: () => boolean, mayStart: () => boolean) {
    this.#hasTime = hasTime;
    this.#mayStart = mayStart;
  }

  /** Whether a command may run now, outside of this queue. */
  get isIdle(): boolean {
    return this.#queue.size === 0 && this.#mayStart();
  }

  /** Whether a command is between two of its steps. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  get canContinue(): boolean {
    return this.#isRunning || (this.#queue.size > 0 && this.#mayStart());
  }

  /** Runs a job now, as far as possible. */
  run(caller: CacheCaller, job: Job): Reply | Pending {
    const result = this.isIdle ? this.#advance(job) : undefined;
    if (result !== undefined) return result;
    const pending = new Deferred(caller, true);
    this.#queue.add({ job, pending });
    caller.queuedAt = this;
    return pending;
  }

  /** Drops a caller's job unless it has started: the client may already have repeated it on another connection. */
  cancel(caller: CacheCaller): void {
    const started = this.#isRunning ? this.#queue.first : undefined;
    this.#queue.removeAll((each) => each.pending?.caller === caller && each !== started);
  }

  /** Adds a job whose result no caller waits for. */
  add(job: Job): void {
    this.#queue.add({ job, pending: null });
  }

  /** Takes at least one step if there is any, and further ones while the board has time. */
  continue(): void {
    for (let first = this.#queue.first; first !== undefined && this.canContinue; first = this.#queue.first) {
      const result = this.#advance(first.job);
      if (result === undefined) return;
      this.#queue.removeFirst();
      first.pending?.settle(result);
      if (!this.#hasTime()) return;
    }
  }

  #advance(job: Job): Reply | Pending | undefined {
    let step = job.next();
    while (step.done !== true && this.#hasTime()) step = job.next();
    this.#isRunning = step.done !== true;
    return step.value;
  }
}
