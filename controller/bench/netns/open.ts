/** Opens a netns bench for an experiment: each board and broker is a process in its own network namespace. */

import { join } from "node:path";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import { cablesPulledByHand, type NodeName } from "../../../hardware/bench.ts";
import type { ExperimentBench } from "../../base/bench.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { CableDetector } from "../cable-detector.ts";
import type { RackAccess } from "../cluster/access.ts";
import { openBrokerCutter } from "../cutters/broker.ts";
import { createHosts } from "../cutters/hosts/command-host.ts";
import { type CuttersSettings, openCutters } from "../cutters/leases/cutters.ts";
import { type ServedProtocol, withAllProtocols, withProtocols } from "../protocol-ports.ts";
import { type BenchSettings, type Cables, connectCluster, createRealBench } from "../real-bench.ts";
import { startCleanly } from "../start-cleanly.ts";
import { switchSlowly } from "./delays.ts";
import { DirectCutter } from "./direct-cutter.ts";
import { ownRun } from "./enter.ts";
import { type Hardware, startHardware } from "./hardware.ts";
import { managedBench } from "./managed-bench.ts";
import { Relays } from "./relays.ts";

/**
 * Creates namespaces, cables and switches, and starts boards and brokers. This process must be in the controller's namespace: see
 * `runInNamespace`.
 *
 * @throws {BenchFailure} if they do not start
 */
export function openBench(settings: BenchSettings): Promise<ExperimentBench> {
  const { raft, cutsPower = false } = settings;
  const bench = withProtocols(withAllProtocols(settings.bench), settings.protocols);
  const run = ownRun();
  return startCleanly(async (atEnd, leftovers) => {
    const cleanup = new CleanupProcess();
    atEnd(() => cleanup.release());
    const hardware = await startHardware({ bench, raft, cutsPower, run, cleanup }, atEnd);
    const { folder, plan, network, power, machines, brokers, deaths } = hardware;
    const access = { brokers, keys: readKeys(join(folder, "keys"), controllerName) };
    const cluster = await connectCluster(bench, access, atEnd);

    const detector = new CableDetector(bench);
    const cutters = await openCutters(cutterSettings(settings, access, hardware, detector));
    atEnd(async () => leftovers.push(...(await cutters.close()).leftovers));
    // Not earlier: while the boards connect, their cables seem to be out.
    const stopObserving = detector.observe(cluster);
    atEnd(async () => stopObserving());
    const byHand = cablesPulledByHand(bench);
    const manage = (cable: string, act: () => Promise<void>) =>
      power.manage(cable, byHand.includes(cable) ? act : () => switchSlowly(bench.delays, `The cable ${cable}`, act));
    const cables: Cables = {
      cut: (cable, direction) => manage(cable, () => cutters.cut(cable, direction)),
      heal: (cable) => manage(cable, () => cutters.heal(cable)),
      withhold: (from, to) => cutters.withhold(from, to),
      deliver: (from, to) => cutters.deliver(from, to),
    };
    const relays = new Relays({ brokers, plan, cleanup, namespaceOf: (board) => network.namespaceOf(board) });
    atEnd(async () => relays.close());
    const forClients = {
      brokersBeside: (board: NodeName) => relays.brokersFor(board),
      addressesFor: (protocol: ServedProtocol, from: NodeName) =>
        relays.addressesFor(bench.boards, hardware.advertised.beside(protocol, from) ?? protocol, from),
      keys: access.keys,
    };
    const observed = { cluster, detector, stateOf: detector.stateOf };
    const real = createRealBench({ kind: "netns", bench, machines, cables, ...observed, ...forClients, deaths });
    return { ...real, placeOf: hardware.processes.placeOf, hasLoopDisks: hardware.disks !== null };
  });
}

/** Cables are cut as on a rack, mostly through the management of the switches. */
function cutterSettings(
  { bench, person }: BenchSettings,
  access: RackAccess,
  { folder, plan, network, agents }: Hardware,
  detector: CableDetector,
): CuttersSettings {
  const managed = managedBench(bench, plan, new Map([...agents].map(([name, { management }]) => [name, management])));
  return {
    bench: managed,
    // The devices end with the bench, and so does their ledger.
    ledgerFolder: join(folder, "ledger"),
    context: {
      bench: managed,
      folder,
      hostOf: createHosts((name) => ({ kind: "namespace", namespace: network.namespaceOf(name) })).hostOf,
      person,
      circuitSeen: detector.circuitSeen,
      virtual: new DirectCutter(network, plan),
      openBrokers: () => Promise.resolve(openBrokerCutter({ bench, ...access })),
    },
  };
}
