/**
 * Draws the settings of a scenario: timers, network, disks, workload and limits. They last for the whole run, so each
 * range ends where a correct cluster could no longer meet the demands of liveness. Faults go beyond that for a while.
 */

import { defaultRaftOptions, type RaftOptions } from "../../../device/raft/index.ts";
import type { Random } from "../../../device/random.ts";
import { defaultReplicaOptions, type ReplicaOptions, raftTimersOf } from "../../../device/replica/options.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { SlowMember } from "../../../sim/checks/slow-member.ts";
import { defaultWorkload, type Mix, type Workload } from "../../../sim/cluster/workload.ts";
import { type DiskTiming, goodDiskTiming } from "../../../sim/kernel/disk.ts";
import { defaultNetworkOptions, type NetworkOptions } from "../../../sim/network/network-types.ts";
import type { RaftSettings } from "../model.ts";
import { drawVary, drawWithEnds, type Vary } from "./ranges.ts";

/** The settings of a scenario. */
export type Settings = {
  readonly workload: Workload;
  readonly pendingPerClientMax: number;
  /** The settings of Raft that an experiment's file can express. */
  readonly written: RaftSettings & { readonly clockDriftPpmMax: number };
  readonly raft: Timers & Partial<RaftOptions>;
  readonly replica: Partial<ReplicaOptions>;
  readonly network: NetworkOptions;
  readonly disk: DiskTiming;
  readonly diskErrorPpm: number;
  readonly turnUs: number;
  /** Only in scenarios that end under load. */
  readonly slowMember?: SlowMember;
};

type Timers = ReturnType<typeof raftTimersOf>;

/**
 * What a scenario concentrates on. `service`: applications use a service's gateways beside the other clients.
 * `snapshots`: short logs, small parts and certain faults, which independent choices seldom combine. `elections`:
 * many of them, among late messages and restarts.
 */
export type Focus = "service" | "snapshots" | "elections" | null;

/** Draws the settings for a bench. */
export function drawSettings(random: Random, bench: Bench, focus: Focus): Settings {
  const settings = drawIndependently(random, bench, focus === "service");
  if (focus !== "snapshots") return settings;
  return {
    ...settings,
    workload: random.chance(2, 3) ? impatient(random, settings.workload, roundTripUsOf(settings)) : settings.workload,
    written: { ...settings.written, snapshotAfterEntries: drawWithEnds(random, 2, 8), trailingEntries: 1 },
    replica: { ...settings.replica, snapshotPartBytes: random.pick([64, 64, 1_024]) },
  };
}

function drawIndependently(random: Random, bench: Bench, hasSessions: boolean): Settings {
  const vary = drawVary(random);
  // Applications give up a connection that is slow to answer, and their next attempts keep a slow cluster busy.
  const varyPace: Vary = hasSessions ? (usual) => usual : vary;
  const leaseReads = random.chance(1, 4);
  const timers = drawTimers(random.fork("timers"), varyPace, bench);
  const network = drawNetwork(random, vary, timers);
  const disk = drawDisk(random, varyPace, timers);
  const roundTripUs = roundTripUsOf({ network, disk });
  const workload = drawWorkload(random, varyPace, leaseReads, roundTripUs);
  // Without leases, safety does not depend on clocks, so they may drift more.
  const driftPpmMax = leaseReads ? 250_000 : 450_000;
  return {
    workload: !hasSessions && random.chance(1, 12) ? impatient(random, workload, roundTripUs) : workload,
    pendingPerClientMax: random.pick([1, 1, 3]),
    written: {
      leaseReads,
      clockDriftPpmMax: leaseReads ? vary(driftPpmMax, 1_000, 450_000) : driftPpmMax,
      snapshotAfterEntries: varyPace(random.pick([hasSessions ? 1_000 : 8, 25, 60, 200, 10_000]), 1, 64),
      trailingEntries: random.pick([1, 5, 20, 100]),
    },
    raft: { ...timers, ...drawLimits(random, varyPace, workload, hasSessions) },
    replica: drawReplica(random, varyPace, hasSessions),
    network,
    disk,
    diskErrorPpm: random.chance(1, 6) ? drawWithEnds(random, 500, 20_000) : 0,
    turnUs: random.chance(1, 3) ? drawWithEnds(random, 1, 2_000) : 0,
  };
}

