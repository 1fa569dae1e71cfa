/** How soon the cluster worked again after each fault. */

import type { Availability } from "./availability.ts";
import type { Chronicle } from "./chronicle.ts";
import { ledAgainUs } from "./cut-times.ts";

/** A fault and what followed it. */
export type Recovery = {
  /** When the fault began. */
  readonly atUs: number;
  /** When a majority had a leader: `atUs` if it kept its own, `null` if it had none until the end. */
  readonly ledAgainUs: number | null;
  /** When a client first got an answer to a request that it sent after the fault; `null` if none did. */
  readonly answeredAgainUs: number | null;
  /** How many requests the clients sent after the fault. Without any, the lack of an answer shows nothing. */
  readonly requests: number;
};

/** The recoveries of a run in chronological order. Faults that begin together share one. */
export function recoveriesOf(chronicle: Chronicle, availability: Availability): readonly Recovery[] {
  const beginsUs = new Set(chronicle.faults.map(({ fromUs }) => fromUs));
  return [...beginsUs].map((atUs) => ({
    atUs,
    ledAgainUs: ledAgainUs(atUs, chronicle),
    answeredAgainUs: availability.firstAnswerUs(atUs, true),
    requests: availability.countSince(atUs),
  }));
}
