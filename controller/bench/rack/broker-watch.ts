/**
 * Detects brokers that stop answering although no fault of the experiment affects them. Meanwhile clients and boards cannot
 * communicate, and Raft is not to blame.
 */

import { type Bench, controllerNode, reachability } from "../../../hardware/bench.ts";
import type { BrokerOutage } from "../../base/bench.ts";
import type { BenchAction } from "../../base/bench-action.ts";

/** A connection ends at most this long after the broker's last answer: 1.5 times the keep-alive, and some delay. */
const detectedWithinUs = 2_500_000;

/** The controller's connections to the brokers of a rack. */
export class BrokerWatch {
  readonly #bench: Bench;
  readonly #nowUs: () => number;
  readonly #cutCables = new Set<string>();
  readonly #downNodes = new Set<string>();
  /** Until when a fault explains the loss of each broker. */
  readonly #explainedUntilUs = new Map<string, number>();
  #outages: readonly BrokerOutage[] = [];

  constructor(bench: Bench, nowUs: () => number) {
    this.#bench = bench;
    this.#nowUs = nowUs;
  }

  /** The losses that no fault explains. */
  get outages(): readonly BrokerOutage[] {
    return this.#outages;
  }

  /** Call before an action that begins a fault, and after one that ends it. */
  note(action: BenchAction): void {
    const before = this.#unreachable();
    if (action.kind === "cut") this.#cutCables.add(action.cable);
    else if (action.kind === "heal") this.#cutCables.delete(action.cable);
    else if (action.kind === "start" || action.kind === "resume") this.#downNodes.delete(action.board);
    else if (action.kind === "kill" || action.kind === "powerOff" || action.kind === "pause")
      this.#downNodes.add(action.board);
    // The connection may outlive a short fault, and end while the link negotiates.
    for (const broker of before) this.#explainedUntilUs.set(broker, this.#nowUs() + detectedWithinUs);
  }

  /** Takes each change of a connection. */
  changed(broker: string, isUp: boolean): void {
    const nowUs = this.#nowUs();
    const open = this.#outages.find((each) => each.broker === broker && each.toUs === null);
    if (isUp) this.#outages = this.#outages.map((each) => (each === open ? { ...each, toUs: nowUs } : each));
    const isExplained = this.#unreachable().includes(broker) || nowUs <= (this.#explainedUntilUs.get(broker) ?? -1);
    if (isUp || isExplained || open !== undefined) return;
    this.#outages = [...this.#outages, { broker, fromUs: nowUs - detectedWithinUs, toUs: null }];
  }

  #unreachable(): readonly string[] {
    const { reaches } = reachability(this.#bench, { cutCables: this.#cutCables, downNodes: this.#downNodes });
    return this.#bench.brokers.map(({ name }) => name).filter((name) => !reaches(controllerNode, name));
  }
}
