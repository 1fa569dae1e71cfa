/**
 * Random experiments: each seed determines a bench, a workload, settings and faults. As in swarm testing (Groce et
 * al., 2012), a seed uses only a few kinds of faults, since constant faults of all kinds would hide bugs that need
 * quiet periods.
 */

import type { RaftOptions } from "../../device/raft/index.ts";
import { createRandom, type Random } from "../../device/random.ts";
import { defaultReplicaOptions, type ReplicaOptions } from "../../device/replica/options.ts";
import type { Bench } from "../../hardware/bench.ts";
import type { CoordinationSettings } from "../../sim/coordination/coordination.ts";
import { recipeNames } from "../../sim/coordination/recipes.ts";
import { type DiskTiming, goodDiskTiming } from "../../sim/disk.ts";
import type { NetworkOptions } from "../../sim/network-types.ts";
import { defaultWorkload, type Mix, type Workload } from "../../sim/workload.ts";
import type { Experiment, ScheduledFault } from "../experiment/model.ts";
import { drawFault, type FaultDraw, faultKinds } from "./random-fault.ts";
import { drawSessionStory, drawSnapshotStory, drawStory, type Story } from "./story.ts";

/** Everything that a seed determines. */
export type Scenario = {
  readonly seed: number;
  readonly bench: Bench;
  readonly experiment: Experiment;
  readonly network: Partial<NetworkOptions>;
  readonly disk: DiskTiming;
  readonly replica: Partial<ReplicaOptions>;
  readonly raft: Partial<RaftOptions>;
  readonly pendingPerClientMax: number;
  /** The applications of the coordination service; `null` in most scenarios. */
  readonly coordination: CoordinationSettings | null;
};

/** The benches that scenarios use. */
export type Benches = {
  readonly fiveBoards: Bench;
  readonly threeBoards: Bench;
  readonly twoSwitches: Bench;
  readonly inboxPerBoard: Bench;
};

/** Draws the scenario of a seed. The result is the same on every machine. */
export function drawScenario(seed: number, benches: Benches): Scenario {
  const random = createRandom(`scenario ${seed}`);
  const bench = drawBench(random.fork("bench"), benches);
  const settings = random.fork("settings");
  const lease = settings.chance(1, 4);
  // Without leases, safety does not depend on clocks, so they may drift more.
  const clockDriftMaxPpm = lease ? 250_000 : 450_000;
  const coordination = drawCoordination(random.fork("coordination"));
  // Applications of the coordination service cause many times the messages of other clients.
  const durationUs = settings.between(8, coordination === null ? 31 : 21) * second;
  const draw: FaultDraw = { bench, driftPpmMax: clockDriftMaxPpm, hasLeases: lease };
  const scenario: Scenario = {
    seed,
    bench,
    experiment: {
      name: `seed-${seed}`,
      description: "Drawn at random.",
      bench: null,
      durationUs,
      seed,
      workload: drawWorkload(random.fork("workload"), lease),
      raft: {
        leaseReads: lease,
        clockDriftPpmMax: clockDriftMaxPpm,
        snapshotAfterEntries: settings.pick(
          coordination === null ? [8, 25, 60, 200, 10_000] : [25, 60, 200, 1_000, 10_000],
        ),
        trailingEntries: settings.pick([1, 5, 20, 100]),
      },
      faults: inOrder([
        ...drawFaults(random.fork("faults"), draw, durationUs),
        ...(coordination === null ? [] : drawSessionFaults(random.fork("sessions"), draw, durationUs, coordination)),
      ]),
      expect: [],
    },
    network: {
      persistentSessions: settings.chance(1, 4),
      staleReplay: settings.chance(1, 4),
      ...(settings.chance(1, 6) ? { hopUsMin: 1_000, hopUsMax: 25_000 } : {}),
    },
    disk: settings.chance(1, 4) ? slowCard : goodDiskTiming,
    // Gateways are clients of the cluster too, so they need sessions.
    replica: { ...drawReplica(settings), ...(coordination === null ? {} : { sessions: {} }) },
    raft: drawRaft(settings, coordination !== null),
    pendingPerClientMax: settings.pick([1, 1, 3]),
    coordination,
  };
  const focus = random.fork("focus");
  return coordination === null && focus.chance(1, 10) ? focusOnSnapshots(scenario, focus, draw) : scenario;
}

/** Bugs of snapshot transfers need short logs, small parts and certain faults, which independent choices seldom combine. */
function focusOnSnapshots(scenario: Scenario, random: Random, draw: FaultDraw): Scenario {
  const { experiment, replica } = scenario;
  const { durationUs, raft } = experiment;
  const faults = drawStories(random, draw, durationUs, drawSnapshotStory);
  return {
    ...scenario,
    experiment: {
      ...experiment,
      raft: { ...raft, snapshotAfterEntries: random.pick([3, 8]), trailingEntries: 1 },
      faults: inOrder(faults.filter((fault) => firstStartUs(fault) < durationUs)),
    },
    replica: { ...replica, snapshotPartBytes: 64 },
  };
}

const second = 1_000_000;

