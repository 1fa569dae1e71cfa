/** The events of a film whose causes and effects the page can show. */

import type { Film, FilmSpan } from "../../film/film.ts";
import { type FilmMessage, hasAllMessages, messageAt } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";

/** Boards are given by their index in the bench. `atUs` is the time of the event; for a message, when it was sent. */
export type FilmEvent = { readonly atUs: number } & (
  | { readonly kind: "message"; readonly message: FilmMessage }
  /** A board has received no message from a leader for too long, and asks for votes. */
  | { readonly kind: "timeout"; readonly board: number; readonly term: number }
  | { readonly kind: "elected"; readonly board: number; readonly term: number }
  /** The leader commits this entry. */
  | { readonly kind: "commit"; readonly board: number; readonly entry: number }
  | { readonly kind: "request" | "answer"; readonly operation: FilmOperation }
);

/** Identifies an event. */
export function keyOf(event: FilmEvent): string {
  switch (event.kind) {
    case "message":
      return `message ${event.message.row}`;
    case "timeout":
    case "elected":
      return `${event.kind} ${event.board} ${event.atUs}`;
    case "commit":
      return `commit ${event.board} ${event.entry}`;
    case "request":
    case "answer":
      return `${event.kind} ${event.operation.client} ${event.operation.fromUs}`;
    default:
      return event satisfies never;
  }
}

export function sending(message: FilmMessage): FilmEvent {
  return { kind: "message", atUs: message.sentUs, message };
}

export function requestOf(operation: FilmOperation): FilmEvent {
  return { kind: "request", atUs: operation.fromUs, operation };
}

/** When a board was elected in a term; `null` if it was not. */
export function electionOf({ summary }: Film, board: number, term: number): FilmEvent | null {
  const span = summary.boards[board]?.find((each) => each.state === "leader" && each.term === term);
  return span === undefined ? null : { kind: "elected", atUs: span.fromUs, board, term };
}

/** The start of the campaign that a board was running at `atUs`; `null` if it was not campaigning. */
export function campaignOf(film: Film, board: number, atUs: number): FilmEvent | null {
  const spans = film.summary.boards[board] ?? [];
  let at = spans.findLastIndex(({ fromUs }) => fromUs <= atUs);
  if (spans[at]?.state === "leader") at -= 1;
  while (spans[at]?.state === "candidate" && !beginsCampaign(film, spans, at)) at -= 1;
  const first = spans[at];
  if (first?.state !== "candidate") return null;
  return { kind: "timeout", atUs: first.fromUs, board, term: first.term };
}

/** Whether a timeout began this span of a board. With pre-vote, a candidate raises its term without a further timeout. */
export function beginsCampaign(film: Film, spans: readonly FilmSpan[], at: number): boolean {
  const [before, span] = [spans[at - 1], spans[at]];
  if (span?.state !== "candidate") return false;
  return before?.state !== "candidate" || (span.term > before.term && lacksPreVote(film));
}

/** Whether boards ask for real votes at once, as in the paper. The first request of the film decides. */
export function lacksPreVote(film: Film): boolean {
  for (let row = 0; row < film.messages.length; row += 1) {
    const { kind } = messageAt(film, row);
    if (kind === "preVote" || kind === "vote") return kind === "vote" && hasAllMessages(film);
  }
  return false;
}

/** When the board that answered an operation committed its entry; `null` without an entry, or if it answered first. */
export function commitOf(film: Film, { board, entry, toUs }: FilmOperation): FilmEvent | null {
  const place = film.placeOf(board);
  const log = film.logs[place];
  if (log === undefined || entry === null || toUs === null) return null;
  const [committed, times] = [log.column("committed"), log.column("atUs")];
  // A live bench may report the commit after the answer.
  let atUs = hasAllMessages(film) ? null : toUs;
  for (let row = log.countBefore(toUs + 1) - 1; (committed[row] ?? 0) >= entry; row -= 1) atUs = times[row] ?? atUs;
  return atUs === null ? null : { kind: "commit", atUs, board: place, entry };
}
