/** Interrupts in-process code that never returns, so that a learner's infinite loop does not hang the command. */

import { Script } from "node:vm";
import { errorCode } from "../../../device/errors.ts";

const entry = Symbol.for("adrift.guarded");
const script = new Script('globalThis[Symbol.for("adrift.guarded")]()');

/** Thrown after the timeout, or on Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = "Interrupted";
  readonly isTimeout: boolean;

  constructor(isTimeout: boolean) {
    super("Interrupted.");
    this.isTimeout = isTimeout;
  }
}

/** Calls a synchronous function. @throws {Interrupted} if it takes too long, or on Ctrl-C */
export function guarded<Result>(timeoutMs: number, action: () => Result): Result {
  Reflect.set(globalThis, entry, action);
  try {
    return script.runInThisContext({ timeout: timeoutMs, breakOnSigint: true });
  } catch (error) {
    const code = errorCode(error);
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") throw new Interrupted(true);
    if (code === "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw new Interrupted(false);
    throw error;
  }
}
