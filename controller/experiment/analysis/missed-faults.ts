/** The faults of an experiment that did not happen. A run with such a fault shows less than it seems to. */

import { count, seconds } from "../../base/words.ts";
import type { TargetEvent } from "../run-result.ts";
import type { Chronicle, FaultSpan } from "./chronicle.ts";
import type { CutTimes } from "./cut-times.ts";

/** `isInChronicle`: the chronicle has the fault as if it had happened, so its spans of leaders are wrong. */
export type MissedFault = { readonly sentence: string; readonly isInChronicle: boolean };

/** One for each line of the experiment whose fault lacked its target, and for each cut that evidently cut nothing. */
export function missedFaults(chronicle: Chronicle, unnoticed: readonly UnnoticedCut[]): readonly MissedFault[] {
  const missed = chronicle.targetWaits.filter(({ happens }) => !happens);
  const firsts = missed.filter((wait, at) => missed.findIndex(({ line }) => line === wait.line) === at);
  const lacking = firsts.map((first) => {
    const times = missed.filter(({ line }) => line === first.line).length;
    const what = times === 1 ? "did not happen" : `was left out ${count(times, "time")}`;
    const sentence = `The fault "${first.fault.kind}" of line ${first.line} ${what}: ${whyMissed(first)}.`;
    return { sentence, isInChronicle: false };
  });
  const cables = new Set(unnoticed.flatMap(({ cables, cutsOff }) => (cutsOff ? cables : [])));
  const bypassed = [...cables].map((cable) => ({
    sentence: `No board noticed the cut of the cable ${cable}.`,
    isInChronicle: true,
  }));
  return [...lacking, ...bypassed];
}

/** Why a fault did not happen, as the end of a sentence. */
export function whyMissed(wait: TargetEvent): string {
  if (wait.lacked === "effect") return "this bench has nothing that it could affect";
  if (wait.lacked === "client") return `no client runs beside a board, so there is no ${awaited(wait)}`;
  return `there was no ${awaited(wait)}${wait.waitedUs === 0 ? "" : ` for ${seconds(wait.waitedUs)}`}`;
}

/** What a fault waits for, without an article. */
export function awaited({ fault, lacked }: Pick<TargetEvent, "fault" | "lacked">): string {
  if (lacked === "leader") return "leader to ask";
  if (lacked === "process" || !("target" in fault)) return "running board as its target";
  return `${fault.target.kind} as its target`;
}

/** A cut that Raft did not notice on any board. */
export type UnnoticedCut = {
  readonly cables: readonly string[];
  /** Whether it should have separated a voter from its cluster, which no voter fails to notice. */
  readonly cutsOff: boolean;
  /** Whether a board lost its carrier. It then has another link. */
  readonly hasLostCarrier: boolean;
};

/** The long cuts of a real bench without any effect. A cable may bypass its relay, and Wi-Fi may bypass the cable. */
export function unnoticedCuts(cuts: readonly CutTimes[], chronicle: Chronicle): readonly UnnoticedCut[] {
  if (chronicle.failure !== null) return [];
  const longUs = 3_000 * chronicle.bench.timing.electionMaxMs;
  return cuts.flatMap(({ cables, carrierLost, noticedUs, commandedUs }) => {
    const span = chronicle.faults.find(
      (each) =>
        (each.commandedUs ?? each.fromUs) === commandedUs && cables.every((name) => each.targets.includes(name)),
    );
    if (span === undefined || span.toUs - commandedUs <= longUs || noticedUs !== null) return [];
    const cut = {
      cables: cables.filter((name) => hasReported(name, chronicle)),
      cutsOff: cutsOff(span, longUs, chronicle),
      hasLostCarrier: carrierLost !== null,
    };
    // The loss of a redundant cable only shows in its carrier.
    return cut.hasLostCarrier && !cut.cutsOff ? [] : [cut];
  });
}

/** Whether a board at the cable delivered its records. A board still cut off at the end of the run could not. */
function hasReported(name: string, { bench, boardEvents }: Chronicle): boolean {
  const ends = bench.cables.find((cable) => cable.name === name)?.ends ?? [];
  const boards = ends.map(({ node }) => node).filter((node) => bench.boards.some((board) => board.name === node));
  return boards.length === 0 || boards.some((node) => boardEvents.some(({ board }) => board === node));
}

/** Whether a running voter kept its role for `longUs`, although the fault should have cut it off. */
function cutsOff({ fromUs }: FaultSpan, longUs: number, { lanes, boardEvents }: Chronicle): boolean {
  // A board without a vote has no election timeout.
  const doAllVote = boardEvents.every(
    ({ event }) => event.type !== "configuration" || event.configuration.voters.length === lanes.size,
  );
  const spans = [...lanes.values()].flat().filter(({ state }) => state === "follower" || state === "leader");
  return doAllVote && spans.some((span) => span.isCutOff && span.fromUs === fromUs && span.toUs > fromUs + longUs);
}
