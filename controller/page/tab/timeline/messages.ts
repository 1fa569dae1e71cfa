/** Draws the messages between boards: as a tint, as thin lines or as arrows, depending on how much time is visible. */

import { distanceToLine, type Point } from "../../cluster-view/geometry.ts";
import { type Label, writeLabels } from "../../diagram/labels.ts";
import { drawArrow } from "../../diagram/shapes.ts";
import { fillDisc } from "../../diagram/sheet.ts";
import { fates, type MessageKind, messageKinds } from "../../film/film.ts";
import { type FilmMessage, isFetch, isVote } from "../../film/film-message.ts";
import { colourOf } from "../theme.ts";
import type { Disconnection } from "./disconnections.ts";
import type { Drawing, PlacedView } from "./drawing.ts";
import { drawFetches } from "./fetches.ts";
import { routeOf } from "./message-route.ts";

/** More messages than this are never drawn one by one. */
const drawnMax = 4_000;
/** Heartbeats further apart than this are drawn as arrows. */
const arrowsFromPx = 100;
const lineAlphaMax = 0.75;
const lossRadiusMax = 4;
/** In lower rows, words would cover the row above. */
const wordsRowHeightMin = 40;
const wordsDistance = 26;

/** `from` and `to` are indexes of rows. */
type Message = Pick<FilmMessage, "row" | "from" | "to" | "sentUs" | "endUs" | "kind" | "isReply" | "term" | "fate"> & {
  /** Whether the sender sent the same request shortly before. */
  readonly isRepeated: boolean;
};

const pullKinds: ReadonlySet<MessageKind> = new Set(["announce", "fetch", "diverged"]);
/** The dots of fetches that are closer together would merge. */
const fetchDotsFromPx = 9;

/** The longest flight time allowed for. A slower message that is still in flight may be left out. */
const flightUsMax = 1_000_000;
/** Candidates repeat their requests at this interval or faster. */
const repeatedWithinUs = 200_000;

export function drawMessages(drawing: Drawing): void {
  const { first, end } = visibleRows(drawing);
  if (end - first > drawnMax) {
    drawTint(drawing);
    return;
  }
  const alpha = Math.min(lineAlphaMax, 0.12 + heartbeatPx(drawing) / 40);
  drawEach(drawing, messagesOf(drawing, first, end), { alpha, widthOf: () => 1 });
}

/** Draws only the given messages, highlighted. @param widths Line widths, by row in the film. */
export function drawChosenMessages(drawing: Drawing, widths: ReadonlyMap<number, number>): void {
  const { first, end } = visibleRows(drawing);
  const chosen = messagesOf(drawing, first, end).filter(({ row }) => widths.has(row));
  drawEach(drawing, chosen, { alpha: 1, widthOf: ({ row }) => widths.get(row) ?? 1 });
}

/** The opacity and line width of messages. Votes are always opaque. */
type Clarity = { readonly alpha: number; readonly widthOf: (message: Message) => number };

function drawEach(drawing: Drawing, messages: readonly Message[], { alpha, widthOf }: Clarity): void {
  const { heldMessages = [] } = drawing.film.summary;
  for (const message of messages) {
    const { sentUs, endUs } = message;
    // These have a mark of their own.
    if (heldMessages.some((held) => held.sentUs === sentUs && held.atUs + (held.delayUs ?? 0) === endUs)) continue;
    if (isClose(drawing)) drawSloped(drawing, message, Math.max(alpha, 0.8), 1.5 * widthOf(message));
    else if (!message.isReply) drawLine(drawing, message, alpha, widthOf(message));
  }
  if (!isClose(drawing)) return;
  const hasRoom = (drawing.boards[0]?.height ?? 0) >= wordsRowHeightMin;
  // The messages of learners' nodes have their own texts.
  const votes = hasRoom && drawing.film.summary.messageTexts === undefined ? voteLabels(drawing, messages) : [];
  const pulls = messages.flatMap(({ kind, row }) => (pullKinds.has(kind) ? [row] : []));
  writeLabels(drawing, [...votes, ...drawFetches(drawing, pulls)]);
}

/** The film row of the message drawn closest to a point; `null` if none is within `distanceMax` pixels. */
export function messageNear(view: PlacedView, point: Point, distanceMax: number): number | null {
  const { first, end } = visibleRows(view);
  if (end - first > drawnMax) return null;
  let nearest: { readonly row: number; readonly distance: number } | null = null;
  for (const message of messagesOf(view, first, end)) {
    if (message.isReply && !isClose(view)) continue;
    const distance = Math.min(...routeOf(view, message, isClose(view)).map((line) => distanceToLine(point, line)));
    if (distance < (nearest?.distance ?? distanceMax)) nearest = { row: message.row, distance };
  }
  return nearest?.row ?? null;
}

function visibleRows({ film: { messages }, nowUs, spanUs }: PlacedView) {
  const first = messages.countBefore(nowUs - spanUs - repeatedWithinUs);
  return { first, end: messages.countBefore(nowUs + Math.min(flightUsMax, spanUs)) };
}

/** The distance between two heartbeats in pixels. */
function heartbeatPx({ film, spanUs, width }: PlacedView): number {
  return ((film.bench.timing.heartbeatMs * 1_000) / spanUs) * width;
}

/** Whether messages are drawn as arrows. */
export function isClose(view: PlacedView): boolean {
  return heartbeatPx(view) > arrowsFromPx;
}

