/**
 * Numbers the nodes and cables of a bench for the planner. Parallel cables between the same two nodes form one
 * bundle, since cutting only some of them has no effect.
 */

import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";

/** All cables between two nodes. */
export type Bundle = {
  readonly ends: readonly [node: number, node: number];
  /** Indexes into the bench's list of cables. */
  readonly cables: readonly number[];
};

/** A bundle as seen from one of its ends. */
export type Edge = { readonly bundle: number; readonly to: number };

/** The numbered nodes of a bench: switches first, then boards, brokers' machines and the controller. */
export type Wiring = {
  readonly names: readonly NodeName[];
  readonly switchCount: number;
  readonly controller: number;
  readonly bundles: readonly Bundle[];
  /** The bundles at each node. */
  readonly edgesFrom: readonly (readonly Edge[])[];
  /** The switches to which the controller is connected. These cables cannot be cut. */
  readonly plugs: readonly number[];
  /** For each board, the node on which the broker of its inbox runs. */
  readonly inboxOf: readonly number[];
  /** The number of a node. For a broker, that of its machine. */
  numberOf(name: NodeName): number;
};

/** Numbers the nodes and bundles of a bench. */
export function wiringOf(bench: Bench): Wiring {
  const machines = bench.brokers.filter(({ name, node }) => name === node);
  const names = [...bench.switches, ...bench.boards, ...machines].map(({ name }) => name).concat(controllerNode);
  const numbers = new Map(names.map((name, number) => [name, number]));
  for (const { name, node } of bench.brokers) numbers.set(name, numbers.get(node) ?? -1);
  const numberOf = (name: NodeName) => numbers.get(name) ?? -1;

  const bundles = bundlesOf(bench, numberOf);
  const edgesFrom: Edge[][] = names.map(() => []);
  for (const [bundle, { ends }] of bundles.entries()) {
    edgesFrom[ends[0]]?.push({ bundle, to: ends[1] });
    edgesFrom[ends[1]]?.push({ bundle, to: ends[0] });
  }
  return {
    names,
    switchCount: bench.switches.length,
    controller: names.length - 1,
    bundles,
    edgesFrom,
    plugs: bench.controller.switches.map(numberOf),
    inboxOf: bench.boards.map(({ inbox }) => numberOf(inbox)),
    numberOf,
  };
}

function bundlesOf(bench: Bench, numberOf: (name: NodeName) => number): readonly Bundle[] {
  const bundles = new Map<string, { ends: readonly [number, number]; cables: number[] }>();
  for (const [cable, { ends }] of bench.cables.entries()) {
    const [one, other] = [numberOf(ends[0].node), numberOf(ends[1].node)].toSorted((a, b) => a - b);
    if (one === undefined || other === undefined || one === other || one < 0) continue;
    const key = `${one} ${other}`;
    const bundle = bundles.get(key) ?? { ends: [one, other], cables: [] };
    bundle.cables.push(cable);
    bundles.set(key, bundle);
  }
  return [...bundles.values()];
}

/** The connectivity over a subset of bundles. Reused for all computations, as there are very many. */
export class Connections {
  readonly #wiring: Wiring;
  readonly #roots: Int32Array;
  /** For each node, one bit for each group of connected switches to which it is attached, by the group's root. */
  readonly #segments: Int32Array;
  /** 1 at `from * nodes + to` if a cable connects two machines directly. */
  readonly #links: Uint8Array;

  constructor(wiring: Wiring) {
    this.#wiring = wiring;
    this.#roots = new Int32Array(wiring.switchCount);
    this.#segments = new Int32Array(wiring.names.length);
    this.#links = new Uint8Array(wiring.names.length * wiring.names.length);
  }

  /** Recomputes the connectivity over the bundles for which `isWhole` returns `true`. */
  update(isWhole: (bundle: number) => boolean): this {
    const { bundles, switchCount, names, plugs, controller } = this.#wiring;
    for (let node = 0; node < switchCount; node += 1) this.#roots[node] = node;
    this.#segments.fill(0);
    this.#links.fill(0);
    // Ends are sorted and switches come first, so the second end shows whether both are switches.
    for (const [bundle, { ends }] of bundles.entries()) {
      if (ends[1] < switchCount && isWhole(bundle)) this.#roots[this.#rootOf(ends[0])] = this.#rootOf(ends[1]);
    }
    for (let node = 0; node < switchCount; node += 1) this.#segments[node] = 1 << this.#rootOf(node);
    for (const plug of plugs) this.#attach(controller, plug);
    for (const [bundle, { ends }] of bundles.entries()) {
      const [one, other] = ends;
      if (other < switchCount || !isWhole(bundle)) continue;
      if (one < switchCount) this.#attach(other, one);
      else {
        this.#links[one * names.length + other] = 1;
        this.#links[other * names.length + one] = 1;
      }
    }
    return this;
  }

  /** Whether two nodes can exchange frames in both directions. */
  reaches(from: number, to: number): boolean {
    if (from === to) return true;
    if (((this.#segments[from] ?? 0) & (this.#segments[to] ?? 0)) !== 0) return true;
    return this.#links[from * this.#wiring.names.length + to] === 1;
  }

  /** Whether messages from one board arrive at another. Boards are numbered from 0, in the order of the bench. */
  receives(receiver: number, sender: number): boolean {
    const { inboxOf, switchCount } = this.#wiring;
    const inbox = inboxOf[receiver] ?? -1;
    return this.reaches(inbox, switchCount + receiver) && this.reaches(switchCount + sender, inbox);
  }

  #attach(node: number, onSwitch: number): void {
    this.#segments[node] = (this.#segments[node] ?? 0) | (1 << this.#rootOf(onSwitch));
  }

  #rootOf(node: number): number {
    let root = node;
    for (let next = this.#roots[root] ?? root; next !== root; next = this.#roots[root] ?? root) root = next;
    return root;
  }
}
