/** The network of a bench in the kernel: namespaces for machines, veth pairs for cables, bridges for switches. */

import { controllerNode, type NodeName } from "../../../hardware/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { Commands } from "./ip.ts";
import { namespaceOf, type RunId } from "./names.ts";
import {
  bridgeInterface,
  managementInterface,
  managementPrefix,
  type NetworkPlan,
  type PlannedEnd,
  type PlannedMachine,
  type PlannedSwitch,
} from "./plan-network.ts";

/** Why an interface is down. It comes up again when all reasons are gone. */
export type DownReason = "cut" | "no power" | "negotiation";

/** Creates and changes the network. */
export class Network {
  readonly #run: RunId;
  readonly #plan: NetworkPlan;
  readonly #reasons = new Map<string, Set<DownReason>>();
  readonly #commands: Commands;

  constructor(run: RunId, plan: NetworkPlan, cleanup: CleanupProcess) {
    this.#run = run;
    this.#commands = new Commands(cleanup);
    this.#plan = plan;
  }

  /** The names of all namespaces that `build` creates: all except the controller's, which exists already. */
  get namespaces(): readonly string[] {
    const { machines, switches } = this.#plan;
    const nodes = [...machines, ...switches].map(({ node }) => node).filter((node) => node !== controllerNode);
    return nodes.map((node) => this.namespaceOf(node));
  }

  namespaceOf(node: NodeName): string {
    return namespaceOf(this.#run, node);
  }

  /** Creates the network. @throws {BenchFailure} with the kernel's error */
  async build(): Promise<void> {
    const { machines, switches, cables, uplinks, hasRing } = this.#plan;
    await this.#commands.ip(this.namespaces.map((name) => `netns add ${name}`));
    const side = ({ node, interface: name }: PlannedEnd) => `${name} netns ${this.namespaceOf(node)}`;
    // From an empty namespace: Linux 6.12 refuses a name that the caller's own namespace has, such as the controller's eth0.
    await this.#commands.run(
      ["unshare", "--net", "ip", "-batch", "-"],
      [...cables.values(), ...uplinks].map(
        ([one, other]) => `link add ${side(one)} type veth peer name ${side(other)}`,
      ),
    );
    await Promise.all([
      ...machines.map((machine) => this.#setUpMachine(machine)),
      ...switches.map((each) => this.#setUpSwitch(each, hasRing)),
    ]);
  }

  /** Takes an interface down. Its peer loses carrier. */
  async takeDown(end: PlannedEnd, reason: DownReason): Promise<void> {
    this.#reasonsOf(end).add(reason);
    await this.#commands.ipIn(this.namespaceOf(end.node), [`link set ${end.interface} down`]);
  }

  /** Removes a reason, and brings the interface up if it was the last. */
  async bringUp(end: PlannedEnd, reason: DownReason): Promise<void> {
    const reasons = this.#reasonsOf(end);
    const machine = this.#plan.machines.find(({ node }) => node === end.node);
    if (!reasons.delete(reason) || reasons.size > 0) return;
    // The kernel forgets an interface's routes when it goes down.
    const lines = [
      `link set ${end.interface} up`,
      ...(machine === undefined ? [] : routeLines(machine, end.interface)),
    ];
    await this.#commands.ipIn(this.namespaceOf(end.node), lines);
  }

  /** Whether an interface is administratively up, as reported by the kernel. */
  async isUp({ node, interface: name }: PlannedEnd): Promise<boolean> {
    const out = await this.#commands.run(["ip", "-n", this.namespaceOf(node), "-o", "link", "show", "dev", name]);
    return /<(?:[^>]*,)?UP[,>]/.test(out);
  }

  /** Switches a machine's power. Without it all interfaces are down, so that the machine sends nothing more when its process is killed. */
  async setPower(node: NodeName, on: boolean): Promise<void> {
    const change = (end: PlannedEnd) => (on ? this.bringUp(end, "no power") : this.takeDown(end, "no power"));
    await Promise.all(this.#endsOf(node).map(change));
  }

  /** Takes all ports of a switch down. Returns those that were up, or only waited for their link. */
  async takeSwitchDown(node: NodeName): Promise<readonly string[]> {
    const planned = this.#plan.switches.find((each) => each.node === node);
    const names = planned === undefined ? [] : interfacesOf(planned);
    const states = await Promise.all(names.map((name) => this.isUp({ node, interface: name })));
    const up = names.filter((name, index) => states[index] || this.#reasonsOf({ node, interface: name }).size > 0);
    for (const name of up) this.#reasonsOf({ node, interface: name }).add("no power");
    await this.#commands.ipIn(
      this.namespaceOf(node),
      names.map((name) => `link set ${name} down`),
    );
    return up;
  }

  async bringPortsUp(node: NodeName, names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.bringUp({ node, interface: name }, "no power")));
  }

  #reasonsOf({ node, interface: name }: PlannedEnd): Set<DownReason> {
    return this.#reasons.getOrInsert(`${node} ${name}`, new Set());
  }

