/** An event with what led to it and what followed from it. */

import type { Film } from "../../film/film.ts";
import { messageAt } from "../../film/film-message.ts";
import { type Cause, causesOf, linkedWithinUs } from "./causes.ts";
import { campaignOf, commitOf, electionOf, type FilmEvent, keyOf, requestOf, sending } from "./film-event.ts";

export type Chain = {
  readonly event: FilmEvent;
  readonly before: readonly Cause[];
  /** In chronological order. */
  readonly after: readonly FilmEvent[];
};

export function chainOf(film: Film, event: FilmEvent): Chain {
  return { event, before: eventsBefore(film, event), after: eventsAfter(film, event) };
}

function eventsBefore(film: Film, event: FilmEvent): readonly Cause[] {
  const found = new Map<string, Cause>();
  const open = [event];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    for (const cause of causesOf(film, next)) {
      const key = keyOf(cause.event);
      if (found.has(key)) continue;
      found.set(key, cause);
      if (!cause.isFar) open.push(cause.event);
    }
  }
  return [...found.values()];
}

function eventsAfter(film: Film, event: FilmEvent): readonly FilmEvent[] {
  const found: FilmEvent[] = [];
  /** The events whose effects belong to the chain. */
  const followed = new Set([keyOf(event)]);
  for (const later of laterThan(film, event)) {
    const cause = causesOf(film, later)
      .filter((each) => followed.has(keyOf(each.event)))
      .toSorted((one, other) => Number(one.isFar) - Number(other.isFar))[0];
    // Skip the many answers that only waited for the new leader. Each has its own chain.
    if (cause === undefined || (cause.isFar && later.kind === "answer")) continue;
    found.push(later);
    if (!cause.isFar) followed.add(keyOf(later));
  }
  return found;
}

/** All events shortly after the given one, in chronological order. */
function laterThan(film: Film, { atUs }: FilmEvent): readonly FilmEvent[] {
  const untilUs = atUs + linkedWithinUs;
  const found: (FilmEvent | null)[] = [];
  const end = film.messages.countBefore(untilUs);
  for (let row = film.messages.countBefore(atUs); row < end; row += 1) found.push(sending(messageAt(film, row)));
  for (const [board, spans] of film.summary.boards.entries()) {
    for (const { state, term, fromUs } of spans) {
      if (state === "leader") found.push(electionOf(film, board, term));
      if (state === "candidate") found.push(campaignOf(film, board, fromUs));
    }
  }
  for (const operation of film.operations.between(atUs, untilUs)) {
    found.push(requestOf(operation), commitOf(film, operation));
    if (operation.toUs !== null) found.push({ kind: "answer", atUs: operation.toUs, operation });
  }
  const events = found.flatMap((each) => (each !== null && each.atUs >= atUs && each.atUs <= untilUs ? [each] : []));
  return [...new Map(events.map((each) => [keyOf(each), each])).values()].toSorted((a, b) => a.atUs - b.atUs);
}
