/**
 * Random experiments: each seed determines a bench, a workload, settings and faults. As in swarm testing (Groce et
 * al., 2012), a seed uses only a few kinds of faults, since constant faults of all kinds would hide bugs that need
 * quiet periods.
 */

import { readFileSync } from "node:fs";
import { hangTimeoutUs } from "../../../device/raft/options.ts";
import { createRandom, type Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { parseBench } from "../../../hardware/bench.ts";
import type { Replication } from "../../../hardware/model.ts";
import type { BadDisk } from "../../../sim/checks/bad-disk/bad-disk.ts";
import type { Differences } from "../../../sim/cluster/differences.ts";
import type { Workload } from "../../../sim/cluster/workload.ts";
import { type ListedService, simServices } from "../../../sim/services/services.ts";
import type { Experiment, ScheduledFault } from "../model.ts";
import { isRoleName } from "../services/services.ts";
import { drawBadDisk, drawSlowLinks } from "./bad-hardware.ts";
import { drawWrongClocks } from "./clocks.ts";
import { drawDifferences } from "./differences.ts";
import { drawFault, type FaultDraw, faultKinds } from "./random-fault.ts";
import { dataSequences } from "./sequences/data.ts";
import { drawLeaderFaults } from "./sequences/leader.ts";
import { expiryWaitsForDisks, leaderDiskHangs, wipedWhileJoining } from "./sequences/replica.ts";
import {
  drawElectionSequence,
  drawSequence,
  drawSessionSequence,
  drawSnapshotSequence,
  type Sequence,
} from "./sequences/sequence.ts";
import { drawSettings, type Focus, type Settings } from "./settings.ts";
import { withSlowMember } from "./slow-member.ts";
import { drawBootstrapFaults, drawTriggeredFault } from "./triggered-fault.ts";

/** Everything that a seed determines. */
export type Scenario = Omit<Settings, "workload" | "written"> & {
  readonly seed: number;
  readonly bench: Bench;
  readonly experiment: Experiment;
  readonly differences: Differences;
  /** The service whose clients use the boards' gateways; `null` in most scenarios. */
  readonly service: DrawnService | null;
  /** Whether the first leader draws the cluster's identity, among the faults. */
  readonly drawsIdentity: boolean;
  readonly badDisk: BadDisk | null;
  /** The machines with a slow link. */
  readonly slowLinks: readonly string[] | null;
  /** Whether a scenario of `sim/operations` follows. Never with slow links, which have their own ending. */
  readonly hasOperator: boolean;
};

type DrawnService = Pick<ListedService, "name"> & ReturnType<ListedService["draw"]>;

/** Draws the scenario of a seed. It is the same on every machine, and for both kinds of replication. */
export function drawScenario(seed: number, replication: Replication = "push"): Scenario {
  const random = createRandom(`scenario ${seed}`);
  const bench = drawBench(random.fork("bench"));
  const subject = drawSubject(random.fork("focus"));
  const focus = typeof subject === "object" ? "service" : (subject ?? null);
  const settings = drawSettings(random.fork("settings"), bench, focus);
  const endsUnderLoad = focus === null && random.fork("load").chance(1, 3);
  const { workload, written, ...conditions } = endsUnderLoad ? withSlowMember(random.fork("slow"), settings) : settings;
  const { quotaBytes, ...withoutQuota } = conditions.replica;
  const service = typeof subject === "object" ? drawService(random, subject, quotaBytes !== undefined) : null;
  const durationUs = drawDurationUs(random.fork("duration"), workload, conditions.raft, service !== null);
  const draw: FaultDraw = { bench, driftPpmMax: written.clockDriftPpmMax, hasLeases: written.leaseReads };
  // A service with its own election hardly works among all other faults, since each change of its leader takes seconds.
  const isCalm = service?.leader !== undefined && random.fork("calm").chance(1, 2);
  const drawsIdentity = random.fork("identity").chance(1, 4);
  const common = [
    ...(drawsIdentity ? drawBootstrapFaults(random.fork("founding"), draw) : []),
    ...drawFaults(random.fork("faults"), draw, durationUs, focus),
    ...drawTriggeredFaults(random.fork("triggers"), draw, durationUs),
    ...drawRejoining(random.fork("rejoining"), draw, durationUs),
    ...drawHang(random.fork("hang"), durationUs, hangTimeoutUs(conditions.raft)),
  ];
  const faults = [
    ...(isCalm ? [] : common),
    ...(service === null ? [] : drawSessionFaults(random.fork("sessions"), draw, durationUs, service)),
    ...(service === null ? [] : drawWrongClocks(random.fork("clocks"), bench, durationUs)),
  ];
  const isPaper = service === null && !endsUnderLoad && !written.leaseReads && random.fork("paper").chance(1, 8);
  const experiment: Experiment = {
    name: `seed-${seed}`,
    description: "Drawn at random.",
    bench: null,
    durationUs,
    seed,
    workload: service?.runsWorkload === true ? { ...workload, ...service.workload } : workload,
    // Stored runs are recognized by their files, which name only pull.
    raft: { ...written, ...(replication === "pull" && { replication }), ...(isPaper && { paper: true }) },
    faults: inOrder(faults.filter((fault) => firstStartUs(fault) < durationUs)),
    expect: [],
  };
  const replica: Settings["replica"] = service?.needsRoom === true ? withoutQuota : conditions.replica;
  const differences = drawDifferences(random.fork("differences"), bench, replica.quotaBytes);
  const isPlain = !endsUnderLoad && !isPaper;
  const hardware = {
    drawsIdentity,
    badDisk: isPlain ? drawBadDisk(random.fork("card"), service) : null,
    slowLinks: isPlain ? drawSlowLinks(random.fork("links"), bench, conditions.network) : null,
  };
  const hasOperator = hardware.slowLinks === null && service === null && random.fork("owner").chance(1, 2);
  return { seed, bench, experiment, ...conditions, replica, differences, service, ...hardware, hasOperator };
}

/** Later services take only seeds without a subject, so a new service changes no seed that has one. */
function drawSubject(random: Random): ListedService | "snapshots" | "elections" | undefined {
  const [first, ...later] = simServices;
  const subjects = [first, "snapshots", "elections", ...later] as const;
  return subjects.find((subject) => random.chance(1, subject === first ? 8 : 6));
}

function drawService(random: Random, { name, draw }: ListedService, hasQuota: boolean): DrawnService {
  return { name, ...draw(random.fork(name), hasQuota) };
}

const second = 1_000_000;

/** Runs with more messages in a second are shorter, so that all seeds cost about the same. */
function drawDurationUs(random: Random, workload: Workload, raft: Settings["raft"], hasSessions: boolean): number {
  // Applications of a service cause many times the messages of other clients.
  const seconds = random.between(8, hasSessions ? 21 : 31);
  const roundsPerSecond = workload.operationsPerSecond + second / raft.heartbeatUs;
  const usualRoundsPerSecond = 40;
  return Math.max(6, Math.min(seconds, Math.floor((seconds * usualRoundsPerSecond) / roundsPerSecond))) * second;
}

function drawBench(random: Random): Bench {
  // Only behind a trunk does a minority still receive requests, so that its log grows.
  const often = ["five-boards", "five-boards", "two-switches", "two-switches", "two-switches"];
  return campaignBench(random.pick([...often, "three-boards", "inbox-per-board", "inbox-per-board"]));
}

function drawFaults(random: Random, draw: FaultDraw, durationUs: number, focus: Focus): readonly ScheduledFault[] {
  if (focus === "snapshots") return drawSequences(random, draw, durationUs, drawSnapshotSequence);
  if (focus === "elections") return drawSequences(random, draw, durationUs, drawElectionSequence);
  const mix = random.pick(["independent", "sequences", "both"] as const);
  return [
    ...(mix === "sequences" ? [] : drawIndependentFaults(random, draw, durationUs)),
    ...(mix === "independent" ? [] : drawSequences(random, draw, durationUs, drawSequence)),
  ];
}

/** Draws faults that matter to sessions, in addition to the others. */
function drawSessionFaults(
  random: Random,
  draw: FaultDraw,
  durationUs: number,
  { timeoutUs, leader, follower }: DrawnService,
): readonly ScheduledFault[] {
  if (leader !== undefined && isRoleName(leader)) {
    const sequences = follower !== undefined && isRoleName(follower) ? dataSequences({ kind: follower }) : undefined;
    return drawLeaderFaults(random, { bench: draw.bench, target: { kind: leader }, timeoutUs }, durationUs, sequences);
  }
  const faults: ScheduledFault[] = [];
  for (let beginUs = random.between(second, 3 * second); beginUs < durationUs - 3 * second; beginUs += 6 * second) {
    const sequence = random.fork(`expiry ${beginUs}`).chance(1, 4) ? expiryWaitsForDisks : drawSessionSequence;
    faults.push(...sequence(random.fork(`story ${beginUs}`), draw, beginUs, timeoutUs));
  }
  return faults;
}

function drawRejoining(random: Random, draw: FaultDraw, durationUs: number): readonly ScheduledFault[] {
  return random.chance(1, 16) ? wipedWhileJoining(random, draw, random.between(second, durationUs - 3 * second)) : [];
}

/** Other faults are too short for a disk to count as hanging. */
function drawHang(random: Random, durationUs: number, hangUs: number): readonly ScheduledFault[] {
  const latestUs = durationUs - hangUs - second;
  if (latestUs <= second || random.chance(3, 4)) return [];
  return [leaderDiskHangs(random, random.between(second, latestUs), hangUs)];
}

/** Sorts faults by their time, and numbers them from 1. */
function inOrder(faults: readonly ScheduledFault[]): readonly ScheduledFault[] {
  return faults
    .toSorted((one, other) => firstStartUs(one) - firstStartUs(other))
    .map((fault, place) => ({ ...fault, line: place + 1 }));
}

function drawIndependentFaults(random: Random, draw: FaultDraw, durationUs: number): readonly ScheduledFault[] {
  const kinds = faultKinds.filter(() => random.chance(1, 4));
  if (kinds.length === 0) kinds.push(random.pick(faultKinds));
  const count = random.between(1, 5) * random.between(1, 5);
  // Overlapping faults find bugs that single ones do not.
  const isClustered = random.chance(1, 2);
  const centers = [1, 2, 3].map(() => random.between(second / 2, durationUs - 3 * second));
  const faults: ScheduledFault[] = [];
  for (let number = 0; number < count; number += 1) {
    const beginUs = isClustered
      ? random.pick(centers) + random.between(0, 2 * second)
      : random.between(second / 2, durationUs - second);
    faults.push(...drawFault(random.fork(`fault ${number}`), random.pick(kinds), draw, beginUs));
  }
  return faults;
}

function drawTriggeredFaults(random: Random, draw: FaultDraw, durationUs: number): readonly ScheduledFault[] {
  if (random.chance(1, 2)) return [];
  return Array.from({ length: random.between(1, 5) }, () =>
    drawTriggeredFault(random, draw, random.between(0, durationUs - 3 * second)),
  ).flat();
}

/** Draws one sequence after another, with little time to recover in between. */
function drawSequences(
  random: Random,
  draw: FaultDraw,
  durationUs: number,
  sequence: Sequence,
): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  let beginUs = random.between(second, 3 * second);
  while (beginUs < durationUs - 3 * second) {
    faults.push(...sequence(random.fork(`story ${beginUs}`), draw, beginUs));
    beginUs += random.between(2 * second, 6 * second);
  }
  return faults;
}

/** The first time at which a fault begins. */
export function firstStartUs({ schedule }: ScheduledFault): number {
  return schedule.kind === "once" ? schedule.atUs : schedule.firstUs;
}

const benches = new Map<string, Bench>();

/** A built-in bench, which is read on the first call. */
function campaignBench(name: string): Bench {
  const file = new URL(`../../../hardware/benches/${name}.yaml`, import.meta.url);
  const bench = benches.get(name) ?? parseBench(readFileSync(file, "utf8"), `${name}.yaml`);
  benches.set(name, bench);
  return bench;
}
