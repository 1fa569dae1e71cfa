/** Interrupts in-process code that never returns, so that a learner's infinite loop does not hang the command. */

import { promiseHooks } from "node:v8";
import { Script } from "node:vm";
import { errorCode } from "../../../device/errors.ts";
import { UserError } from "../../shell.ts";

const entry = Symbol.for("adrift.guarded");
const script = new Script('globalThis[Symbol.for("adrift.guarded")]()');

/** Code counts as endless if it has used this much processor time when its timeout ends. */
const computingMsMin = 5_000;
const timeoutsMs = [10_000, 20_000];
const lastTimeoutMs = 40_000;
/** The most callbacks of promises in a row, without a turn of the event loop. */
const callbacksMax = 5_000_000;

/** Calls a synchronous function. @throws {Interrupted} */
export type Guard = <Result>(action: () => Result) => Result;

/** Thrown if code does not end, or on Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
  /** How long the code has run; `null` after Ctrl-C. */
  readonly timeoutMs: number | null;

  constructor(timeoutMs: number | null) {
    super("Interrupted.");
    this.timeoutMs = timeoutMs;
  }
}

/** The timeout has passed, but the machine gave the code too little of that time. */
class Starved extends Error {}

/**
 * Runs work that calls a learner's code through a guard. Node.js interrupts code only by the clock, and cannot resume it. So
 * if the machine was too busy, the work starts again with more time.
 */
export async function withGuard<Result>(work: (guard: Guard) => Result | Promise<Result>): Promise<Result> {
  const stopWatching = watchPromises();
  try {
    for (const timeoutMs of timeoutsMs) {
      try {
        return await work((action) => guarded(action, timeoutMs, computingMsMin));
      } catch (error) {
        if (!(error instanceof Starved)) throw error;
      }
    }
    // Code that blocks, as on reading standard input, never gets enough processor time.
    return await work((action) => guarded(action, lastTimeoutMs, 0));
  } finally {
    stopWatching();
  }
}

/** An endless chain of promises runs outside of the guard, and nothing can stop it. So the uncaught error ends this process. */
function watchPromises(): () => void {
  let callbacks = 0;
  const reset = setInterval(() => {
    callbacks = 0;
  }, 100);
  const stopHook = promiseHooks.onBefore(() => {
    callbacks += 1;
    if (callbacks <= callbacksMax) return;
    throw new UserError("The program awaits promises in an endless loop. A node cannot wait: use after(ms, then).");
  });
  const stop = () => {
    clearInterval(reset);
    stopHook();
  };
  // The chain may have begun in the last call of the guard.
  return () => setImmediate(stop);
}

function guarded<Result>(action: () => Result, timeoutMs: number, dueMs: number): Result {
  const before = process.cpuUsage();
  Reflect.set(globalThis, entry, action);
  try {
    return script.runInThisContext({ timeout: timeoutMs, breakOnSigint: true });
  } catch (error) {
    const code = errorCode(error);
    if (code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw new Interrupted(null);
    if (code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    const { user, system } = process.cpuUsage(before);
    throw user + system < dueMs * 1_000 ? new Starved() : new Interrupted(timeoutMs);
  }
}
