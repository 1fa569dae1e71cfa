/**
 * Chooses the steps of a random run.
 *
 * With equal chances for all steps, each run looks like the last: no message stays late for long, and no node falls behind.
 * So each kind of step, node, route and type of message has a random weight, often 0, and the weights change during a run.
 * This is swarm testing (Groce and others, 2012). All weights are whole numbers, so every JavaScript engine draws the same run.
 */

import type { Random } from "../../../device/random.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { FreeRun, MessageStep, Step } from "./free-run.ts";
import type { RandomSetup } from "./scenario.ts";

/** Only plans have outages and rows of timeouts: here, single steps make them. */
type Kind = Exclude<Step["kind"], "outage" | "release" | "timeouts">;

/** For each kind of step, the weights from which a run draws one. */
const weightsOfKinds: Readonly<Record<Kind, readonly number[]>> = {
  deliver: [64],
  request: [0, 0, 4, 16, 64],
  timer: [0, 0, 2, 8, 32],
  lose: [0, 0, 1, 8],
  mute: [0, 0, 1, 4],
  repeat: [0, 2, 8, 32],
  restart: [0, 1, 4, 16],
  die: [0, 0, 1, 8],
  wait: [0, 0, 0, 1],
};
const kinds = Object.keys(weightsOfKinds) as Kind[];

/** The same for nodes, routes and types of message. Each run takes one of these lists. */
const weightsOfTraits = [[1], [1], [1], [1, 1, 1, 0], [1, 0], [1, 16]];

/**
 * The same for single messages. Each run takes one row, and the messages of each turn one of its lists. So some broadcasts
 * reach all nodes, and others only a few.
 */
const weightsOfMessages = [
  [[1]],
  [[1], [1], [1, 0, 0]],
  [[1], [1], [1], [1, 0]],
  [[1], [1, 0, 0]],
  [
    [1, 1, 0],
    [1, 0, 0],
  ],
];

/** The weights change once in so many steps. */
const stepsPerChange = [4, 16, 64, 256];

/** The factors by which a run prefers what the latest step has caused. That makes long chains, and faults at bad moments. */
const hastes = [1, 1, 8, 64];

/** In the style `stalls`, a stall ends with one in so many requests to its node. */
const requestsPerStall = 2;

const waitsMs = [60_000, 48 * 3_600_000];
/** A run ends early if so many draws in a row find no step. */
const missesMax = 12;

/** Called after each random step. It may take steps that expose a weak state before chance repairs it. */
export type Aim = (run: FreeRun) => void;

/** Takes random steps in a run. */
export function playAtRandom(run: FreeRun, setup: RandomSetup, random: Random, aim?: Aim): void {
  new Scheduler(run, setup, random).play(aim);
}

class Scheduler {
  readonly #run: FreeRun;
  readonly #random: Random;
  readonly #setup: RandomSetup;
  #requestsMax: number;
  readonly #haste: number;
  readonly #spreads: Readonly<Record<"place" | "type", readonly number[]>>;
  readonly #messageSpreads: readonly (readonly number[])[];
  readonly #kindWeights = new Map<Kind, number>();
  /** Drawn when first needed. A change forgets half of them. */
  readonly #traitWeights = new Map<string, number>();
  /** Drawn when a message is sent. A change lets a few of those with the weight 0 go on. */
  readonly #ownWeights = new Map<Flight, number>();
  /** The product of a message's own weight and those of its traits. Emptied at each change. */
  readonly #messageWeights = new Map<Flight, number>();
  /** By node: how many steps have given it a turn. */
  readonly #turns = new Map<string, number>();
  /** The node that has had the latest turn. */
  #latest = "";
  /** The node that receives no message at present. `null` except in the style `stalls`. */
  #stalled: string | null;

  constructor(run: FreeRun, setup: RandomSetup, random: Random) {
    const { between, pick } = random;
    this.#run = run;
    this.#random = random;
    this.#setup = setup;
    this.#requestsMax = between(1, setup.requestsMax + 1);
    // Beside a stall, nothing is preferred or held back. The first item of each list is the even one.
    const draw = <Item>(items: readonly Item[]) => pick(setup.style === "stalls" ? items.slice(0, 1) : items);
    this.#haste = draw(hastes);
    this.#spreads = { place: draw(weightsOfTraits), type: draw(weightsOfTraits) };
    this.#messageSpreads = draw(weightsOfMessages);
    this.#stalled = setup.style === "stalls" ? pick(run.ids) : null;
    for (const kind of kinds) this.#kindWeights.set(kind, pick(weightsOfKinds[kind]));
    this.#weighNewMessages();
  }

