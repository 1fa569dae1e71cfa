/** Chooses the messages between boards that travel, and labels them. */

import type { Film } from "../../film/film.ts";
import { type FilmMessage, messageAt } from "../../film/film-message.ts";
import { spanAt } from "../bench/board-state.ts";
import { entriesAt } from "../log-view/state.ts";
import { logAt } from "../logs.ts";
import { type Flight, type Label, usualFlightUs } from "./flight.ts";

/** `isNews` is false for a message that repeats a recent one and changes nothing, as most heartbeats do. */
export type MessageFilter = (message: FilmMessage, isNews: boolean) => boolean;

/** A flight with the message that it shows. */
export type BoardFlight = Flight & { readonly message: FilmMessage; readonly isNews: boolean };

const repeatedWithinUs = 1_000_000;
/** A slower message is left out until it is this close to its arrival. */
const flightUsMax = 250_000;
/** Nothing travels in a period with more messages: they could not be followed, and would take too long to find. */
const messagesMax = 5_000;
const commandLengthMax = 8;

/** The wanted messages that are under way at some time between two moments. */
export function boardFlights(
  film: Film,
  fromUs: number,
  toUs: number,
  isWanted: MessageFilter,
): readonly BoardFlight[] {
  const first = film.messages.countBefore(fromUs - repeatedWithinUs - usualFlightUs);
  const end = film.messages.countBefore(toUs + flightUsMax);
  if (end - first > messagesMax) return [];
  const lastUs = new Map<string, number>();
  const flights: BoardFlight[] = [];
  for (let row = first; row < end; row += 1) {
    const message = messageAt(film, row);
    const { from, to, kind, isReply, isGranted, term, number, fate, sentUs, endUs } = message;
    const key = `${from} ${to} ${kind} ${isReply} ${isGranted} ${term} ${number} ${fate}`;
    const isRepeated = endUs - (lastUs.get(key) ?? Number.NEGATIVE_INFINITY) < repeatedWithinUs;
    lastUs.set(key, endUs);
    if (sentUs >= toUs || endUs + usualFlightUs <= fromUs) continue;
    const journey = journeyOf(film, message);
    // A delayed message may arrive after its own repetition.
    const isNews = !isRepeated || journey.fate === "delayed" || commitOf(film, message) !== null;
    if (isWanted(message, isNews))
      flights.push({ message, isNews, from, to, term, isReply, ...journey, ...labelOf(film, message) });
  }
  return flights.filter(({ startUs, endUs }) => startUs < toUs && endUs > fromUs);
}

function journeyOf({ summary }: Film, message: FilmMessage): Pick<Flight, "startUs" | "endUs" | "fate"> {
  const { from, to, sentUs, endUs, fate } = message;
  const isHeld = summary.heldMessages?.some((held) => held.from === from && held.to === to && held.sentUs === sentUs);
  if (fate === "unobserved") return { startUs: endUs - usualFlightUs, endUs, fate: "arrived" };
  if (fate === "lost") {
    // The film records a loss at the sender's own cable without any flight time.
    const isOff = spanAt(summary.boards[to] ?? [], endUs).state === "down";
    const isSenderCutOff = spanAt(summary.boards[from] ?? [], endUs).isCutOff;
    const startUs = Math.max(sentUs, endUs - 2 * usualFlightUs);
    const loss = isOff && !isSenderCutOff ? "unreceived" : "lost";
    return { startUs, endUs: startUs + usualFlightUs, fate: isHeld === true ? "dropped" : loss };
  }
  if (isHeld === true) return { startUs: sentUs, endUs, fate: "delayed" };
  // A message that waited at a cut was shown to end there. It sets out again when its connection works.
  const isResent = endUs - sentUs > flightUsMax || summary.outages.some(({ toUs }) => isBetween(toUs, sentUs, endUs));
  return { startUs: isResent ? Math.max(sentUs, endUs - usualFlightUs) : sentUs, endUs, fate: "arrived" };
}

function isBetween(atUs: number | null, fromUs: number, toUs: number): boolean {
  return atUs !== null && fromUs < atUs && atUs <= toUs;
}

/** The receiver's new commit index, if the message raised it. */
function commitOf(film: Film, { to, endUs, fate }: FilmMessage): number | null {
  const { committed } = logAt(film, to, endUs, 0);
  return fate === "arrived" && committed > logAt(film, to, endUs - 1, 0).committed ? committed : null;
}

function labelOf(film: Film, message: FilmMessage): Label {
  const { kind, isReply, isGranted, entries, number } = message;
  switch (kind) {
    case "preVote":
      return { ...(isReply ? label(isGranted ? "yes" : "no", "to pre-vote") : label("pre-vote?")), isPreVote: true };
    case "vote":
      return isReply ? label(isGranted ? "yes" : "no") : label("vote?");
    case "append":
      if (!isReply) return withCargo("append", film, message);
      return number === 0 ? rejectionLabel(film, message) : indexed("stored", `up to ${number}`);
    case "heartbeat":
      return { ...(isReply ? label("heartbeat", "reply") : withCargo("heartbeat", film, message)), isHeartbeat: true };
    case "fetch":
      if (!isReply) return indexed("fetch", `after ${number}`);
      return withCargo(entries === 0 ? "no entry" : "entries", film, message);
    case "snapshot":
      return label(kind, isReply ? "reply" : "");
    case "announce":
    case "diverged":
    case "redirect":
      return label(kind);
    case "other":
      return labelOfType(film.summary.messageTexts?.[number]?.split(" ", 1)[0] ?? (isReply ? "reply" : "request"));
    default:
      return kind satisfies never;
  }
}

/** A learner's program chooses its own message types, so only their names show what they are. */
function labelOfType(type: string): Label {
  return { ...label(type), isHeartbeat: type === "heartbeat", isPreVote: type.includes("pre-vote") };
}

/** A follower rejects the leader of its own term only if the previous entry does not match. */
function rejectionLabel({ summary }: Film, { to, term }: FilmMessage): Label {
  const isToLeader = summary.boards[to]?.some((span) => span.state === "leader" && span.term === term);
  return isToLeader ? label("no match") : label("rejected");
}

/** Labels an append with the previous entry, which its receiver checks. Other flights stay as they are. */
export function withPreviousEntry(film: Film, flight: BoardFlight): BoardFlight {
  const { kind, isReply, from, sentUs, entries, number } = flight.message;
  if (kind !== "append" || isReply) return flight;
  const index = number - entries;
  const [previous] = entriesAt(film, film.bench.boards[from]?.name ?? "", sentUs, index, index);
  const detail = previous === undefined ? "at the start" : `after entry ${index} of term ${previous.term}?`;
  return { ...flight, name: `${flight.name} ${flight.detail}`, detail };
}

/** Names the entries in a leader's message or, without any, the commit that it announces. */
function withCargo(name: string, film: Film, message: FilmMessage): Label {
  const { from, sentUs, entries, number } = message;
  if (entries === 0) {
    const commit = commitOf(film, message);
    return commit === null ? label(name) : indexed(name, `commit ${commit}`);
  }
  if (entries > 1) return indexed(name, `${number - entries + 1} to ${number}`);
  const command = entriesAt(film, film.bench.boards[from]?.name ?? "", sentUs, number, number)[0]?.command ?? null;
  return command !== null && command.length <= commandLengthMax
    ? label(name, command)
    : indexed(name, `entry ${number}`);
}

function label(name: string, detail = ""): Label {
  return { name, detail };
}

function indexed(name: string, detail: string): Label {
  return { name, detail, hasIndex: true };
}
