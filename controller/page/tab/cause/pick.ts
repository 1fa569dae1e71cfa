/** Finds the event at a point of the timeline. */

import type { Point } from "../../cluster-view/geometry.ts";
import { messageAt } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { commitsIn } from "../timeline/commits.ts";
import { type PlacedView, placeView, type TimelineView } from "../timeline/drawing.ts";
import type { Row } from "../timeline/layout.ts";
import { messageNear } from "../timeline/messages.ts";
import { clientLines, numberedOperations } from "../timeline/operations.ts";
import { campaignOf, electionOf, type FilmEvent, requestOf, sending } from "./film-event.ts";

/** @param reach How far from an event the user may click, in pixels. */
export function pickEvent(view: TimelineView, point: Point, reach: number): FilmEvent | null {
  const placed = placeView(view);
  const clients = view.rows.find(({ kind }) => kind === "clients");
  if (clients !== undefined && point.y > clients.y - clients.height / 2) {
    const operation = operationAt(placed, clients, point, reach);
    return operation === null ? null : answerOf(operation);
  }
  const board = placed.boards.find(({ y }) => Math.abs(point.y - y) <= reach);
  const event = board === undefined ? null : boardEventAt(placed, board, point.x, reach);
  if (event !== null) return event;
  const row = messageNear(placed, point, reach);
  return row === null ? null : sending(messageAt(view.film, row));
}

/** The end of an operation, or its start while it is open. */
export function answerOf(operation: FilmOperation): FilmEvent {
  const { toUs } = operation;
  return toUs === null ? requestOf(operation) : { kind: "answer", atUs: toUs, operation };
}

/** On a board's row, a question mark stands for a campaign, a number for a commit, and a bar for the election before it. */
function boardEventAt(view: PlacedView, { name }: Row, x: number, reach: number): FilmEvent | null {
  const { film, nowUs } = view;
  const board = film.placeOf(name);
  const spans = (film.summary.boards[board] ?? []).filter(({ fromUs }) => fromUs <= nowUs);
  const isNear = ({ atUs }: { readonly atUs: number }): boolean => Math.abs(view.x(atUs) - x) <= reach;
  const asked = spans.find(({ state, fromUs }) => state === "candidate" && isNear({ atUs: fromUs }));
  if (asked !== undefined) return campaignOf(film, board, asked.fromUs);
  const commit = commitsIn(view).find((each) => each.board === board && isNear(each));
  if (commit !== undefined) return { kind: "commit", ...commit };
  const span = spans.findLast(({ fromUs }) => view.x(fromUs) <= x);
  return span?.state === "leader" ? electionOf(film, board, span.term) : null;
}

function operationAt(view: PlacedView, row: Row, point: Point, reach: number): FilmOperation | null {
  const { film, x, nowUs, spanUs, isExplained } = view;
  const { contradiction } = film.summary;
  const visible = film.operations.between(nowUs - spanUs, nowUs);
  if (contradiction !== null && contradiction.atUs <= nowUs && !isExplained) {
    const wrong = numberedOperations(contradiction.operations, row).find(
      ({ operation: { toUs, fromUs }, y }) => Math.hypot(x(toUs ?? fromUs) - point.x, y - point.y) <= reach,
    )?.operation;
    return visible.find(({ client, fromUs }) => client === wrong?.client && fromUs === wrong.fromUs) ?? null;
  }
  const { yOf } = clientLines(film, row);
  const distanceOf = ({ client, fromUs, toUs }: FilmOperation): number => {
    const beside = Math.max(x(fromUs) - point.x, point.x - x(toUs ?? nowUs), 0);
    return Math.hypot(beside, yOf(client) - point.y);
  };
  const [nearest] = visible.toSorted((one, other) => distanceOf(one) - distanceOf(other));
  return nearest !== undefined && distanceOf(nearest) <= reach ? nearest : null;
}
