/** The cables of a local bench: forwarders in front of the brokers, which stop forwarding when a cable on their path is cut. */

import type { Bench, NodeName } from "../../../hardware/bench.ts";
import { unknownName } from "../../../hardware/suggestion.ts";
import { Topology } from "../../../sim/kernel/topology.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { BenchFailure } from "../../base/bench.ts";
import { Forwarder } from "./forwarder.ts";

/** A path over cables, and its forwarder. */
type Path = { readonly from: NodeName; readonly to: NodeName; readonly forwarder: Forwarder };

/** A change of a cable. */
export type CableEvent =
  | ({ readonly kind: "cut" } & Cut & { readonly leaseMs: number | null })
  | { readonly kind: "healed"; readonly cable: string; readonly because: "requested" | "leaseExpired" };

/** A cable, and the directions in which it is cut. */
export type Cut = { readonly cable: string; readonly direction: CutDirection };

/** A cut and its end; `null` if it lasts until it is healed. */
type Lease = { readonly direction: CutDirection; readonly endsMs: number | null; readonly timer?: NodeJS.Timeout };

/** Cuts and heals the cables. All methods are idempotent. */
export class Cabling {
  readonly #bench: Bench;
  readonly #topology: Topology;
  readonly #paths: Path[] = [];
  readonly #cuts = new Map<string, Lease>();
  readonly #withoutPower = new Set<NodeName>();
  readonly #withoutProcess = new Set<NodeName>();
  readonly #onEvent: (event: CableEvent) => void;

  constructor(bench: Bench, onEvent: (event: CableEvent) => void) {
    this.#bench = bench;
    this.#topology = new Topology(bench);
    this.#onEvent = onEvent;
  }

  /** The cut cables. `remainingMs` is the time until a cut ends by itself; `null` without a limit. */
  get cuts(): readonly (Cut & { readonly remainingMs: number | null })[] {
    const nowMs = performance.now();
    return Array.from(this.#cuts, ([cable, { direction, endsMs }]) => {
      return { cable, direction, remainingMs: endsMs === null ? null : Math.max(0, Math.round(endsMs - nowMs)) };
    });
  }

  /**
   * Opens a forwarder from a machine to a broker, or to another port. Cuts that are in place apply to it.
   *
   * @param from a board, or the controller
   * @param to the machine on which the broker runs
   * @param brokerPort the broker's own port
   * @param port the forwarder's port; 0 for a free one
   * @returns the forwarder's port
   */
  async addPath(from: NodeName, to: NodeName, brokerPort: number, port: number): Promise<number> {
    const forwarder = await Forwarder.open(port, brokerPort);
    this.#paths.push({ from, to, forwarder });
    this.#updateForwarders();
    return forwarder.port;
  }

  /** Cuts a cable for `leaseMs`; `null` for no limit. Cuts of both single directions add up to a full cut. */
  cut(cable: string, direction: CutDirection, leaseMs: number | null): void {
    const names = this.#bench.cables.map(({ name }) => name);
    if (!names.includes(cable)) throw new BenchFailure(unknownName("cable", cable, names));
    if (this.#paths.length === 0) throw new BenchFailure("This bench was started without cables that can be cut.");
    const before = this.#cuts.get(cable);
    const combined = before === undefined || before.direction === direction ? direction : "both";
    clearTimeout(before?.timer);
    this.#cuts.set(cable, { direction: combined, ...this.#lease(cable, leaseMs) });
    this.#topology.cut(cable, direction);
    this.#updateForwarders();
    this.#onEvent({ kind: "cut", cable, direction: combined, leaseMs });
  }

  cutAll(cuts: readonly Cut[], leaseMs: number): void {
    for (const { cable, direction } of cuts) this.cut(cable, direction, leaseMs);
  }

  heal(cable: string, because: "requested" | "leaseExpired" = "requested"): void {
    clearTimeout(this.#cuts.get(cable)?.timer);
    if (!this.#cuts.delete(cable)) return;
    this.#topology.heal(cable);
    this.#updateForwarders();
    this.#onEvent({ kind: "healed", cable, because });
  }

  /** Switches the power of a switch, or of a board with its broker. */
  setPower(node: NodeName, on: boolean): void {
    if (on === !this.#withoutPower.has(node)) return;
    if (on) this.#withoutPower.delete(node);
    else this.#withoutPower.add(node);
    this.#topology.setPower(this.#topology.indexOf(node), on);
    this.#updateForwarders();
    if (on || this.#bench.switches.some((each) => each.name === node)) return;
    for (const { from, to, forwarder } of this.#paths) {
      if (from === node) forwarder.losePower("near");
      if (to === node) forwarder.losePower("far");
    }
  }

  /** Notes whether the process of a board or broker runs. Its machine refuses connections while it does not. */
  setRunning(node: NodeName, isRunning: boolean): void {
    if (isRunning) this.#withoutProcess.delete(node);
    else this.#withoutProcess.add(node);
    this.#updateForwarders();
  }

  async close(): Promise<void> {
    for (const { timer } of this.#cuts.values()) clearTimeout(timer);
    await Promise.all(this.#paths.map(({ forwarder }) => forwarder.close()));
  }

  #lease(cable: string, leaseMs: number | null): Omit<Lease, "direction"> {
    if (leaseMs === null) return { endsMs: null };
    const timer = setTimeout(() => this.heal(cable, "leaseExpired"), leaseMs);
    return { endsMs: performance.now() + leaseMs, timer };
  }

  #updateForwarders(): void {
    for (const { from, to, forwarder } of this.#paths) {
      const [here, there] = [this.#topology.indexOf(from), this.#topology.indexOf(to)];
      forwarder.setDirections({
        toServer: this.#topology.reaches(here, there),
        toClient: this.#topology.reaches(there, here),
      });
      forwarder.setServed(!this.#withoutProcess.has(to));
    }
  }
}
