/**
 * Measures how long a client waits after the leader is lost: from the fault to the first write that another leader acknowledges.
 * The client has one write in flight, and retries it until it is acknowledged.
 */

import { BenchFailure } from "../base/bench.ts";
import type { Contestant, FaultName } from "./contestant.ts";
import { type Metered, metered } from "./load/load-share.ts";
import { type Acknowledgement, monotonicUs } from "./load/orders.ts";

const valueBytes = 256;
const calmMs = 300;
const watchMsMax = 30_000;
const pollMs = 50;

/** Causes a fault of the leader, and repairs it. Returns the wait in milliseconds. */
export async function measureFailOver(contestant: Contestant, name: FaultName): Promise<Metered> {
  const { load, faults } = contestant;
  const causeFault = faults[name];
  if (causeFault === undefined) throw new Error(`${contestant.name} does not support the fault "${name}".`);
  await load.beginWriting(valueBytes);
  try {
    await pause(calmMs);
    const fault = await causeFault();
    const times = { ...fault, completeUs: monotonicUs() };
    const { value: endUs, loadShare } = await metered(load.pid, () => nextLeaderUs(contestant, times));
    await fault.repair();
    return { value: (endUs - fault.atUs) / 1_000, loadShare };
  } finally {
    await load.endWriting();
  }
}

/** When a fault began, and when the old leader could certainly not acknowledge anything any more. */
type FaultTimes = { readonly atUs: number; readonly completeUs: number };

async function nextLeaderUs({ name, load }: Contestant, times: FaultTimes): Promise<number> {
  for (;;) {
    await pause(pollMs);
    const acknowledgedUs = firstByNextLeader(await load.acknowledgements(), times);
    if (acknowledgedUs !== null) return acknowledgedUs;
    if (monotonicUs() - times.atUs > 1_000 * watchMsMax)
      throw new BenchFailure(
        `No other leader of ${name} acknowledged a write within ${watchMsMax / 1_000} s of a fault.`,
      );
  }
}

/**
 * The time of the first acknowledgement by a new leader after the fault; `null` if there is none yet. If leaders are
 * unknown, it is the first for a write that began after the fault.
 */
export function firstByNextLeader(
  acknowledgements: readonly Acknowledgement[],
  { atUs: faultUs, completeUs }: FaultTimes,
): number | null {
  const oldLeader = acknowledgements.findLast(({ atUs }) => atUs <= faultUs)?.leader;
  const isByNext = ({ beganUs, atUs, leader }: Acknowledgement): boolean =>
    leader === null ? beganUs > completeUs : atUs > faultUs && leader !== oldLeader;
  return acknowledgements.find(isByNext)?.atUs ?? null;
}

function pause(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}
