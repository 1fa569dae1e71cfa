/** Carries out actions on a bench: those on the same part in order, those on different parts at the same time. */

import type { BenchAction } from "../base/bench-action.ts";

export class ActionQueue {
  readonly #carryOut: (action: BenchAction) => Promise<void>;
  readonly #subjectOf: (action: BenchAction) => string;
  /** The last action on each part. */
  readonly #pending = new Map<string, Promise<void>>();

  /** @param subject The part that an action changes. */
  constructor(carryOut: (action: BenchAction) => Promise<void>, subject = subjectOf) {
    this.#carryOut = carryOut;
    this.#subjectOf = subject;
  }

  /** Queues an action. Settles when it was carried out, or has failed. */
  add(action: BenchAction): Promise<void> {
    const subject = this.#subjectOf(action);
    const before = this.#pending.get(subject) ?? Promise.resolve();
    const done = before.catch(() => undefined).then(() => this.#carryOut(action));
    this.#pending.set(subject, done);
    return done;
  }

  /** Settles when all actions so far were carried out, or one has failed. */
  async settled(): Promise<void> {
    await Promise.all(this.#pending.values());
  }
}

/** The part of the bench that an action changes. */
export function subjectOf(action: BenchAction): string {
  if ("board" in action && action.kind !== "transferLeadership") return `board ${action.board}`;
  if ("from" in action) return `pair ${action.from} ${action.to}`;
  if ("cable" in action) return `cable ${action.cable}`;
  if ("switch" in action) return `switch ${action.switch}`;
  if ("broker" in action) return `broker ${action.broker}`;
  return action.kind === "setNoise" ? "noise" : "members";
}
