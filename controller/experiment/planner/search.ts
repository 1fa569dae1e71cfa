/**
 * Finds the cheapest set of cables that separates the given pairs of boards, by branch and bound. The result is optimal unless
 * the search reaches its limit.
 *
 * Messages follow a route from the sender to the machine of the receiver's inbox, and on to the receiver. To separate a pair,
 * one bundle of each route must be cut, or the pair's messages withheld. Each node of the search takes a remaining route and
 * branches: either keep all its undecided bundles and withhold the messages, or cut one bundle and keep those before it. These
 * cases are disjoint and complete.
 *
 * Cuts only ever remove connections. So a branch ends as soon as two boards that must communicate no longer can, or the
 * controller loses a node that it needs for healing. It also ends when its lower bound reaches the best cost so far. The bound
 * is the total cost of routes that share no bundle, as each of them must be cut separately (as in a maximum flow).
 *
 * The problem is NP-hard: with three groups it is multiway cut. Most cables of real benches cannot be cut without isolating a
 * board, and are excluded at the beginning. Without withholding, 32 boards on 32 switches with 256 cables take a fraction of a
 * second. With withholding, or many direct cables between boards, more than 80 cables may exceed the limit.
 */

import { Connections, type Wiring } from "./wiring.ts";

/** Two boards by number, in the order of the bench. */
export type Pair = { readonly receiver: number; readonly sender: number };

/** The input of the search. */
export type Search = {
  readonly wiring: Wiring;
  /** The pairs to separate, and the pairs that must remain connected. All of them are connected at the beginning. */
  readonly apart: readonly Pair[];
  readonly together: readonly Pair[];
  /** The cost of cutting each bundle: above 0, or Infinity if that is impossible. */
  readonly bundleCosts: readonly number[];
  /** For each bundle, the nodes that the controller must still reach when it is cut. */
  readonly healedOver: readonly (readonly number[])[];
  /** The cost of withholding the messages of one pair; Infinity if that is impossible. */
  readonly pairCost: number;
};

/** The cheapest solution found. `isProved`: no other is cheaper. */
export type Found = {
  readonly cost: number;
  readonly cut: readonly number[];
  readonly withheld: readonly Pair[];
  readonly isProved: boolean;
};

/** The limit on examined pairs, which is about two seconds on a laptop. */
const examinedMax = 2_000_000;

/** The cheapest solution; `null` if there is none, or `"unknown"` if the search reached its limit without any. */
export function searchLeast(search: Search): Found | null | "unknown" {
  const searcher = new Searcher(search);
  searcher.keepRequiredBundles();
  searcher.descend(0);
  const { best, isComplete } = searcher;
  if (best === null) return isComplete ? null : "unknown";
  return { ...best, isProved: isComplete };
}

type State = 0 | 1 | 2;
const undecided = 0;
const cut = 1;
const kept = 2;

class Searcher {
  best: Omit<Found, "isProved"> | null = null;
  #examined = 0;
  readonly #search: Search;
  readonly #states: State[];
  /** The connections over all bundles that are not cut. */
  readonly #possible: Connections;
  readonly #residual: Float64Array;
  readonly #distances: Int32Array;
  readonly #arrivals: Int32Array;

  constructor(search: Search) {
    const { wiring, bundleCosts } = search;
    this.#search = search;
    this.#states = bundleCosts.map((cost) => (cost === Number.POSITIVE_INFINITY ? kept : undecided));
    this.#possible = new Connections(wiring);
    this.#residual = new Float64Array(wiring.bundles.length);
    this.#distances = new Int32Array(wiring.names.length);
    this.#arrivals = new Int32Array(wiring.names.length);
  }

  /** Whether the search finished within its limit. */
  get isComplete(): boolean {
    return this.#examined <= examinedMax;
  }

  /** Keeps every bundle that must not be cut, even alone. */
  keepRequiredBundles(): void {
    for (const [bundle, state] of this.#states.entries()) {
      if (state !== undecided) continue;
      this.#states[bundle] = cut;
      this.#states[bundle] = this.#isAllowed() ? undecided : kept;
    }
  }

