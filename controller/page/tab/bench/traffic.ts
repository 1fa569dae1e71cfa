/** What travels in the cluster view of a playing run, and the slow motion that it needs. */

import type { Machine, Message } from "../../cluster-view/model.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, isVote } from "../../film/film-message.ts";
import type { Player } from "../player.ts";
import { attemptUs } from "../sandbox/own-operations.ts";
import { boardFlights } from "../travel/board-flights.ts";
import { clientFlights, stretchedClientFlights } from "../travel/client-flights.ts";
import { progressOf } from "../travel/flight.ts";
import { type Frame, pacedUs } from "../travel/pace.ts";
import { benchFlights } from "./bench-flights.ts";
import { spanAt } from "./board-state.ts";
import { otherClients } from "./client-panel.ts";
import { messageOf } from "./film-view.ts";

/** The least real time for which a message is drawn. */
const stretchSeconds = 0.4;
/** The first timers are short, and a class needs time to predict the candidate. */
const startShare = 1 / 3;
/** More could not be distinguished, and would take too long to place. */
const messagesMax = 40;

/** @param isPaced Whether time slows down for the messages that matter. Otherwise all are stretched while the run plays. */
export function messagesAt(
  player: Player,
  film: Film,
  nowUs: number,
  panels: readonly Machine[],
  isPaced: boolean,
): readonly Message[] {
  const isPlaying = player.isPlaying.value;
  const isExact = isPaced || !isPlaying;
  const stretchUs = stretchUsOf(player, film);
  const panelOf = (client: string): string | null =>
    isExact && client === "you" ? null : panels.some(({ name }) => name === client) ? client : otherClients;
  const isSlow = (message: FilmMessage): boolean => isExact && matters(film, message);
  const flights = [
    ...(isExact ? clientFlights(film, nowUs, nowUs) : []),
    ...stretchedClientFlights(film, nowUs, stretchUs, panelOf),
    ...benchFlights(film, nowUs, nowUs, { isWanted: () => true, isSlow, stretchUs }),
  ];
  // In slow motion, routine messages would stand still, and distract from those that move.
  const isSlowed = flights.some(({ isStretched, fate }) => !isStretched && fate !== "delayed");
  return flights
    .filter(({ isStretched }) => !(isSlowed && isStretched))
    .slice(0, messagesMax)
    .map((flight) => {
      const message = messageOf(film.bench, flight, progressOf(flight, nowUs));
      const isQuiet = flight.isStretched && flight.isReply && typeof flight.to === "number";
      return isQuiet ? { ...message, label: "", detail: "" } : message;
    });
}

/** For how much of the run a message is drawn if time does not slow down for it. */
export function stretchUsOf(player: Player, film: Film): number {
  const speed = player.live?.isPresent.value === true ? 1_000_000 : player.speed.value;
  return Math.max(500 * film.bench.timing.heartbeatMs, player.isPlaying.value ? stretchSeconds * speed : 0);
}

/** The moment that a frame reaches, if each message that matters travels for `flightMs`. */
export function slowedUs(film: Film, frame: Frame, flightMs: number): number {
  const { nowUs } = frame;
  const isStart =
    nowUs < 1_000 * film.bench.timing.electionMinMs &&
    film.summary.boards.every((spans) => spanAt(spans, nowUs).term === 0);
  const usualToUs = nowUs + (frame.usualToUs - nowUs) * (isStart ? startShare : 1);
  const flights = [
    ...clientFlights(film, nowUs, usualToUs),
    ...boardFlights(film, nowUs, usualToUs, (message, isNews) => isNews && matters(film, message)),
  ];
  return pacedUs(flights, { ...frame, usualToUs }, flightMs);
}

/** Votes matter, and entries. With other clients there is always an entry on its way, so only the user's count then. */
function matters({ operations }: Film, message: FilmMessage): boolean {
  const { kind, sentUs } = message;
  if (isVote(message) || kind === "heartbeat") return isVote(message);
  const isNear = (atUs: number | null): boolean => atUs !== null && Math.abs(atUs - sentUs) < attemptUs;
  return (
    operations.clients.every((name) => name === "you") ||
    operations
      .between(sentUs, sentUs)
      .some(({ client, fromUs, toUs }) => client === "you" && [fromUs, toUs].some(isNear))
  );
}
