/** Turns the faults of an experiment's file into actions on learners' nodes. */

import type { Random } from "../../device/random.ts";
import type { Bench } from "../../hardware/model.ts";
import type { NodeWorld } from "../../sim/nodes/nodes.ts";
import { capitalized, listed } from "../base/words.ts";
import { createFaultInjector, type FaultInjector } from "../experiment/fault-injector.ts";
import type { Step } from "../experiment/schedule.ts";
import { faultActions } from "../planner/fault-actions.ts";
import { faultSentence, healSentence } from "../report/fault-words.ts";
import type { NodeFault } from "../workload/trial-result.ts";
import type { Executor } from "./executor.ts";

/** The faults of one run. */
export class ScheduledFaults {
  /** All faults that have begun, with their planned ends. */
  readonly past: NodeFault[] = [];
  readonly #bench: Bench;
  readonly #world: NodeWorld;
  readonly #executor: Executor;
  readonly #injector: FaultInjector;

  constructor(bench: Bench, world: NodeWorld, random: Random, executor: Executor) {
    this.#bench = bench;
    this.#world = world;
    this.#executor = executor;
    this.#injector = createFaultInjector(bench, random, faultActions);
  }

  /** Schedules all steps. Their times are relative to now. */
  schedule(steps: readonly Step[]): void {
    const { nowUs, queue } = this.#world;
    for (const step of steps) queue.at(nowUs + step.atUs, () => this.#perform(step, nowUs));
  }

  #perform(step: Step, zeroUs: number): void {
    const nodes = this.#bench.boards.map(({ name }) => name);
    const running = nodes.filter((node) => this.#world.isAlive(node));
    const { actions, targets } = this.#injector.perform(step, { boards: running, leader: null, voters: nodes });
    for (const action of actions) this.#executor.carryOut(action);
    if (step.kind !== "begin" || actions.length === 0) return;
    const { fault, beginUs, endUs } = step.occurrence;
    // Names the isolated nodes, since a long list of cables would be hard to read.
    const text = fault.kind === "isolate" ? this.#separation(targets) : capitalized(faultSentence(fault, targets));
    const endText =
      fault.kind === "isolate" ? "These cables are whole again." : capitalized(healSentence(fault, targets));
    this.past.push({ kind: fault.kind, text, endText, fromUs: zeroUs + beginUs, toUs: zeroUs + (endUs ?? beginUs) });
  }

  /** Which nodes these cables separate from the others. */
  #separation(cables: readonly string[]): string {
    const { boards, cables: all } = this.#bench;
    const lost = (node: string) =>
      all.filter(({ name, ends }) => cables.includes(name) && ends.some((end) => end.node === node)).length;
    const most = Math.max(...boards.map(({ name }) => lost(name)));
    const apart = boards.map(({ name }) => name).filter((name) => lost(name) === most);
    return `${listed(apart)} ${apart.length === 1 ? "is" : "are"} separated from the other nodes.`;
  }
}
