/**
 * The local bench: boards and brokers are processes of this machine, and forwarders between them take the place of cables.
 *
 * When the process that started it ends, for whatever reason, a cleanup process removes everything: see `cleanup-process.ts`.
 */

import { resolve } from "node:path";
import { type Bench, controllerNode, type NodeName } from "../../../hardware/bench.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { portsFrom } from "../../base/ports.ts";
import type { BrokerAddress } from "../cluster/access.ts";
import { startCleanly } from "../start-cleanly.ts";
import { type CableEvent, Cabling } from "./cabling.ts";
import { type ForwardedPorts, type ForwardedPortsSettings, placePorts } from "./forwarded-ports.ts";
import { type ProcessMachines, startMachines } from "./machines.ts";
import type { HostLayout, MachineEvent, MachineSettings } from "./processes.ts";
import { createRunFolder } from "./stale-benches.ts";

/** The settings of a local bench. */
export type LocalBenchSettings = Omit<MachineSettings, "onEvent"> &
  ForwardedPortsSettings & {
    /** The folder for the boards' data and logs; `null` for a temporary one. */
    readonly folder: string | null;
    /** The first of the brokers' ports for the controller; `null` for random ones. */
    readonly firstPort?: number | null;
    readonly onEvent?: (event: LocalBenchEvent) => void;
  };

/** An event on the bench. */
export type LocalBenchEvent = CableEvent | MachineEvent;

/** A running bench. */
export type LocalBench = {
  readonly bench: Bench;
  /** The brokers' addresses for the controller and its clients, through the cables. */
  readonly brokers: readonly BrokerAddress[];
  /** The same for a board and for clients beside it. */
  brokersFor(board: NodeName): readonly BrokerAddress[];
  /** The addresses of the boards' ports for a protocol that the bench enables, each behind the board's cables. */
  readonly addressesFor: ForwardedPorts["addressesFor"];
  readonly machines: ProcessMachines;
  readonly cabling: Cabling;
  /** The folder of the boards' data and logs. */
  readonly folder: string;
  /** A temporary folder that only this user can open, removed with the bench. */
  readonly runFolder: string;
  /** Removes a JSON file when this process ends, if its `pid` is still this process's. */
  removeAtEnd(file: string): void;
  /** Ends all processes, and removes everything except a given data folder. */
  close(): Promise<unknown>;
};

/** Boards must not watch this machine's real interfaces, so they get the name of one that does not exist. */
const noInterfaces: readonly string[] = ["none"];

/** Starts a bench. Resolves when all processes run. @throws {BenchFailure} if one does not start, and errors of the data folder */
export function startLocalBench(settings: LocalBenchSettings): Promise<LocalBench> {
  const { bench, onEvent = () => undefined } = settings;
  return startCleanly(async (atEnd) => {
    const cleanup = new CleanupProcess();
    atEnd(() => cleanup.release());
    const runFolder = await createRunFolder(cleanup);
    const cabling = new Cabling(bench, onEvent);
    atEnd(() => cabling.close());
    const { portOf, addressesFor } = await placeBrokers(settings, cabling);
    const ports = await placePorts(settings, cabling);
    const folder = settings.folder === null ? runFolder : resolve(settings.folder);
    const layout: HostLayout = {
      folder,
      runFolder,
      cleanup,
      endpointOf: ({ name }) => ({ host: "127.0.0.1", port: portOf(name), webSocketPort: null }),
      brokersFor: addressesFor,
      listenAddressOf: (protocol, board) => ({ host: "127.0.0.1", port: ports.portOf(protocol, board) }),
      advertisedBy: ports.advertisedBy,
      interfacesOf: () => noInterfaces,
      commandOn: () => [],
      setPower: async (node, on) => cabling.setPower(node, on),
    };
    const onMachineEvent = (event: MachineEvent): void => {
      if (event.kind === "process") cabling.setRunning(event.name, !["stopped", "died"].includes(event.change.kind));
      onEvent(event);
    };
    const machines = await startMachines({ ...settings, onEvent: onMachineEvent }, layout, atEnd);
    const removeAtEnd = (file: string) => cleanup.removeIfOwned(file);
    return {
      bench,
      brokers: addressesFor(controllerNode),
      brokersFor: addressesFor,
      addressesFor: ports.addressesFor,
      machines,
      cabling,
      folder,
      runFolder,
      removeAtEnd,
    };
  });
}

/** Chooses the brokers' ports, and opens the forwarders through which the controller and the boards reach them. */
export async function placeBrokers(settings: Omit<LocalBenchSettings, "folder">, cabling: Cabling) {
  const { bench, forwarders, keys = null, firstPort = null } = settings;
  const ports = new Map<string, number>();
  const nextPort = portsFrom(forwarders ? null : firstPort);
  for (const { name } of bench.brokers) ports.set(name, await nextPort());
  const portOf = (broker: string) => ports.get(broker) ?? 0;

  const addresses = new Map<NodeName, readonly BrokerAddress[]>();
  for (const from of [controllerNode, ...bench.boards.map(({ name }) => name)]) {
    const nextForwarder = portsFrom(from === controllerNode ? firstPort : null);
    const reached: BrokerAddress[] = [];
    for (const { name, node } of bench.brokers) {
      const own = portOf(name);
      // A board reaches the broker on itself without a cable.
      const port = forwarders && node !== from ? await cabling.addPath(from, node, own, await nextForwarder()) : own;
      reached.push({ name, url: `mqtt${keys === null ? "" : "s"}://127.0.0.1:${port}` });
    }
    addresses.set(from, reached);
  }
  return { portOf, addressesFor: (machine: NodeName) => addresses.get(machine) ?? [] };
}