  play(aim?: Aim): void {
    const { between, chance, pick } = this.#random;
    const [length, period] = [between(1, this.#setup.stepsMax + 1), pick(stepsPerChange)];
    for (let misses = 0; this.#run.steps.length < length && misses < missesMax && !this.#run.isOver;) {
      if (misses > 0 || chance(1, period)) this.#change();
      misses = this.#takeAny() ? 0 : misses + 1;
      aim?.(this.#run);
    }
    // A last request shows whether the nodes still work after this history.
    this.#requestsMax = this.#setup.requestsMax;
    if (chance(1, 2)) this.#takeOf("request");
    // Messages that are still on their way would repair much. So many runs end with deaths, and lose what they can.
    if (chance(3, 4)) {
      while (chance(7, 8) && this.#takeOf("die"));
      for (const node of this.#run.ids) if (this.#run.allows("mute", node)) this.#take({ kind: "mute", node });
    }
  }

  #change(): void {
    const { chance, pick } = this.#random;
    const kind = pick(kinds);
    this.#kindWeights.set(kind, pick(weightsOfKinds[kind]));
    for (const trait of this.#traitWeights.keys()) if (chance(1, 2)) this.#traitWeights.delete(trait);
    for (const flight of this.#run.waiting) if (chance(1, 6)) this.#ownWeights.set(flight, 1);
    this.#messageWeights.clear();
  }

  /** Returns whether it has taken a step. */
  #takeAny(): boolean {
    const drawn = this.#draw(kinds, (each) => this.#kindWeights.get(each) ?? 0) ?? "deliver";
    const kind = drawn === "request" && this.#stalled !== null ? "deliver" : drawn;
    if (this.#takeOf(kind) || (kind !== "deliver" && this.#takeOf("deliver"))) return true;
    // All messages are held back. A fault must not take the place of each delivery.
    return this.#takeOf(this.#random.pick(["request", "request", "request", "timer"]));
  }

  #takeOf(kind: Kind): boolean {
    const step = this.#stepOf(kind);
    if (step !== undefined) this.#take(step);
    if (step?.kind === "request") this.#follow(step);
    return step !== undefined;
  }

  /** What the run's style adds to a request. */
  #follow(request: Step & { readonly kind: "request" }): void {
    const [run, { chance, pick }] = [this.#run, this.#random];
    if (request.node === this.#stalled && chance(1, requestsPerStall))
      this.#stalled = pick(run.ids.filter((id) => id !== request.node));
    for (const node of this.#setup.style === "rivals" ? run.ids : []) {
      const isPossible = node !== request.node && run.calls.length < this.#requestsMax;
      if (isPossible && request.offer < run.offersAt(node) && chance(7, 8)) this.#take({ ...request, node });
    }
  }

  #take(step: Step): void {
    this.#run.take(step);
    if (!("node" in step) || step.node === undefined || step.kind === "lose" || step.kind === "mute") return;
    this.#latest = step.node;
    this.#turns.set(step.node, (this.#turns.get(step.node) ?? 0) + 1);
    this.#weighNewMessages();
  }

  #weighNewMessages(): void {
    const { pick } = this.#random;
    const spread = pick(this.#messageSpreads);
    for (const flight of this.#run.waiting)
      if (!this.#ownWeights.has(flight)) this.#ownWeights.set(flight, pick(spread));
  }

  #stepOf(kind: Kind): Step | undefined {
    const run = this.#run;
    switch (kind) {
      case "deliver":
      case "lose":
      case "repeat": {
        const flight = this.#draw(run.messagesFor(kind), (each) => this.#weightOfMessage(kind, each));
        return flight && run.stepFor(kind, flight);
      }
      case "request": {
        if (run.calls.length >= this.#requestsMax) return undefined;
        const node = this.#drawNode(kind, (id) => run.offersAt(id) > 0);
        if (node === undefined) return undefined;
        const offers = Array.from({ length: run.offersAt(node) }, (_, offer) => offer);
        const offer = this.#draw(offers, (each) => this.#weightOf("type", `offer ${each}`));
        return offer === undefined ? undefined : { kind, node, offer };
      }
      case "timer":
      case "restart":
      case "die":
      case "mute": {
        const node = this.#drawNode(kind, (id) => run.allows(kind, id));
        return node === undefined ? undefined : { kind, node };
      }
      case "wait":
        return { kind, ms: this.#random.pick(waitsMs) };
      default:
        return kind satisfies never;
    }
  }

  #drawNode(kind: Kind, isPossible: (node: string) => boolean): string | undefined {
    // The death of a node that has had no turn loses nothing.
    const weightOf = (node: string) =>
      kind === "die"
        ? 1 + 32 * (this.#turns.get(node) ?? 0)
        : this.#weightOf("place", `${kind} ${node}`) * this.#hasteFor(node);
    return this.#draw(this.#run.ids.filter(isPossible), weightOf);
  }

  #weightOfMessage(kind: MessageStep["kind"], flight: Flight): number {
    const { by, message } = flight;
    // Losses favour no message, since those that are held back are the ones worth losing.
    if (kind === "lose") return 1;
    if (message.dest === this.#stalled) return 0;
    let weight = this.#messageWeights.get(flight);
    if (weight === undefined) {
      weight =
        this.#weightOf("place", `at ${message.dest}`) *
        this.#weightOf("place", `${by} to ${message.dest}`) *
        this.#weightOf("type", `${message.body.type} of ${by}`) *
        (this.#ownWeights.get(flight) ?? 1);
      this.#messageWeights.set(flight, weight);
    }
    return weight * this.#hasteFor(by);
  }

  #hasteFor(node: string): number {
    return node === this.#latest ? this.#haste : 1;
  }

  #weightOf(group: "place" | "type", trait: string): number {
    const spread = this.#spreads[group];
    if (spread.length === 1) return 1;
    const weight = this.#traitWeights.get(trait) ?? this.#random.pick(spread);
    this.#traitWeights.set(trait, weight);
    return weight;
  }

  /** One of the items, with a chance in proportion to its weight; `undefined` if all weights are 0. */
  #draw<Item>(items: readonly Item[], weightOf: (item: Item) => number): Item | undefined {
    let total = 0;
    const sums = items.map((item) => {
      total += weightOf(item);
      return total;
    });
    if (total === 0) return undefined;
    const drawn = this.#random.between(0, total);
    return items[sums.findIndex((sum) => drawn < sum)];
  }
}
