/**
 * Finds the causes of an event by the rules of Raft: links a reply to its request, a leader to its votes, and an answer
 * to the boards that confirmed it. This is narrower than happens-before, which would include nearly everything.
 */

import { endOfFetch, isAnswerToFetch } from "../../film/fetches.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, isFetch, isFromLeader, messageAt, messagesBefore } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { campaignOf, commitOf, electionOf, type FilmEvent, lacksPreVote, requestOf, sending } from "./film-event.ts";
import { causesInTurns } from "./turns.ts";

/** A cause. `isFar`: it explains the event, but its own causes are not followed. */
export type Cause = { readonly event: FilmEvent; readonly isFar: boolean };

/** Events further apart than this are not linked, except a board's silence with the last message before it. */
export const linkedWithinUs = 1_000_000;

export function causesOf(film: Film, event: FilmEvent): readonly Cause[] {
  if (film.summary.messageTexts !== undefined && event.kind !== "elected") return near(causesInTurns(film, event));
  switch (event.kind) {
    case "message":
      return causesOfMessage(film, event.message);
    case "timeout":
      return far([lastFromLeader(film, event.board, event.atUs)]);
    case "elected":
      return near(votesFor(film, "vote", event.board, event.term, event.atUs));
    case "commit":
      return near(acknowledgementsOf(film, event.board, event.entry, event.atUs));
    case "answer":
      return causesOfAnswer(film, event.operation);
    case "request":
      return [];
    default:
      return event satisfies never;
  }
}

/** The last message that a board received from a leader before `atUs`. */
export function lastFromLeader(film: Film, board: number, atUs: number): FilmEvent | null {
  return findLast(film, atUs, Number.POSITIVE_INFINITY, (each) => {
    return each.to === board && isFromLeader(each) && each.fate !== "lost";
  });
}

/** The other candidate that got the vote of this reply's sender in the same term before; `null` if none did. */
export function earlierVoteOf(film: Film, { from, to, term, sentUs, endUs }: FilmMessage): number | null {
  for (const each of messagesBefore(film, endUs, Number.POSITIVE_INFINITY)) {
    const isVote = each.kind === "vote" && each.isGranted && each.from === from && each.sentUs <= sentUs;
    if (isVote && each.term === term && each.to !== to) return each.to;
  }
  return null;
}

/** The operations that a leader's message serves: writes whose entries it carries, or reads that it confirms. */
export function operationsIn(film: Film, { from, number, round, entries, sentUs }: FilmMessage) {
  const leader = film.bench.boards[from]?.name;
  return film.operations.between(sentUs, sentUs).filter((operation) => {
    const { board, entry } = operation;
    if (board !== leader) return false;
    if (entry !== null) return entry > number - entries && entry <= number;
    return confirmationsOf(film, operation)[0]?.round === round;
  });
}

/** Whether it is the first message by which a board can learn of its new leader. */
export function isFirstOfLeader(film: Film, { row, from, to, term, sentUs }: FilmMessage): boolean {
  const electedUs = electionOf(film, from, term)?.atUs ?? Number.NEGATIVE_INFINITY;
  if (sentUs - electedUs > linkedWithinUs) return false;
  for (let before = film.messages.countBefore(electedUs); before < row; before += 1) {
    const earlier = messageAt(film, before);
    if (earlier.from === from && earlier.to === to && earlier.term === term && earlier.sentUs >= electedUs)
      return false;
  }
  return true;
}

function causesOfMessage(film: Film, message: FilmMessage): readonly Cause[] {
  const { kind, isReply, from, term, sentUs } = message;
  if (isReply && !isAnswerToFetch(message)) return near([requestFor(film, message)]);
  switch (kind) {
    case "preVote":
      return near([campaignOf(film, from, sentUs)]);
    case "vote": {
      const votes = votesFor(film, "preVote", from, term, sentUs);
      if (votes.length > 0) return near(votes);
      if (lacksPreVote(film)) return near([campaignOf(film, from, sentUs)]);
      // At the old leader's request, a board campaigns at once.
      return near([findLast(film, sentUs, linkedWithinUs, (each) => each.kind === "other" && each.to === from)]);
    }
    case "append":
    case "heartbeat":
    case "announce": {
      const elected = isFirstOfLeader(film, message) ? electionOf(film, from, term) : null;
      return [...near(operationsIn(film, message).map(requestOf)), ...far([elected])];
    }
    case "fetch":
      return isReply ? causesOfFetchReply(film, message) : near([triggerOf(film, message)]);
    case "diverged":
    case "redirect":
    case "snapshot":
      return far([fetchFor(film, message)]);
    case "other":
      return [];
    default:
      return kind satisfies never;
  }
}

/** Each fetch follows an answer, and each answer a fetch. So the chain ends at the fetch that was parked. */
function causesOfFetchReply(film: Film, reply: FilmMessage): readonly Cause[] {
  return [...near(operationsIn(film, reply).map(requestOf)), ...far([fetchFor(film, reply)])];
}

/** The fetch that a message answers; `null` with push. */
export function fetchFor(film: Film, { from, to, sentUs }: FilmMessage): FilmEvent | null {
  return findLast(film, sentUs, linkedWithinUs, (each) => {
    return isFetch(each) && each.from === to && each.to === from && each.fate !== "lost";
  });
}

