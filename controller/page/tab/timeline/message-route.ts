/** Where a message is drawn on the timeline. Only a message that did cross a cut touches its disconnection. */

import { along } from "../../cluster-view/geometry.ts";
import type { Line } from "../../diagram/sheet.ts";
import type { FilmMessage } from "../../film/film-message.ts";
import { disconnectionsOnWay } from "./disconnections.ts";
import { disconnectionHalf, disconnectionY, type PlacedView } from "./drawing.ts";

/** The line from the sender and, if disconnections interrupt the message, the line from behind them to the receiver. */
export type Route = readonly [Line] | readonly [Line, Line];

/** `from` and `to` are indexes of rows. */
type Flight = Pick<FilmMessage, "from" | "to" | "sentUs" | "endUs" | "fate">;

/** The paper that stays blank between a disconnection and a message: at most this many pixels, and this fraction of a row. */
const margin = { max: 12, part: 0.15 } as const;

/** @param isSloped Whether the message has its true slope, and ends where it is now. Otherwise it is vertical. */
export function routeOf(view: PlacedView, flight: Flight, isSloped: boolean): Route {
  const { boards, x, nowUs } = view;
  const { from, to, sentUs, endUs, fate } = flight;
  const xOf = (atUs: number): number => (isSloped ? x(atUs) : Math.round(x(atUs)) + 0.5);
  const start = { x: xOf(sentUs), y: boards[from]?.y ?? 0 };
  const end = { x: xOf(isSloped ? endUs : sentUs), y: boards[to]?.y ?? 0 };
  const done = isSloped ? Math.min(1, (nowUs - sentUs) / Math.max(1, endUs - sentUs)) : 1;
  const disconnections = disconnectionsOnWay(view.disconnections, flight);
  const [first, last] = [disconnections[0], disconnections.at(-1)];
  if (first === undefined || last === undefined) return [[start, along(start, end, done)]];

  const distance = disconnectionHalf(boards) + Math.min(margin.max, margin.part * (boards[0]?.height ?? 0));
  const beforeY = disconnectionY(boards, first.after) - Math.sign(to - from) * distance;
  const behindY = disconnectionY(boards, last.after) + Math.sign(to - from) * distance;
  const isOneDisconnection = first.after === last.after;
  if (fate === "lost" || (fate === "unobserved" && isOneDisconnection)) {
    return [[start, along(start, { x: end.x, y: beforeY }, done)]];
  }
  if (
    disconnections.some(
      (disconnection) => disconnection.fromUs <= sentUs && disconnection.toUs !== null && disconnection.toUs <= endUs,
    )
  ) {
    // The message waited at the cut, and was retransmitted after the heal.
    const waiting: Line = [start, { x: start.x, y: beforeY }];
    const arrival = { x: xOf(endUs), y: end.y };
    return endUs > nowUs ? [waiting] : [waiting, [{ x: arrival.x, y: behindY }, arrival]];
  }
  // The message passed just before the cut, or the cut stops only the other direction.
  if (isOneDisconnection) return [[start, along(start, end, done)]];

  // The message passes beneath the boards between the disconnections.
  const partAt = (y: number): number => (y - start.y) / (end.y - start.y);
  const before: Line = [start, along(start, end, Math.min(done, partAt(beforeY)))];
  return done <= partAt(behindY) ? [before] : [before, [along(start, end, partAt(behindY)), along(start, end, done)]];
}
