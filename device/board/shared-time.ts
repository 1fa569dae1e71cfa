/** Decides whose time a board's wall clock shows: the controller's, or else that of the first broker's machine. */

import type { BoardTime } from "../transport/envelope.ts";
import type { BrokerTime } from "../transport/time-codec.ts";
import type { BoardClock } from "./board-clock.ts";

/** A machine's clock that is off by less stays in use, with the corrections of its own time server. */
const toleranceUs = 1_000_000;

/** The sources of one boot's time. */
export class SharedTime {
  readonly #clock: Pick<BoardClock, "set">;
  readonly #now: () => Omit<BoardTime, "wallUs">;
  /** Whether the time goes back to the controller. From then on, only the controller itself changes it. */
  #isControllers = false;

  /** @param now The clock to which the controller refers. */
  constructor(clock: Pick<BoardClock, "set">, now: () => Omit<BoardTime, "wallUs">) {
    this.#clock = clock;
    this.#now = now;
  }

  /** The controller has measured its own time at a moment of this board, so a delay of its request does not matter. */
  fromController(moment: BoardTime): void {
    const { boot, monotonicUs } = this.#now();
    if (moment.boot !== boot) return;
    this.#isControllers = true;
    const wallUs = moment.wallUs + monotonicUs - moment.monotonicUs;
    this.#clock.set(wallUs, wallUs - toleranceUs, wallUs + toleranceUs);
  }

  /** @param ageUsMax How long ago the board asked for this time. */
  fromBroker({ wallUs, isControllers }: BrokerTime, isFirstBroker: boolean, ageUsMax: number): void {
    if (this.#isControllers || !(isControllers || isFirstBroker)) return;
    this.#isControllers = isControllers;
    this.#clock.set(wallUs, wallUs - toleranceUs, wallUs + ageUsMax + toleranceUs);
  }
}