/** What made a follower fetch: the entries that it acknowledges, or else its leader's last message. `null` for a repetition. */
function triggerOf(film: Film, { from, to, number, sentUs }: FilmMessage): FilmEvent | null {
  let last: FilmMessage | null = null;
  for (const each of messagesBefore(film, sentUs, linkedWithinUs)) {
    if (each.from === from && isFetch(each) && each.isGranted && each.sentUs < sentUs) break;
    if (each.from !== to || each.to !== from || each.fate === "lost" || !isFromLeader(each)) continue;
    if (each.entries > 0 && each.number === number) return sending(each);
    last ??= each;
  }
  return last && sending(last);
}

/** The request to which a message replies. An acknowledgement can be for several appends; the last one led to it. */
function requestFor(film: Film, { kind, from, to, number, round, sentUs }: FilmMessage): FilmEvent | null {
  return findLast(film, sentUs, linkedWithinUs, (each) => {
    if (each.kind !== kind || each.isReply || each.fate === "lost" || each.from !== to || each.to !== from)
      return false;
    return kind === "append" ? each.number <= number : each.round === round;
  });
}

/** The votes for a candidate that arrived in time, one per board. */
function votesFor(film: Film, kind: "vote" | "preVote", board: number, term: number, untilUs: number) {
  return firstOfEach(film, untilUs, (each) => {
    return each.kind === kind && each.isReply && each.isGranted && each.to === board && each.term === term;
  });
}

/** Each board's first acknowledgement of an entry, if it arrived in time. */
function acknowledgementsOf(film: Film, leader: number, entry: number, untilUs: number): readonly FilmEvent[] {
  return firstOfEach(film, untilUs, (each) => {
    if (each.to !== leader || each.number < entry) return false;
    if (!isFetch(each)) return each.kind === "append" && each.isReply;
    return each.isGranted && endOfFetch(film, each).answer?.kind !== "diverged";
  });
}

function causesOfAnswer(film: Film, operation: FilmOperation): readonly Cause[] {
  const { fromUs, toUs, board, outcome } = operation;
  if (outcome !== "ok" || toUs === null) return near([requestOf(operation)]);
  const commit = commitOf(film, operation);
  const confirmed = near(commit === null ? confirmationsOf(film, operation).map(sending) : [commit]);
  const place = film.placeOf(board);
  const leadership = film.summary.boards[place]?.findLast((span) => span.state === "leader" && span.fromUs <= toUs);
  const elected = leadership === undefined ? null : electionOf(film, place, leadership.term);
  return [
    ...(confirmed.length === 0 ? near([requestOf(operation)]) : confirmed),
    // The client had to wait for this leader.
    ...far(elected !== null && elected.atUs > fromUs ? [elected] : []),
  ];
}

/**
 * The heartbeat replies or fetches that confirmed a leader before it answered a read (§6.4): those of its last round that
 * a majority returned or, without one, of the round that most boards returned.
 */
function confirmationsOf(film: Film, operation: FilmOperation): readonly FilmMessage[] {
  const found = confirmations.get(operation) ?? findConfirmations(film, operation);
  confirmations.set(operation, found);
  return found;
}

/** A cache: every heartbeat is compared with all concurrent reads, and the result for a past operation is fixed. */
const confirmations = new WeakMap<FilmOperation, readonly FilmMessage[]>();

function findConfirmations(film: Film, { board, fromUs, toUs, entry }: FilmOperation): readonly FilmMessage[] {
  if (toUs === null || entry !== null) return [];
  const leader = film.placeOf(board);
  const needed = Math.floor(film.bench.boards.length / 2);
  const rounds = new Map<number, FilmMessage[]>();
  for (const each of messagesBefore(film, toUs, linkedWithinUs)) {
    // Fetches repeat a round, but only one that began after the read confirms it.
    const isEarlier = each.from === leader && each.sentUs < fromUs && isFromLeader(each);
    if (isEarlier && rounds.get(each.round)?.[0]?.term === each.term) rounds.delete(each.round);
    const isConfirmation = isFetch(each) ? each.round > 0 : each.kind === "heartbeat" && each.isReply;
    if (!isConfirmation || each.to !== leader || each.sentUs < fromUs) continue;
    if (each.fate === "lost" || electionOf(film, leader, each.term) === null) continue;
    rounds.set(each.round, [each, ...(rounds.get(each.round) ?? []).filter(({ from }) => from !== each.from)]);
  }
  const [fullest = []] = [...rounds.values()]
    .map((replies) => replies.slice(0, needed))
    .toSorted((one, other) => other.length - one.length);
  return fullest;
}

type Test = (message: FilmMessage) => boolean;

function findLast(film: Film, untilUs: number, withinUs: number, test: Test): FilmEvent | null {
  for (const message of messagesBefore(film, untilUs, withinUs)) if (test(message)) return sending(message);
  return null;
}

/** The first matching message of each sender. */
function firstOfEach(film: Film, untilUs: number, test: Test): readonly FilmEvent[] {
  const found = new Map<number, FilmEvent>();
  for (const message of messagesBefore(film, untilUs, linkedWithinUs)) {
    if (message.fate !== "lost" && test(message)) found.set(message.from, sending(message));
  }
  return [...found.values()];
}

function near(events: readonly (FilmEvent | null)[]): readonly Cause[] {
  return events.flatMap((event) => (event === null ? [] : [{ event, isFar: false }]));
}

function far(events: readonly (FilmEvent | null)[]): readonly Cause[] {
  return events.flatMap((event) => (event === null ? [] : [{ event, isFar: true }]));
}
