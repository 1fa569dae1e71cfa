/**
 * Clients' requests and their answers, as flights. A film times only the start and the end of an operation, so a
 * write arrives when its entry appears, and its answer leaves when that entry is committed.
 */

import { accessOf } from "../../film/access.ts";
import type { Film } from "../../film/film.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { type Flight, isUnderWay, usualFlightUs } from "./flight.ts";

/** The time of a request or an answer that leaves no trace in a log. No real one is faster. */
const shortestUs = 50;
/** Of a request that was retried for longer, only the last attempt is shown. */
const longestUs = 4 * usualFlightUs;

/** The user's own that are under way at some time between two moments. */
export function clientFlights(film: Film, fromUs: number, toUs: number): readonly Flight[] {
  return film.operations
    .between(fromUs, toUs)
    .filter(({ client }) => client === "you")
    .flatMap((operation) => flightsOf(film, operation))
    .filter(({ startUs, endUs }) => startUs < toUs && endUs > fromUs);
}

/**
 * The operations for which time does not slow down, each way drawn for `forUs`. In that time, one request leaves each panel.
 *
 * @param panelOf The panel that stands for a client; `null` leaves the client out.
 */
export function stretchedClientFlights(
  film: Film,
  nowUs: number,
  forUs: number,
  panelOf: (client: string) => string | null,
): readonly Flight[] {
  const drawn = new Set<string>();
  const all = film.operations.between(nowUs - 3 * forUs, nowUs + forUs).flatMap((operation): readonly Flight[] => {
    const { client, op, fromUs, toUs, outcome, board, entry } = operation;
    const [panel, place] = [panelOf(client), film.placeOf(board)];
    const key = `${panel} ${Math.floor(fromUs / forUs)}`;
    if (panel === null || place === -1 || toUs === null || drawn.has(key)) return [];
    drawn.add(key);
    const leaving = (startUs: number) =>
      ({ startUs, endUs: startUs + forUs, detail: "", term: 0, fate: "arrived", isStretched: true }) as const;
    // The copies of an entry travel in between.
    const answerUs = Math.max(toUs, entry === null ? 0 : fromUs + forUs);
    const request = {
      ...leaving(fromUs - forUs),
      from: panel,
      to: place,
      isReply: false,
      name: op,
    };
    const answer = { ...leaving(answerUs), from: place, to: panel, isReply: true, name: "answer" };
    return outcome === "unknown" ? [request] : [request, answer];
  });
  return all.filter((flight) => isUnderWay(flight, nowUs));
}

function flightsOf(film: Film, operation: FilmOperation): readonly Flight[] {
  const { fromUs, toUs, outcome, board } = operation;
  const access = accessOf(operation);
  if (access === null) return [];
  const { isWrite, key, words } = access;
  const entry = isWrite ? findEntry(film, operation, words) : undefined;
  const place = entry?.place ?? film.placeOf(board);
  if (place === -1) return [];
  const common = { term: 0, fate: "arrived" } as const;
  const arrivalUs = entry?.addedUs ?? fromUs + shortestUs;
  const request: Flight = {
    ...{
      ...common,
      from: "you",
      to: place,
      isReply: false,
      name: isWrite ? "write" : "read",
      detail: isWrite ? words : key,
    },
    ...{ startUs: Math.max(fromUs, arrivalUs - longestUs), endUs: arrivalUs },
  };
  if (toUs === null || board === null) return [request];
  const leftUs = Math.min(toUs - shortestUs, entry?.committedUs ?? toUs);
  const answer: Flight = {
    ...{ ...common, from: film.placeOf(board), to: "you", isReply: true },
    name: outcome !== "ok" ? "refused" : isWrite ? "done" : "answer",
    detail: outcome !== "ok" || isWrite ? "" : words,
    ...{ startUs: Math.max(leftUs, toUs - longestUs), endUs: toUs },
  };
  return [request, answer];
}

/** The board that first added a command during an operation, and when it added and committed it. */
function findEntry({ logs, texts }: Film, { fromUs, toUs }: FilmOperation, command: string) {
  const found = logs.flatMap((log, place) => {
    const [times, lasts, commits] = [log.column("atUs"), log.column("last"), log.column("committed")];
    const [first, end] = [log.countBefore(fromUs + 1), toUs === null ? log.length : log.countBefore(toUs + 1)];
    const rows = Array.from({ length: end - first }, (_, at) => first + at);
    const added = rows.find(
      (row) => (lasts[row] ?? 0) > (lasts[row - 1] ?? 0) && texts.at(log.column("command")[row] ?? 0) === command,
    );
    if (added === undefined) return [];
    const committed = rows.find((row) => (commits[row] ?? 0) >= (lasts[added] ?? 0));
    return [{ place, addedUs: times[added] ?? 0, committedUs: times[committed ?? -1] }];
  });
  return found.sort((one, other) => one.addedUs - other.addedUs)[0];
}
