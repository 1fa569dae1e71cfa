/** Schedules random faults on learners' nodes: one at a time, with a quiet interval after each. */

import type { Random } from "../../device/random.ts";
import type { NodeWorld } from "../../sim/nodes/nodes.ts";
import type { NodeFault } from "../workload/trial-result.ts";
import type { Executor } from "./executor.ts";
import { type DrawnFault, drawFault } from "./faults.ts";
import type { TrialSettings } from "./trial-types.ts";

/** The random faults of one trial. Their kinds take turns. */
export class DrawnFaults {
  /** The faults that have ended. */
  readonly past: NodeFault[] = [];
  readonly #settings: TrialSettings;
  readonly #world: NodeWorld;
  readonly #random: Random;
  readonly #executor: Executor;
  #active: { readonly fault: DrawnFault; readonly fromUs: number } | null = null;

  constructor(settings: TrialSettings, world: NodeWorld, random: Random, executor: Executor) {
    this.#settings = settings;
    this.#world = world;
    this.#random = random;
    this.#executor = executor;
  }

  get isNoisy(): boolean {
    return this.#active?.fault.kind === "noise";
  }

  /** Schedules the first fault. None begins after `endUs`. */
  schedule(endUs: number): void {
    const { faults, faultIntervalUs } = this.#settings;
    if (faults.length === 0) return;
    const { nowUs, queue } = this.#world;
    const first = this.#random.between(0, faults.length);
    queue.at(nowUs + Math.round(faultIntervalUs / 2), () => this.#begin(endUs, first));
  }

  /** Ends the active fault, if there is one. */
  end(): void {
    if (this.#active === null) return;
    const { fault, fromUs } = this.#active;
    const toUs = this.#world.nowUs;
    this.#active = null;
    this.past.push({ kind: fault.kind, text: fault.text, endText: "The fault ends.", fromUs, toUs });
    for (const action of fault.ending) this.#executor.carryOut(action);
  }

  #begin(endUs: number, turn: number): void {
    const { bench, faults, faultIntervalUs } = this.#settings;
    const kind = faults[turn % faults.length];
    const world = this.#world;
    if (kind === undefined || world.nowUs >= endUs) return;
    const fault = drawFault(kind, bench, this.#random);
    this.#active = { fault, fromUs: world.nowUs };
    for (const action of fault.beginning) this.#executor.carryOut(action);
    world.queue.at(world.nowUs + faultIntervalUs, () => {
      this.end();
      world.queue.at(world.nowUs + faultIntervalUs, () => this.#begin(endUs, turn + 1));
    });
  }
}
