/** Provokes messages through their real functions, where the whole situation is expensive to reach. */

import type { ExperimentBench } from "../../controller/base/bench.ts";
import { awaitFirstLeader } from "../../controller/bench/first-leader.ts";
import type { BoardReport } from "../../controller/bench/setup/doctor/boards.ts";
import type { BoardStatus } from "../../device/transport/envelope.ts";
import { failureOf } from "./user.fixture.ts";

/** The report of a follower that is online. */
export function reportOf(board: string, changes: Partial<BoardStatus> = {}, aheadMs = 0): BoardReport {
  const log = { term: 1, commitIndex: 1, appliedIndex: 1, lastIndex: 1 };
  return {
    board,
    presence: "online",
    status: {
      ...log,
      member: board,
      role: "follower",
      leader: null,
      voters: [board],
      learners: [],
      version: "0.7.0",
      carrier: true,
      ...changes,
    },
    clock: { upMs: 3_600_000, aheadMs, uncertaintyMs: 1 },
    linkDrops: 0,
  };
}

/** Why a run does not begin on a bench whose boards are silent, in virtual time. */
export function messageWithoutLeader(
  bench: Pick<ExperimentBench, "kind" | "bench" | "brokerOutages">,
): Promise<string> {
  let nowUs = 0;
  const sleep = (us: number) => {
    nowUs += us;
    return Promise.resolve();
  };
  const silent = { ...bench, statuses: async () => new Map() } as ExperimentBench;
  return failureOf(() =>
    awaitFirstLeader(silent, "push", { nowUs: () => nowUs, wallUs: () => nowUs, sleep }, () => false),
  );
}
