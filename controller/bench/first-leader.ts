/** The wait before a run in real time begins. */

import type { Replication } from "../../hardware/model.ts";
import { benchCommand, rackCommand } from "../base/advice.ts";
import { BenchFailure, type ExperimentBench, type RealKind } from "../base/bench.ts";
import { adrift } from "../base/invocation.ts";
import { patient, slowAdvice } from "../base/patience.ts";
import { allBrokersLost } from "./broker-outages.ts";
import { type BoardStatuses, createAgreement, describe } from "./cluster/agreement.ts";
import { whyNotReplicating } from "./cluster/replication.ts";
import { type Time, waitUntil } from "./time.ts";

/** The time limit for the first election. A busy machine may need most of it. */
const leaderWithinUs = 60_000_000;
const hints = (): { readonly [Kind in RealKind]: string } => ({
  local: `Start the same bench with "${benchCommand("up")}" and look at its boards with "${adrift} watch"; their logs contain the reason.`,
  netns: 'Try the same bench with "--bench local". If that works, this machine is too slow for network namespaces.',
  qemu: "Emulated boards need about one core each: try again with fewer boards, or with nothing else running.",
  rack: `"${benchCommand("doctor")}" looks for the reason, "${rackCommand("watch")}" shows the status of each board.`,
});

/**
 * Waits until all boards follow one leader, or `isInterrupted` holds. Returns the boards' last statuses.
 *
 * @throws {BenchFailure} if they use another replication, or do not elect a leader.
 */
export async function awaitFirstLeader(
  bench: ExperimentBench,
  replication: Replication,
  time: Time,
  isInterrupted: () => boolean,
): Promise<BoardStatuses> {
  let statuses: BoardStatuses = new Map();
  const isAgreed = createAgreement();
  const isLed = async (): Promise<boolean> => {
    if (isInterrupted()) return true;
    const lost = allBrokersLost(bench, 0, time.nowUs());
    if (lost !== null) throw new BenchFailure(lost.detail);
    statuses = await bench.statuses();
    const obstacle = whyNotReplicating([...statuses.values()], replication);
    if (obstacle !== null) throw new BenchFailure(obstacle);
    return isAgreed(statuses);
  };
  if (await waitUntil(isLed, patient(leaderWithinUs), time)) return statuses;
  throw new BenchFailure(
    `The boards of the ${bench.kind} bench did not elect a leader that all of them follow within ` +
      `${patient(leaderWithinUs) / 1_000_000} s: ${describe(statuses)}. ${hints()[bench.kind]} ${slowAdvice()}`,
  );
}
