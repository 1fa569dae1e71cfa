/** The messages to learners' nodes: they wait until their receiver is ready, and noise and liars change them. */

import type { Random } from "../../../device/random.ts";
import type { Flight, NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { NoiseSettings } from "../../base/bench-action.ts";
import type { RunSettings } from "../plan/settings.ts";
import type { Liars } from "./liars.ts";

/** A probability, as numerator and denominator. */
type Chance = readonly [number, number];

/** What noise does to the messages between nodes. */
export type Noise = {
  readonly lost: Chance;
  readonly repeated: Chance;
  readonly late: Chance;
  readonly lateUsMax: number;
};

/** What affects the messages of a run. */
export type TrafficConditions = {
  readonly random: Random;
  readonly liars: Liars;
  /** The current noise; `null` if there is none. */
  noise(): Noise | null;
  /** Sends a message between nodes on its way while there is no noise. */
  carry(flight: Flight): void;
  onDuplicate(): void;
};

/** Sends the messages of one run on their way. */
export class Traffic {
  readonly #world: NodeWorld;
  readonly #nodes: readonly string[];
  readonly #conditions: TrafficConditions;
  readonly #ready = new Set<string>();
  /** Messages to nodes that have started, but are not ready yet. */
  #held: Flight[] = [];
  /** The senders and receivers between which all messages are lost, where no cut of cables could do that. */
  readonly #withheld = new Set<string>();

  constructor({ bench }: RunSettings, world: NodeWorld, conditions: TrafficConditions) {
    this.#world = world;
    this.#nodes = bench.boards.map(({ name }) => name);
    this.#conditions = conditions;
  }

  /** A node that cannot receive messages yet; `undefined` if all can. */
  get unreadyNode(): string | undefined {
    return this.#nodes.find((node) => !this.#ready.has(node));
  }

  isReady(node: string): boolean {
    return this.#ready.has(node);
  }

  /** Whether a message of this client waits for its node's start. */
  isHolding(client: string): boolean {
    return this.#held.some(({ by }) => by === client);
  }

  /** A node is ready: sends the messages that have waited for it. */
  setReady(node: string): void {
    this.#ready.add(node);
    const held = this.#held;
    this.#held = [];
    for (const flight of held) {
      if (this.#nodes.includes(flight.by)) this.fromNode(flight);
      else this.fromClient(flight);
    }
  }

  /** A node is killed: after its next start, messages wait again until it is ready. */
  setUnready(node: string): void {
    this.#ready.delete(node);
  }

  setWithheld(from: string, to: string, isWithheld: boolean): void {
    if (isWithheld) this.#withheld.add(`${from} ${to}`);
    else this.#withheld.delete(`${from} ${to}`);
  }

  /** Whether neither a cut nor a withheld direction separates two nodes. */
  reaches(from: string, to: string): boolean {
    return this.#world.reaches(from, to) && !this.#withheld.has(`${from} ${to}`);
  }

  fromClient(flight: Flight): void {
    if (!this.#holdUntilReady(flight)) this.#world.travel(flight);
  }

  /** Sends a message to another node. During noise it may be lost, late, or arrive twice. */
  fromNode(flight: Flight): void {
    if (this.#holdUntilReady(flight)) return;
    if (!this.#conditions.liars.falsify(flight, this.#nodes.indexOf(flight.message.dest))) return;
    const noise = this.#conditions.noise();
    if (this.#withheld.size > 0 && this.#withheld.has(`${flight.by} ${flight.message.dest}`)) flight.lost = "cut";
    else if (noise === null) this.#conditions.carry(flight);
    else this.#disturb(flight, noise);
  }

  /** What noise or a withheld direction does to a packet: why it is lost, or the delay of each copy. */
  fateOf(from: string, to: string): "cut" | "noise" | readonly number[] {
    if (this.#withheld.has(`${from} ${to}`)) return "cut";
    const { random, onDuplicate } = this.#conditions;
    const noise = this.#conditions.noise();
    if (noise === null) return [0];
    if (random.chance(...noise.lost)) return "noise";
    const delayUs = random.chance(...noise.late) ? random.between(0, Math.max(1, noise.lateUsMax)) : 0;
    if (!random.chance(...noise.repeated)) return [delayUs];
    onDuplicate();
    return [0, delayUs];
  }

  /** A program that has not answered `init` yet may not know its own name, so messages to it wait. */
  #holdUntilReady(flight: Flight): boolean {
    const { dest } = flight.message;
    if (this.#ready.has(dest) || !this.#world.isAlive(dest)) return false;
    this.#held.push(flight);
    return true;
  }

  #disturb(flight: Flight, { lost, repeated, late, lateUsMax }: Noise): void {
    const world = this.#world;
    const { random } = this.#conditions;
    if (random.chance(...lost)) {
      flight.lost = "noise";
      return;
    }
    const travel = (): void => world.travel(flight);
    if (random.chance(...repeated)) {
      this.#conditions.onDuplicate();
      travel();
    }
    if (random.chance(...late)) world.queue.at(world.nowUs + random.between(0, Math.max(1, lateUsMax)), travel);
    else travel();
  }
}

/** The noise of a fault, with its chances as fractions. */
export function scheduledNoise(settings: NoiseSettings | null): Noise | null {
  if (settings === null) return null;
  const chance = (ppm: number): Chance => [ppm, 1_000_000];
  const { lossPpm, duplicationPpm, delayPpm, delayUsMax } = settings;
  return { lost: chance(lossPpm), repeated: chance(duplicationPpm), late: chance(delayPpm), lateUsMax: delayUsMax };
}
