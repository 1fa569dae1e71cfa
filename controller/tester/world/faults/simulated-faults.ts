/** Carries out the faults of a run in the simulator's world. */

import type { Random } from "../../../../device/random.ts";
import type { Ticket } from "../../../../sim/kernel/queue.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { createFaultInjector } from "../../../experiment/fault-injector.ts";
import { faultActions } from "../../../experiment/planner/fault-actions.ts";
import type { ServiceReply } from "../../plan/faults/aim.ts";
import { ExperimentPlan } from "../../plan/faults/experiment-plan.ts";
import type { NodeFault } from "../../plan/faults/kinds.ts";
import { drawnKinds, Nemesis } from "../../plan/faults/nemesis.ts";
import type { FaultChange, FaultPlan, RunView } from "../../plan/faults/plan.ts";
import { RecordedPlan } from "../../plan/faults/recorded-plan.ts";
import type { RunSettings } from "../../plan/settings.ts";
import type { Executor } from "./executor.ts";

/** The faults of one run. */
export class SimulatedFaults {
  readonly #world: NodeWorld;
  readonly #executor: Executor;
  readonly plan: FaultPlan;
  /** By their ids. An active fault has the end of the run as its own. */
  readonly #faults = new Map<number, NodeFault>();
  #zeroUs = 0;
  /** The event for the next change of the plan, and the view for it; `null` before `begin`. */
  #next: { readonly ticket: Ticket; readonly view: () => RunView } | null = null;

  constructor(settings: RunSettings, world: NodeWorld, random: Random, executor: Executor) {
    const { bench } = settings;
    const injector = createFaultInjector(bench, random, faultActions);
    this.#world = world;
    this.#executor = executor;
    this.plan =
      drawnKinds(settings).length > 0
        ? new Nemesis(settings, injector, true)
        : settings.recorded
          ? new RecordedPlan(settings, injector)
          : new ExperimentPlan(settings, { bench, planner: faultActions, injector });
  }

  /** All faults that have begun. */
  get past(): readonly NodeFault[] {
    return [...this.#faults.values()];
  }

  /** Begins the plan now. Returns when it ends. */
  begin(view: () => RunView): number {
    const plan = this.plan;
    const { queue, nowUs } = this.#world;
    this.#zeroUs = nowUs;
    // No fault of an experiment depends on a simulated node's state, so its waits and its end are known in advance.
    for (let atUs = plan.nextUs; atUs !== null && plan instanceof ExperimentPlan; atUs = plan.nextUs) {
      const change = plan.take(view());
      if (change !== null) queue.at(nowUs + atUs, () => this.#carryOut(change));
    }
    this.#follow(view);
    return nowUs + plan.endUs;
  }

  /** See `FaultPlan.noteReply`. These times are the world's. */
  noteReply({ sentUs, arrivalUs, ...reply }: ServiceReply): void {
    const times = { sentUs: sentUs - this.#zeroUs, arrivalUs: arrivalUs - this.#zeroUs };
    if (this.#next === null || this.plan.noteReply?.({ ...reply, ...times }) !== true) return;
    this.#world.queue.cancel(this.#next.ticket);
    this.#follow(this.#next.view);
  }

  #follow(view: () => RunView): void {
    const { nextUs } = this.plan;
    if (nextUs === null) return;
    const { queue } = this.#world;
    const ticket = queue.at(this.#zeroUs + nextUs, () => {
      // A change follows all other events of its microsecond, so it does not matter when it was planned.
      const change = queue.nextUs === queue.nowUs ? null : this.plan.take(view());
      if (change !== null) this.#carryOut(change);
      this.#follow(view);
    });
    this.#next = { ticket, view };
  }

  #carryOut({ id, actions, begins, ends }: FaultChange): void {
    const { nowUs } = this.#world;
    for (const action of actions) this.#executor.carryOut(action, nowUs - this.#zeroUs);
    if (begins !== null) {
      const { line: _, ...words } = begins;
      this.#faults.set(id, { ...words, fromUs: nowUs, toUs: this.#zeroUs + this.plan.endUs });
    }
    const fault = this.#faults.get(id);
    if (ends && fault !== undefined) this.#faults.set(id, { ...fault, toUs: nowUs });
  }
}
