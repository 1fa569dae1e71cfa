/** Lays out a small run as a picture: a row for each node, messages between them, and the numbers of the story's sentences. */

import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { Moment, SmallRun } from "../../../sim/nodes/surprises.ts";
import { type Narrator, stepOf } from "./surprise-story.ts";

/** A picture in pixels. Time goes from left to right, and each moment is as wide as what is written there. */
export type Drawing = {
  readonly width: number;
  readonly height: number;
  /** Where the rows begin, to the right of their names. */
  readonly startX: number;
  readonly rows: readonly DrawnRow[];
  readonly messages: readonly DrawnMessage[];
  readonly marks: readonly DrawnMark[];
};

export type DrawnRow = {
  readonly name: string;
  readonly y: number;
  /** Where the node died, or the end of the picture. */
  readonly endX: number;
  readonly isDead: boolean;
  readonly remark: string;
};

export type DrawnMessage = {
  readonly from: Point;
  /** Where it arrives, or where it is lost. */
  readonly to: Point;
  readonly isLost: boolean;
};

/** A sentence of the story, at the place where it happens. */
export type DrawnMark = Point & { readonly number: number; readonly label: string };

type Point = { readonly x: number; readonly y: number };

const top = 36;
const rowHeight = 60;
const markWidth = 36;
/** The width of a moment in which messages leave or arrive, and nothing else happens. */
const quietWidth = 20;
const letterWidth = 7.5;
/** The length of the rows in a short run. */
const lengthMin = 300;

/** With more messages than this, the arrows overlap. */
const messagesMax = 40;

/** Leaves out the messages if there are too many to draw. `moments` must come from the same run. */
export function surpriseDrawing(run: SmallRun, moments: readonly Moment[], narrator: Narrator): Drawing {
  const ids = [...run.views.keys()].sort();
  const steps = stepsOf(run, moments, narrator);
  const endUs = Math.max(0, ...steps.map(({ atUs }) => atUs));
  const isShown = ({ atUs, by, message: { dest }, lost }: Flight) => {
    // Messages to a dead node are not drawn, since its row has ended.
    return atUs <= endUs && by !== dest && ids.includes(by) && ids.includes(dest) && lost !== "dead receiver";
  };
  const sent = run.log.filter((event) => event.kind === "message").filter(isShown);
  const flights = sent.length > messagesMax ? [] : sent;

  const startX = 12 + Math.max(...ids.map(({ length }) => length)) * letterWidth * 1.1;
  const { xOf, endX } = layOutTime(startX + markWidth / 2, [...steps, ...flights].flatMap(timesOf), steps);
  const yOf = (id: string) => top + ids.indexOf(id) * rowHeight;
  const remarks = ids.map((id) => narrator.remark?.(run, id) ?? "");
  const width = Math.max(endX, ...remarks.map((remark) => startX + remark.length * letterWidth));

  const messages = new Map(flights.map((flight) => [flight, drawMessage(flight, xOf, yOf)]));
  const marks = steps.map((step, at): DrawnMark => {
    const { number, label, flight } = step;
    const message = flight && messages.get(flight);
    if (message != null) return { ...(message.isLost ? message.to : besideSender(message)), number, label: "" };
    const before = steps.slice(0, at).filter((other) => isBeside(other, step));
    return { x: xOf(step.atUs) + widthOf(before), y: yOf(step.node), number, label };
  });
  const rows = ids.map((name, at): DrawnRow => {
    const y = yOf(name);
    const isDead = run.dead.has(name) || crashIn(run)?.node === name;
    const lastX = Math.max(startX, ...marks.filter((mark) => mark.y === y).map(({ x }) => x));
    return { name, y, endX: isDead ? lastX : width, isDead, remark: remarks[at] ?? "" };
  });
  const height = top + ids.length * rowHeight - rowHeight / 2;
  return { width, height, startX, rows, messages: [...messages.values()], marks };
}

/** A sentence of the story, before it is positioned. */
type TimedStep = {
  readonly atUs: number;
  readonly number: number;
  readonly label: string;
  readonly node: string;
  /** The delayed or cut message on which the mark is drawn, if any. */
  readonly flight: Flight | null;
};

function stepsOf(run: SmallRun, moments: readonly Moment[], narrator: Narrator): readonly TimedStep[] {
  const places = run.surprises.map((place) => run.places[place]);
  const steps: TimedStep[] = [];
  for (const moment of moments) {
    const place = moment.kind === "surprise" ? places.shift() : undefined;
    const step = stepOf(moment, run, narrator);
    const flight = place !== undefined && "flight" in place ? place.flight : null;
    if (step !== null) steps.push({ ...step, atUs: moment.atUs, number: steps.length + 1, flight });
  }
  const crash = crashIn(run);
  if (crash !== undefined) steps.push({ ...crash, number: steps.length + 1, label: "stops", flight: null });
  return steps;
}

/** The node whose program has stopped with an error. */
function crashIn({ log }: SmallRun) {
  return log.find((event) => event.kind === "fails");
}

function timesOf(event: TimedStep | Flight): readonly number[] {
  const arrivedUs = "arrivedUs" in event ? event.arrivedUs : null;
  return arrivedUs === null ? [event.atUs] : [event.atUs, arrivedUs];
}

/** Positions each moment, with enough room for its marks. Stretches a short run to keep its messages apart. */
function layOutTime(startX: number, times: readonly number[], steps: readonly TimedStep[]) {
  const offsets = new Map<number, number>();
  let length = quietWidth;
  for (const atUs of [...new Set(times)].sort((a, b) => a - b)) {
    offsets.set(atUs, length);
    const widths = steps.map((step) =>
      step.atUs === atUs ? widthOf(steps.filter((other) => isBeside(other, step))) : 0,
    );
    length += Math.max(quietWidth, ...widths);
  }
  const stretch = Math.max(1, lengthMin / length);
  return { endX: startX + length * stretch, xOf: (atUs: number) => startX + (offsets.get(atUs) ?? 0) * stretch };
}

function isBeside(one: TimedStep, other: TimedStep): boolean {
  return one.flight === null && other.flight === null && one.node === other.node && one.atUs === other.atUs;
}

function widthOf(steps: readonly TimedStep[]): number {
  return steps.reduce((sum, { label }) => sum + Math.max(markWidth, (label.length + 1) * letterWidth), 0);
}

function drawMessage(
  { atUs, arrivedUs, by, message }: Flight,
  xOf: (atUs: number) => number,
  yOf: (id: string) => number,
): DrawnMessage {
  const from = { x: xOf(atUs), y: yOf(by) };
  const endY = yOf(message.dest);
  if (arrivedUs !== null) return { from, to: { x: xOf(arrivedUs), y: endY }, isLost: false };
  // A lost message ends to the right of the sender's label, before the next row.
  return { from, to: { x: from.x + 56, y: from.y + Math.sign(endY - from.y) * (rowHeight / 2) }, isLost: true };
}

/** The point on a message's arrow between its sender's row and the next row. */
function besideSender({ from, to }: DrawnMessage): Point {
  const part = (rowHeight * 0.4) / Math.abs(to.y - from.y);
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}
