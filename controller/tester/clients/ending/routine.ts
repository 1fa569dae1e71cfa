/** `async` and `await` for work on a run's event queue, which must not wait for the real event loop. */

/** Await one with `yield*`. Each value that it yields begins a wait, and gets the function that ends it. */
export type Routine<Result = void> = Generator<(resume: () => void) => void, Result, void>;

/** Runs a routine, and calls `then` with its result. */
export function start<Result>(routine: Routine<Result>, then: (result: Result) => void): void {
  const next = routine.next();
  if (next.done === true) then(next.value);
  else next.value(() => start(routine, then));
}

/** Waits for the value of a callback. */
export function* awaited<Value extends object>(begin: (then: (value: Value) => void) => void): Routine<Value> {
  let result: Value | undefined;
  yield (resume) =>
    begin((value) => {
      result = value;
      resume();
    });
  if (result === undefined) throw new Error("A routine has resumed before its callback.");
  return result;
}

/** Like `Promise.all`. */
export function* sideBySide(routines: readonly Routine[]): Routine {
  let open = routines.length;
  if (open === 0) return;
  yield (resume) => {
    for (const routine of routines) {
      start(routine, () => {
        open -= 1;
        if (open === 0) resume();
      });
    }
  };
}
