/** The steps as a space-time diagram, with a row for each service, node and client. Each step is equally wide, however long it took. */

import { useMemo } from "preact/hooks";
import type { Period, Step, Walkthrough } from "../../tester/report/walkthrough/model.ts";
import { arrivalOf, waitBefore } from "../../tester/report/walkthrough/words.ts";
import { Diagram } from "../diagram/diagram.tsx";
import type { Arrow, Band, DiagramData, Fold, Mark } from "../diagram/model.ts";
import type { StepsProps } from "./props.ts";

/** In the diagram's units. */
const widths = { margin: 0.25, arrow: 0.45, reply: 0.35, wait: 0.5 };
const tones = { client: 1, service: 3, node: 5, fault: 7 };
/** With more rows, the diagram has only the steps within `reach` of the current one, and their rows. */
const rowsMax = 10;
const reach = 8;
/** A fault and its effect on a node are recorded separately. */
const edgeSlackUs = 1_000;

export function StepDiagram({ walkthrough, steps, at, go }: StepsProps & { readonly walkthrough: Walkthrough }) {
  const hasRoom = useMemo(() => rowsOf(walkthrough, steps).length <= rowsMax, [steps]);
  const [first, last] = hasRoom ? [0, steps.length - 1] : [Math.max(0, at - reach), Math.min(steps.length - 1, at + 1)];
  const { data, places } = useMemo(() => diagramOf(walkthrough, steps, first, last), [steps, first, last]);
  const endOf = (index: number): number => (places[index - first] ?? 0) + widthOf(steps[index]);
  const choose = (time: number): void => {
    const place = places.findLastIndex((start) => start - widths.margin <= time);
    go(first + Math.max(0, place));
  };
  return (
    <div class="step-diagram">
      <Diagram data={data} now={endOf(at)} end={endOf(last)} onChoose={choose} />
    </div>
  );
}

function widthOf(step: Step | undefined): number {
  return widths.arrow + (step?.reply === undefined ? 0 : widths.reply);
}

/** The backing services, the nodes, and below them all others by their names. So no command crosses a request. */
function rowsOf({ services, nodes }: Walkthrough, steps: readonly Step[]): readonly string[] {
  const names = steps.flatMap(({ from, to = from }) => [from, to]);
  return [
    ...new Set([
      ...services,
      ...nodes,
      ...names.sort((one, other) => one.localeCompare(other, "en", { numeric: true })),
    ]),
  ];
}

/** `places` has the time in the diagram at which each step from `first` to `last` begins. */
function diagramOf(
  walkthrough: Walkthrough,
  steps: readonly Step[],
  first: number,
  last: number,
): { readonly data: DiagramData; readonly places: readonly number[] } {
  const { services, periods } = walkthrough;
  const shown = steps.slice(first, last + 1);
  const places: number[] = [];
  const folds: Fold[] = [];
  let next = widths.margin;
  for (const [at, step] of shown.entries()) {
    const label = at === 0 ? null : waitBefore(shown, at);
    if (label !== null) folds.push({ start: next - widths.margin, end: next + widths.wait - widths.margin, label });
    const place = next + (label === null ? 0 : widths.wait);
    places.push(place);
    next = place + widthOf(step) + widths.margin;
  }
  const placeOf = (at: number): number => places[at] ?? next;
  const arrows = shown.flatMap((step, at) => arrowsOf(step, placeOf(at), placeOf(arrivalOf(shown, at)) + widths.arrow));
  const marks = shown.flatMap((step, at) => marksOf(step, first + at + 1, placeOf(at)));
  const bars = services.map((row): Band => ({ row, start: 0, end: null, look: "bar", tone: tones.service }));
  const bands = [...bars, ...periods.flatMap((period) => bandOf(period, shown, places)), ...waitsOf(shown, places)];
  return { data: { rows: rowsOf(walkthrough, shown), arrows, marks, bands, folds }, places };
}

function arrowsOf(step: Step, start: number, end: number): readonly Arrow[] {
  const { kind, from, to, label, loss, role, reply } = step;
  if (to === undefined) return [];
  const tone = step.isOfService ? tones.service : tones.node;
  const arrow: Arrow = {
    from,
    to,
    start,
    end,
    tone: kind === "request" || kind === "response" ? tones.client : tone,
    emphasis: role === undefined ? "plain" : "strong",
    isLost: loss !== undefined,
    isReply: kind === "response" || kind === "reply",
  };
  if (reply === undefined) return [role === "wrong" ? arrow : { ...arrow, label }];
  const back = { from: to, to: from, start: end, end: end + widths.reply, label: reply.label, isReply: true };
  return [
    { ...arrow, label },
    { ...arrow, ...back },
  ];
}

function marksOf({ kind, from, to, label, role }: Step, number: number, at: number): readonly Mark[] {
  const isFault = kind === "fault" || kind === "heal";
  const circle: Mark = { row: from, at, look: "step", number, ...(isFault && { tone: tones.fault }) };
  if (role === "wrong")
    return [circle, { row: to ?? from, at: at + widths.arrow, look: "error", label, emphasis: "strong" }];
  return [to === undefined ? { ...circle, label, emphasis: isFault ? "strong" : "plain" } : circle];
}

/** The time in which each client waits for its answer, which shows the requests that overlap. */
function waitsOf(steps: readonly Step[], places: readonly number[]): readonly Band[] {
  const ofClients = [...steps.entries()].filter(([, { kind }]) => ["request", "response", "timeout"].includes(kind));
  return [...Map.groupBy(ofClients, ([, { exchange }]) => exchange).values()].map((ofCall): Band => {
    const [requestAt = -1, request] = ofCall.find(([, { kind }]) => kind === "request") ?? [];
    const [endingAt = -1, ending] = ofCall.find(([, { kind, reply }]) => kind !== "request" || reply) ?? [];
    const row = request?.from ?? ending?.to ?? ending?.from ?? "";
    const end = ending === undefined ? null : (places[endingAt] ?? 0) + (ending.to === undefined ? 0 : widthOf(ending));
    return { row, start: places[requestAt] ?? 0, end, look: "line", tone: tones.client };
  });
}

/** A period is drawn only if some step lies in it. It begins and ends with the steps of its fault, if they are shown. */
function bandOf(period: Period, steps: readonly Step[], places: readonly number[]): readonly Band[] {
  const { node, kind, label, fromUs } = period;
  const toUs = period.toUs ?? Number.POSITIVE_INFINITY;
  const edge = (wanted: Step["kind"], atUs: number): number | undefined =>
    places[steps.findIndex((step) => step.kind === wanted && Math.abs(step.atUs - atUs) <= edgeSlackUs)];
  const isWithin = ({ atUs }: Step): boolean => fromUs <= atUs && atUs <= toUs;
  const start = edge("fault", fromUs) ?? places[steps.findIndex(isWithin)];
  if (start === undefined) return [];
  const end = edge("heal", toUs) ?? (places[steps.findLastIndex(isWithin)] ?? start) + widths.arrow;
  return [{ row: node, start, end, label, look: kind === "cut" ? "cut" : "down" }];
}
