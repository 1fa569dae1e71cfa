/**
 * Finds the causes of an event on a learner's node. Nodes act in turns: a message is sent when another message or a
 * request arrives, or when a timer fires. For runs in real time, the film does not show which one it was.
 */

import type { Film } from "../../film/film.ts";
import { type FilmMessage, messageAt } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { logAt } from "../logs.ts";
import { campaignOf, type FilmEvent, requestOf, sending } from "./film-event.ts";

/** The latency between a client and its node. */
const besideUs = 100;

export function causesInTurns(film: Film, event: FilmEvent): readonly FilmEvent[] {
  if (event.kind === "message") {
    const { from, sentUs, kind, isReply } = event.message;
    const campaign = kind === "vote" && !isReply ? campaignOf(film, from, sentUs) : null;
    return campaign?.atUs === sentUs ? [campaign] : startOfTurn(film, from, sentUs);
  }
  if (event.kind === "commit") return startOfTurn(film, event.board, event.atUs);
  if (event.kind !== "answer") return [];
  const { board, toUs } = event.operation;
  const place = film.placeOf(board);
  const causes = toUs === null ? [] : startOfTurn(film, place, toUs - besideUs);
  return causes.length > 0 ? causes : [requestOf(event.operation)];
}

/** What arrived at a node at this moment. */
function startOfTurn(film: Film, board: number, atUs: number): readonly FilmEvent[] {
  const { messages, operations, bench } = film;
  const found: FilmEvent[] = [];
  for (let row = messages.countBefore(atUs); row < messages.countBefore(atUs + 1); row += 1) {
    const message = messageAt(film, row);
    if (message.to === board && message.fate === "arrived") found.push(sending(message));
  }
  const requests = operations
    .between(atUs - besideUs, atUs)
    .filter((each) => each.fromUs + besideUs === atUs && each.board === bench.boards[board]?.name);
  return [...found, ...requests.map(requestOf)];
}

/** The content of a message between learners' nodes. */
export function contentOf({ summary }: Film, { number }: Pick<FilmMessage, "number">): string {
  return summary.messageTexts?.[number] ?? "";
}

/** `2 of 3 logs`: how many nodes had reported a leader's entry, with its term, when the leader committed it. */
export function copiesText(
  film: Film,
  { board, entry, atUs }: Extract<FilmEvent, { readonly kind: "commit" }>,
): string {
  const terms = film.logs.map((_, node) => {
    const { last } = logAt(film, node, atUs, 0);
    return last < entry ? undefined : logAt(film, node, atUs, last - entry + 1).terms[0];
  });
  return `${terms.filter((term) => term !== undefined && term === terms[board]).length} of ${terms.length} logs`;
}

/** One or two sentences about an operation on learners' nodes. */
export function ownOperationSentence({ client, text, fromUs, toUs, outcome, board }: FilmOperation): string {
  if (toUs === null || outcome === "open") return `${client} still waits for an answer to “${text}”.`;
  const after = `after ${((toUs - fromUs) / 1_000).toFixed(1)} ms`;
  if (board === null)
    return `${client} got no answer to “${text}”, and gave up ${after}. It may have taken effect, or not.`;
  return `${board} answered ${client} ${after}: “${text}”.`;
}
