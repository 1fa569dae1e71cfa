/** Waits of a run whose faults have ended. */

import type { EndingParts } from "./parts.ts";
import type { Routine } from "./routine.ts";

type WaitParts = Pick<EndingParts, "world" | "boards">;

/** However great the load of the machine is, a run must end. */
export const stalledUsMax = 60_000_000;

/** Lasts at least a microsecond, so that the order of an answer and the next request is known. */
export function* pause({ world }: WaitParts, pauseUs: number): Routine {
  yield (resume) => world.queue.at(world.nowUs + Math.max(1, Math.round(pauseUs)), resume);
}

/**
 * A deadline. It counts only the time that the nodes have had. Off boards, the run's clock stands still while the machine stalls.
 * On boards, stalls extend the wait, and a pulled cable restarts it.
 */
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
    const stalledUs = Math.min(boards?.stalledUs(sinceUs) ?? 0, Math.max(this.#limitUs, stalledUsMax));
    return world.nowUs - sinceUs - stalledUs;
  }

  get isOver(): boolean {
    return this.waitedUs >= this.#limitUs;
  }

  /** Pauses for this time, or until the deadline if that comes first. */
  pause(pauseUs: number): Routine {
    return pause(this.#parts, Math.min(pauseUs, this.#limitUs - this.waitedUs));
  }

  *untilOver(): Routine {
    while (!this.isOver) yield* this.pause(Infinity);
  }
}