  #endsOf(node: NodeName): readonly PlannedEnd[] {
    const machine = this.#plan.machines.find((each) => each.node === node);
    return (machine?.interfaces ?? []).map(({ name }) => ({ node, interface: name }));
  }

  async #setUpMachine(machine: PlannedMachine): Promise<void> {
    const { node, brokerAddress, interfaces } = machine;
    const namespace = this.namespaceOf(node);
    await this.#commands.shellIn(namespace, machineSettings);
    const isController = node === controllerNode;
    await this.#commands.ipIn(namespace, [
      "link set lo up",
      ...(brokerAddress === null ? [] : [`address add ${brokerAddress}/32 dev lo`]),
      ...interfaces.flatMap(({ name, address }) => [`address add ${address}/32 dev ${name}`, `link set ${name} up`]),
      ...interfaces.flatMap(({ name }) => routeLines(machine, name)),
      ...(isController ? this.#plan.switches.flatMap(managementLines) : []),
    ]);
  }

  async #setUpSwitch(planned: PlannedSwitch, hasRing: boolean): Promise<void> {
    const { node, management } = planned;
    const namespace = this.namespaceOf(node);
    await this.#commands.shellIn(namespace, commonSettings);
    const tree = hasRing ? quickTree : "stp_state 0 forward_delay 0";
    const ports = interfacesOf(planned).filter((name) => name !== managementInterface);
    await this.#commands.ipIn(namespace, [
      "link set lo up",
      `link add ${bridgeInterface} type bridge ${tree} mcast_snooping 0`,
      ...ports.map((name) => `link set ${name} master ${bridgeInterface} up`),
      `link set ${bridgeInterface} up`,
      `address add ${management.address}/30 dev ${managementInterface}`,
      `link set ${managementInterface} up`,
    ]);
  }
}

function interfacesOf({ ports, controllerPort }: PlannedSwitch): readonly string[] {
  return [...ports.values(), ...(controllerPort === null ? [] : [controllerPort]), managementInterface];
}

function managementLines({ management }: PlannedSwitch, index: number): readonly string[] {
  const name = `${managementPrefix}${index}`;
  return [`address add ${management.controllerAddress}/30 dev ${name}`, `link set ${name} up`];
}

function routeLines({ routes }: PlannedMachine, name: string): readonly string[] {
  return routes
    .filter((route) => route.interface === name)
    .map(({ to, via, source, metric }) => {
      const next = via === null ? "" : ` via ${via}`;
      return `route replace ${to}/32${next} dev ${name} src ${source} metric ${metric}${via === null ? "" : " onlink"}`;
    });
}

/** The shortest times that the kernel allows for a spanning tree, in hundredths of a second. */
const quickTree = "stp_state 1 forward_delay 200 hello_time 100 max_age 600";

/** No forwarding, and no IPv6, whose automatic messages would disturb the segments. */
const commonSettings = [
  "echo 0 > /proc/sys/net/ipv4/ip_forward",
  "[ ! -e /proc/sys/net/ipv6/conf/all/disable_ipv6 ] || echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6",
];

/**
 * A machine answers ARP requests only on the interface with the address, accepts packets on any interface, and ignores routes
 * without a carrier. After a power cut it soon stops retransmitting the data of closed connections.
 */
const machineSettings = [
  ...commonSettings,
  "for each in /proc/sys/net/ipv4/conf/*; do",
  "  echo 0 > $each/rp_filter; echo 1 > $each/arp_ignore; echo 2 > $each/arp_announce",
  "  echo 1 > $each/ignore_routes_with_linkdown",
  "done",
  "echo 1 > /proc/sys/net/ipv4/tcp_orphan_retries",
];
