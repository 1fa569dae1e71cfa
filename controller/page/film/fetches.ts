/** Pairs the fetches of a film with their answers. */

import type { Film } from "./film.ts";
import { type FilmMessage, isFetch, messageAt } from "./film-message.ts";

/** What became of a fetch at its receiver. */
export type FetchEnd = {
  /** When the answer was sent, a later fetch replaced this one, or the receiver stopped leading. */
  readonly atUs: number;
  readonly answer: FilmMessage | null;
};

/** A leader answers a fetch within a heartbeat interval. This limit leaves room for slow boards. */
const searchedUs = 1_000_000;

/** Whether this type of message answers a fetch. With pull, a part of a snapshot does too. */
export function isAnswerToFetch({ kind, isReply }: FilmMessage): boolean {
  return kind === "snapshot" ? !isReply : isReply && (kind === "fetch" || kind === "diverged" || kind === "redirect");
}

/** Only a leader parks fetches: at any other board, a fetch ends when it arrives. */
export function endOfFetch(film: Film, fetch: FilmMessage): FetchEnd {
  const { row, from, to, endUs, fate, term } = fetch;
  if (fate === "lost") return { atUs: endUs, answer: null };
  const led = film.summary.boards[to]?.filter((span) => span.state === "leader" && span.term === term) ?? [];
  const ledUntilUs = led.length === 0 ? endUs : Math.max(endUs, led.at(-1)?.toUs ?? film.summary.endUs);
  const [senders, receivers] = [film.messages.column("from"), film.messages.column("to")];
  const end = film.messages.countBefore(endUs + searchedUs);
  let replacedUs = Number.POSITIVE_INFINITY;
  for (let next = row + 1; next < end; next += 1) {
    if (senders[next] !== from && receivers[next] !== from) continue;
    const later = messageAt(film, next);
    if (later.to === to && isFetch(later) && later.fate !== "lost") replacedUs = Math.min(replacedUs, later.endUs);
    if (later.from !== to || !isAnswerToFetch(later) || later.sentUs < endUs) continue;
    if (later.sentUs < replacedUs) return { atUs: later.sentUs, answer: later };
    break;
  }
  return { atUs: Math.min(replacedUs, ledUntilUs, endUs + searchedUs), answer: null };
}