/** An SD card on a bad day. Its worst delays are separate faults. */
const slowCard: DiskTiming = { flushUs: [1_000, 40_000], changeUs: [2_000, 80_000], readUs: [200, 2_000] };

function drawBench(random: Random, benches: Benches): Bench {
  const { fiveBoards, threeBoards, twoSwitches, inboxPerBoard } = benches;
  // Only behind a trunk does a minority still receive requests, so that its log grows.
  const often = [fiveBoards, fiveBoards, twoSwitches, twoSwitches, twoSwitches];
  return random.pick([...often, threeBoards, inboxPerBoard, inboxPerBoard]);
}

function drawWorkload(random: Random, lease: boolean): Workload {
  const clients = random.between(2, 8);
  const keys = random.between(1, 4);
  // While clients only read, a board that was cut off keeps the latest log, and may replace a leader that holds a
  // lease.
  const mix = lease && random.chance(1, 2) ? mostlyReads : random.pick(mixes);
  const timeoutUs = random.pick([1, 2, 5]) * second;
  return {
    ...defaultWorkload,
    clients,
    keys,
    mix,
    readMode: lease ? "lease" : "linearizable",
    // Deciding which of many additions of unknown outcome took effect is a subset-sum problem, so keep their number
    // low.
    timeoutUs: mix === mostlyAdditions ? 5 * second : timeoutUs,
    retryAfterUs: random.pick([100_000, 300_000, 500_000]),
  };
}

const mostlyAdditions: Mix = { read: 4, write: 1, cas: 1, append: 0, add: 14, delete: 0 };

const mostlyReads: Mix = { read: 18, write: 1, cas: 1, append: 0, add: 0, delete: 0 };

const mixes: readonly Mix[] = [
  { read: 10, write: 4, cas: 2, append: 1, add: 3, delete: 0 },
  mostlyAdditions,
  { read: 10, write: 10, cas: 0, append: 0, add: 0, delete: 0 },
  { read: 8, write: 4, cas: 6, append: 2, add: 0, delete: 2 },
];

/** In a tenth of the scenarios, applications use the coordination service beside the other clients. */
function drawCoordination(random: Random): CoordinationSettings | null {
  if (!random.chance(1, 10)) return null;
  // Two applications of a kind compete with each other.
  const kinds = [random.pick(recipeNames), random.pick(recipeNames)];
  return { recipes: [...kinds, ...kinds, random.pick(recipeNames)], timeoutMs: random.pick([1_500, 3_000]) };
}

function drawReplica(random: Random): Partial<ReplicaOptions> {
  return {
    storage: { segmentBytesMax: random.pick([2 * 1024, 16 * 1024, 1024 * 1024]) },
    sessions: random.chance(1, 8) ? { timeToLiveMs: 25_000, sessionsMax: 6 } : {},
    snapshotAfterBytes: defaultReplicaOptions.snapshotAfterBytes,
    snapshotPartBytes: random.pick([64, 256, 4_096, 65_536]),
  };
}

function drawRaft(random: Random, hasSessions: boolean): Partial<RaftOptions> {
  const appendEntriesMax = random.pick([1, 2, 8, 512]);
  const inFlightAppendsMax = random.pick([1, 4, 16]);
  return {
    // With one entry for each round trip, applications on a slow network give up each connection before its session is
    // open, and their next attempts keep the log full.
    appendEntriesMax: hasSessions && inFlightAppendsMax === 1 ? Math.max(8, appendEntriesMax) : appendEntriesMax,
    inFlightAppendsMax,
    snapshotPartsInFlightMax: random.pick([1, 2, 4]),
  };
}

function drawFaults(random: Random, draw: FaultDraw, durationUs: number): readonly ScheduledFault[] {
  const plot = random.pick(["independent", "stories", "both"] as const);
  const faults = [
    ...(plot === "stories" ? [] : drawIndependentFaults(random, draw, durationUs)),
    ...(plot === "independent" ? [] : drawStories(random, draw, durationUs, drawStory)),
  ];
  return faults.filter((fault) => firstStartUs(fault) < durationUs);
}

/** Draws faults that matter to sessions, in addition to the others. */
function drawSessionFaults(
  random: Random,
  draw: FaultDraw,
  durationUs: number,
  { timeoutMs }: CoordinationSettings,
): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  for (let beginUs = random.between(second, 3 * second); beginUs < durationUs - 3 * second; beginUs += 6 * second) {
    faults.push(...drawSessionStory(random.fork(`story ${beginUs}`), draw, beginUs, 1_000 * timeoutMs));
  }
  return faults;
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

/** Draws one story after another, with little time to recover in between. */
function drawStories(random: Random, draw: FaultDraw, durationUs: number, story: Story): readonly ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  let beginUs = random.between(second, 3 * second);
  while (beginUs < durationUs - 3 * second) {
    faults.push(...story(random.fork(`story ${beginUs}`), draw, beginUs));
    beginUs += random.between(2 * second, 6 * second);
  }
  return faults;
}

/** The first time at which a fault begins. */
export function firstStartUs({ schedule }: ScheduledFault): number {
  return schedule.kind === "once" ? schedule.atUs : schedule.firstUs;
}
