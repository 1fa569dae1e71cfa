/** The client's errors. They differ in what is known about the operation's effect. */

import type { CallOutcome } from "../client/client.ts";
import type { Json } from "../json.ts";

/** The operation had no effect and never will. The message says what to do. */
export class DefiniteError extends Error {
  override readonly name = "DefiniteError";
}

/**
 * The operation was sent but not answered: it may have taken effect, or may still do so, at most once. Read the state
 * before you repeat the operation, unless it is idempotent.
 */
export class IndefiniteError extends Error {
  override readonly name = "IndefiniteError";
}

/** The client cannot connect. The message says why and what to do. */
export class ConnectError extends Error {
  override readonly name = "ConnectError";
  /** `options`: an option is invalid; `unreachable`: no broker answered in time. */
  readonly reason: "options" | "unreachable";
  /** Whether a broker did answer, but with the keys of another authority. More time does not help then. */
  readonly hasOtherKeys: boolean;

  constructor(reason: ConnectError["reason"], message: string, hasOtherKeys = false) {
    super(message);
    this.reason = reason;
    this.hasOtherKeys = hasOtherKeys;
  }
}

/**
 * Returns the result of a call, or throws the error that matches its outcome. `what` names the operation, `advice` says
 * what to do before it is repeated. `failed` is the predicate for a definite error: of a question, no effect is expected.
 */
export function resultOf(
  outcome: CallOutcome,
  what: string,
  advice: string,
  failed: "had no effect" | "failed" = "had no effect",
): Json {
  switch (outcome.type) {
    case "ok":
      return outcome.result;
    case "fail":
      throw new DefiniteError(`${what} ${failed}: ${outcome.error}`);
    case "info":
      throw new IndefiniteError(`${what} may have taken effect, or may yet: ${outcome.error} ${advice}`);
  }
}
