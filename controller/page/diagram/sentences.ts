/** A diagram as text, for screen readers. */

import { fateAt } from "./arrows.ts";
import type { Arrow, DiagramData } from "./model.ts";

const sentencesMax = 100;
const bandWords: Readonly<Record<string, string>> = { down: "down", cut: "cut off" };

/** The latest events up to `now`, in their order. */
export function sentencesOf({ arrows, bands, marks, folds = [] }: DiagramData, now: number): readonly string[] {
  const sent = arrows.filter(({ start }) => start < now).slice(-sentencesMax);
  const events = [
    ...sent.map((arrow) => ({ at: Math.min(arrow.end ?? now, now), text: arrowSentence(arrow, now) })),
    ...marks.map(({ row, at, label, look = "event" }) => ({ at, text: `${row}: ${label ?? look}` })),
    // The name of a look, such as “line”, would say nothing to a listener.
    ...bands.flatMap(({ row, start, end, look, label = bandWords[look] }) =>
      label === undefined
        ? []
        : [
            { at: start, text: `${row}: “${label}” begins` },
            { at: end ?? Number.POSITIVE_INFINITY, text: `${row}: “${label}” ends` },
          ],
    ),
    ...folds.map(({ start, label }) => ({ at: start, text: label })),
  ];
  return events
    .filter(({ at }) => at <= now)
    .sort((one, other) => one.at - other.at)
    .slice(-sentencesMax)
    .map(({ text }) => text);
}

function arrowSentence(arrow: Arrow, now: number): string {
  const verb = { arrived: "reaches", lost: "is lost on its way to", travels: "is on its way to" }[fateAt(arrow, now)];
  return `${arrow.label ? `“${arrow.label}”` : "A message"} from ${arrow.from} ${verb} ${arrow.to}`;
}
