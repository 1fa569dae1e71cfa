/**
 * Spare simulations of a run, paused at earlier moments. A world cannot be copied, so an act in the past means
 * replaying the run from its start. After an hour, that takes seconds; from a spare simulation, it takes milliseconds.
 */

import { InteractiveRun, sliceUs, type WorkerParts } from "./interactive-run.ts";
import type { RunDescription } from "./protocol.ts";

/**
 * How far the spare simulations lag behind the run, which is itself 10 to 20 s ahead of the page, or 2 min at high speed.
 * The one further behind serves rewinds, and replaces the nearer one once that has been taken.
 */
const lagsUs = [30_000_000, 150_000_000] as const;

export class SpareSimulations {
  readonly #later: (callback: () => void) => void;
  readonly #parts: WorkerParts;
  /** The latest first. */
  #simulations: InteractiveRun[] = [];
  /** The run that they follow; `null` while it starts. */
  #leader: InteractiveRun | null = null;
  #isWorking = false;

  /** @param later Defers a function until the pending messages have been handled. */
  constructor(later: (callback: () => void) => void, parts: WorkerParts) {
    this.#later = later;
    this.#parts = parts;
  }

  /** Removes the latest simulation that can continue as this run from before `sinceUs`, and returns it; `null` without one. */
  take(run: RunDescription, sinceUs: number): InteractiveRun | null {
    const [latest = null, ...others] = this.#simulations.filter((simulation) => simulation.become(run, sinceUs));
    this.#simulations = others;
    this.#leader = null;
    return latest;
  }

  /** Makes the spare simulations follow this one. */
  follow(leader: InteractiveRun): void {
    this.#leader = leader;
    if (this.#isWorking) return;
    this.#isWorking = true;
    this.#later(() => this.#work());
  }

  /** Advances each simulation as far as the leader just did, so that they keep up during fast playback. */
  keepPace(): void {
    for (const place of lagsUs.keys()) this.#advance(place);
  }

  /** Advances one simulation a little, and reschedules itself until all have caught up. */
  #work(): void {
    this.#isWorking = lagsUs.some((_, place) => this.#advance(place));
    if (this.#isWorking) this.#later(() => this.#work());
  }

  /** Advances a simulation by at most one slice. Returns `false` if it has already caught up. */
  #advance(place: number): boolean {
    const leader = this.#leader;
    const atUs = leader === null ? 0 : leader.nowUs - (lagsUs[place] ?? 0);
    if (leader === null || (this.#simulations[place]?.nowUs ?? 0) >= atUs) return false;
    const simulation =
      this.#simulations[place] ?? new InteractiveRun(leader.run, Number.POSITIVE_INFINITY, this.#parts);
    this.#simulations[place] = simulation;
    simulation.to(Math.min(atUs, simulation.nowUs + sliceUs));
    simulation.recorder.shareHistory(leader.recorder);
    return true;
  }
}
