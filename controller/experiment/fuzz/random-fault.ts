/** Draws a random fault of a given kind: its target, severity and duration. */

import type { Random } from "../../../device/random.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { Fault, FaultKind, ScheduledFault, Target } from "../model.ts";
import { drawWithEnds } from "./ranges.ts";

/** All kinds of faults; campaigns use every one. */
export const faultKinds = [
  "cut",
  "flap",
  "one-way",
  "split",
  "isolate",
  "switch-off",
  "broker-down",
  "noise",
  "power-cut",
  "crash",
  "pause",
  "disk-stall",
  "disk-slow",
  "disk-full",
  "bit-rot",
  "wipe",
  "replace",
  "clock-drift",
  "clock-jump",
  "transfer-leadership",
  "add-member",
  "remove-member",
  "demote-member",
  "lost-flush",
] as const satisfies readonly FaultKind[];

export type FaultDraw = {
  readonly bench: Bench;
  /** The largest clock drift in parts per million. */
  readonly driftPpmMax: number;
  /** Whether leaders answer reads while they hold a lease. */
  readonly hasLeases: boolean;
};

/** Draws a fault that begins at `beginUs`. A few kinds include a later fault that undoes them. */
export function drawFault(
  random: Random,
  kind: (typeof faultKinds)[number],
  draw: FaultDraw,
  beginUs: number,
): readonly ScheduledFault[] {
  const lastsUs = random.chance(1, 2) ? drawWithEnds(random, 1_000, 800_000) : random.between(500_000, 6_000_000);
  const target = drawTarget(random, draw.bench);
  switch (kind) {
    case "cut":
    case "isolate":
    case "power-cut":
    case "crash":
    case "lost-flush":
    case "pause":
    case "disk-stall":
    case "disk-full":
    case "wipe":
    case "replace":
      return [once({ kind, target }, beginUs, lastsUs)];
    case "flap":
      return [once({ kind, target, periodUs: drawWithEnds(random, 20_000, 1_500_000) }, beginUs, lastsUs)];
    case "one-way":
      return [once({ kind, target, loses: random.pick(["incoming", "outgoing"] as const) }, beginUs, lastsUs)];
    case "split":
      return [once({ kind, groups: drawGroups(random, draw.bench) }, beginUs, lastsUs)];
    case "switch-off":
      return [once({ kind, target: named(random.pick(draw.bench.switches).name) }, beginUs, lastsUs)];
    case "broker-down": {
      const loses = (["sessions", "retained"] as const).filter((): boolean => random.chance(1, 2));
      const broker = named(random.pick(draw.bench.brokers).name);
      return [once({ kind, target: broker, loses }, beginUs, lastsUs)];
    }
    case "noise":
      return [once(drawNoise(random), beginUs, lastsUs)];
    case "disk-slow":
      return [once({ kind, target, flushUs: drawWithEnds(random, 5_000, 2_000_000) }, beginUs, lastsUs)];
    case "clock-drift": {
      const edge = random.pick([-draw.driftPpmMax, draw.driftPpmMax]);
      // Half of the time use the largest drift, as leases fail at the limit.
      const driftPpm = random.chance(1, 2) ? random.between(-draw.driftPpmMax, draw.driftPpmMax + 1) : edge;
      return [once({ kind, target, driftPpm }, beginUs, lastsUs + 3_000_000)];
    }
    case "clock-jump":
      return [once({ kind, target, byUs: drawJumpUs(random) }, beginUs, null)];
    case "bit-rot":
      // Bit rot is detected when the data are read, at the next start.
      return [once({ kind, target }, beginUs, null), once({ kind: "crash", target }, beginUs + 1, lastsUs)];
    case "transfer-leadership":
      return [once({ kind, target }, beginUs, null)];
    case "add-member":
      return [addAll(beginUs)];
    case "demote-member": {
      const demotion = once({ kind, target: drawMembers(random, draw.bench) }, beginUs, null);
      return random.chance(1, 2) ? [demotion, addAll(beginUs + lastsUs)] : [demotion];
    }
    case "remove-member": {
      const gone = drawMembers(random, draw.bench);
      // A second change in quick succession must wait for the first.
      const second = once({ kind, target: drawMembers(random, draw.bench) }, beginUs + random.between(1, 4_000), null);
      return [
        once({ kind, target: gone }, beginUs, null),
        ...(random.chance(1, 2) ? [second] : []),
        addAll(beginUs + lastsUs),
      ];
    }
    default:
      return kind satisfies never;
  }
}

/** A fault that happens once. `lastsUs` is `null` for a momentary fault. */
export function once(fault: Fault, atUs: number, lastsUs: number | null): ScheduledFault {
  return { fault, schedule: { kind: "once", atUs }, lastsUs, line: 0 };
}

/** Draws a jump of a wall clock in either direction, from a second to five weeks. */
export function drawJumpUs(random: Random): number {
  return random.pick([-1, 1]) * drawWithEnds(random, 1_000, 35 * 86_400_000) * 1_000;
}

/** Makes all boards members again. */
export function addAll(atUs: number): ScheduledFault {
  return once({ kind: "add-member", target: { kind: "all" } }, atUs, null);
}

function drawTarget(random: Random, bench: Bench): Target {
  const board = named(random.pick(bench.boards).name);
  return random.pick<Target>([
    { kind: "leader" },
    { kind: "leader" },
    { kind: "leader" },
    { kind: "follower" },
    { kind: "follower" },
    { kind: "minority" },
    { kind: "majority" },
    { kind: "all" },
    board,
    board,
  ]);
}

function drawMembers(random: Random, bench: Bench): Target {
  return random.pick<Target>([
    { kind: "leader" },
    { kind: "follower" },
    { kind: "minority" },
    named(random.pick(bench.boards).name),
  ]);
}

/** A target given by name. */
export function named(name: string): Target {
  return { kind: "named", names: [name] };
}

function drawGroups(random: Random, bench: Bench): readonly (readonly string[])[] {
  const left: string[] = [];
  const right: string[] = [];
  for (const { name } of bench.boards) (random.chance(1, 2) ? left : right).push(name);
  return [left, right].filter((group) => group.length > 0);
}

/** Each kind of noise is absent, light, or of any strength up to all messages. */
function drawNoise(random: Random): Fault {
  const ppm = (): number => random.pick([0, 0, random.between(0, 100_000), drawWithEnds(random, 60_000, 1_000_000)]);
  return {
    kind: "noise",
    lossPpm: ppm(),
    duplicationPpm: ppm(),
    delayPpm: ppm(),
    delayUsMax: drawWithEnds(random, 5_000, 5_000_000),
  };
}
