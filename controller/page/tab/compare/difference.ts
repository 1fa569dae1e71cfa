/** Describes how two runs differ, and gives figures for how each recovered from its fault. */

import { count, seconds } from "../../../base/words.ts";
import type { Recovery } from "../../../experiment/analysis/recovery.ts";
import type { Film } from "../../film/film.ts";
import type { Both } from "./align.ts";

/** The figures of a run, as texts. */
export type Figures = { readonly verdict: string; readonly leader: string; readonly answers: string };

export function figuresOf({ summary }: Film, recovery: Recovery | null): Figures {
  const verdict = summary.undecided ? "? Unknown" : isValid(summary) ? "✓ Valid" : "✕ Invalid";
  if (recovery === null) return { verdict, leader: "no fault", answers: "no fault" };
  const { atUs, ledAgainUs, answeredAgainUs } = recovery;
  const after = (us: number | null): string => (us === null ? "never" : `after ${seconds(us - atUs)}`);
  return { verdict, leader: ledAgainUs === atUs ? "kept" : after(ledAgainUs), answers: after(answeredAgainUs) };
}

/** Smaller differences are not worth a sentence. */
const notableUs = 20_000;

/** One or two sentences on what matters most: the verdicts, then lost answers, then how long clients waited for answers. */
export function describeDifference([a, b]: Both<Film>, [one, other]: Both<Recovery | null>): string {
  const [first, second] = [isValid(a.summary), isValid(b.summary)];
  const waits = describeLosses([a, b]) ?? describeWaits(one, other);
  if (first === second || a.summary.undecided || b.summary.undecided)
    return waits ?? "Clients get answers again equally soon.";
  return `Only ${first ? "A" : "B"} is valid. ${waits ?? ""}`.trim();
}

/** `null` if neither run has lost an answer. */
function describeLosses(films: Both<Film>): string | null {
  const [a = 0, b = 0] = films.map(({ summary }) => Object.keys(summary.lost ?? {}).length);
  const changes = (lost: number): string => (lost === 0 ? "nothing" : count(lost, "acknowledged change"));
  return a + b === 0 ? null : `A loses ${changes(a)}, B loses ${changes(b)}.`;
}

/** `null` if clients waited about equally long. */
function describeWaits(a: Recovery | null, b: Recovery | null): string | null {
  if (a === null && b === null) return "Neither run has a fault.";
  if (a === null) return `Only B has a fault: its clients ${describeWait(waitOf(b))}.`;
  if (b === null) return `Only A has a fault: its clients ${describeWait(waitOf(a))}.`;
  const laterUs = waitOf(a) - waitOf(b);
  // The difference of two infinite waits is NaN.
  if (Number.isNaN(laterUs) || Math.abs(laterUs) < notableUs) return null;
  return `In ${laterUs > 0 ? "A" : "B"}, clients ${describeWait(Math.abs(laterUs), "longer ")}.`;
}

function describeWait(us: number, longer = ""): string {
  return Number.isFinite(us) ? `wait ${seconds(us)} ${longer}for answers` : "get no more answers";
}

/** How long clients waited after a fault: infinitely if no answer came. */
function waitOf(recovery: Recovery | null): number {
  return recovery === null ? 0 : (recovery.answeredAgainUs ?? Number.POSITIVE_INFINITY) - recovery.atUs;
}

/** Whether nothing has proved the run invalid so far. */
function isValid({ contradiction, failure, expectations }: Film["summary"]): boolean {
  return contradiction === null && failure === null && expectations.every(({ met }) => met !== false);
}
