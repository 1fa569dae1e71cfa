/**
 * Plans the network of a bench: interfaces, addresses and routes, so that every machine reaches each broker at one address,
 * over any of its cables.
 *
 * Machines have an address for each cable, and machines with brokers another one on loopback for the brokers. There are no
 * subnets, only routes to single addresses, with the shortest path first. When an interface loses its carrier, the kernel uses the
 * next route. Machines do not forward packets.
 */

import { type Bench, type Cable, controllerNode, type NodeName, type Port } from "../../../hardware/bench.ts";
import { interfaceNames } from "./names.ts";

/** Everything that the bench creates in the kernel. */
export type NetworkPlan = {
  /** Boards, brokers' machines and the controller. */
  readonly machines: readonly PlannedMachine[];
  readonly switches: readonly PlannedSwitch[];
  /** The two interfaces of each cable, by its name. */
  readonly cables: ReadonlyMap<string, PlannedLink>;
  /** The links between the controller and the switches, and to their management. */
  readonly uplinks: readonly PlannedLink[];
  /** Whether the switches form a ring, and so need a spanning tree. */
  readonly hasRing: boolean;
};

/** Two connected interfaces. */
export type PlannedLink = readonly [PlannedEnd, PlannedEnd];

/** One end of a link. */
export type PlannedEnd = { readonly node: NodeName; readonly interface: string };

/** A machine with its interfaces and routes. */
export type PlannedMachine = {
  readonly node: NodeName;
  /** The address of the brokers on it; `null` without brokers. */
  readonly brokerAddress: string | null;
  readonly interfaces: readonly PlannedInterface[];
  readonly routes: readonly PlannedRoute[];
};

/** An interface of a machine. */
export type PlannedInterface = { readonly name: string; readonly address: string };

/** A route to one address. `via` is `null` if the address is on the same segment. */
export type PlannedRoute = {
  readonly to: string;
  readonly via: string | null;
  readonly interface: string;
  readonly source: string;
  /** The kernel uses the lowest metric first. */
  readonly metric: number;
};

/** A switch. Its management has a separate interface. */
export type PlannedSwitch = {
  readonly node: NodeName;
  /** The interfaces, by the labels of their ports. */
  readonly ports: ReadonlyMap<string, string>;
  readonly controllerPort: string | null;
  readonly management: { readonly address: string; readonly controllerAddress: string };
};

/** The interfaces of a switch that are not ports of the bench. */
export const bridgeInterface = "br0";
export const managementInterface = "mgmt0";

/** Plans the network of a bench, deterministically. */
export function planNetwork(bench: Bench): NetworkPlan {
  const switches = bench.switches.map((each, index): PlannedSwitch => {
    const inUse = bench.cables.flatMap(({ ends }) => ends.filter(({ node }) => node === each.name));
    const ports = interfaceNames(
      inUse.map(({ port }) => port),
      [bridgeInterface, managementInterface, controllerPortName],
    );
    const isPluggedIn = bench.controller.switches.includes(each.name);
    const management = { address: `10.79.${index}.1`, controllerAddress: `10.79.${index}.2` };
    return { node: each.name, ports, controllerPort: isPluggedIn ? controllerPortName : null, management };
  });
  const plugs = plugsOf(bench, switches);
  const distance = distances(bench);
  const brokerAddresses = new Map(
    [...new Set(bench.brokers.map(({ node }) => node))].map((node, index) => [node, addressIn(78, index)]),
  );
  const machines = machinesOf(bench).map((node): PlannedMachine => {
    const own = plugs.filter((plug) => plug.node === node);
    const brokerAddress = brokerAddresses.get(node) ?? null;
    const routes = routesOf(own, { plugs, brokerAddresses, distance });
    return { node, brokerAddress, interfaces: own.map(({ name, address }) => ({ name, address })), routes };
  });
  const cables = cablesOf(bench, plugs, switches);
  return { machines, switches, cables, uplinks: uplinksOf(bench, switches), hasRing: hasRing(bench) };
}

/** The address at which a machine reaches a board: that of its brokers, which works over any cable, or of an interface. */
export function addressOf({ machines }: NetworkPlan, board: NodeName, from: NodeName): string {
  if (from === board) return "127.0.0.1";
  const { brokerAddress = null, interfaces = [] } = machines.find(({ node }) => node === board) ?? {};
  const routes = machines.find(({ node }) => node === from)?.routes ?? [];
  const routed = interfaces.find(({ address }) => routes.some(({ to }) => to === address)) ?? interfaces[0];
  return brokerAddress ?? routed?.address ?? "";
}

const controllerPortName = "controller";

/** All boards, brokers' own machines, and the controller. */
function machinesOf({ boards, brokers }: Bench): readonly NodeName[] {
  const own = brokers.filter(({ name, node }) => name === node).map(({ name }) => name);
  return [...boards.map(({ name }) => name), ...own, controllerNode];
}

/** A machine's interface, and its segment: a switch, or a direct cable. */
type Plug = {
  readonly node: NodeName;
  readonly port: string;
  readonly name: string;
  readonly address: string;
  readonly segment: NodeName | Cable;
};

