/** Decides from the nodes' answers and reports whether a change of `--nemesis` must still wait. */

import type { RunSettings } from "../settings.ts";
import type { RunView } from "./plan.ts";

/**
 * `service`: a change shows little if no write was acknowledged just before it, and no read has looked for the last one's damage.
 * `answer`: the first success. `election`: a leader on the side that the faults have spared.
 */
export type Awaited = "service" | "answer" | "election";

/** The longest wait with all faults, in intervals. A series has other runs for nodes that need longer. */
const waitMax = { alone: 5, inSeries: 1.5 } as const;
/** The nodes count as serving after as many successes as they had in this time before the first fault, within these bounds. */
const serving = { us: 750_000, min: 8, max: 60 } as const;
const recoveryUsMin = 500_000;

/** The watch of one run. */
export class ServiceWatch {
  /** By active fault: the nodes that it stops or cuts off. Their answers are no sign of a failover. */
  readonly hit = new Map<number, readonly string[]>();
  /** How long the nodes were last silent after all faults had ended. */
  recoveryUs = recoveryUsMin;
  readonly #settings: RunSettings;
  readonly #nodes: readonly string[];
  /** The last change, and each node's successes at its time; `null` before the first. */
  #last: { readonly atUs: number; readonly successes: RunView["successes"] } | null = null;
  #successesNeeded: number = serving.min;
  /** Each failover that did not come shortens the wait for the next, since some systems have none. */
  #missedFailovers = 0;

  constructor(settings: RunSettings) {
    this.#settings = settings;
    this.#nodes = settings.bench.boards.map(({ name }) => name);
  }

  /** Call at each change. */
  note(atUs: number, view: RunView): void {
    if (this.#last === null) {
      const usual = (this.#newSuccesses(this.#nodes, view) * serving.us) / atUs;
      this.#successesNeeded = Math.min(Math.max(usual, serving.min), serving.max);
    }
    this.#last = { atUs, successes: new Map(view.successes) };
  }

  mustWait(awaited: Awaited, atUs: number, view: RunView): boolean {
    const { hasAllFaults = false, faultIntervalUs, durationUs, swarm } = this.#settings;
    const hit = [...this.hit.values()].flat();
    const spared = this.#nodes.filter((node) => !hit.includes(node));
    if (this.#last === null || 2 * spared.length < this.#nodes.length) return false;
    if (awaited === "service" && !hasAllFaults) return false;
    const [waitedUs, successes] = [atUs - this.#last.atUs, this.#newSuccesses(spared, view)];
    if (this.hit.size === 0 && successes === 0) this.recoveryUs = Math.max(recoveryUsMin, waitedUs);
    const hasCome = {
      service: successes >= this.#successesNeeded,
      answer: successes > 0,
      election: spared.includes(view.leader ?? "") || successes >= serving.min,
    }[awaited];
    if (hasCome || atUs >= durationUs) return false;
    const longest = swarm === undefined ? waitMax.alone : waitMax.inSeries;
    const limit = hasAllFaults ? longest / (1 + (hit.length > 0 ? this.#missedFailovers : 0)) : 1;
    if (waitedUs < limit * faultIntervalUs) return true;
    if (hit.length > 0) this.#missedFailovers += 1;
    return false;
  }

  #newSuccesses(nodes: readonly string[], { successes }: RunView): number {
    return nodes.reduce((sum, node) => sum + (successes.get(node) ?? 0) - (this.#last?.successes.get(node) ?? 0), 0);
  }
}
