/** A limit on the time that a program takes for a piece of work. Time that the machine withholds from it does not count. */

import type { BegunTurn } from "../../../../sim/nodes/node-host.ts";
import { EndlessTurn, Runaway, silence } from "../failures.ts";
import type { Usage } from "./meter.ts";

/** What a program spends time on: its first process computes, any of its processes does, or all of them wait. */
type Activity = "computing" | "working" | "waiting";

/** The seconds that are allowed for each activity. */
export type Allowance = { readonly [Each in Activity]: number };

/** The activity whose time is used up. */
export type Overrun = { readonly activity: Activity; readonly seconds: number };

/** The first process of a launcher such as `go run` waits while others compile, so they get more time. */
export const forStart: Allowance = { computing: 10, working: 30, waiting: 15 };

/** For one turn. */
export const forTurn: Allowance = { computing: 10, working: 10, waiting: 10 };

/** How often `check` must be called. */
export const checkEveryMs = 500;

const activities = ["computing", "working", "waiting"] as const;

/** One piece of work. */
export class TimeLimit {
  readonly #allowance: Allowance;
  readonly #spentUs = { computing: 0, working: 0, waiting: 0 };

  constructor(allowance: Allowance) {
    this.#allowance = allowance;
  }

  /**
   * Counts one interval, however late the call is: the rest was a stall. Returns `null` while there is time left.
   *
   * @param usage Since the last call. Where it is unknown, the program counts as working.
   * @param absentUs How long this process had no CPU meanwhile. The program may have waited for it, as for a file operation.
   */
  check(usage: Usage | null, absentUs = 0): Overrun | null {
    const intervalUs = checkEveryMs * 1_000;
    const { runUs, ownRunUs, waitUs } = usage ?? { runUs: intervalUs, ownRunUs: 0, waitUs: 0 };
    const spentUs = this.#spentUs;
    spentUs.computing += Math.min(intervalUs, ownRunUs);
    spentUs.working += Math.min(intervalUs, runUs);
    // Linux reports a wait for a CPU only at its end, so it may take back earlier intervals.
    spentUs.waiting = Math.max(0, spentUs.waiting + intervalUs - runUs - waitUs - Math.min(intervalUs, absentUs));
    const activity = activities.find((each) => spentUs[each] >= this.#allowance[each] * 1_000_000);
    return activity === undefined ? null : { activity, seconds: this.#allowance[activity] };
  }
}

/** The failure of a node that has not answered `init`. */
export function lateStart(node: string, overrun: Overrun): Runaway {
  if (overrun.activity === "computing") return lateTurn({ node, isFirst: true, message: null }, overrun);
  return silence(node, "init", overrun.seconds * 1_000_000);
}

/** The failure of an HTTP server that has not begun to listen. */
export function lateServer(node: string, overrun: Overrun): Runaway {
  if (overrun.activity === "computing") return lateTurn({ node, isFirst: true, message: null }, overrun);
  return new Runaway(
    `${node} did not listen within ${overrun.seconds} s. Let the server take its port from the environment variable PORT. ` +
      "A fixed port works only in virtual time.",
  );
}

/** The failure of a node that has not ended a turn. */
export function lateTurn(turn: BegunTurn, { activity, seconds }: Overrun): Runaway {
  const sign =
    activity === "computing" ? `it has computed for ${seconds} s` : `it has sent bench no "turn" for ${seconds} s`;
  return new EndlessTurn(turn, sign, activity === "computing");
}