function plugsOf(bench: Bench, switches: readonly PlannedSwitch[]): readonly Plug[] {
  const isSwitch = new Set(switches.map(({ node }) => node));
  const ends = bench.cables.flatMap((cable) => {
    const [first, second] = cable.ends;
    return [
      { end: first, segment: isSwitch.has(second.node) ? second.node : cable },
      { end: second, segment: isSwitch.has(first.node) ? first.node : cable },
    ].filter(({ end }) => !isSwitch.has(end.node));
  });
  const uplinks = bench.controller.switches.map((segment, index) => ({
    end: { node: controllerNode, port: uplinkOf(index) },
    segment,
  }));
  return [...ends, ...uplinks].map(({ end, segment }, index, all) => {
    const labels = all.filter((each) => each.end.node === end.node).map((each) => each.end.port);
    const name = interfaceNames(labels, []).get(end.port) ?? end.port;
    return { ...end, name, segment, address: addressIn(77, index) };
  });
}

type Surroundings = {
  readonly plugs: readonly Plug[];
  readonly brokerAddresses: ReadonlyMap<NodeName, string>;
  readonly distance: (from: NodeName, to: NodeName) => number | null;
};

function routesOf(own: readonly Plug[], { plugs, brokerAddresses, distance }: Surroundings): readonly PlannedRoute[] {
  const others = plugs.filter((plug) => !own.includes(plug));
  const paths = own
    .flatMap((from) => others.map((to) => ({ from, to, length: lengthOf(from, to, distance) })))
    .filter((path): path is Path => path.length !== null)
    .toSorted((one, other) => one.length - other.length);
  const toInterfaces = others.flatMap((plug) => {
    const there = paths.filter(({ to }) => to === plug);
    return there.map(({ from }, rank) => route(plug.address, null, from, rank));
  });
  const toBrokers = [...brokerAddresses].flatMap(([node, address]) => {
    const there = paths.filter(({ to }) => to.node === node);
    return there.map(({ from, to }, rank) => route(address, to.address, from, rank));
  });
  return [...toInterfaces, ...toBrokers];
}

type Path = { readonly from: Plug; readonly to: Plug; readonly length: number };

function route(to: string, via: string | null, { name, address }: Plug, rank: number): PlannedRoute {
  return { to, via, interface: name, source: address, metric: 10 + rank };
}

/** The number of switches between two interfaces; `null` if they are not connected. */
function lengthOf(from: Plug, to: Plug, distance: Surroundings["distance"]): number | null {
  if (typeof from.segment !== "string" || typeof to.segment !== "string") return from.segment === to.segment ? 0 : null;
  const between = distance(from.segment, to.segment);
  return between === null ? null : between + 1;
}

/** The minimum number of trunks between two switches. */
function distances({ switches, cables }: Bench): Surroundings["distance"] {
  const names = new Set(switches.map(({ name }) => name));
  const trunks = cables.filter(({ ends }) => ends.every(({ node }) => names.has(node)));
  const found = new Map<NodeName, ReadonlyMap<NodeName, number>>();
  for (const start of names) {
    const reached = new Map([[start, 0]]);
    for (const [here, hops] of reached) {
      for (const { ends } of trunks) {
        const there = ends[0].node === here ? ends[1].node : ends[1].node === here ? ends[0].node : here;
        if (!reached.has(there)) reached.set(there, hops + 1);
      }
    }
    found.set(start, reached);
  }
  return (from, to) => found.get(from)?.get(to) ?? null;
}

/** Merges the groups that trunks connect. A trunk within one group closes a ring. */
function hasRing({ switches, cables }: Bench): boolean {
  const groups = new Map(switches.map(({ name }) => [name, name]));
  for (const { ends } of cables) {
    const [one, other] = [groups.get(ends[0].node), groups.get(ends[1].node)];
    if (one === undefined || other === undefined) continue;
    if (one === other) return true;
    for (const [name, group] of groups) if (group === other) groups.set(name, one);
  }
  return false;
}

function cablesOf(
  { cables }: Bench,
  plugs: readonly Plug[],
  switches: readonly PlannedSwitch[],
): ReadonlyMap<string, PlannedLink> {
  const endOf = ({ node, port }: Port): PlannedEnd => {
    const portName = switches.find((each) => each.node === node)?.ports.get(port);
    const plugName = plugs.find((plug) => plug.node === node && plug.port === port)?.name;
    return { node, interface: portName ?? plugName ?? port };
  };
  return new Map(cables.map(({ name, ends }) => [name, [endOf(ends[0]), endOf(ends[1])]]));
}

function uplinksOf({ controller }: Bench, switches: readonly PlannedSwitch[]): readonly PlannedLink[] {
  const own = (name: string): PlannedEnd => ({ node: controllerNode, interface: name });
  return [
    ...controller.switches.map(
      (node, index) => [own(uplinkOf(index)), { node, interface: controllerPortName }] as const,
    ),
    ...switches.map(({ node }, index) => {
      return [own(`${managementPrefix}${index}`), { node, interface: managementInterface }] as const;
    }),
  ];
}

/** The name of the controller's interface to a switch. */
function uplinkOf(index: number): string {
  return `eth${index}`;
}

/** The prefix of the controller's interfaces to the switches' management, numbered like the switches. */
export const managementPrefix = "mgmt";

/** The address with this index in 10.`block`.0.0/16. */
function addressIn(block: number, index: number): string {
  const number = index + 1;
  return `10.${block}.${Math.floor(number / 256)}.${number % 256}`;
}
