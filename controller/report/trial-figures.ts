/** The statistics of a trial, and the caveats about its result. */

import type { Flight } from "../../sim/nodes.ts";
import type { JudgedTrial } from "../analysis/trial.ts";
import { count } from "../words.ts";
import type { TrialResult } from "../workload/trial-result.ts";

/** The last of one or several runs: the first that failed, or the one with the last seed. */
export type ReportedTrial = {
  readonly result: TrialResult;
  readonly judged: JudgedTrial;
  readonly seed: number;
  /** The number of runs, not counting the repeat of the first one. */
  readonly runs: number;
  /** Why the run is not in virtual time; `null` if it is. */
  readonly realTime: string | null;
  /**
   * The first event, as JSON, that differs between two runs with the first seed. A side is `null` if its run had
   * already ended.
   */
  readonly difference: { readonly first: string | null; readonly second: string | null } | null;
};

/** Counts of requests and messages. */
export function trialFigures({ calls, nodes, events }: TrialResult) {
  const outcomes = { ok: 0, fail: 0, info: 0 };
  for (const { outcome } of calls) outcomes[outcome] += 1;
  const between = events.filter(
    (event): event is Flight =>
      event.kind === "message" && nodes.includes(event.by) && nodes.includes(event.message.dest),
  );
  return {
    requests: calls.length,
    ...outcomes,
    messagesBetweenNodes: between.length,
    lostAtCuts: events.filter((event) => event.kind === "message" && event.lost === "cut").length,
  };
}

const cutKinds: ReadonlySet<string> = new Set(["partition", "one-way", "cut", "flap", "split", "isolate"]);

/** The caveats that limit what the result proves. */
export function trialCaveats({ result, realTime, difference }: ReportedTrial): readonly string[] {
  const { faults, failure, interrupted } = result;
  const caveats: string[] = [];
  const isCut = faults.some(({ kind }) => cutKinds.has(kind));
  if (isCut) {
    const { lostAtCuts } = trialFigures(result);
    caveats.push(
      lostAtCuts > 0
        ? `${count(lostAtCuts, "message was", "messages were")} lost at cuts.`
        : "No message was lost at a cut: this run shows nothing about cuts. Try more requests (--rate 100), or more runs (--runs 50).",
    );
  }
  const hasLies = result.events.some(
    (event) => event.kind === "message" && (event.meant !== undefined || event.lost === "silent sender"),
  );
  if (!hasLies && faults.some(({ kind }) => kind === "lie")) {
    caveats.push("No liar sent a message with a client's number, so this run shows nothing about liars.");
  }
  if (realTime !== null) {
    caveats.push(
      `This run was in real time, because ${realTime}. So it cannot be repeated exactly, and another run may end differently.`,
    );
  }
  if (difference !== null) {
    caveats.push(
      "Two runs with the same seed were different, so this program cannot be repeated exactly. The usual causes: a clock, randomness, a thread, or the order of a map.",
      `first run:  ${shortened(difference.first)}`,
      `second run: ${shortened(difference.second)}`,
    );
  }
  if (interrupted && failure === null) caveats.push("The run was stopped early.");
  return caveats;
}

function shortened(event: string | null): string {
  if (event === null) return "(it had ended)";
  return event.length <= 300 ? event : `${event.slice(0, 299)}…`;
}