const second = 1_000_000;

/** The longest time that a follower needs to acknowledge an entry. */
function roundTripUsOf({ network, disk }: Pick<Settings, "network" | "disk">): number {
  return 2 * network.hopUsMax + disk.flushUs[1];
}

function drawTimers(random: Random, vary: Vary, { timing }: Bench): Timers {
  // The timing profile for real boards turns batches off.
  const usual = raftTimersOf(random.chance(1, 8) ? { ...timing, batchMs: 0 } : timing);
  const minUs = vary(usual.electionTimeoutMinUs, 100_000, second);
  const heartbeatUs = vary(Math.floor(minUs / 6), 15_000, Math.floor(minUs / 2));
  return {
    heartbeatUs,
    electionTimeoutMinUs: minUs,
    electionTimeoutMaxUs: minUs + vary(minUs, Math.floor(minUs / 10), 2 * minUs),
    batchIntervalUs: vary(usual.batchIntervalUs, 0, 200_000),
    firstElectionTimeoutMinUs: vary(2 * heartbeatUs, 1_000, minUs),
  };
}

function drawNetwork(random: Random, vary: Vary, { electionTimeoutMinUs }: Timers): NetworkOptions {
  const slowestUs = Math.min(25_000, Math.floor(electionTimeoutMinUs / 12));
  const hopUsMax = vary(random.chance(1, 8) ? slowestUs : defaultNetworkOptions.hopUsMax, 2, slowestUs);
  return {
    hopUsMin: vary(Math.ceil(hopUsMax / 8), 1, hopUsMax - 1),
    hopUsMax,
    bufferBytesMax: vary(defaultNetworkOptions.bufferBytesMax, 512, 4 * 1024 * 1024),
    persistentSessions: random.chance(1, 4),
    staleReplay: random.chance(1, 4),
  };
}

/** From a disk that is faster than any message to an SD card on a bad day. Its worst delays are separate faults. */
function drawDisk(random: Random, vary: Vary, { electionTimeoutMinUs }: Timers): DiskTiming {
  const slowestUs = Math.min(40_000, Math.floor(electionTimeoutMinUs / 7));
  const flushUs = vary(random.chance(1, 5) ? slowestUs : goodDiskTiming.flushUs[1], 2, slowestUs);
  const upTo = (maxUs: number) => [Math.ceil(maxUs / 20), maxUs] as const;
  return {
    flushUs: upTo(flushUs),
    changeUs: upTo(vary(2 * flushUs, 2, 2 * slowestUs)),
    readUs: upTo(vary(goodDiskTiming.readUs[1], 2, 2_000)),
  };
}

function drawWorkload(random: Random, vary: Vary, leaseReads: boolean, roundTripUs: number): Workload {
  // While clients only read, a board that was cut off keeps the latest log, and may replace a leader that holds a
  // lease.
  const mix = leaseReads && random.chance(1, 2) ? mostlyReads : random.pick(mixes);
  const timeoutUs = random.pick([1, 2, 5]) * second;
  const usualRate = defaultWorkload.operationsPerSecond;
  // With one entry for each round trip, a higher rate would build up a backlog.
  const rateMax = Math.max(usualRate, Math.min(200, Math.floor(second / (2 * roundTripUs))));
  return {
    clients: vary(random.between(2, 8), 1, 8),
    operationsPerSecond: vary(usualRate, 4, rateMax),
    keys: random.between(1, 4),
    mix,
    readMode: leaseReads ? "lease" : "linearizable",
    // Deciding which of many additions of unknown outcome took effect is a subset-sum problem, so keep their number
    // low.
    timeoutUs: mix === mostlyAdditions ? 5 * second : timeoutUs,
    retryAfterUs: vary(random.pick([100_000, 300_000, 500_000]), 30_000, second),
  };
}

/**
 * Clients that soon give up and go on, so that a leader without a majority gets a long log. They only read and write:
 * the checker can then decide a history with many unknown outcomes.
 */
