/** Runs commands one after the other, each in short steps, so that the board serves Raft in between. */

import { Queue } from "../../../client/queue.ts";
import type { Pending } from "../backend.ts";
import type { Steps } from "../commands/index.ts";
import type { Reply } from "../resp/index.ts";
import { type CacheCaller, Deferred } from "./caller.ts";

/** The steps of a command, up to its reply. */
export type Job = Steps<Reply | Pending>;

type Task = { readonly job: Job; readonly pending: Deferred | null };

/** The commands that have not finished. Only one has started, so each is atomic. */
export class Jobs {
  readonly #hasTime: () => boolean;
  readonly #mayStart: () => boolean;
  readonly #queue = new Queue<Task>();
  /** They precede the queue. */
  readonly #urgent = new Queue<Task>();
  /** The one that is between two of its steps. It is in neither queue. */
  #running: Task | null = null;

  constructor(hasTime: () => boolean, mayStart: () => boolean) {
    this.#hasTime = hasTime;
    this.#mayStart = mayStart;
  }

  /** Whether a command may run now, outside of this queue. */
  get isIdle(): boolean {
    return this.#running === null && this.#queue.size + this.#urgent.size === 0 && this.#mayStart();
  }

  /** Whether a command is between two of its steps. */
  get isRunning(): boolean {
    return this.#running !== null;
  }

  get canContinue(): boolean {
    return this.isRunning || (this.#queue.size + this.#urgent.size > 0 && this.#mayStart());
  }

  /** Runs a job now, as far as possible. */
  run(caller: CacheCaller, job: Job): Reply | Pending {
    const { isIdle } = this;
    const result = isIdle ? this.#advance(job) : undefined;
    if (result !== undefined) return result;
    const pending = new Deferred(caller, true);
    if (isIdle) this.#running = { job, pending };
    else this.#queue.add({ job, pending });
    caller.queuedAt = this;
    return pending;
  }

  /** Drops a caller's job unless it has started: the client may already have repeated it on another connection. */
  cancel(caller: CacheCaller): void {
    this.#queue.removeAll((each) => each.pending?.caller === caller);
  }

  /** Adds a job whose result no caller waits for. */
  add(job: Job): void {
    this.#queue.add({ job, pending: null });
  }

  /** The same, before all commands that have not started. */
  addUrgent(job: Job): void {
    this.#urgent.add({ job, pending: null });
  }

  /** Takes at least one step if there is any, and further ones while the board has time. */
  continue(): void {
    while (this.canContinue) {
      const task = this.#running ?? this.#takeNext();
      if (task === undefined) return;
      this.#running = task;
      const result = this.#advance(task.job);
      if (result === undefined) return;
      this.#running = null;
      task.pending?.settle(result);
      if (!this.#hasTime()) return;
    }
  }

  #takeNext(): Task | undefined {
    const queue = this.#urgent.size > 0 ? this.#urgent : this.#queue;
    const { first } = queue;
    queue.removeFirst();
    return first;
  }

  #advance(job: Job): Reply | Pending | undefined {
    let step = job.next();
    while (step.done !== true && this.#hasTime()) step = job.next();
    return step.value;
  }
}
