/** The gap in the clients' answers after a fault: measured in a run on any kind of bench, and drawn beside others. */

import { seconds } from "../../../base/words.ts";
import type { ConcludedRun } from "../../../experiment/analysis/conclude.ts";

/** What clients noticed of a run's first fault. Times are microseconds since the fault. */
export type Gap = {
  /** The first answer to a request that was sent after the fault; `null` if there was none. */
  readonly answeredAgainUs: number | null;
  /** All answers of the run. Those before the fault are negative. */
  readonly answersUs: readonly number[];
};

/** The gap after the first fault of a run; `null` without a fault. */
export function gapOf({ recoveries: [first], history }: ConcludedRun): Gap | null {
  if (first === undefined) return null;
  const { atUs, answeredAgainUs } = first;
  return {
    answeredAgainUs: answeredAgainUs === null ? null : answeredAgainUs - atUs,
    answersUs: history.operations.flatMap(({ outcome, completedAtUs }) =>
      outcome === "ok" && completedAtUs !== null ? [completedAtUs - atUs] : [],
    ),
  };
}

/** How long no board answered: `for 0.35 s`. */
export function waitOf({ answeredAgainUs }: Gap): string {
  return answeredAgainUs === null ? "until the end" : `for ${seconds(answeredAgainUs)}`;
}

const cellsBefore = 10;
const cellsAfter = 30;
/** The length assumed for a gap that never ends. */
const endlessUs = 5_000_000;

/** Draws one row per gap, labelled with its bench. Each time slot that has an answer gets a mark. */
export function drawGaps(gaps: readonly (readonly [bench: string, gap: Gap])[]): readonly string[] {
  const longestUs = Math.max(...gaps.map(([, { answeredAgainUs }]) => answeredAgainUs ?? endlessUs));
  const cellUs = (longestUs * 3) / cellsAfter;
  const width = Math.max(...gaps.map(([bench]) => bench.length)) + 2;
  const rows = gaps.map(([bench, gap]) => {
    const answered = new Set(gap.answersUs.map((us) => Math.floor(us / cellUs)));
    const cells = (from: number, to: number): string =>
      Array.from({ length: to - from }, (_, at) => (answered.has(from + at) ? "▪" : " ")).join("");
    const length = gap.answeredAgainUs === null ? "" : `  ${seconds(gap.answeredAgainUs)}`;
    return `${bench.padEnd(width)}${cells(-cellsBefore, 0)}│${cells(0, cellsAfter)}${length}`;
  });
  return [`${" ".repeat(width + cellsBefore)}cut`, ...rows];
}