function impatient(random: Random, workload: Workload, roundTripUs: number): Workload {
  const timeoutUs = Math.min(second, 10 * roundTripUs + random.between(50_000, 200_000));
  return { ...workload, mix: readsAndWrites, timeoutUs };
}

const readsAndWrites: Mix = { read: 10, write: 10, cas: 0, append: 0, add: 0, delete: 0 };

const mostlyAdditions: Mix = { read: 4, write: 1, cas: 1, append: 0, add: 14, delete: 0 };

const mostlyReads: Mix = { read: 18, write: 1, cas: 1, append: 0, add: 0, delete: 0 };

const mixes: readonly Mix[] = [
  defaultWorkload.mix,
  mostlyAdditions,
  readsAndWrites,
  { read: 8, write: 4, cas: 6, append: 2, add: 0, delete: 2 },
];

/** A compare-and-swap of the workload has a few bytes more, and all other commands have fewer. */
const mostCommandsBytes = 155;

/** The defaults are far beyond what a run reaches, so each range covers only the limits that it can reach. */
function drawLimits(random: Random, vary: Vary, workload: Workload, hasSessions: boolean): Partial<RaftOptions> {
  const usual = defaultRaftOptions;
  const appendEntriesMax = random.pick([1, 2, 8, 512]);
  const inFlightAppendsMax = random.pick([1, 4, 16]);
  // A client repeats a command that is too large until its timeout, and is not served meanwhile.
  const givesUpSoon = workload.timeoutUs === second;
  return {
    entryBytesMax: givesUpSoon
      ? vary(usual.entryBytesMax, mostCommandsBytes, mostCommandsBytes + 4)
      : usual.entryBytesMax,
    // Applications on a slow network need more than one entry for each round trip to open their sessions.
    appendEntriesMax: hasSessions && inFlightAppendsMax === 1 ? Math.max(8, appendEntriesMax) : appendEntriesMax,
    appendBytesMax: vary(usual.appendBytesMax, 1, 4_096),
    inFlightAppendsMax,
    inFlightBytesMax: vary(usual.inFlightBytesMax, 1, 4_096),
    uncommittedBytesMax: vary(usual.uncommittedBytesMax, 2 * mostCommandsBytes, 1_024),
    pendingReadsMax: vary(usual.pendingReadsMax, 1, 8),
    snapshotPartsInFlightMax: drawWithEnds(random, 1, 8),
    logBytesMax: vary(usual.logBytesMax, 1, 16_384),
    applyBytesMax: vary(usual.applyBytesMax, 1, 2_048),
    promotionLagEntriesMax: vary(usual.promotionLagEntriesMax, 1, 16),
  };
}

function drawReplica(random: Random, vary: Vary, hasSessions: boolean): Partial<ReplicaOptions> {
  const usual = defaultReplicaOptions;
  return {
    storage: { segmentBytesMax: vary(random.pick([2 * 1024, 16 * 1024, 1024 * 1024]), 256, 16 * 1024) },
    // Gateways are clients of the cluster too, so they need sessions.
    sessions: !hasSessions && random.chance(1, 8) ? { timeToLiveMs: 25_000, sessionsMax: 6 } : {},
    snapshotAfterBytes: vary(usual.snapshotAfterBytes, 1, 16_384),
    snapshotPartBytes: random.pick([64, 256, 4_096, 65_536]),
    pendingRequestsMax: vary(usual.pendingRequestsMax, 1, 16),
    ...drawQuota(random.fork("quota"), hasSessions),
    ...drawAnswerLimit(random.fork("answers")),
  };
}

/**
 * The empty state takes about 1,300 bytes, a key about 200 and an application's session about 500. So some writes fit,
 * and deletions make room again.
 */
function drawQuota(random: Random, hasSessions: boolean): Partial<ReplicaOptions> {
  return random.chance(1, 6) ? { quotaBytes: random.between(1_400, hasSessions ? 7_000 : 3_000) } : {};
}

/** A stored answer takes about 80 bytes, and a client has at most three pending commands. */
function drawAnswerLimit(random: Random): Partial<ReplicaOptions> {
  return random.chance(1, 8) ? { answerBytesMax: drawWithEnds(random, 16, 512) } : {};
}
