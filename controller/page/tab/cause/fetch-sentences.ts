/** Explains the messages of pull in plain words. As all sentences, they state only what the film shows. */

import { count } from "../../../base/words.ts";
import { endOfFetch } from "../../film/fetches.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, hasAllMessages } from "../../film/film-message.ts";
import { logAt } from "../logs.ts";
import { fetchFor, operationsIn } from "./causes.ts";
import { milliseconds, nameOf } from "./words.ts";

/** A shorter wait would be written as 0.0 ms. */
const parkedFromUs = 50;

export function fetchSentence(film: Film, fetch: FilmMessage): string {
  const [from, to] = [nameOf(film, fetch.from), nameOf(film, fetch.to)];
  if (!fetch.isGranted)
    return `${from} reports to ${to} that it is still saving entries. This fetch acknowledges nothing.`;
  const asks = `${from} asks ${to} for what follows entry ${fetch.number}.`;
  const { atUs, answer } = endOfFetch(film, fetch);
  if (answer?.kind === "diverged") return `${asks} But ${to} does not have that entry.`;
  if (answer?.kind === "redirect") return `${asks} But ${to} does not lead term ${fetch.term}.`;
  if (atUs - fetch.endUs >= parkedFromUs)
    return `${asks} ${to} parks the fetch for ${milliseconds(atUs - fetch.endUs)}.`;
  if (answer !== null) return `${asks} ${to} answers at once.`;
  return hasAllMessages(film) ? `${asks} It gets no answer.` : asks;
}

export function fetchReplySentence(film: Film, reply: FilmMessage): string {
  const [from, to] = [nameOf(film, reply.from), nameOf(film, reply.to)];
  const fetch = fetchFor(film, reply);
  const isParked = fetch?.kind === "message" && reply.sentUs - fetch.message.endUs >= parkedFromUs;
  const answers = `${from} answers the ${isParked ? "parked " : ""}fetch of ${to}`;
  const operations = operationsIn(film, reply);
  const write = operations.find(({ entry }) => entry !== null);
  if (reply.entries === 1 && write !== undefined)
    return `${answers} with the entry of ${write.client}: ${write.question}.`;
  if (reply.entries > 0) return `${answers} with ${count(reply.entries, "entry", "entries")}.`;
  const [before = 0, after = 0] = [reply.endUs - 1, reply.endUs].map(
    (atUs) => logAt(film, reply.to, atUs, 0).committed,
  );
  if (after > before) return `${answers}: entry ${after} is committed.`;
  const [read] = operations;
  if (read === undefined) return `${answers}: there is no new entry, and it still leads.`;
  return `${answers}: the next fetch will confirm that it leads, for the read of ${read.client}.`;
}
