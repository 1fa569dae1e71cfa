/**
 * Reachability between machines, separately for each direction, with cut cables and machines without power.
 *
 * `hardware/graph.ts` does the same for cables that are whole or cut in both directions. The whole table is
 * recalculated at each change, which is rare, so that a query is one lookup.
 */

import type { NodeName } from "../../hardware/model.ts";
import { controllerNode } from "../../hardware/model.ts";
import type { CutDirection } from "../network/network-types.ts";

/** A node's index in the topology. */
export type NodeIndex = number;

/** The machines and cables of a `Bench`, and nothing else of it. */
export type Wiring = {
  readonly boards: readonly { readonly name: NodeName }[];
  readonly brokers: readonly { readonly name: NodeName; readonly node: NodeName }[];
  readonly switches: readonly { readonly name: NodeName }[];
  readonly cables: readonly { readonly name: string; readonly ends: readonly [CableEnd, CableEnd] }[];
  readonly controller: { readonly switches: readonly NodeName[] };
};

type CableEnd = { readonly node: NodeName };

/** The reachability of all nodes of a bench. */
export class Topology {
  readonly #names: readonly NodeName[];
  readonly #indexes: ReadonlyMap<NodeName, NodeIndex>;
  readonly #isSwitch: readonly boolean[];
  readonly #hasPower: boolean[];
  readonly #cables = new Map<string, CableState>();
  /** The outgoing lanes of each node. */
  readonly #lanes: readonly Lane[][];
  /** 1 at `from * nodes + to` if frames from one reach the other. */
  readonly #table: Uint8Array;

  constructor(bench: Wiring) {
    const machines = bench.brokers.filter((broker) => broker.node === broker.name);
    const switches = bench.switches.map((each) => each.name);
    const others = [...bench.boards, ...machines].map((each) => each.name);
    this.#names = [...switches, ...others, controllerNode];
    this.#indexes = new Map(this.#names.map((name, index) => [name, index]));
    this.#isSwitch = this.#names.map((_, index) => index < switches.length);
    this.#hasPower = this.#names.map(() => true);
    this.#lanes = this.#names.map(() => []);
    this.#table = new Uint8Array(this.#names.length * this.#names.length);

    for (const { name, ends } of bench.cables) {
      const [first, second] = [this.indexOf(ends[0].node), this.indexOf(ends[1].node)];
      this.#cables.set(name, {
        fromFirstEnd: this.#addLane(first, second),
        fromSecondEnd: this.#addLane(second, first),
      });
    }
    for (const name of bench.controller.switches) {
      const [controller, plug] = [this.indexOf(controllerNode), this.indexOf(name)];
      this.#addLane(controller, plug);
      this.#addLane(plug, controller);
    }
    this.#recalculate();
  }

  /** Whether frames from one node reach the other. A node without power reaches nothing, not even itself. */
  reaches(from: NodeIndex, to: NodeIndex): boolean {
    return this.#table[from * this.#names.length + to] === 1;
  }

  indexOf(name: NodeName): NodeIndex {
    const index = this.#indexes.get(name);
    if (index === undefined) {
      throw new RangeError(`There is no ${name} on this bench: it has ${this.#names.join(", ")}.`);
    }
    return index;
  }

  /** The index of a switch. Throws if the node is not a switch. */
  switchNamed(name: NodeName): NodeIndex {
    const index = this.indexOf(name);
    if (this.#isSwitch[index] !== true) throw new RangeError(`${name} is not a switch.`);
    return index;
  }

  setPower(node: NodeIndex, on: boolean): void {
    this.#hasPower[node] = on;
    this.#recalculate();
  }

  cut(cable: string, direction: CutDirection): void {
    const state = this.#cableNamed(cable);
    if (direction !== "fromSecondEnd") state.fromFirstEnd.whole = false;
    if (direction !== "fromFirstEnd") state.fromSecondEnd.whole = false;
    this.#recalculate();
  }

  heal(cable: string): void {
    const state = this.#cableNamed(cable);
    state.fromFirstEnd.whole = true;
    state.fromSecondEnd.whole = true;
    this.#recalculate();
  }

  #cableNamed(name: string): CableState {
    const state = this.#cables.get(name);
    if (state === undefined) {
      throw new RangeError(`There is no cable ${name} on this bench: it has ${[...this.#cables.keys()].join(", ")}.`);
    }
    return state;
  }

  #addLane(from: NodeIndex, to: NodeIndex): Lane {
    const lane = { to, whole: true };
    this.#lanes[from]?.push(lane);
    return lane;
  }

  #recalculate(): void {
    this.#table.fill(0);
    for (let from = 0; from < this.#names.length; from += 1) {
      if (this.#hasPower[from] === true) this.#markReachable(from);
    }
  }

  /** Marks all nodes that `from` reaches. Only switches forward frames. */
  #markReachable(from: NodeIndex): void {
    const row = from * this.#names.length;
    const passing = [from];
    this.#table[row + from] = 1;
    for (let node = passing.pop(); node !== undefined; node = passing.pop()) {
      for (const lane of this.#lanes[node] ?? []) {
        if (!lane.whole || this.#hasPower[lane.to] !== true || this.#table[row + lane.to] === 1) continue;
        this.#table[row + lane.to] = 1;
        if (this.#isSwitch[lane.to] === true) passing.push(lane.to);
      }
    }
  }
}

/** One direction of a cable. */
type Lane = { readonly to: NodeIndex; whole: boolean };

type CableState = { readonly fromFirstEnd: Lane; readonly fromSecondEnd: Lane };
