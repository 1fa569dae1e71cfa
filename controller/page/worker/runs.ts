/** Runs the simulator for the page. */

import { messageOf } from "../../../device/errors.ts";
import { InteractiveRun, sliceUs, type WorkerParts } from "./interactive-run.ts";
import type { FromWorker, ToWorker } from "./protocol.ts";
import { SpareSimulations } from "./spare-simulations.ts";

/** The runs of one page. */
export class Runs {
  readonly #reply: (message: FromWorker) => void;
  /** Defers a function until the pending messages have been handled. */
  readonly #later: (callback: () => void) => void;
  readonly #parts: WorkerParts;
  /** By the number of the run; `null` for one that has not started yet. */
  readonly #simulations = new Map<number, InteractiveRun | null>();
  readonly #spares: SpareSimulations;
  /** The run in which the user can act. */
  #branching = 0;

  constructor(reply: (message: FromWorker) => void, later: (callback: () => void) => void, parts: WorkerParts) {
    this.#reply = reply;
    this.#later = later;
    this.#parts = parts;
    this.#spares = new SpareSimulations(later, parts);
  }

  receive(message: ToWorker): void {
    this.#attempt(message.id, () => this.#process(message));
  }

  #attempt(id: number, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#reply({ type: "failed", id, reason: messageOf(error) });
    }
  }

  #process(message: ToWorker): void {
    const { id } = message;
    switch (message.type) {
      case "run":
        this.#simulations.set(id, null);
        // Deferred: if the user acts several times in quick succession, the page needs only the last run.
        this.#later(() => this.#attempt(id, () => this.#begin(message)));
        return;
      case "extend":
        this.#extend(id, message.untilUs);
        return;
      case "search":
      case "survey":
      case "explain":
        // See `SeedWork` and `Explanations`.
        return;
      case "forget":
        this.#simulations.delete(id);
        return;
      default:
        message satisfies never;
    }
  }

  #begin({ id, run, sinceUs, untilUs }: Extract<ToWorker, { readonly type: "run" }>): void {
    if (!this.#simulations.has(id)) return;
    const spare = sinceUs === null ? null : this.#spares.take(run, sinceUs);
    this.#simulations.set(id, spare ?? new InteractiveRun(run, sinceUs ?? 0, this.#parts));
    if (sinceUs !== null) this.#branching = id;
    this.#extend(id, untilUs);
  }

  #extend(id: number, untilUs: number): void {
    const simulation = this.#simulations.get(id);
    if (simulation == null) return;
    const { recorder } = simulation;
    simulation.to(Math.min(untilUs, simulation.nowUs + sliceUs));
    if (this.#branching === id) this.#spares.keepPace();
    if (simulation.nowUs < untilUs && !recorder.isOver) {
      this.#later(() => this.#attempt(id, () => this.#extend(id, untilUs)));
      return;
    }
    const { fingerprint } = recorder.session;
    this.#reply({ type: "part", id, part: recorder.takePart(), fingerprint, isLast: recorder.isOver });
    if (this.#branching === id && !recorder.isOver) this.#spares.follow(simulation);
  }
}
