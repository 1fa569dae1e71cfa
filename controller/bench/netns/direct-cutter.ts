/** Cuts cables between two machines without a switch, by taking down the interface at their first end. */

import type { Cable } from "../../../hardware/bench.ts";
import type { CutDirection } from "../../../sim/network/network-types.ts";
import { type CircuitState, CutterFailure, type CutterIdentity, type OpenCutter } from "../cutters/cutter.ts";
import type { Network } from "./network.ts";
import type { NetworkPlan, PlannedEnd } from "./plan-network.ts";

/** The cutter of direct cables. Its cuts end with the network namespaces, so no lease is needed. */
export class DirectCutter implements OpenCutter {
  readonly name = "virtual";
  readonly healsByItself = true;
  readonly cutsOneWay = false;
  readonly #network: Network;
  readonly #plan: NetworkPlan;

  constructor(network: Network, plan: NetworkPlan) {
    this.#network = network;
    this.#plan = plan;
  }

  async cut(cable: Cable, direction: CutDirection): Promise<void> {
    if (direction !== "both") {
      throw new CutterFailure(
        `${cable.name} can only be cut in both directions, since an interface is either up or down.`,
      );
    }
    await this.#network.takeDown(this.#endOf(cable), "cut");
  }

  async heal(cable: Cable): Promise<void> {
    await this.#network.bringUp(this.#endOf(cable), "cut");
  }

  async read(cable: Cable): Promise<CircuitState> {
    return (await this.#network.isUp(this.#endOf(cable))) ? "whole" : "both";
  }

  identify(): Promise<CutterIdentity> {
    return Promise.resolve({ device: "the interfaces of network namespaces", remarks: [] });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #endOf({ name }: Cable): PlannedEnd {
    const [end] = this.#plan.cables.get(name) ?? [];
    if (end !== undefined) return end;
    throw new CutterFailure(`There is no cable ${name} on this bench.`);
  }
}
