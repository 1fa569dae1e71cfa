/** Sequences of disk operations, written as generators: `yield*` waits for an operation, and a failure is thrown. */

import type { DiskError, DiskResult, Done } from "./disk.ts";

/** Work that waits for the disk. It yields what starts each wait, and does nothing until it is run. */
export type Task<Value> = Generator<(resume: () => void) => void, Value, void>;

/** Ends a task, and becomes the failure of `run`. */
export class DiskFailure extends Error {
  readonly error: DiskError;

  constructor(error: DiskError) {
    super(error.message);
    this.error = error;
  }
}

/** Runs a task. Calls `done` within this call if the task never waits. */
export function run<Value>(task: Task<Value>, done: Done<Value>): void {
  const attempted = attempt(task);
  const resume = (): void => {
    const step = attempted.next();
    if (step.done) done(step.value);
    else step.value(resume);
  };
  resume();
}

/** Returns the failure of a task instead of throwing it. */
export function* attempt<Value>(task: Task<Value>): Task<DiskResult<Value>> {
  try {
    return { ok: true, value: yield* task };
  } catch (failure) {
    if (failure instanceof DiskFailure) return { ok: false, error: failure.error };
    throw failure;
  }
}

/** Starts a disk operation and waits for its value. */
export function* wait<Value>(start: (done: Done<Value>) => void): Task<Value> {
  const results: DiskResult<Value>[] = [];
  yield (resume) =>
    start((result) => {
      results.push(result);
      resume();
    });
  const [result] = results;
  if (result === undefined) throw new Error("A task was resumed before its disk operation completed");
  if (!result.ok) throw new DiskFailure(result.error);
  return result.value;
}

/** Like `wait`, but returns `null` if the file does not exist. */
export function* unlessMissing<Value>(start: (done: Done<Value>) => void): Task<Value | null> {
  const result = yield* attempt(wait(start));
  if (!result.ok && result.error.kind !== "missing") throw new DiskFailure(result.error);
  return result.ok ? result.value : null;
}

/** Lets a limited number of tasks run at a time, in the order of their arrival. */
export class Lock {
  #free: number;
  readonly #waiting: (() => void)[] = [];
  #isAdmitting = false;

  constructor(holdersMax = 1) {
    this.#free = holdersMax;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  *hold<Value>(task: Task<Value>): Task<Value> {
    if (this.#free > 0 && this.#waiting.length === 0) this.#free -= 1;
    else yield (resume) => this.#waiting.push(resume);
    try {
      return yield* task;
    } finally {
      this.#free += 1;
      if (!this.#isAdmitting) this.#admit();
    }
  }

  /** A loop, since a long queue of tasks that never wait would overflow the stack if each resumed the next. */
  #admit(): void {
    this.#isAdmitting = true;
    while (this.#free > 0 && this.#waiting.length > 0) {
      this.#free -= 1;
      this.#waiting.shift()?.();
    }
    this.#isAdmitting = false;
  }
}
