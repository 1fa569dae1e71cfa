/**
 * Gives links the time that Ethernet needs to negotiate. A veth pair has its carrier as soon as both ends are up. So while the
 * end at which a cable is cut is down, and for some time afterwards, the other end is held down.
 */

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { NodeName } from "../../../hardware/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { managingSwitch } from "./managed-bench.ts";
import type { Network } from "./network.ts";
import type { NetworkPlan, PlannedEnd } from "./plan-network.ts";

/** The network, and the longest negotiation. */
export type NegotiationSettings = {
  readonly plan: NetworkPlan;
  readonly network: Network;
  readonly cleanup: CleanupProcess;
  readonly linkMs: number;
};

/** Follows the kernel's reports, so that it also delays cuts by SNMP or by a person. Returns a function that ends it. */
export function delayLinks({ plan, network, cleanup, linkMs }: NegotiationSettings): () => Promise<unknown> {
  const links = [...plan.cables.values()].map(([first, second]) => {
    const isCutAtSecond = managingSwitch([first, second], plan) === second.node;
    const [near, far] = isCutAtSecond ? [second, first] : [first, second];
    return { near, link: new Link(network, far, linkMs) };
  });
  const monitor = (node: NodeName) => {
    const args = ["-n", network.namespaceOf(node), "-o", "monitor", "link"];
    const child = spawn("ip", args, { detached: true, stdio: ["ignore", "pipe", "ignore"] });
    cleanup.watchChild(child);
    createInterface({ input: child.stdout }).on("line", (line) => {
      const [, name, flags = ""] = /^\d+: ([^@:]+)[^<]*<([^>]*)>/.exec(line) ?? [];
      const found = links.find(({ near }) => near.node === node && near.interface === name);
      found?.link.nearEndIs(flags.split(",").includes("UP"));
    });
    return child;
  };
  const monitors = [...new Set(links.map(({ near }) => near.node))].map(monitor);
  return () => {
    for (const child of monitors) child.kill("SIGKILL");
    return Promise.all(links.map(({ link }) => link.close()));
  };
}

/** The shortest negotiation, as a share of the longest. */
const shortestShare = 0.6;

class Link {
  readonly #network: Network;
  readonly #far: PlannedEnd;
  readonly #linkMs: number;
  #state: "up" | "down" | "closed" = "up";
  #negotiation: NodeJS.Timeout | undefined;
  /** The changes of the far end, one after the other. */
  #changes: Promise<void> = Promise.resolve();

  constructor(network: Network, far: PlannedEnd, linkMs: number) {
    this.#network = network;
    this.#far = far;
    this.#linkMs = linkMs;
  }

  nearEndIs(isUp: boolean): void {
    if (this.#state !== (isUp ? "down" : "up")) return;
    this.#state = isUp ? "up" : "down";
    clearTimeout(this.#negotiation);
    if (!isUp) {
      this.#change("takeDown");
      return;
    }
    const ms = this.#linkMs * (shortestShare + (1 - shortestShare) * Math.random());
    this.#negotiation = setTimeout(() => this.#change("bringUp"), ms);
  }

  close(): Promise<void> {
    this.#state = "closed";
    clearTimeout(this.#negotiation);
    return this.#changes;
  }

  /** A failure shows as a link that does not return, which the run reports. */
  #change(how: "takeDown" | "bringUp"): void {
    this.#changes = this.#changes.then(() => this.#network[how](this.#far, "negotiation")).catch(() => undefined);
  }
}