  /** Examines the current decisions, which cost `cost`, and all branches below. */
  descend(cost: number): void {
    this.#examined += 1 + this.#search.apart.length;
    if (!this.isComplete || !this.#isAllowed()) return;
    const { apart, pairCost } = this.#search;
    const connected = apart.filter(({ receiver, sender }) => this.#possible.receives(receiver, sender));
    const route = this.#bound(connected, cost);
    if (route === "too expensive") return;
    if (route === null) {
      this.#keepBest(connected, connected.length === 0 ? cost : cost + connected.length * pairCost);
      return;
    }
    // Withholding is always allowed, so trying it first gives an upper bound early.
    if (pairCost !== Number.POSITIVE_INFINITY) {
      for (const bundle of route) this.#states[bundle] = kept;
      this.descend(cost);
      for (const bundle of route) this.#states[bundle] = undecided;
    }
    for (const bundle of route) {
      this.#states[bundle] = cut;
      this.descend(cost + (this.#search.bundleCosts[bundle] ?? 0));
      this.#states[bundle] = kept;
    }
    for (const bundle of route) this.#states[bundle] = undecided;
  }

  /** Updates the connections, and checks that all required ones remain. */
  #isAllowed(): boolean {
    const { together, healedOver, wiring } = this.#search;
    const now = this.#possible.update((bundle) => this.#states[bundle] !== cut);
    for (const { receiver, sender } of together) if (!now.receives(receiver, sender)) return false;
    return healedOver.every(
      (nodes, bundle) => this.#states[bundle] !== cut || nodes.every((node) => now.reaches(wiring.controller, node)),
    );
  }

  /** The undecided bundles of a route with few of them, to branch on; `null` if nothing is left to decide. */
  #bound(connected: readonly Pair[], cost: number): readonly number[] | null | "too expensive" {
    const { pairCost, bundleCosts } = this.#search;
    for (const [bundle, bundleCost] of bundleCosts.entries()) this.#residual[bundle] = bundleCost;
    const limit = this.best?.cost ?? Number.POSITIVE_INFINITY;
    let least = cost;
    let next: readonly number[] | null = null;
    for (const pair of connected) {
      // Withheld messages replace one bundle on each route of this pair, but of no other pair.
      let left = pairCost;
      for (let isFirst = true; left > 0; isFirst = false) {
        const open = this.#route(pair, isFirst);
        if (open === null) break;
        if (open.length === 0) {
          // Connected whatever else is cut.
          if (left === Number.POSITIVE_INFINITY) return "too expensive";
          least += left;
          break;
        }
        const price = open.reduce((low, bundle) => Math.min(low, this.#residual[bundle] ?? 0), left);
        if (isFirst && (next === null || open.length < next.length)) next = open;
        if (price === 0) continue;
        for (const bundle of open) this.#residual[bundle] = (this.#residual[bundle] ?? 0) - price;
        left -= price;
        least += price;
        if (least >= limit) return "too expensive";
      }
    }
    if (least >= limit) return "too expensive";
    if (next === null) return this.#controllerReachesInboxes(connected) ? null : "too expensive";
    const costOf = (bundle: number) => bundleCosts[bundle] ?? 0;
    return next.toSorted((one, other) => costOf(one) - costOf(other));
  }

  /** The controller must reach the brokers that withhold messages, to end that later. */
  #controllerReachesInboxes(withheld: readonly Pair[]): boolean {
    const { wiring } = this.#search;
    return withheld.every(({ receiver }) => this.#possible.reaches(wiring.controller, wiring.inboxOf[receiver] ?? -1));
  }

  #keepBest(withheld: readonly Pair[], cost: number): void {
    if (this.best !== null && this.best.cost <= cost) return;
    const bundles = this.#states.flatMap((state, bundle) => (state === cut ? [bundle] : []));
    this.best = { cost, cut: bundles, withheld: [...withheld] };
  }

  /**
   * The undecided bundles of the route from sender to receiver with the fewest of them; `null` if there is no route.
   * Uses only bundles with remaining cost, unless `anyPrice`.
   */
  #route({ receiver, sender }: Pair, anyPrice: boolean): readonly number[] | null {
    const { switchCount, inboxOf } = this.#search.wiring;
    const inbox = inboxOf[receiver] ?? -1;
    const there = this.#path(switchCount + sender, inbox, anyPrice);
    const back = there === null ? null : this.#path(inbox, switchCount + receiver, anyPrice);
    return there === null || back === null ? null : [...new Set([...there, ...back])];
  }

  /** Breadth-first search over switches. Kept bundles do not count as steps. */
  #path(from: number, to: number, anyPrice: boolean): readonly number[] | null {
    const { wiring } = this.#search;
    const { switchCount, edgesFrom } = wiring;
    const distances = this.#distances.fill(-1);
    let nodes: number[] = [from];
    distances[from] = 0;
    for (let distance = 0; nodes.length > 0; distance += 1) {
      const further: number[] = [];
      for (const node of nodes) {
        if (distances[node] !== distance) continue;
        if (node === to) return this.#undecidedOn(from, to);
        if (node !== from && node >= switchCount) continue;
        for (const { bundle, to: next } of edgesFrom[node] ?? []) {
          const state = this.#states[bundle];
          if (state === cut || (state === undecided && !anyPrice && (this.#residual[bundle] ?? 0) <= 0)) continue;
          const reachedAt = distance + (state === kept ? 0 : 1);
          const before = distances[next] ?? -1;
          if (before >= 0 && before <= reachedAt) continue;
          distances[next] = reachedAt;
          this.#arrivals[next] = bundle;
          (state === kept ? nodes : further).push(next);
        }
      }
      nodes = further;
    }
    return null;
  }

  #undecidedOn(from: number, to: number): readonly number[] {
    const found: number[] = [];
    for (let node = to; node !== from;) {
      const bundle = this.#arrivals[node] ?? -1;
      const ends = this.#search.wiring.bundles[bundle]?.ends;
      if (this.#states[bundle] === undecided) found.push(bundle);
      node = (ends?.[0] === node ? ends[1] : ends?.[0]) ?? from;
    }
    return found;
  }
}
