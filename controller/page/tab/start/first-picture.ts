/** What the first screen shows of its run: roles, the visitor's writes, heartbeats and votes. Raft's own entries are left out. */

import type { Cell, ClusterData, Machine } from "../../cluster-view/model.ts";
import type { Film } from "../../film/film.ts";
import type { FilmMessage } from "../../film/film-message.ts";
import { benchFlights } from "../bench/bench-flights.ts";
import { clientPanel } from "../bench/client-panel.ts";
import { filmWiring, messageOf } from "../bench/film-view.ts";
import { cellOf, raftPanel } from "../bench/raft-panel.ts";
import { entriesAt, type ShownEntry } from "../log-view/state.ts";
import { reducedMotion } from "../reduced-motion.ts";
import { leaderAt } from "../sandbox/split.ts";
import { clientFlights } from "../travel/client-flights.ts";
import { type Flight, progressOf } from "../travel/flight.ts";

/** A vote that has waited at a cut is left out if its election has been over for this long. */
const lateUs = 10_000;

/** The boards, the visitor's laptop and the messages at one moment. */
export function firstPicture(film: Film, nowUs: number): ClusterData {
  const boards = film.bench.boards.map(
    ({ name }): Machine => ({
      ...raftPanel(film, name, nowUs, reducedMotion.matches ? ["roles", "terms"] : ["roles", "terms", "timers"]),
      log: writesOf(film, name, nowUs),
    }),
  );
  const flights = firstFlights(film, nowUs, nowUs);
  // In slow motion, heartbeats would stand still.
  const slow = flights.filter(({ isStretched }) => !isStretched);
  const messages = (slow.length > 0 ? slow : flights).map((flight) => {
    const name = flight.detail.startsWith("x = ") ? `${flight.name} ${flight.detail}` : flight.name;
    return messageOf(film.bench, { ...flight, name, detail: "" }, progressOf(flight, nowUs));
  });
  return { ...filmWiring(film, nowUs, [...boards, clientPanel(film, "you", nowUs)], false), messages };
}

/** The messages that are drawn at some time between two moments. */
export function firstFlights(film: Film, fromUs: number, toUs: number): readonly Flight[] {
  const betweenBoards = benchFlights(film, fromUs, toUs, {
    isWanted: (message) => isShown(film, message),
    isSlow: ({ kind }) => kind !== "heartbeat",
    stretchUs: 100_000,
  });
  return [...clientFlights(film, fromUs, toUs), ...betweenBoards];
}

function isShown(film: Film, { kind, isReply, from, term, number, fate, sentUs, endUs }: FilmMessage): boolean {
  if (kind === "vote") return term > (leaderAt(film, endUs - lateUs)?.term ?? 0);
  if (kind === "heartbeat") return !isReply && !reducedMotion.matches;
  const sender = film.bench.boards[from]?.name ?? "";
  return kind === "append" && fate === "arrived" && entriesAt(film, sender, sentUs, number, number).some(isWrite);
}

function writesOf(film: Film, board: string, nowUs: number): readonly Cell[] {
  return entriesAt(film, board, nowUs, 1, Number.POSITIVE_INFINITY)
    .filter(isWrite)
    .map((entry, at) => ({ ...cellOf(entry), index: at + 1 }));
}

function isWrite({ command }: ShownEntry): boolean {
  return command?.startsWith("x = ") === true;
}
