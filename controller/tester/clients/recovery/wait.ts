/** A limited wait for the nodes of a run whose faults have ended. */

import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { BoardConditions } from "../ending.ts";

/** What a wait depends on. */
export type WaitParts = {
  readonly world: Pick<NodeWorld, "queue" | "nowUs">;
  readonly boards?: BoardConditions | undefined;
};

/** It counts only the time that the nodes have had: on boards, stalls of the machine extend it, and a pulled cable restarts it. */
export class Wait {
  readonly #parts: WaitParts;
  readonly #limitUs: number;
  readonly #fromUs: number;

  /** Begins now. */
  constructor(parts: WaitParts, limitUs: number) {
    this.#parts = parts;
    this.#limitUs = limitUs;
    this.#fromUs = parts.world.nowUs;
  }

  get waitedUs(): number {
    const { world, boards } = this.#parts;
    const sinceUs = Math.max(this.#fromUs, boards?.quietSinceUs() ?? 0);
    // However great the load of the machine is, a run must end.
    const stalledUs = Math.min(boards?.stalledUs(sinceUs) ?? 0, this.#limitUs);
    return Math.max(0, world.nowUs - sinceUs - stalledUs);
  }

  get leftUs(): number {
    return Math.max(0, this.#limitUs - this.waitedUs);
  }

  get isOver(): boolean {
    return this.leftUs === 0;
  }

  /** Calls `then` after this time, or at the limit if that comes first. */
  pause(pauseUs: number, then: () => void): void {
    const { queue, nowUs } = this.#parts.world;
    // The next request begins later than the last answer, so that the order of the two is known.
    queue.at(nowUs + Math.max(1, Math.round(Math.min(pauseUs, this.leftUs))), then);
  }

  /** Calls `then` at the limit. */
  whenOver(then: () => void): void {
    if (this.isOver) then();
    else this.pause(this.leftUs, () => this.whenOver(then));
  }
}
