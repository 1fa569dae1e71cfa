/** Carries out the faults of an experiment's file on learners' nodes. */

import type { Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/model.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { BenchAction, Manner, NoiseSettings } from "../../bench-action.ts";
import { createFaultInjector, type FaultInjector } from "../../experiment/fault-injector.ts";
import type { Step } from "../../experiment/schedule.ts";
import { setCondition } from "../../experiment/simulated-bench.ts";
import { faultActions } from "../../planner/fault-actions.ts";
import { faultSentence, healSentence } from "../../report/fault-words.ts";
import { capitalized, listed } from "../../words.ts";
import type { NodeFault } from "../../workload/trial-result.ts";

/** Callbacks for the effects of a fault outside the simulated world. */
export type FaultListener = {
  /** Called before a node's process is killed. */
  onKill(node: string): void;
  onManner(node: string, manner: Manner | null): void;
};

/** The faults of one run. */
export class ScheduledFaults {
  /** All faults that have begun, with their planned ends. */
  readonly past: NodeFault[] = [];
  /** The current noise on messages between nodes; `null` if there is none. */
  noise: NoiseSettings | null = null;
  readonly #bench: Bench;
  readonly #world: NodeWorld;
  readonly #listener: FaultListener;
  readonly #injector: FaultInjector;

  constructor(bench: Bench, world: NodeWorld, random: Random, listener: FaultListener) {
    this.#bench = bench;
    this.#world = world;
    this.#listener = listener;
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
    for (const action of actions) this.#carryOut(action);
    if (step.kind !== "begin") return;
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

  #carryOut(action: BenchAction): void {
    const world = this.#world;
    switch (action.kind) {
      case "cut":
        world.cut(action.cable, action.direction);
        return;
      case "heal":
        world.heal(action.cable);
        return;
      case "setNoise":
        this.noise = action.noise;
        return;
      case "powerOff":
      case "kill":
        this.#listener.onKill(action.board);
        world.crash(action.board);
        return;
      case "start":
        world.start(action.board);
        return;
      case "pause":
        world.pause(action.board);
        return;
      case "resume":
        world.resume(action.board);
        return;
      case "setDisk":
        setCondition(world.diskOf(action.board), action.condition);
        return;
      case "eraseCard":
        world.diskOf(action.board).wipe();
        return;
      case "setClockDrift":
        world.setClockDrift(action.board, action.driftPpm);
        return;
      case "jumpClock":
        world.clockOf(action.board).jumpWall(action.byUs);
        return;
      case "setManner":
        this.#listener.onManner(action.board, action.manner);
        return;
      case "withhold":
      case "deliver":
      case "switchOff":
      case "switchOn":
      case "stopBroker":
      case "startBroker":
      case "flipBit":
      case "loseFlush":
      case "transferLeadership":
      case "addMembers":
      case "removeMembers":
      case "demoteMembers":
        throw new RangeError(`Learners' nodes do not support "${action.kind}".`);
      default:
        action satisfies never;
    }
  }
}
