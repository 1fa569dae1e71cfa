/** How far a stage lets a program with threads lag: by delays of its goroutines, and by polls for its timers. */

import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { StageCase } from "../plan/stage-schedule.ts";
import type { Lag } from "../programs/host-listener.ts";
import type { ClusterView } from "./cluster-view.ts";

/** The longest delay of a goroutine, by how busy the machine is. Short ones leave a leader in office, and long ones depose it. */
const delaysMsMax = [100, 400, 1_000];
/** A lag begins only this long into a step. Progress is due after 20 s at the earliest, so no verdict on it rests on one. */
const laggingUsMax = 3_000_000;
/** Most turns are polls. These follow the election timeout, so that a slow Raft costs no more than a quick one. */
const polls = { perTimeout: 10, msMax: 50 };

/** The pace of one run. */
export class Pace {
  readonly #world: Pick<NodeWorld, "nowUs">;
  readonly #view: Pick<ClusterView, "timeoutUs">;
  readonly #delayMsMax: number;
  readonly #lastDelayUs: number;
  /** `-Infinity` before the first step. */
  #stepUs = -Infinity;
  /** From the step `busy` until the schedule ends. */
  #isBusy = false;
  /** When the last delay that may have begun is over. */
  #delayedUntilUs = -Infinity;

  constructor(
    world: Pick<NodeWorld, "nowUs">,
    view: Pick<ClusterView, "timeoutUs">,
    { seed, lastDelayUs = Infinity }: StageCase,
  ) {
    this.#delayMsMax = delaysMsMax[seed % delaysMsMax.length] ?? 0;
    this.#world = world;
    this.#view = view;
    this.#lastDelayUs = lastDelayUs;
  }

  /** For a turn that begins now. */
  get lag(): Lag {
    const { nowUs } = this.#world;
    if (nowUs > this.#stepUs + laggingUsMax) return {};
    const pollMs = Math.min(polls.msMax, Math.floor(this.#view.timeoutUs / 1_000 / polls.perTimeout));
    return { poll: pollMs, ...(this.#isBusy && nowUs <= this.#lastDelayUs && { delay_max: this.#delayMsMax }) };
  }

  /** Whether what happens now may be late because of a delay. */
  get mayBeDelayed(): boolean {
    return this.#world.nowUs <= this.#delayedUntilUs;
  }

  beginStep(isBusy = this.#isBusy): void {
    this.#stepUs = this.#world.nowUs;
    this.#isBusy = isBusy;
    if (isBusy) this.#delayedUntilUs = this.#stepUs + laggingUsMax + 1_000 * this.#delayMsMax;
  }
}
