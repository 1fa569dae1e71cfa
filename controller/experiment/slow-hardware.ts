/**
 * The delays of a rack in the simulator (`delays` in `bench.yaml`): devices take time or time out, links negotiate, and boards
 * boot. All times of a step are drawn when it is commanded, so the schedule knows at once how long it must wait.
 */

import type { Random } from "../../device/random.ts";
import type { Delays } from "../../hardware/model.ts";
import type { World } from "../../sim/cluster/world.ts";
import type { BenchAction } from "../base/bench-action.ts";
import { blameDevice, losesLink } from "./devices.ts";
import type { HardwareEvent, StepEvent } from "./run-result.ts";

/** A step of the schedule, and its actions. */
export type CommandedStep = Pick<StepEvent, "step" | "fault" | "targets"> & {
  readonly actions: readonly BenchAction[];
  /** Records that the step has taken effect. */
  readonly onEffect: (commanded: Pick<StepEvent, "commandedUs">) => void;
};

/** The run that uses the hardware. */
export type HardwareUser = {
  /** Makes an action take effect now. */
  apply(action: BenchAction): void;
  emit(event: HardwareEvent): void;
};

/** The deadline of a real cutter's answer. */
const timeoutUs = 5_000_000;

/** The cutters, power sources, links and boards of one simulated run. */
export class SlowHardware {
  /** When a command times out, which ends the run. */
  failsUs = Number.POSITIVE_INFINITY;
  readonly #world: World;
  readonly #delays: Delays;
  readonly #random: Random;
  readonly #user: HardwareUser;
  /** The parts, such as `cable pi-3`, that were commanded to lose their link or their power, until they are commanded back. */
  readonly #dark = new Set<string>();
  /** When each part is back. A new cut, or a new stop of the board, removes the entry and so ends the return. */
  readonly #backUs = new Map<string, number>();
  /** When the devices have carried out all commands so far. */
  #idleUs = 0;
  /** The end of the latest wait, and the length of all waits up to then. */
  #waitsUntilUs = 0;
  #waitsUs = 0;

  constructor(world: World, delays: Delays, random: Random, user: HardwareUser) {
    this.#world = world;
    this.#delays = delays;
    this.#random = random;
    this.#user = user;
  }

  /** By how much the steps to come are delayed. */
  get waitsUs(): number {
    return this.#waitsUs;
  }

  /** The position in the schedule, which stands still during a wait. */
  get scheduleUs(): number {
    return Math.max(this.#world.nowUs, this.#waitsUntilUs) - this.#waitsUs;
  }

  /** Commands a step. The schedule does not wait for the turns of a flapping cable, whose point is their pace. */
  command({ actions, onEffect, ...what }: CommandedStep): void {
    const { queue, nowUs: commandedUs } = this.#world;
    const commands = actions.filter((action) => this.#needsDevice(action));
    const lost = commands.find(() => this.#random.chance(this.#delays.timeoutPercent, 100));
    if (lost !== undefined) this.#timeOut(lost);
    if (this.failsUs !== Number.POSITIVE_INFINITY) return;

    const switchingUs = commands.length === 0 ? 0 : this.#random.between(0, this.#delays.switchingMs * 1_000 + 1);
    const confirmedUs = Math.max(commandedUs, this.#idleUs) + switchingUs;
    this.#idleUs = confirmedUs;
    const effects = actions.map((action) => this.#plan(action, confirmedUs));
    // The last turn of a flapping cable may have healed it already.
    const flapped =
      what.fault.kind === "flap" ? what.targets.map((cable) => this.#backUs.get(`cable ${cable}`) ?? 0) : [];
    const readyUs = Math.max(confirmedUs, ...flapped, ...effects.map(({ atUs }) => atUs));
    const waits = what.step !== "turn" && readyUs > commandedUs;

    if (waits) {
      this.#waitUntil(readyUs);
      this.#user.emit({ atUs: commandedUs, kind: "commanded", ...what });
    }
    this.#at(what.step === "end" ? readyUs : confirmedUs, () => onEffect(waits ? { commandedUs } : {}));
    for (const { atUs, apply } of effects) this.#at(atUs, apply);
    if (waits)
      queue.at(readyUs, () => this.#user.emit({ atUs: readyUs, kind: "waited", ...what, commandedUs, confirmedUs }));
  }

  #needsDevice(action: BenchAction): boolean {
    const { kind } = action;
    return (
      kind === "cut" || kind === "heal" || kind === "powerOff" || (kind === "start" && this.#dark.has(partOf(action)))
    );
  }

  /** Determines when an action takes effect. */
  #plan(action: BenchAction, confirmedUs: number): { readonly atUs: number; readonly apply: () => void } {
    const { kind } = action;
    const part = partOf(action);
    if (kind === "cut" || kind === "powerOff" || kind === "kill") this.#backUs.delete(part);
    const dropsLink = kind === "cut" && action.direction === "both" && losesLink(this.#world.bench, action.cable);
    if (dropsLink || kind === "powerOff") this.#dark.add(part);
    if ((kind !== "heal" && kind !== "start") || !this.#dark.delete(part)) {
      return { atUs: confirmedUs, apply: () => this.#user.apply(action) };
    }
    const { bootMs, linkMs } = this.#delays;
    const atUs =
      confirmedUs + (kind === "start" ? bootMs * 1_000 : this.#random.between(linkMs * 600, linkMs * 1_000 + 1));
    this.#backUs.set(part, atUs);
    const apply = (): void => {
      if (this.#backUs.get(part) === atUs) this.#user.apply(action);
    };
    return { atUs, apply };
  }

  #timeOut(action: BenchAction): void {
    const { bench, queue, nowUs: commandedUs } = this.#world;
    const blamed = blameDevice(bench, action, true, `no answer within ${timeoutUs / 1_000_000} s.`);
    if (blamed === null || this.failsUs !== Number.POSITIVE_INFINITY) return;
    const atUs = commandedUs + timeoutUs;
    this.failsUs = atUs;
    this.#waitUntil(atUs);
    queue.at(atUs, () => this.#user.emit({ atUs, kind: "failed", commandedUs, ...blamed }));
  }

  #waitUntil(untilUs: number): void {
    this.#waitsUs += Math.max(0, untilUs - Math.max(this.#world.nowUs, this.#waitsUntilUs));
    this.#waitsUntilUs = Math.max(this.#waitsUntilUs, untilUs);
  }

  #at(atUs: number, act: () => void): void {
    if (atUs === this.#world.nowUs) act();
    else this.#world.queue.at(atUs, act);
  }
}

function partOf(action: BenchAction): string {
  return "cable" in action ? `cable ${action.cable}` : "board" in action ? `board ${action.board}` : action.kind;
}
