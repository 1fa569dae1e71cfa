/** Bounds how long a handler lasts in virtual time, if its node awaits asynchronous operations such as disk writes. */

import type { NodeEvent } from "../../../sim/nodes/nodes.ts";

/** A turn has left a node with pending operations, or the last of them has completed. Each boot begins without any. */
export type AwaitChange = { readonly node: string; readonly atUs: number; readonly isAwaiting: boolean };

/** `toUs` is `Infinity` if a crash or the end of the run came first. */
type Period = { readonly fromUs: number; toUs: number };

/** The longest handler, excluding pauses. Without a limit, a node whose disk is never idle would escape many checks. */
const handlerUsMax = 1_000_000;

/** The periods of one boot in which operations were pending. */
export class Awaits {
  readonly #periods: Period[] = [];
  readonly #pauses: Period[] = [];

  /** Takes the changes and events of the boot, each in order. */
  add(change: AwaitChange | NodeEvent): void {
    if ("isAwaiting" in change) mark(this.#periods, change.atUs, change.isAwaiting);
    else if (change.kind === "pauses") mark(this.#pauses, change.atUs, true);
    else if (change.kind === "resumes") mark(this.#pauses, change.atUs, false);
  }

  /** When a handler that runs at `atUs` has certainly ended. That may be after the end of the boot. */
  handlerEndUs(atUs: number): number {
    const period = this.#lastPeriodBy(atUs);
    if (period === undefined || period.toUs <= atUs) return atUs;
    let limitUs = atUs + handlerUsMax;
    for (const { fromUs, toUs } of this.#pauses) if (fromUs >= atUs && fromUs <= limitUs) limitUs += toUs - fromUs;
    return Math.min(period.toUs, limitUs);
  }

  /** Whether operations were pending from `atUs`, or earlier, until the end of the boot. */
  isUnfinishedSince(atUs: number): boolean {
    return this.#lastPeriodBy(atUs)?.toUs === Infinity;
  }

  #lastPeriodBy(atUs: number): Period | undefined {
    let [low, high] = [0, this.#periods.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#periods[middle]?.fromUs ?? Infinity) <= atUs) low = middle + 1;
      else high = middle;
    }
    return this.#periods[low - 1];
  }
}

function mark(periods: Period[], atUs: number, begins: boolean): void {
  const last = periods.at(-1);
  if (begins) periods.push({ fromUs: atUs, toUs: Infinity });
  else if (last !== undefined) last.toUs = atUs;
}
