/**
 * Replaces the cutters of a bench's file. Devices (relays, GPIO chips, real switches) and virtual cutters are replaced by the
 * SNMP management of the emulated switches, or by `DirectCutter` for a cable without a switch. Cutters without a device, such as
 * firewalls and hands, are kept. So no device of a real rack is ever opened.
 */

import type { Bench, Cable, Cutter, NodeName, Port, SwitchManagement } from "../../../hardware/bench.ts";
import { isReplaced } from "../../experiment/planner/means.ts";
import { bridgeInterface, managementInterface, type NetworkPlan, type PlannedSwitch } from "./plan-network.ts";

/** Returns the bench with the new cutters, and without power sources, since the boards are processes. */
export function managedBench(
  bench: Bench,
  plan: NetworkPlan,
  managements: ReadonlyMap<NodeName, SwitchManagement>,
): Bench {
  const kept = bench.cutters.filter(({ driver }) => !isReplaced(driver));
  const own = plan.switches.flatMap((planned): readonly Cutter[] => {
    const management = managements.get(planned.node);
    return management === undefined ? [] : [switchCutter(planned, management)];
  });
  const endOf = ({ node, port }: Port): Port => {
    return { node, port: plan.switches.find((each) => each.node === node)?.ports.get(port) ?? port };
  };
  const cables = bench.cables.map((cable): Cable => {
    const ends = [endOf(cable.ends[0]), endOf(cable.ends[1])] as const;
    if (kept.some(({ name }) => name === cable.cutter.name)) return { ...cable, ends };
    const closes = managingSwitch(cable.ends, plan);
    return { ...cable, ends, cutter: { name: closes === null ? direct.name : cutterOf(closes), channel: null } };
  });
  const named = new Set(cables.map(({ cutter }) => cutter.name));
  const cutters = [...kept, ...own, direct].filter(({ name }) => named.has(name));
  const boards = bench.boards.map((board) => ({ ...board, power: null }));
  return { ...bench, boards, cables, cutters, powerSources: [] };
}

/** The cutter of direct cables. Names in a bench's file have no spaces, so this one is unique. */
const direct = { name: "interfaces of machines", driver: "virtual" } as const satisfies Cutter;

/** The switch that opens and closes a cable, for a trunk the first; `null` for a direct cable. */
export function managingSwitch(
  ends: readonly Pick<Port, "node">[],
  { switches }: Pick<NetworkPlan, "switches">,
): NodeName | null {
  return ends.find(({ node }) => switches.some((each) => each.node === node))?.node ?? null;
}

function cutterOf(node: NodeName): string {
  return `ports of ${node}`;
}

function switchCutter(planned: PlannedSwitch, management: SwitchManagement): Cutter {
  const { node, controllerPort } = planned;
  const own = [bridgeInterface, managementInterface, ...(controllerPort === null ? [] : [controllerPort])];
  return { name: cutterOf(node), driver: "switch", switch: node, protectedPorts: own, ...management };
}
