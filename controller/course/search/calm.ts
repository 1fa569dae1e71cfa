/** The end of a free run: the network is calm, and the nodes must finish their work. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import { problemOf, type SmallRun } from "../../../sim/nodes/surprises.ts";
import type { Problem } from "../check.ts";
import { horizonUs } from "../play/held-run.ts";
import { durationUs, type FreeRun } from "./free-run.ts";

/**
 * Lets all messages arrive within 1 ms and all timers end, until the judge is satisfied. Returns what is still wrong after
 * `turnsMax` turns, or when nothing more can happen.
 */
export function endInCalm(run: FreeRun, turnsMax: number): Problem | null {
  const { world, story, rules } = run;
  const { judgeEnd = () => null, endsAtOnce, hasDuels } = rules;
  if (endsAtOnce) return run.problem ?? problemOf(run.summary, () => null);
  run.release();
  if (!run.isOver) story?.calmed(run.waiting.length > 0);
  const judge = (now: SmallRun) => judgeEnd(now, run.waiting.length === 0 && !Number.isFinite(run.nextTimerUs));
  const beganUs = world.nowUs;
  const lulls = hasDuels ? new Lulls(beganUs) : undefined;
  let rounds = 0;
  run.turns = 0;

  /** Runs up to this number of turns since the calm began, and ends timers at `timeoutsMax` moments at most. */
  function runUpTo(turns: number, timeoutsMax: number, isLate: boolean): void {
    for (let timeouts = 0; run.turns < turns && !run.isOver && !run.isSettled;) {
      const { nowUs } = world;
      const due = run.waiting.splice(0);
      if (due.length === 0 && timeouts++ === timeoutsMax) return;
      const latenessUs = isLate ? Math.floor(lulls?.latenessUs(nowUs) ?? (nowUs - beganUs) / 200) : 0;
      const pauseUs = due.length > 0 ? 0 : Math.min(Math.max(run.nextTimerUs - nowUs, latenessUs), horizonUs - nowUs);
      run.pass(Math.max(pauseUs, durationUs.step));
      // In a fixed order, the same node would win each tie, and duels would end by luck.
      if (hasDuels && rounds++ % 2 === 1) due.reverse();
      for (const flight of due) {
        if (!run.isOver && world.isAlive(flight.message.dest)) story?.receivedInCalm(flight.message);
        lulls?.note(flight);
        run.deliver(flight);
      }
      run.endTimers();
    }
  }

  // A forgotten timer may still do harm, so a few end even if the work is done.
  runUpTo(50 + 2 * run.ids.length * run.waiting.length, run.ids.length, false);
  for (;;) {
    const problem = run.problem ?? problemOf({ ...run.summary, isEndless: run.isStorm }, judge);
    if (problem === null || run.isOver || run.isSettled) return problem;
    if (run.turns >= turnsMax) {
      run.isStorm = run.waiting.length > turnsMax;
      return problem;
    }
    // Later on, timers may be late, so that a short one cannot use up the turns before a long one ends.
    runUpTo(2 * run.turns + 1, Number.POSITIVE_INFINITY, 4 * run.turns > turnsMax);
  }
}

/**
 * How late timers may be among nodes that duel. A late timer would end a livelock by luck: a lease runs out before it is
 * renewed. So timers are late only if the nodes wait for long, in silence or while they repeat old messages.
 */
class Lulls {
  readonly #texts = new Set<string>();
  #latestUs: number;
  #latestNewUs: number;
  /** The longest time between two new messages. */
  #longestUs = 0;

  constructor(beganUs: number) {
    this.#latestUs = beganUs;
    this.#latestNewUs = beganUs;
  }

  note({ message, atUs }: Flight): void {
    this.#latestUs = Math.max(this.#latestUs, atUs);
    const text = JSON.stringify(message);
    if (this.#texts.has(text)) return;
    this.#texts.add(text);
    this.#longestUs = Math.max(this.#longestUs, this.#latestUs - this.#latestNewUs);
    this.#latestNewUs = this.#latestUs;
  }

  latenessUs(nowUs: number): number {
    return Math.max((nowUs - this.#latestUs) / 200, this.#longestUs / 20);
  }
}
