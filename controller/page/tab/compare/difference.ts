/** The table of figures of two runs, and a sentence that says only what those figures show. */

import { capitalized, count, grouped, seconds } from "../../../base/words.ts";
import type { VerdictName } from "../../../check/check.ts";
import type { Recovery } from "../../../experiment/analysis/recovery.ts";
import type { FilmSummary } from "../../film/film.ts";
import type { Both } from "./align.ts";

/** A figure of both runs. */
export type Row = readonly [label: string, ...texts: Both<string>];

export type Difference = { readonly sentence: string; readonly rows: readonly Row[] };

const verdictTexts = { valid: "✓ Valid", invalid: "✕ Invalid", unknown: "? Unknown" } as const;
/** `seconds` rounds to this, and a difference must be that of the rounded times. */
const precisionUs = 10_000;
/** Smaller differences are not worth a sentence. */
const notableUs = 20_000;

/** @param costs The rows of push and pull, or none. */
export function differenceOf(
  summaries: Both<FilmSummary>,
  recoveries: Both<Recovery | null>,
  costs: readonly Row[],
): Difference {
  const [a, b] = [verdictOf(summaries[0]), verdictOf(summaries[1])];
  // Raft's recovery says little about a service whose leader is another board, and nothing about a user's program.
  const hasOwnFigures = summaries.some(({ figures = [] }) => figures.length > 0);
  // Two branches may share the faults of their common past.
  const fault = summaries.every(({ recoveries: all }) => all.length > 0) ? "further fault" : "fault";
  const { sentence, rows } = hasOwnFigures ? ofOwnFigures(summaries) : ofRecoveries(recoveries, fault, costs);
  const verdicts = a === b ? `Both runs are ${a}.` : `A is ${a}, B is ${b}.`;
  const isPlain = a === "valid" && b === "valid" && sentence !== "";
  return {
    sentence: isPlain ? sentence : `${verdicts} ${sentence}`.trim(),
    rows: [["Verdict", verdictTexts[a], verdictTexts[b]], ...rows],
  };
}

function verdictOf({ contradiction, failure, expectations, undecided }: FilmSummary): VerdictName {
  if (contradiction !== null || failure !== null || expectations.some(({ met }) => met === false)) return "invalid";
  return undecided === undefined ? "valid" : "unknown";
}

function ofOwnFigures([{ figures: one = [] }, { figures: other = [] }]: Both<FilmSummary>): Difference {
  const textOf = (figures: typeof one, label: string) => figures.find((each) => each.label === label)?.text ?? "–";
  const labels = new Set([...one, ...other].map(({ label }) => label));
  const rows = [...labels].map((label): Row => [capitalized(label), textOf(one, label), textOf(other, label)]);
  const [a, b] = [one, other].map((figures) => figures.find(({ name }) => name === "lost")?.value);
  if (typeof a !== "number" || typeof b !== "number") return { rows, sentence: "" };
  const changes = (lost: number): string => (lost === 0 ? "nothing" : count(lost, "acknowledged change"));
  return { rows, sentence: `A loses ${changes(a)}, B loses ${changes(b)}.` };
}

function ofRecoveries([a, b]: Both<Recovery | null>, fault: string, costs: readonly Row[]): Difference {
  const row = (label: string, textOf: (recovery: Recovery) => string): Row => [
    label,
    a === null ? `no ${fault}` : textOf(a),
    b === null ? `no ${fault}` : textOf(b),
  ];
  const answers = row("Answers again", answersText);
  // The table has room for three rows beside the verdict.
  const rows: readonly Row[] = costs.length === 0 ? [row("New leader", leaderText), answers] : [answers, ...costs];
  return { rows, sentence: describeAnswers(a, b, fault) };
}

function leaderText({ atUs, ledAgainUs }: Recovery): string {
  if (ledAgainUs === null) return "none";
  return ledAgainUs === atUs ? "kept" : `after ${seconds(ledAgainUs - atUs)}`;
}

function answersText(recovery: Recovery): string {
  const gapUs = gapOf(recovery);
  if (gapUs !== null) return `after ${seconds(gapUs)}`;
  return recovery.requests === 0 ? "none asked" : `0 of ${grouped(recovery.requests)}`;
}

function describeAnswers(a: Recovery | null, b: Recovery | null, fault: string): string {
  if (a === null) return b === null ? "Neither run has a fault." : `Only B has a ${fault}, and ${whatFollows(b)}.`;
  if (b === null) return `Only A has a ${fault}, and ${whatFollows(a)}.`;
  const [gapA, gapB] = [gapOf(a), gapOf(b)];
  if (gapA === null || gapB === null) {
    const [inA, inB] = [whatFollows(a), whatFollows(b)];
    return inA === inB ? `In both runs, ${inA}.` : `In A, ${inA}. In B, ${inB}.`;
  }
  if (Math.abs(gapA - gapB) < notableUs) return "Both runs answer again about equally soon.";
  return `${gapA > gapB ? "A" : "B"} answers again ${seconds(Math.abs(gapA - gapB))} later.`;
}

/** A client may ask only long after the fault, or stop asking, so this claims neither a wait nor an outage without end. */
function whatFollows(recovery: Recovery): string {
  const gapUs = gapOf(recovery);
  if (gapUs !== null) return `answers resume after ${seconds(gapUs)}`;
  const { requests } = recovery;
  if (requests === 0) return "no client asks after the fault";
  return requests === 1 ? "the only later request fails" : `0 of ${grouped(requests)} later requests succeed`;
}

/** The time from a fault to the first answer to a later request; `null` without one. */
function gapOf({ atUs, answeredAgainUs }: Recovery): number | null {
  return answeredAgainUs === null ? null : precisionUs * Math.round((answeredAgainUs - atUs) / precisionUs);
}
