/** Branches: alternative timelines of one run, which differ in the user's acts. */

import { replicationOf, withReplication } from "../../experiment/replication.ts";
import { Film, type FilmSpan } from "../film/film.ts";
import type { RunDescription } from "../worker/protocol.ts";

/** One timeline of a run. */
export type Branch = { readonly run: RunDescription; readonly film: Film };

/** When two branches diverge: at the first act that only one of them has. */
export function partedUs({ run: one }: Pick<Branch, "run">, { run: other }: Pick<Branch, "run">): number {
  const [first, second] = [one.acts, other.acts];
  const same = first.findIndex((act, at) => JSON.stringify(act) !== JSON.stringify(second[at]));
  const at = same === -1 ? first.length : same;
  return Math.min(first[at]?.atUs ?? Number.POSITIVE_INFINITY, second[at]?.atUs ?? Number.POSITIVE_INFINITY);
}

/** Identifies a run regardless of its acts. After A and B are swapped, a branch may belong to a different run. */
export function setupOf(run: RunDescription): string {
  return JSON.stringify({ ...run, acts: [] });
}

/** A new run with the same seed and acts: with pull instead of push, or the reverse. */
export function withOtherReplication({ name: _, ...run }: RunDescription): RunDescription {
  const other = replicationOf(run.experiment, run.bench) === "push" ? "pull" : "push";
  return { ...run, experiment: withReplication(run.experiment, other) };
}

/** Strips a hidden branch down to its summary. Its film is simulated again when the user selects it. */
export function withSummaryOnly({ run, film }: Branch): Branch {
  const { summary } = film;
  return { run, film: Object.assign(new Film(run.bench), { summary }) };
}

/** When a stored run ends. The simulator can continue it. Infinite for any other run, and after an act of the user. */
export function storedEndUs({ run: { name, acts, recordedOn, experiment }, film }: Branch): number {
  if (recordedOn !== undefined) return film.summary.endUs;
  return name === undefined || acts.length > 0 ? Number.POSITIVE_INFINITY : experiment.durationUs;
}

/** Whether there are logs to show. A user's nodes have none unless they report them. */
export function hasLogs({ run, film }: Branch): boolean {
  return run.recordedOn !== "program" || film.logs.some(({ length }) => length > 0);
}

/** Whether the run has terms and leaders. A user's nodes have none unless they report them. */
export function hasRoles({ run, film }: Branch): boolean {
  const isElecting = ({ state }: FilmSpan): boolean => state === "leader" || state === "candidate";
  return run.recordedOn !== "program" || film.summary.boards.some((spans) => spans.some(isElecting));
}

/** How long it takes for a fault's consequences, and for a wrong answer's mark, to become visible. */
const consequencesUs = 1_500_000;
const markUs = 200_000;

/** The best moment to open a finished run at: just after the wrong answer, at a failure or loss, or after the first fault. */
export function openingUs({ summary: { contradiction, failure, story, endUs } }: Film): number {
  const faultUs = story.find(({ kind }) => kind === "fault")?.atUs ?? 0;
  const lossUs = story.find(({ kind }) => kind === "wrong")?.atUs;
  if (contradiction === null) return Math.min(failure?.atUs ?? lossUs ?? faultUs + consequencesUs, endUs);
  // The next sentence would replace the one about the wrong answer.
  const nextUs = story.find(({ atUs }) => atUs > contradiction.atUs)?.atUs ?? Number.POSITIVE_INFINITY;
  return Math.min(contradiction.atUs + markUs, nextUs - 1, endUs);
}
