/** Interrupts in-process code that never returns, so that a learner's infinite loop does not hang the command. */

import { once } from "node:events";
import { promiseHooks } from "node:v8";
import { Script } from "node:vm";
import { Worker } from "node:worker_threads";
import { platform } from "../../../../device/board/platform.ts";
import { errorCode } from "../../../../device/errors.ts";
import { cpuMs, hasUsedUp, Starved, starvation, timeoutsFor } from "../../../base/limits/cpu-time.ts";
import { UserError } from "../../../base/shell.ts";

const entry = Symbol.for("adrift.guarded");
const script = new Script('globalThis[Symbol.for("adrift.guarded")]()');

/** Code counts as endless after this much CPU time. */
const limitMs = 10_000;
/** The most callbacks of promises in a row, without a turn of the event loop. */
const callbacksMax = 5_000_000;
/** How much memory one call may take, as in the labs. Node.js ends the process at an array of twice that size. */
const growthMibMax = 700;

/** Shared with `memory-guard.mjs`: the number of the running call, and that of the last one which it has interrupted. */
const [call, stopped] = [new Int32Array(new SharedArrayBuffer(4)), new Int32Array(new SharedArrayBuffer(4))];
let calls = 0;
let memoryGuard: Worker | null = null;

/** Calls a synchronous function. @throws {Interrupted} */
export type Guard = <Result>(action: () => Result) => Result;

/** Thrown if code does not end, or on Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
  /** What the code has done too much of, as in "run for 10 s"; `null` after Ctrl-C. */
  readonly excess: string | null;

  constructor(excess: string | null) {
    super("Interrupted.");
    this.excess = excess;
  }
}

/** Runs work that calls a learner's code through a guard. After a pause or on a busy machine, it may start again. */
export async function withGuard<Result>(work: (guard: Guard) => Result | Promise<Result>): Promise<Result> {
  await startMemoryGuard();
  const stopWatching = watchPromises();
  try {
    for (const timeoutMs of timeoutsFor(limitMs)) {
      try {
        return await work((action) => guarded(action, timeoutMs));
      } catch (error) {
        if (!(error instanceof Starved)) throw error;
      }
    }
    throw starvation("a turn of the program");
  } finally {
    stopWatching();
  }
}

/** The guard interrupts with a signal, so it does not start where signals cannot pause a process either. */
async function startMemoryGuard(): Promise<void> {
  if (memoryGuard !== null || platform.whyNoPause !== null) return;
  const workerData = { call, stopped, growthBytesMax: growthMibMax << 20 };
  memoryGuard = new Worker(new URL("./memory-guard.mjs", import.meta.url), { workerData, execArgv: [] });
  await once(memoryGuard, "message");
  memoryGuard.unref();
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
    throw new UserError("The program awaits promises in an endless loop. Wait for a timer in that loop.");
  });
  const stop = () => {
    clearInterval(reset);
    stopHook();
  };
  // The chain may have begun in the last call of the guard.
  return () => setImmediate(stop);
}

function guarded<Result>(action: () => Result, timeoutMs: number): Result {
  const sinceMs = cpuMs();
  Reflect.set(globalThis, entry, action);
  calls += 1;
  Atomics.store(call, 0, calls);
  try {
    return script.runInThisContext({ timeout: timeoutMs, breakOnSigint: true });
  } catch (error) {
    const code = errorCode(error);
    if (code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") {
      throw new Interrupted(Atomics.load(stopped, 0) === calls ? `taken ${growthMibMax} MiB of memory` : null);
    }
    if (code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    throw hasUsedUp(limitMs, sinceMs) ? new Interrupted(`run for ${limitMs / 1_000} s`) : new Starved();
  } finally {
    Atomics.store(call, 0, 0);
  }
}