function messagesOf({ film, boards, nowUs }: PlacedView, first: number, end: number): readonly Message[] {
  const { messages, bench } = film;
  const places = bench.boards.map(({ name }) => boards.findIndex((row) => row.name === name));
  const column = (name: Parameters<typeof messages.column>[0]) => messages.column(name);
  const [endUs, flightUs, from, to] = [column("endUs"), column("flightUs"), column("from"), column("to")];
  const [kind, isReply, fate, term] = [column("kind"), column("isReply"), column("fate"), column("term")];
  const found: Message[] = [];
  const asked = new Map<string, number>();
  for (let row = first; row < end; row += 1) {
    const sentUs = (endUs[row] ?? 0) - (flightUs[row] ?? 0);
    if (sentUs > nowUs) continue;
    const key = `${from[row]} ${to[row]} ${kind[row]} ${term[row]}`;
    const isRepeated = sentUs - (asked.get(key) ?? Number.NEGATIVE_INFINITY) < repeatedWithinUs;
    asked.set(key, sentUs);
    found.push({
      row,
      isRepeated,
      from: places[from[row] ?? 0] ?? 0,
      to: places[to[row] ?? 0] ?? 0,
      sentUs,
      endUs: endUs[row] ?? 0,
      kind: messageKinds[kind[row] ?? 0] ?? "other",
      isReply: isReply[row] === 1,
      fate: fates[fate[row] ?? 0] ?? "unobserved",
      term: term[row] ?? 0,
    });
  }
  return found;
}

/** A fetch begins with a dot on its sender's row. A lost message ends before the disconnection, with a red dot. */
function drawLine(drawing: Drawing, message: Message, alpha: number, width: number): void {
  const { canvas } = drawing;
  const isBold = isVote(message) && !message.isRepeated;
  const route = routeOf(drawing, message, false);
  const [[from, to]] = route;
  const colour = colourOfMessage(drawing, message);
  drawArrow(drawing, route, { colour, width: isBold ? Math.max(2, width) : width, alpha: isBold ? 1 : alpha });
  if (isFetch(message) && heartbeatPx(drawing) >= fetchDotsFromPx) fillDisc(canvas, from.x, from.y, 4, colour);
  if (message.fate === "lost") drawLoss(drawing, to, width);
}

function drawSloped(drawing: Drawing, message: Message, alpha: number, width: number): void {
  const route = routeOf(drawing, message, true);
  const isLost = message.fate === "lost" && message.endUs <= drawing.nowUs;
  drawArrow(drawing, route, {
    ...(isVote(message) ? { width: Math.max(2, width), alpha: 1 } : { width, alpha }),
    colour: colourOfMessage(drawing, message),
    isReply: message.isReply,
    hasHead: !isLost,
  });
  if (isLost) drawLoss(drawing, route[0][1], width);
}

/** Votes are ink. They carry the term that a candidate wants, whose colour would attribute them to that term's leader. */
function colourOfMessage({ theme }: Drawing, message: Message): string {
  return isVote(message) ? theme.ink : colourOf(message.term, theme);
}

function drawLoss({ canvas, theme }: Drawing, { x, y }: Point, width: number): void {
  fillDisc(canvas, x, y, Math.min(lossRadiusMax, 1.5 + width), theme.cut);
}

const words: { readonly [Kind in MessageKind]?: string } = {
  preVote: "Would you vote for me?",
  vote: "Vote for me in term",
};

/** Each vote request next to its sender, once for all receivers. */
function voteLabels({ boards, x, fontSize }: Drawing, messages: readonly Message[]): readonly Label[] {
  const labels = new Map<string, Label>();
  for (const { kind, isReply, from, term, sentUs } of messages.toSorted((one, other) => one.sentUs - other.sentUs)) {
    const text = words[kind];
    const key = `${kind} ${from} ${term}`;
    if (text === undefined || isReply || x(sentUs) < 0 || labels.has(key)) continue;
    const sentence = `“${text}${kind === "vote" ? ` ${term}.` : ""}”`;
    const y = boards[from]?.y ?? 0;
    const spots = [y - wordsDistance, y + wordsDistance].map((each) => ({ x: x(sentUs), y: each, side: 1 }) as const);
    labels.set(key, { text: sentence, size: fontSize - 1, spots });
  }
  return [...labels.values()];
}

/** While thousands of messages are visible, only shows which boards a leader reached. */
function drawTint({ canvas, film, boards, disconnections, theme, x, nowUs, spanUs }: Drawing): void {
  canvas.globalAlpha = 0.16;
  for (const { state, isCutOff, term, fromUs, toUs } of film.summary.boards.flat()) {
    const endUs = Math.min(toUs ?? nowUs, nowUs);
    if (state !== "leader" || isCutOff || endUs < nowUs - spanUs || fromUs > nowUs) continue;
    canvas.fillStyle = colourOf(term, theme);
    canvas.fillRect(x(fromUs), boards[0]?.y ?? 0, x(endUs) - x(fromUs), (boards.at(-1)?.y ?? 0) - (boards[0]?.y ?? 0));
  }
  canvas.globalAlpha = 1;
  /** Removes the tint from the gap below a row. */
  const clear = (after: number, { fromUs, toUs }: Pick<Disconnection, "fromUs" | "toUs">): void => {
    const [above, below] = [boards[after], boards[after + 1]];
    if (above && below) canvas.clearRect(x(fromUs), above.y, x(toUs ?? nowUs) - x(fromUs), below.y - above.y);
  };
  for (const disconnection of disconnections) clear(disconnection.after, disconnection);
  for (const [row, { name }] of boards.entries()) {
    for (const span of film.spansOf(name)) if (span.isCutOff && span.fromUs < nowUs) clear(row, span);
  }
}
