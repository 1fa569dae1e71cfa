/**
 * Dates what real hardware did by the records of boards and cutters. The controller observes a return only when the board has
 * connected again, but that time is the software's.
 */

import type { Bench } from "../../../hardware/bench.ts";
import type { RunEvent, StepEvent, WaitedEvent } from "../run-result.ts";
import { cableAt } from "./cable-at.ts";

/** The return of a cable's link, of a board that was switched on, or of a process that was started. */
export type Return = {
  readonly kind: "link" | "boot" | "process";
  /** The cable or the board. */
  readonly name: string;
  readonly commandedUs: number;
  readonly confirmedUs: number;
  /** When the controller observed it; `null` until then. */
  seenUs: number | null;
};

/** A wait of the schedule: its two events as the controller observed them, and the parts for which it waited. */
export type ObservedWait = {
  readonly step: StepEvent;
  readonly waited: WaitedEvent;
  readonly returns: readonly Return[];
};

/** A record with a less certain time is no evidence. */
const uncertaintyUsMax = 1_000_000;

/**
 * Returns the events of the waits with their corrected times, by the observed events.
 *
 * @param records the events of boards and cutters, in the order of time
 */
export function dateWaits(
  waits: readonly ObservedWait[],
  records: readonly RunEvent[],
  bench: Bench,
): ReadonlyMap<RunEvent, RunEvent> {
  const hardware = records.filter((event) => isOfHardware(event, bench));
  const dated = new Map<RunEvent, RunEvent>();
  for (const [at, { step, waited, returns }] of waits.entries()) {
    const { commandedUs, confirmedUs, targets } = waited;
    const nextUs = waits[at + 1]?.waited.commandedUs ?? Number.POSITIVE_INFINITY;
    const backUs = returns.map((each) => recordedBackUs(each, hardware, bench) ?? each.seenUs ?? each.confirmedUs);
    const lostUs = step.step === "begin" ? linksLostUs(targets, commandedUs, nextUs, hardware, bench) : null;
    const readyUs = Math.max(commandedUs, ...(backUs.length > 0 ? backUs : [lostUs ?? confirmedUs]));
    dated.set(waited, { ...waited, atUs: readyUs });
    if (step.step === "end" || backUs.length === 0) dated.set(step, { ...step, atUs: readyUs });
  }
  return dated;
}

/** The latest time at which a part can have returned, by the records; `null` if they do not show its return. */
export function recordedBackUs(back: Return, records: readonly RunEvent[], bench: Bench): number | null {
  const { kind, name, commandedUs } = back;
  const seenUs = back.seenUs ?? Number.POSITIVE_INFINITY;
  const during = records.filter((event) => isWithin(event, commandedUs, seenUs));
  const latestUs = (...events: readonly (RunEvent | undefined)[]): number =>
    Math.min(seenUs, Math.max(...events.flatMap((event) => (event ? [event.atUs + uncertaintyOf(event)] : []))));
  if (kind === "link") {
    const change =
      during.findLast((event) => isCarrierOf(name, event, bench)) ??
      during.findLast((event) => event.kind === "link" && event.cable === name);
    return change !== undefined && isUp(change) ? latestUs(change) : null;
  }
  const own = during.filter((event) => "board" in event && event.board === name);
  const started = own.find(isStart);
  // A board may start its process before its link has negotiated.
  return started === undefined ? null : latestUs(started, own.findLast(isUp));
}

/** When the last of these cables lost its carrier; `null` unless all targets are cables whose boards recorded that. */
function linksLostUs(
  targets: readonly string[],
  fromUs: number,
  untilUs: number,
  records: readonly RunEvent[],
  bench: Bench,
): number | null {
  const losses = records.filter((event) => isWithin(event, fromUs, untilUs) && !isUp(event));
  const timesUs = targets.flatMap((cable) => losses.find((event) => isCarrierOf(cable, event, bench))?.atUs ?? []);
  return timesUs.length > 0 && timesUs.length === targets.length ? Math.min(untilUs, Math.max(...timesUs)) : null;
}

function isWithin(event: RunEvent, fromUs: number, untilUs: number): boolean {
  const offUs = uncertaintyOf(event);
  return offUs <= uncertaintyUsMax && event.atUs + offUs >= fromUs && event.atUs - offUs <= untilUs;
}

function uncertaintyOf(event: RunEvent): number {
  return ("uncertaintyUs" in event ? event.uncertaintyUs : undefined) ?? 0;
}

function isOfHardware(event: RunEvent, bench: Bench): boolean {
  if (event.kind === "happening" && event.happening.kind === "carrier")
    return cableAt(bench, event.board, event.happening.interface) !== null;
  return event.kind === "link" || event.kind === "happening" || isStart(event);
}

function isStart(event: RunEvent): boolean {
  if (event.kind === "board") return event.event.type === "opened";
  return event.kind === "happening" && event.happening.kind === "process" && event.happening.state === "started";
}

function isUp(event: RunEvent): boolean {
  if (event.kind === "link") return event.up;
  return event.kind === "happening" && event.happening.kind === "carrier" && event.happening.up;
}

/** Whether a board reports the carrier of this cable. */
function isCarrierOf(cable: string, event: RunEvent, bench: Bench): boolean {
  if (event.kind !== "happening" || event.happening.kind !== "carrier") return false;
  return cableAt(bench, event.board, event.happening.interface)?.name === cable;
}
