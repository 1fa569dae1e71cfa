/** What it means for a run when brokers of its rack stop answering. */

import { benchCommand } from "../base/advice.ts";
import type { BrokerOutage, ExperimentBench } from "../base/bench.ts";
import { MachineStalls } from "../experiment/analysis/machine-stalls.ts";
import type { HardwareFailure, MachineStall, OutageEvent } from "../experiment/run-result.ts";

type Outages = Pick<ExperimentBench, "bench" | "brokerOutages">;

/** A run waits this long for one of its brokers to return. */
const returnWithinUs = 10_000_000;

/** The failure that ends a run because all brokers have been silent for too long; otherwise `null`. */
export function allBrokersLost(rack: Outages, zeroUs: number, nowUs: number): HardwareFailure | null {
  const lost = (rack.brokerOutages?.() ?? []).filter(
    ({ fromUs, toUs }) => toUs === null && nowUs - fromUs >= returnWithinUs,
  );
  const [first] = lost;
  return first !== undefined && lost.length === rack.bench.brokers.length ? failureOf(first, rack, zeroUs) : null;
}

/**
 * The failure of a broker that is silent now, or was after `sinceUs`; otherwise `null`. Times are the controller's.
 *
 * @param stalls of this machine, in the time of the run. A stall can end the connection to a healthy broker, by an overdue ping.
 */
export function brokerLostSince(
  rack: Outages,
  zeroUs: number,
  sinceUs: number,
  stalls: readonly MachineStall[],
): HardwareFailure | null {
  const outage = rack.brokerOutages?.().find(({ toUs }) => toUs === null || toUs > sinceUs);
  if (outage === undefined) return null;
  const { broker, fromUs, toUs } = outage;
  const failure = failureOf(outage, rack, zeroUs);
  const machine = new MachineStalls({ stalls, beganAtUs: 0 });
  if (toUs === null || !machine.disturb(fromUs - zeroUs, toUs - zeroUs)) return failure;
  const detail = `The connection to the broker ${broker} was lost while this machine stalled or was overloaded. Repeat the run when it is idle.`;
  return { ...failure, detail };
}

/** The outages during a run, as its events. */
export function outageEvents(rack: Outages, zeroUs: number, durationUs: number): readonly OutageEvent[] {
  const inRun = (us: number): number => Math.min(Math.max(0, us - zeroUs), durationUs);
  return (rack.brokerOutages?.() ?? [])
    .filter(({ toUs }) => toUs === null || toUs > zeroUs)
    .map(({ broker, fromUs, toUs }) => ({
      atUs: inRun(fromUs),
      kind: "outage",
      broker,
      toUs: toUs === null ? null : inRun(toUs),
    }));
}

function failureOf({ broker, fromUs }: BrokerOutage, { bench }: Outages, zeroUs: number): HardwareFailure {
  const address = bench.brokers.find(({ name }) => name === broker)?.address ?? null;
  const detail =
    `The broker ${broker}${address === null ? "" : ` at ${address}`} stopped answering. Check its machine, its cable and the ` +
    `controller's cable; "${benchCommand("doctor")}" looks for the reason.`;
  return { device: broker, commandedUs: Math.max(0, fromUs - zeroUs), detail };
}
