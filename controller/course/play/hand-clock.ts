/** The clocks of a node whose timers fire only when a move says so. */

import type { Message } from "../../../device/node/index.ts";
import { type Host, observer } from "../../../sim/nodes/node-host.ts";
import type { Move } from "../trace/play.ts";

/** A message and a timer that are due together hold a clock back by this much. */
const tieMs = 1;

/** They run with the world's time, and jump ahead if a timer is fired early. */
export class HandClock {
  /** Whether a turn has seen them jump ahead, or stand still for a timer that is overdue. */
  isSkewed = false;
  /** How far the monotonic clock is ahead of the world, and the wall clock ahead of that. */
  #aheadMs = 0;
  #wallAheadMs: number;
  /** When the next timer is due on the monotonic clock; `null` if none runs, and while the node is down. */
  #wakeMs: number | null = null;

  constructor(wallMs = 0) {
    this.#wallAheadMs = wallMs;
  }

  /** When the next timer is due in the world; infinite if none runs. */
  get dueUs(): number {
    return this.#wakeMs === null ? Number.POSITIVE_INFINITY : (this.#wakeMs - this.#aheadMs) * 1_000;
  }

  /** Runs a host on these clocks, and hides its timers from the world. A turn that is repeated has `recorded` clocks. */
  drive(host: Host, recorded: () => Move["clocks"]): Host {
    let latestMs = 0;
    const inputOf = (message: Message | null) => ({ atMs: latestMs, clockMs: latestMs + this.#wallAheadMs, message });
    return {
      turn: ({ atMs: worldMs, message }, done) => {
        if (message?.src === observer) return host.turn(inputOf(message), done);
        const clocks = recorded();
        const steadyMs = clocks?.atMs ?? worldMs + this.#aheadMs;
        let atMs = steadyMs;
        if (message === null) atMs = Math.max(atMs, this.#wakeMs ?? 0);
        if (message === null || clocks !== undefined) this.#aheadMs = atMs - worldMs;
        // A timer that is overdue waits for a step of its own.
        else if (this.#wakeMs !== null) atMs = Math.min(atMs, this.#wakeMs - 1);
        if (clocks !== undefined) this.#wallAheadMs = clocks.clockMs - clocks.atMs;
        latestMs = Math.max(latestMs, atMs);
        this.isSkewed ||= latestMs > steadyMs || latestMs < steadyMs - tieMs;
        host.turn(inputOf(message), (outcome) => {
          if ("error" in outcome) return done(outcome);
          this.#wakeMs = outcome.wakeMs;
          done({ ...outcome, wakeMs: null });
        });
      },
      kill: () => {
        this.#wakeMs = null;
        host.kill();
      },
    };
  }
}
