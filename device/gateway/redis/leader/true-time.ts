/**
 * Bounds the true time by the boards' trusted clocks, so that `clock.ts` can count downtime without relying on any single
 * clock. The cache's leader asks the other boards for their time every second. Each answer was read between the question and
 * its arrival, which gives an interval for that clock. The lower bound is the latest time that a majority of clocks has
 * reached, and the upper bound is the earliest time that a majority has not passed.
 *
 * If a majority of the clocks is right, the true time is within the bounds: a minority of wrong clocks can widen them, but
 * not move them away from it. Without recent readings of a majority of trusted clocks, there are no bounds.
 *
 * For example, pi-1 and pi-2 report 12:00, and pi-3 wrongly reports 15:00. Both bounds are then 12:00, give or take a round
 * trip. If the clock of pi-2 is not trusted, the bounds widen to 12:00 and 15:00. If only pi-3 has a trusted clock, `bounds`
 * returns `null`.
 */

import { isCount, objectOr } from "../../../json.ts";
import type { AddressedMessage, GatewayHost, GatewayMessage } from "../../gateway.ts";
import { type Bounds, wallToleranceMs } from "./clock.ts";

const askEveryUs = 1_000_000;

/** After a start, a board may not be connected yet. It is asked more often, and awaited for this long. */
const firstAnswers = { askEveryUs: 100_000, patienceUs: 1_000_000 };

/** Within this time, a quartz deviates by about a millisecond. */
const readingLifeUs = 10_000_000;

/** A board's clock showed `ms` between two monotonic times of this board; `null` if that clock is not trusted. */
type Reading = { readonly ms: number | null; readonly askedUs: number; readonly answeredUs: number };

const noBody = new Uint8Array(0);

/** Answers another board's question for the time. Returns `null` for any other message. */
export function answerTime(host: GatewayHost, from: string, { header }: GatewayMessage): AddressedMessage | null {
  const { askTime: askedUs } = objectOr(header);
  if (!isCount(askedUs)) return null;
  return { to: from, header: { time: host.trustedMs?.() ?? null, question: header }, body: noBody };
}

/** The questions of a board that leads, or is about to. */
export class TrueTime {
  readonly #host: GatewayHost;
  readonly #readings = new Map<string, Reading>();
  /** The first question, or the last jump of this board's wall clock. Earlier questions do not count. */
  #sinceUs: number;
  #wallAheadMs: number;
  #askAtUs: number;
  #isPending = true;
  /** The bounds at the monotonic time 0, by the current readings. */
  #origin: Bounds | null = null;

  constructor(host: GatewayHost, nowUs: number) {
    this.#host = host;
    this.#sinceUs = nowUs;
    this.#wallAheadMs = host.wallMs() - nowUs / 1_000;
    this.#askAtUs = nowUs;
  }

  get nextWakeUs(): number {
    return this.#askAtUs;
  }

  /** Whether the first answers may still come, and give the bounds or narrow them. */
  get isPending(): boolean {
    return this.#isPending;
  }

  /** Appends the questions that are due. Call it before `bounds`. */
  ask(boards: readonly { readonly board: string }[], nowUs: number, messages: AddressedMessage[]): void {
    const host = this.#host;
    const wallAheadMs = host.wallMs() - nowUs / 1_000;
    // The machine may have slept, which the monotonic clock does not count.
    if (Math.abs(wallAheadMs - this.#wallAheadMs) > wallToleranceMs) {
      this.#readings.clear();
      this.#sinceUs = nowUs;
      this.#wallAheadMs = wallAheadMs;
    } else if (nowUs < this.#askAtUs) return;
    this.#readings.set(host.board, { ms: host.trustedMs?.() ?? null, askedUs: nowUs, answeredUs: nowUs });
    const header = { askTime: nowUs, asker: host.name };
    for (const { board } of boards) if (board !== host.board) messages.push({ to: board, header, body: noBody });
    this.#combine(nowUs);
    this.#askAtUs = nowUs + (this.#isPending ? firstAnswers.askEveryUs : askEveryUs);
  }

  message(from: string, { header }: GatewayMessage, nowUs: number): void {
    const { time, question } = objectOr(header);
    const { askTime: askedUs, asker } = objectOr(question);
    if (asker !== this.#host.name || !isCount(askedUs) || askedUs < this.#sinceUs) return;
    this.#readings.set(from, { ms: isCount(time) ? time : null, askedUs, answeredUs: nowUs });
    this.#combine(nowUs);
  }

  /** The time that a majority of clocks has reached, and that a majority has not passed; `null` if too few are trusted. */
  bounds(nowUs: number): Bounds | null {
    if (this.#origin === null || this.#isPending) return null;
    const { earliestMs, latestMs } = this.#origin;
    return { earliestMs: Math.floor(earliestMs + nowUs / 1_000), latestMs: Math.ceil(latestMs + nowUs / 1_000) };
  }

  #combine(nowUs: number): void {
    const { voters } = this.#host.cluster();
    const [earliest, latest]: [number[], number[]] = [[], []];
    for (const { ms, askedUs, answeredUs } of this.#readings.values()) {
      if (ms === null || nowUs - askedUs > readingLifeUs) continue;
      earliest.push(ms - answeredUs / 1_000);
      latest.push(ms - askedUs / 1_000);
    }
    const minority = Math.floor(Math.max(voters, earliest.length) / 2);
    const earliestMs = earliest.sort((one, other) => other - one)[minority];
    const latestMs = latest.sort((one, other) => one - other)[minority];
    const origin = earliestMs === undefined || latestMs === undefined ? null : { earliestMs, latestMs };
    const isExact = origin !== null && origin.latestMs - origin.earliestMs <= wallToleranceMs;
    this.#origin = origin;
    this.#isPending = !isExact && this.#readings.size < voters && nowUs - this.#sinceUs < firstAnswers.patienceUs;
  }
}
