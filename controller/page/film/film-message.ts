/** Reads single messages of a film. */

import { type Fate, type Film, fates, type MessageKind, messageKinds } from "./film.ts";

export type FilmMessage = {
  /** Its row in the film's message table. */
  readonly row: number;
  readonly sentUs: number;
  /** When it arrived or was lost. */
  readonly endUs: number;
  /** The boards, by their indexes in the bench. */
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly isReply: boolean;
  readonly isGranted: boolean;
  readonly fate: Fate;
  readonly term: number;
  readonly entries: number;
  readonly number: number;
  readonly round: number;
};

export function messageAt({ messages }: Film, row: number): FilmMessage {
  const value = (name: Parameters<typeof messages.column>[0]): number => messages.column(name)[row] ?? 0;
  return {
    row,
    sentUs: value("endUs") - value("flightUs"),
    endUs: value("endUs"),
    from: value("from"),
    to: value("to"),
    kind: messageKinds[value("kind")] ?? "other",
    isReply: value("isReply") === 1,
    isGranted: value("granted") === 1,
    fate: fates[value("fate")] ?? "unobserved",
    term: value("term"),
    entries: value("entries"),
    number: value("number"),
    round: value("round"),
  };
}

/** Whether only a leader sends this message, so that it restarts its receiver's election timer. */
export function isFromLeader({ kind, isReply }: Pick<FilmMessage, "kind" | "isReply">): boolean {
  if (isReply) return kind === "fetch" || kind === "diverged";
  return kind === "append" || kind === "heartbeat" || kind === "announce" || kind === "snapshot";
}

export function isVote({ kind }: Pick<FilmMessage, "kind">): boolean {
  return kind === "vote" || kind === "preVote";
}

/** Whether it is a follower's fetch, and not the answer to one. */
export function isFetch({ kind, isReply }: Pick<FilmMessage, "kind" | "isReply">): boolean {
  return kind === "fetch" && !isReply;
}

/** The messages that ended by `untilUs`, the latest first. */
export function* messagesBefore(film: Film, untilUs: number, withinUs: number): Generator<FilmMessage> {
  for (let row = film.messages.countBefore(untilUs + 1) - 1; row >= 0; row -= 1) {
    const message = messageAt(film, row);
    if (message.endUs < untilUs - withinUs) return;
    yield message;
  }
}

/** Whether the film contains every message, as films of simulated runs do. */
export function hasAllMessages(film: Film): boolean {
  // Every film can have lost messages, so the first other one decides.
  for (let row = 0; row < film.messages.length; row += 1) {
    const { fate } = messageAt(film, row);
    if (fate !== "lost") return fate === "arrived";
  }
  return false;
}
