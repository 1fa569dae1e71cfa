/** The power of machines and switches: without it, their interfaces are down, and switches cannot be managed. */

import type { NodeName } from "../../../hardware/bench.ts";
import { managingSwitch } from "./managed-bench.ts";
import type { Network } from "./network.ts";
import type { NetworkPlan } from "./plan-network.ts";
import type { SnmpAgent } from "./snmp-agent.ts";

type Act = () => Promise<void>;
type Agent = Pick<SnmpAgent, "start" | "kill">;
type Interfaces = Pick<Network, "setPower" | "takeSwitchDown" | "bringPortsUp">;

/** A switch without power: the interfaces to bring up again, and the last action on each of its cables, which waits. */
type SwitchOff = { interfaces: readonly string[]; readonly waiting: Map<string, Act> };

/** Switches the power. All methods are idempotent. */
export class Power {
  readonly #plan: NetworkPlan;
  readonly #network: Interfaces;
  readonly #agents: ReadonlyMap<NodeName, Agent>;
  readonly #off = new Map<NodeName, SwitchOff>();
  /** The actions on cables that need the management of a switch now. */
  readonly #running = new Set<{ readonly managedBy: NodeName | null; readonly ended: Promise<void> }>();

  /** @param agents the management of each switch, which ends with its power */
  constructor(plan: NetworkPlan, network: Interfaces, agents: ReadonlyMap<NodeName, Agent>) {
    this.#plan = plan;
    this.#network = network;
    this.#agents = agents;
  }

  async set(node: NodeName, on: boolean): Promise<void> {
    const agent = this.#agents.get(node);
    if (agent === undefined) await this.#network.setPower(node, on);
    else if (on) await this.#switchOn(node, agent);
    else await this.#switchOff(node, agent);
  }

  /** Cuts or heals a cable, or postpones that while the switch that does it has no power. */
  async manage(cable: string, act: Act): Promise<void> {
    const managedBy = managingSwitch(this.#plan.cables.get(cable) ?? [], this.#plan);
    const off = managedBy === null ? undefined : this.#off.get(managedBy);
    if (off !== undefined) {
      off.waiting.set(cable, act);
      return;
    }
    const running = { managedBy, ended: act() };
    this.#running.add(running);
    try {
      await running.ended;
    } finally {
      this.#running.delete(running);
    }
  }

  async #switchOff(name: NodeName, agent: Agent): Promise<void> {
    if (this.#off.has(name)) return;
    const off: SwitchOff = { interfaces: [], waiting: new Map() };
    this.#off.set(name, off);
    const running = [...this.#running].filter(({ managedBy }) => managedBy === name);
    await Promise.allSettled(running.map(({ ended }) => ended));
    await agent.kill();
    off.interfaces = await this.#network.takeSwitchDown(name);
  }

  /** Restores the switch's ports as they were. */
  async #switchOn(name: NodeName, agent: Agent): Promise<void> {
    const off = this.#off.get(name);
    if (off === undefined) return;
    await this.#network.bringPortsUp(name, off.interfaces);
    await agent.start();
    try {
      // What arrives meanwhile is added at the end.
      for (const [cable, act] of off.waiting) {
        off.waiting.delete(cable);
        await act();
      }
    } finally {
      this.#off.delete(name);
    }
  }
}
