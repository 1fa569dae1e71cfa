/**
 * The five times of a cut: the command, the cutters' confirmation that the cables are open, the loss of link at the
 * boards, the first detection by Raft, and the next leader with a majority. On a real bench they differ, and only the
 * time after the loss of link is due to Raft.
 */

import { cableAt } from "./cable-at.ts";
import {
  type BoardEvent,
  type CarrierChange,
  type Chronicle,
  cutsCables,
  type FaultSpan,
  openedCables,
  pairName,
} from "./chronicle.ts";

/** The times of one cut, by a fault or by a person. */
export type CutTimes = {
  readonly fault: FaultSpan["fault"]["kind"];
  /** Empty if only brokers separated boards. */
  readonly cables: readonly string[];
  /** For a person's cut, when it was first detected. */
  readonly commandedUs: number;
  /** When cutters had confirmed all cables open; `null` if one was never confirmed. */
  readonly seenUs: number | null;
  /** When the last board at the cables had lost its link; `null` if none reported that. */
  readonly carrierLost: { readonly atUs: number; readonly uncertaintyUs: number } | null;
  /** When a board first detected the loss of its leader or majority; `null` if none did before the heal. */
  readonly noticedUs: number | null;
  /** Equals `commandedUs` if a majority kept its leader; `null` if there was no leader until the end. */
  readonly ledAgainUs: number | null;
};

/** The times of all cuts of a run. A flapping cable counts only its first cut. Simulated cables open immediately. */
export function cutTimes(chronicle: Chronicle, isSimulated: boolean): readonly CutTimes[] {
  return chronicle.faults
    .filter(({ fault }) => cutsCables.has(fault.kind))
    .map((span) => {
      const { fault, fromUs, commandedUs = fromUs } = span;
      const sinceCommand = { ...span, fromUs: commandedUs };
      const ledUs = ledAgainUs(fromUs, chronicle);
      // The hardware may confirm a cut after the next leader was elected.
      const isKept =
        ledUs === fromUs && chronicle.leaderSpans.some((led) => led.fromUs <= commandedUs && led.toUs > fromUs);
      return {
        fault: fault.kind,
        cables: openedCables(span),
        commandedUs,
        seenUs: isSimulated || fault.kind === "hand" ? fromUs : seenOpenUs(sinceCommand, chronicle),
        carrierLost: carrierLost(sinceCommand, chronicle),
        noticedUs: noticedUs(sinceCommand, chronicle),
        ledAgainUs: isKept ? commandedUs : ledUs,
      };
    });
}

function seenOpenUs(span: FaultSpan, { seenCuts }: Chronicle): number | null {
  const { fromUs, toUs, withholds = [] } = span;
  let lastUs = fromUs;
  for (const target of [...openedCables(span), ...withholds.map(pairName)]) {
    const seen = seenCuts.find(({ cable, atUs }) => cable === target && atUs >= fromUs && atUs <= toUs);
    if (seen === undefined) return null;
    lastUs = Math.max(lastUs, seen.atUs);
  }
  return lastUs;
}

/** Allows for the uncertainty of board clocks, which can make a board appear to lose its link before the cut. */
function carrierLost({ fromUs, toUs, targets }: FaultSpan, { bench, carriers }: Chronicle): CutTimes["carrierLost"] {
  const first = new Map<string, CarrierChange>();
  for (const change of carriers) {
    const { board, up, atUs, uncertaintyUs } = change;
    const cable = cableAt(bench, board, change.interface);
    if (up || cable === null || !targets.includes(cable.name) || first.has(board)) continue;
    if (atUs >= fromUs - uncertaintyUs && atUs <= toUs + uncertaintyUs) first.set(board, change);
  }
  const last = [...first.values()].toSorted((one, other) => other.atUs - one.atUs)[0];
  return last === undefined ? null : { atUs: last.atUs, uncertaintyUs: last.uncertaintyUs };
}

function noticedUs({ fromUs, toUs }: FaultSpan, { boardEvents }: Chronicle): number | null {
  return boardEvents.find((each) => each.atUs >= fromUs && each.atUs <= toUs && isLossDetection(each))?.atUs ?? null;
}

/** Whether a board lost its leader, started an election, or stepped down for lack of a majority. */
export function isLossDetection({ event }: Pick<BoardEvent, "event">): boolean {
  if (event.type === "leader") return event.leader === null;
  if (event.type !== "role") return false;
  return event.role !== "follower" ? event.role !== "leader" : event.cause === "noMajority";
}

/** When a majority had a leader again after a fault: `fromUs` if it kept its own, `null` if it had none until the end. */
export function ledAgainUs(fromUs: number, { leaderSpans }: Chronicle): number | null {
  const isKept = leaderSpans.some((span) => span.fromUs <= fromUs && span.toUs > fromUs);
  if (isKept) return fromUs;
  return leaderSpans.find((span) => span.fromUs >= fromUs)?.fromUs ?? null;
}
