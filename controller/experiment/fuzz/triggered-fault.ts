/** Draws faults that begin when a board does something (`controller/experiment/triggers.ts`). */

import type { Random } from "../../../device/random.ts";
import { type ScheduledFault, type Trigger, triggers } from "../model.ts";
import { drawFault, type FaultDraw, faultKinds } from "./random-fault.ts";
import { drawWithEnds } from "./ranges.ts";

/** Elections are the most delicate steps, so they are listed again. */
const weightedTriggers: readonly Trigger[] = [...triggers, "wins an election", "wins an election", "votes"];

/** Draws a random trigger and the fault that it begins, for a few times from `firstUs` on. */
export function drawTriggeredFault(
  random: Random,
  draw: FaultDraw,
  firstUs: number,
  among = weightedTriggers,
): readonly ScheduledFault[] {
  const kind = random.chance(2, 3)
    ? random.pick(["crash", "power-cut", "crash", "power-cut", "isolate", "pause", "disk-stall"] as const)
    : random.pick(faultKinds);
  const [first, ...later] = drawFault(random, kind, draw, firstUs);
  if (first === undefined) return [];
  const lastsUs = first.lastsUs === null ? null : drawWithEnds(random, 200, 2_000_000);
  const hitsThatBoard = kind !== "switch-off" && kind !== "broker-down" && random.chance(3, 4);
  return [whenBoard(random, random.pick(among), { ...first, lastsUs }, firstUs, hitsThatBoard), ...later];
}

/** Draws faults for the first election and the first entry, while the cluster's identity can still change. */
export function drawBootstrapFaults(random: Random, draw: FaultDraw): readonly ScheduledFault[] {
  const steps: readonly Trigger[] = ["wins an election", "wins an election", "acknowledges entries", "commits"];
  return Array.from({ length: random.between(0, 4) }, () => drawTriggeredFault(random, draw, 0, steps)).flat();
}

/** Lets `on` begin the fault, at once or a little later, for a few times from `firstUs` on. */
export function whenBoard(
  random: Random,
  on: Trigger,
  fault: ScheduledFault,
  firstUs: number,
  hitsThatBoard: boolean,
): ScheduledFault {
  const afterUs = random.chance(1, 2) ? random.between(0, 1_000) : drawWithEnds(random, 1_000, 100_000);
  const times = { firstUs, untilUs: firstUs + 8_000_000, timesMax: random.between(1, 7) };
  return { ...fault, schedule: { kind: "triggered", on, afterUs, hitsThatBoard, ...times } };
}
