/** Separates the hardware's time from Raft's. */

import type { WaitedEvent } from "../run-result.ts";
import type { Availability } from "./availability.ts";
import type { Chronicle } from "./chronicle.ts";
import { ledAgainUs } from "./cut-times.ts";

/** A step for which the schedule waited, and what the cluster did afterwards. */
export type HardwareTimes = {
  readonly step: WaitedEvent["step"];
  readonly fault: WaitedEvent["fault"]["kind"];
  readonly targets: readonly string[];
  readonly commandedUs: number;
  /** When the devices had confirmed all commands. */
  readonly confirmedUs: number;
  /** When the step had taken effect. The time before this is the hardware's, the time after it Raft's. */
  readonly readyUs: number;
  /** When a majority had a leader: `readyUs` if it had one then, `null` if it had none before the next of these steps. */
  readonly ledUs: number | null;
  /** When a client got an answer; `null` if none did before the next of these steps. */
  readonly answeredUs: number | null;
};

/** The times of all waits of a run. */
export function hardwareTimes(chronicle: Chronicle, availability: Availability): readonly HardwareTimes[] {
  const { waits, endUs } = chronicle;
  return waits.map(({ step, fault, targets, commandedUs, confirmedUs, atUs: readyUs }, at) => {
    const untilUs = Math.max(readyUs, waits[at + 1]?.commandedUs ?? endUs);
    const inTime = (atUs: number | null): number | null => (atUs !== null && atUs <= untilUs ? atUs : null);
    return {
      step,
      fault: fault.kind,
      targets,
      commandedUs,
      confirmedUs,
      readyUs,
      ledUs: inTime(ledAgainUs(readyUs, chronicle)),
      answeredUs: inTime(availability.firstAnswerUs(readyUs, step === "begin")),
    };
  });
}

/**
 * The hardware's time within a deadline that begins at `fromUs`: the waits during which no majority could work. The deadline
 * is longer by that time. With a majority, Raft must keep its promises while the rest is still on its way.
 */
export function excusedUs(fromUs: number, withinUs: number, { waits, lanes }: Chronicle): number {
  let sumUs = 0;
  for (const { commandedUs, atUs } of waits) {
    if (atUs <= fromUs || commandedUs >= fromUs + withinUs + sumUs) continue;
    const sinceUs = Math.max(fromUs, commandedUs);
    const away = [...lanes.values()].filter((spans) => {
      const span = spans.find(({ toUs }) => toUs > sinceUs);
      return span !== undefined && (span.isCutOff || span.state === "down" || span.state === "paused");
    });
    if (away.length * 2 >= lanes.size) sumUs += atUs - sinceUs;
  }
  return sumUs;
}
