/** The source of a campaign's trusted clocks. It is never ahead, but is slow or absent under some of the cache's leaders. */

import type { CacheEntry } from "../../../device/machine/cache/index.ts";
import type { Random } from "../../../device/random.ts";
import type { ServiceWorld } from "../service.ts";

const startMs = 1_800_000_000_000;

/** Each error is longer than a run: no board can detect a clock that is slow by less than the pause before. */
const errorsMs = [0, 0, 0, 7_200_000, 7_200_000, 604_800_000, null];

/** The time that all boards of one world trust. */
export class TimeServer {
  readonly #queue: ServiceWorld["queue"];
  readonly #random: Random;
  /** `null` while the server is absent. */
  #slowMs: number | null = 0;
  /** Whether the log has a trusted time, by which boards can detect a slow one. */
  #isLogged = false;
  #isStopped = false;

  constructor({ queue, random }: ServiceWorld) {
    this.#queue = queue;
    this.#random = random.fork("time server");
  }

  readonly read = (): number | null =>
    this.#isStopped || this.#slowMs === null ? null : startMs + Math.floor(this.#queue.nowUs / 1_000) - this.#slowMs;

  applied({ behindMs }: CacheEntry): void {
    this.#isLogged = behindMs !== null;
  }

  leaderChanged(): void {
    if (this.#isLogged) this.#slowMs = this.#random.pick(errorsMs);
  }

  /** No clock is trusted from now on. */
  stop(): void {
    this.#isStopped = true;
  }
}
