/**
 * Measures how long a cluster has no leader that can commit, in virtual time: one distribution over many seeds for each
 * scenario. The same seeds give the same times on every machine, so a test may assert them.
 */

import { type SimulateOptions, simulate } from "../harness.ts";
import { goodDiskTiming } from "../kernel/disk.ts";
import type { SimBoard } from "./sim-board.ts";

/** One way to lose the leader. */
export type FailOverScenario = {
  readonly name: string;
  readonly boards: number;
  /**
   * `killed`: the broker publishes the will immediately. `cut`: the followers notice only by their election timeouts.
   */
  readonly leader: "killed" | "cut";
  /** One follower's disk hangs: up to 2 s before the leader is lost, or up to 600 ms after. */
  readonly hungDisk?: "before" | "after";
  /** The old leader returns after this time, for clusters that have no quorum without it. */
  readonly returnsAfterMs?: number;
  /** A flush takes 300 to 500 ms on all disks, as on bad SD cards. */
  readonly slowDisks?: boolean;
  /** The percentage of messages lost from the fault on. */
  readonly lossPercent?: number;
};

/** Each fault alone, and each combination that once caused slow elections. */
export const failOverScenarios: readonly FailOverScenario[] = [
  ...[3, 5].flatMap((boards): readonly FailOverScenario[] => [
    { name: `${boards} boards, leader killed`, boards, leader: "killed" },
    { name: `${boards} boards, leader cut off`, boards, leader: "cut" },
    { name: `${boards} boards with slow disks, leader cut off`, boards, leader: "cut", slowDisks: true },
    { name: `${boards} boards, leader cut off, 5 % loss`, boards, leader: "cut", lossPercent: 5 },
    { name: `${boards} boards, leader cut off, 20 % loss`, boards, leader: "cut", lossPercent: 20 },
    { name: `${boards} boards, leader cut off, 40 % loss`, boards, leader: "cut", lossPercent: 40 },
  ]),
  { name: "5 boards, a disk hangs, then leader killed", boards: 5, leader: "killed", hungDisk: "before" },
  { name: "5 boards, leader killed, then a disk hangs", boards: 5, leader: "killed", hungDisk: "after" },
  { name: "5 boards, a disk hangs, then leader cut off", boards: 5, leader: "cut", hungDisk: "before" },
  { name: "5 boards, leader cut off, then a disk hangs", boards: 5, leader: "cut", hungDisk: "after" },
  {
    name: "3 boards, a disk hangs, leader away for 2 s",
    boards: 3,
    leader: "cut",
    hungDisk: "before",
    returnsAfterMs: 2_000,
  },
];

/** The distribution over a set of seeds, in milliseconds. */
export type Distribution = { readonly p50: number; readonly p95: number; readonly worst: number };

/** Runs a scenario once for each of `seeds` seeds. */
export function measureFailOvers(scenario: FailOverScenario, seeds: number): Distribution {
  const times = Array.from({ length: seeds }, (_, seed) => failOverUs(scenario, seed + 1)).sort((a, b) => a - b);
  const at = (percent: number): number => {
    const us = times[Math.min(times.length - 1, Math.floor((times.length * percent) / 100))] ?? Number.NaN;
    return Math.round(us / 1_000);
  };
  return { p50: at(50), p95: at(95), worst: at(100) };
}

/** The time from the leader's loss, or its return, until the leader of a later term commits an entry of that term. */
function failOverUs(scenario: FailOverScenario, seed: number, watch: Partial<SimulateOptions> = {}): number {
  const disk = scenario.slowDisks ? { ...goodDiskTiming, flushUs: [300_000, 500_000] as const } : goodDiskTiming;
  const workload = { operationsPerSecond: 60 };
  const bench = simulate({ boards: scenario.boards, seed, clients: 3, workload, disk, ...watch });
  const { board: leader, term } = bench.expectReady();
  const { random } = bench.world;
  bench.work();
  bench.advance(random.between(200_000, 400_000));

  const follower = random.pick(bench.others(leader));
  if (scenario.hungDisk === "before") {
    bench.stallDisk(follower);
    bench.advance(random.between(0, 2_000_000));
  }
  if (scenario.lossPercent !== undefined) bench.noise({ lossPpm: scenario.lossPercent * 10_000 });
  const lostAtUs = bench.nowUs;
  if (scenario.leader === "killed") bench.crash(leader);
  else bench.cut(leader);
  if (scenario.hungDisk === "after") {
    const atUs = lostAtUs + random.between(0, 600_000);
    bench.world.queue.at(atUs, () => bench.stallDisk(follower));
  }
  let returnedAtUs = lostAtUs;
  if (scenario.returnsAfterMs !== undefined) {
    bench.advance(scenario.returnsAfterMs * 1_000);
    if (scenario.leader === "killed") bench.restart(leader);
    else bench.heal(leader);
    returnedAtUs = bench.nowUs;
  }

  const serves = (): boolean => bench.world.boards.some((board) => hasCommittedAfter(board, term));
  const isServed = bench.world.runUntilTrue(serves, waitUsMax);
  // A broken invariant ends the run early, which is not a slow election.
  bench.expectLawful();
  return isServed ? bench.nowUs - returnedAtUs : waitUsMax;
}

const waitUsMax = 60_000_000;

function hasCommittedAfter({ replica }: SimBoard, term: number): boolean {
  const raft = replica?.raft;
  if (raft === undefined || raft === null || raft.role !== "leader" || raft.term <= term) return false;
  return raft.termAt(raft.commitIndex) === raft.term;
}
