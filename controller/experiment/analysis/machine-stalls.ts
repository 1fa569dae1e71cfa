/** Decides whether stalls of the machine explain that something did not happen in time. They never explain a wrong answer. */

import { seconds } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import type { MachineStall } from "../run-result.ts";

type StalledRun = { readonly stalls?: readonly MachineStall[] | undefined; readonly beganAtUs: number | null };
type Period = { readonly fromUs: number; toUs: number; lostUs: number };

/** After a stall, the nodes' own timeouts expire, and they elect leaders and repeat messages. */
const aftermathUs = 2_000_000;
/** Less is below the timeouts that programs use. */
const lostUsMin = 250_000;
/** The share of a wait that must be disturbed to explain it. */
const explainingShare = 1 / 4;

/** The stalls of one run in real time. */
export class MachineStalls {
  /** The time that was lost since the clients began, or in all if they did not. */
  readonly lostUs: number;
  /** The periods that stalls have disturbed, in order and without overlaps. */
  readonly #periods: readonly Period[];
  readonly #stalls: readonly MachineStall[];

  constructor({ stalls = [], beganAtUs }: StalledRun) {
    const periods: Period[] = [];
    for (const { fromUs, toUs, lostUs } of stalls) {
      if (toUs < (beganAtUs ?? 0)) continue;
      const last = periods.at(-1);
      if (last === undefined || last.toUs < fromUs) periods.push({ fromUs, toUs: toUs + aftermathUs, lostUs });
      else Object.assign(last, { toUs: toUs + aftermathUs, lostUs: last.lostUs + lostUs });
    }
    this.#stalls = stalls;
    this.#periods = periods.filter(({ lostUs }) => lostUs >= lostUsMin);
    this.lostUs = this.#periods.reduce((sum, { lostUs }) => sum + lostUs, 0);
  }

  /** What happened, for people. */
  get sentence(): string {
    return `This machine stalled or was overloaded for ${seconds(this.lostUs)}.`;
  }

  /** Whether a stall may be why this call did not succeed. */
  hinder(call: Call): boolean {
    return call.outcome !== "ok" && this.disturb(call.invokedAtUs, endOfWait(call) + 1);
  }

  /** Whether the machine stalled, however briefly, while this call was open. */
  overlap(call: Call): boolean {
    return this.#stalls.some(({ fromUs, toUs }) => fromUs <= endOfWait(call) && call.invokedAtUs <= toUs);
  }

  /** Whether a stall may be why a deadline for this time was missed. */
  disturb(fromUs: number, toUs: number): boolean {
    return this.#disturbedUs(fromUs, toUs) > 0;
  }

  /** Whether stalls may be why the nodes made no progress in this time. */
  explainWait(fromUs: number, toUs: number): boolean {
    return this.#disturbedUs(fromUs, toUs) > explainingShare * (toUs - fromUs);
  }

  /** Whether stalls have taken so much of this time that messages may still have been on their way. */
  shortenWait(fromUs: number, toUs: number): boolean {
    const takenUs = (period: Period) =>
      overlapUs(period, fromUs, toUs) * Math.min(1, period.lostUs / (period.toUs - period.fromUs));
    return this.#periods.reduce((sum, period) => sum + takenUs(period), 0) > explainingShare * (toUs - fromUs);
  }

  #disturbedUs(fromUs: number, toUs: number): number {
    return this.#periods.reduce((sum, period) => sum + overlapUs(period, fromUs, toUs), 0);
  }
}

function overlapUs(period: Period, fromUs: number, toUs: number): number {
  return Math.max(0, Math.min(toUs, period.toUs) - Math.max(fromUs, period.fromUs));
}

/** When the client got an answer, or gave up. */
export function endOfWait({ completedAtUs, gaveUpAtUs = 0 }: Call): number {
  return completedAtUs ?? gaveUpAtUs;
}
