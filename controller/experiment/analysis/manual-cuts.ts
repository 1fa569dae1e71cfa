/**
 * Detects cables that a person pulled or plugged in without being asked: a link went down although no fault of the
 * experiment explains it.
 */

import type { Bench, Cable } from "../../../hardware/bench.ts";
import { hasTrait } from "../fault-kinds.ts";
import type { RunEvent } from "../run-result.ts";
import { cableAt } from "./cable-at.ts";
import { isLossDetection } from "./cut-times.ts";

/** How long a link may take to return after a fault: negotiating 100 Mb/s takes 3 to 5 s. */
const settleUsMax = 8_000_000;

/** A person pulled a cable or plugged it in. */
export type ManualChange = { readonly act: "pulled" | "pluggedIn"; readonly cable: string; readonly byPanel?: true };

/**
 * Dates a manual step by the boards' own records: when the last of its cables lost or regained its link, which may be
 * before the request to plug it in. Without a link record, a cut is dated by the first board that lost its leader or
 * majority. Other events are returned unchanged.
 */
export function dateManualStep(event: RunEvent, flight: readonly RunEvent[], bench: Bench): RunEvent {
  if (event.kind !== "step" || event.byHand === undefined) return event;
  const { step, targets } = event;
  const { askedUs, observedUs } = event.byHand;
  const last = flight.findLast(
    (each): each is CarrierEvent =>
      each.kind === "happening" &&
      each.happening.kind === "carrier" &&
      each.atUs <= observedUs &&
      targets.includes(cableAt(bench, each.board, each.happening.interface)?.name ?? ""),
  );
  const isMatch = last?.happening.up === (step === "end") && (step === "end" || last.atUs >= askedUs);
  if (isMatch) return { ...event, atUs: last.atUs };
  const fromUs = Math.max(askedUs, observedUs - reportedWithinUs);
  const notice = flight.find(
    (each) => each.kind === "board" && each.atUs >= fromUs && each.atUs <= observedUs && isLossDetection(each),
  );
  return step === "begin" && notice !== undefined ? { ...event, atUs: notice.atUs } : event;
}

/** How soon brokers report that a board is gone. */
const reportedWithinUs = 2_000_000;

type CarrierEvent = Extract<RunEvent, { readonly kind: "happening" }> & {
  readonly happening: { readonly kind: "carrier"; readonly up: boolean };
};

/** Detects manual cuts from fault and link events, given in the order of time. */
export class ManualCutDetector {
  readonly #bench: Bench;
  /** How many faults currently take down the link of each cable or machine. */
  readonly #held = new Map<string, number>();
  /** Until when the link of a cable or machine may still be down after a fault. */
  readonly #settling = new Map<string, number>();
  readonly #pulled = new Set<string>();
  /** Cables that a person was asked to pull, until the end of that fault. */
  readonly #asked = new Set<string>();

  constructor(bench: Bench) {
    this.#bench = bench;
  }

  /** A person is asked to pull a cable. */
  asked(cable: string): void {
    this.#asked.add(cable);
  }

  /** A fault begins or ends. */
  faultChanged(kind: string, targets: readonly string[], begins: boolean, atUs: number): void {
    if (!hasTrait(kind, "unlinks")) return;
    for (const target of targets) {
      if (!begins) this.#asked.delete(target);
      const count = (this.#held.get(target) ?? 0) + (begins ? 1 : -1);
      this.#held.set(target, Math.max(0, count));
      if (!begins) this.#settling.set(target, atUs + settleUsMax);
    }
  }

  /** A board's interface lost or regained its link. Returns `null` if a fault explains it. */
  carrierChanged(board: string, networkInterface: string, up: boolean, atUs: number): ManualChange | null {
    const cable = cableAt(this.#bench, board, networkInterface);
    return cable === null ? null : this.#changed(cable, up, atUs);
  }

  /** A switch port at a cable's end lost or regained its link. A cut by the control panel needs no other explanation. */
  linkChanged(name: string, up: boolean, atUs: number, byPanel?: true): ManualChange | null {
    if (byPanel && !up && !this.#pulled.has(name)) {
      this.#pulled.add(name);
      return { act: "pulled", cable: name, byPanel };
    }
    const cable = this.#bench.cables.find((each) => each.name === name);
    return cable === undefined ? null : this.#changed(cable, up, atUs);
  }

  #changed(cable: Cable, up: boolean, atUs: number): ManualChange | null {
    const { name } = cable;
    if (up) {
      for (const part of partsOf(cable)) this.#settling.delete(part);
      return this.#pulled.delete(name) ? { act: "pluggedIn", cable: name } : null;
    }
    if (this.#pulled.has(name) || this.#asked.has(name) || this.#isExplained(cable, atUs)) return null;
    this.#pulled.add(name);
    return { act: "pulled", cable: name };
  }

  #isExplained(cable: Cable, atUs: number): boolean {
    return partsOf(cable).some(
      (part) => (this.#held.get(part) ?? 0) > 0 || (this.#settling.get(part) ?? Number.NEGATIVE_INFINITY) > atUs,
    );
  }
}

function partsOf({ name, ends }: Cable): readonly string[] {
  return [name, ...ends.map(({ node }) => node)];
}
