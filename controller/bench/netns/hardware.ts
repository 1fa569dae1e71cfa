/** The hardware of a netns bench: namespaces, cables and switches, with running boards and brokers. */

import { realpathSync } from "node:fs";
import { join } from "node:path";
import type { NodeName } from "../../../hardware/bench.ts";
import { BenchFailure, type Death } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { defaultSecurePort, type RackAccess, urlOf } from "../cluster/access.ts";
import { BoardDisks } from "../disks/board-disks.ts";
import { createRunKeys } from "../keys/key-folder.ts";
import type { Endpoint } from "../local/broker-process.ts";
import { noteDeath, type ProcessMachines, startMachines } from "../local/machines.ts";
import type { HostLayout, MachineEvent } from "../local/processes.ts";
import { createRunFolder } from "../local/stale-benches.ts";
import type { ProcessChange } from "../local/supervised-process.ts";
import { onAllInterfaces } from "../protocol-ports.ts";
import type { BenchSettings, Machines } from "../real-bench.ts";
import type { AtEnd } from "../start-cleanly.ts";
import { type AdvertisedPorts, planAdvertised } from "./advertised.ts";
import { SlowMachines } from "./delays.ts";
import type { RunId } from "./names.ts";
import { delayLinks } from "./negotiation.ts";
import { Network } from "./network.ts";
import { type NetworkPlan, planNetwork } from "./plan-network.ts";
import { Power } from "./power.ts";
import { SnmpAgent } from "./snmp-agent.ts";

/** The settings of the hardware. */
export type HardwareSettings = Pick<BenchSettings, "bench" | "raft" | "cutsPower"> & {
  /** The controller's namespace of this run must exist. */
  readonly run: RunId;
  readonly cleanup: CleanupProcess;
  /** Further lines for the `snmpd.conf` of each switch. */
  readonly snmpExtensions?: readonly string[];
};

/** Running hardware. */
export type Hardware = {
  /** A temporary folder with the boards' data, the logs, and all keys in `keys`. */
  readonly folder: string;
  readonly plan: NetworkPlan;
  readonly network: Network;
  readonly cleanup: CleanupProcess;
  /** The management of each switch. */
  readonly agents: ReadonlyMap<NodeName, SnmpAgent>;
  readonly power: Power;
  readonly disks: BoardDisks | null;
  readonly processes: ProcessMachines;
  /** The same processes, with the bench's delays for their power and their boot. */
  readonly machines: Machines;
  readonly brokers: RackAccess["brokers"];
  readonly advertised: AdvertisedPorts;
  readonly deaths: readonly Death[];
};

/** Resolves when all processes run. The bench's delays apply from then on. @throws {BenchFailure} if they do not start */
export async function startHardware(settings: HardwareSettings, atEnd: AtEnd): Promise<Hardware> {
  const { bench, raft, run, cleanup, snmpExtensions = [] } = settings;
  const folder = await createRunFolder(cleanup);
  const plan = planNetwork(bench);
  const network = new Network(run, plan, cleanup);
  for (const name of network.namespaces) cleanup.removeNamespace(name);
  await network.build();
  const parts = { folder, plan, network, cleanup };
  const deaths: Death[] = [];
  const onEvent = (event: MachineEvent) => event.kind === "process" && noteDeath(deaths, event.name, event.change);
  const { delays } = bench;
  if (delays !== undefined && delays.linkMs > 0) atEnd(delayLinks({ ...parts, linkMs: delays.linkMs }));
  const agents = await startAgents(parts, snmpExtensions, onEvent, atEnd);
  const power = new Power(plan, network, agents);

  const keys = join(folder, "keys");
  // Brokers and boards require keys from clients on other machines, which the namespaces are.
  await createRunKeys(keys, bench, addressesIn(plan));
  const brokers = bench.brokers.map(({ name, node }) => ({ name, url: urlOf(endpointAt(node, plan).host, true) }));
  const advertised = await planAdvertised(bench, plan);
  const boards = bench.boards.map(({ name }) => name);
  const disks = settings.cutsPower === true ? BoardDisks.create(join(realpathSync(folder), ".cards"), boards) : null;
  atEnd(async () => disks?.close());
  const layout: HostLayout = {
    disks,
    folder,
    runFolder: folder,
    cleanup,
    endpointOf: ({ node }) => endpointAt(node, plan),
    brokersFor: () => brokers,
    listenAddressOf: onAllInterfaces,
    advertisedBy: advertised.of,
    interfacesOf: (board) => interfacesOf(board, plan),
    commandOn: (machine) => ["ip", "netns", "exec", network.namespaceOf(machine)],
    setPower: (node, on) => power.set(node, on),
  };
  const processes = await startMachines({ bench, raft, rejoinAfterDamage: true, keys, onEvent }, layout, atEnd);
  const slow = delays === undefined ? null : new SlowMachines(processes, delays);
  if (slow !== null) atEnd(() => slow.close());
  return { ...parts, agents, power, disks, processes, machines: slow ?? processes, brokers, advertised, deaths };
}

/** Starts the management of each switch. */
async function startAgents(
  { folder, plan, network, cleanup }: Pick<Hardware, "folder" | "plan" | "network" | "cleanup">,
  extensions: readonly string[],
  onEvent: (event: MachineEvent) => void,
  atEnd: AtEnd,
): Promise<Hardware["agents"]> {
  const agents = plan.switches.map(({ node: name, management: { address } }) => {
    const place = { namespace: network.namespaceOf(name), address, folder: join(folder, "switches", name) };
    const onChange = (change: ProcessChange) => onEvent({ kind: "process", name, change });
    return new SnmpAgent({ name, ...place, extensions, cleanup, onChange });
  });
  atEnd(() => Promise.all(agents.map((agent) => agent.kill())));
  await Promise.all(agents.map((agent) => agent.start()));
  return new Map(agents.map((agent) => [agent.name, agent]));
}

/** The addresses of all machines. */
function addressesIn({ machines }: NetworkPlan): readonly string[] {
  return machines.flatMap(({ brokerAddress, interfaces }) => [
    ...(brokerAddress === null ? [] : [brokerAddress]),
    ...interfaces.map(({ address }) => address),
  ]);
}

function endpointAt(node: NodeName, { machines }: NetworkPlan): Endpoint {
  const address = machines.find((machine) => machine.node === node)?.brokerAddress;
  if (address === undefined || address === null) throw new BenchFailure(`No broker runs on ${node}.`);
  return { host: address, port: defaultSecurePort, webSocketPort: null };
}

function interfacesOf(board: NodeName, { machines }: NetworkPlan): readonly string[] {
  return machines.find(({ node }) => node === board)?.interfaces.map(({ name }) => name) ?? [];
}
