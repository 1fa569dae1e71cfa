/** Opens a local bench for an experiment. */

import { withholdLeaseMsMax } from "../../../device/broker/withholding.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import type { Bench, Cable } from "../../../hardware/bench.ts";
import type { Death, ExperimentBench } from "../../base/bench.ts";
import type { RackAccess } from "../cluster/access.ts";
import { openBrokerCutter } from "../cutters/broker.ts";
import { withProtocols } from "../protocol-ports.ts";
import { type BenchSettings, type Cables, connectCluster, createRealBench } from "../real-bench.ts";
import { type AtEnd, startCleanly } from "../start-cleanly.ts";
import type { Cabling } from "./cabling.ts";
import { type LocalBench, startLocalBench } from "./local-bench.ts";
import { noteDeath } from "./machines.ts";

/** Starts boards and brokers as processes of this machine. @throws {BenchFailure} if they do not start. */
export function openBench({ bench, raft, protocols }: BenchSettings): Promise<ExperimentBench> {
  return startCleanly(async (atEnd) => {
    const deaths: Death[] = [];
    const local = await startLocalBench({
      bench: withProtocols(bench, protocols),
      raft,
      folder: null,
      forwarders: true,
      rejoinAfterDamage: true,
      onEvent: (event) => event.kind === "process" && noteDeath(deaths, event.name, event.change),
    });
    atEnd(local.close);
    return connectLocalBench(local, { keys: null, deaths }, atEnd);
  });
}

/** Connects to a local bench that runs, so that experiments and the page can use it. */
export async function connectLocalBench(
  { bench, brokers, brokersFor, addressesFor, machines, cabling }: LocalBench,
  {
    keys,
    deaths,
    keepsRecords = true,
  }: { readonly keys: Keys | null; readonly deaths: readonly Death[]; readonly keepsRecords?: boolean },
  atEnd: AtEnd,
): Promise<Omit<ExperimentBench, "close">> {
  const access = { brokers, keys };
  const cables = forwardedCables(bench, cabling, access, atEnd);
  const cluster = await connectCluster(bench, { ...access, keepsRecords }, atEnd);
  const forClients = { brokersBeside: async (board: string) => brokersFor(board), addressesFor, keys };
  const real = createRealBench({ kind: "local", bench, machines, cluster, ...cables, ...forClients, deaths });
  return { ...real, placeOf: machines.placeOf };
}

/** The parts of a bench whose cables are forwarders. */
export function forwardedCables(bench: Bench, cabling: Cabling, access: RackAccess, atEnd: AtEnd) {
  const brokerCutter = openBrokerCutter({ bench, ...access });
  atEnd(() => brokerCutter.close());
  const cables: Cables = {
    // No lease: the experiment or the user heals the cable, and the cut ends with this process in any case.
    cut: async (cable, direction) => cabling.cut(cable, direction, null),
    heal: async (cable) => cabling.heal(cable),
    withhold: (from, to) => brokerCutter.withhold(from, to, withholdLeaseMsMax),
    deliver: (from, to) => brokerCutter.deliver(from, to),
  };
  const stateOf = ({ name }: Cable) => cabling.cuts.find(({ cable }) => cable === name)?.direction ?? "whole";
  return { cables, detector: null, stateOf };
}
