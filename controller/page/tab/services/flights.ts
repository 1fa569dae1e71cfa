/** The requests, copies and answers of services. A film times their effects, so each flight ends when its effect appears. */

import type { Film } from "../../film/film.ts";
import type { FilmMessage } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { spanAt } from "../bench/board-state.ts";
import type { Branch } from "../branch.ts";
import { entriesIn, type LoggedEntry } from "../logs.ts";
import { boardFlights } from "../travel/board-flights.ts";
import { type Flight, type Label, usualFlightUs } from "../travel/flight.ts";
import { homeOf } from "./service-view.ts";

type Exchange = {
  readonly request: Label;
  readonly answer: Label;
  /** When a board first stored something in a period. By default, that is an entry of its log. */
  readonly storedUs?: (board: string, fromUs: number, toUs: number) => number | undefined;
};

/** The longest time from a request to its answer, unless it has to wait. */
const attemptUs = 3_000;

/** The attempts of an operation that left a trace: the answered one, and one that the client's own board stored while cut off. */
export function exchangeFlights(branch: Branch, operation: FilmOperation, exchange: Exchange): readonly Flight[] {
  const { film } = branch;
  const { client, board, fromUs, toUs, outcome } = operation;
  const { request, answer, storedUs = (...period) => loggedUs(film, ...period) } = exchange;
  const common = { term: 0, fate: "arrived" } as const;
  const asks = (to: string, endUs: number): Flight => {
    const startUs = Math.max(fromUs, endUs - usualFlightUs);
    return { ...common, ...request, from: client, to: film.placeOf(to), isReply: false, startUs, endUs };
  };
  const home = homeOf(branch, client) ?? "";
  const isAlone = home !== board && spanAt(film.spansOf(home), fromUs).isCutOff;
  const firstUs = isAlone ? storedUs(home, fromUs, fromUs + attemptUs) : undefined;
  const first = firstUs === undefined ? [] : [asks(home, firstUs)];
  if (board === null || toUs === null || outcome === "unknown") return first;
  const lastUs = Math.max(fromUs, toUs - attemptUs);
  const arrivalUs = storedUs(board, lastUs, toUs) ?? (lastUs + toUs) / 2;
  const times = { startUs: Math.max(arrivalUs, toUs - usualFlightUs / 2), endUs: toUs };
  const reply = { ...common, ...answer, ...times, from: film.placeOf(board), to: client, isReply: true };
  return [...first, asks(board, arrivalUs), reply];
}

function loggedUs(film: Film, board: string, fromUs: number, toUs: number): number | undefined {
  const log = film.logs[film.placeOf(board)];
  for (let row = log?.countBefore(fromUs + 1) ?? 0; log !== undefined && row < log.countBefore(toUs); row += 1) {
    if (log.column("last")[row] !== log.column("last")[row - 1]) return log.column("atUs")[row];
  }
  return undefined;
}

/** Raft's appends and their replies, if `valueIn` finds a value of the service in their last entry. */
export function copyFlights(
  film: Film,
  fromUs: number,
  toUs: number,
  valueIn: (entry: LoggedEntry, message: FilmMessage) => number | undefined,
): readonly Flight[] {
  return boardFlights(film, fromUs, toUs, ({ kind }, isNews) => kind === "append" && isNews).flatMap((flight) => {
    const { from, sentUs, number, isReply } = flight.message;
    const [entry] = entriesIn(film, from, film.logs[from]?.countBefore(sentUs + 1) ?? 0, number, number);
    const value = entry && valueIn(entry, flight.message);
    return value === undefined
      ? []
      : { ...flight, term: 0, name: `${isReply ? "confirms" : "copy"} ${value}`, detail: "" };
  });
}
