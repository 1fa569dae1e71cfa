/**
 * Explains an event in plain words: a sentence for the event, and notes beside the others. They state what the film shows,
 * never what the rules imply: under a mutant, an acknowledged entry need not be saved.
 */

import { type StoryLine, votesText } from "../../../base/story-line.ts";
import { count, listed, seconds } from "../../../base/words.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, hasAllMessages, isFetch } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { spanAt } from "../bench/board-state.ts";
import { causesOf, earlierVoteOf, isFirstOfLeader, lastFromLeader, linkedWithinUs, operationsIn } from "./causes.ts";
import type { Chain } from "./chain.ts";
import { fetchReplySentence, fetchSentence } from "./fetch-sentences.ts";
import { commitOf, electionOf, type FilmEvent, lacksPreVote } from "./film-event.ts";
import { contentOf, copiesText, ownOperationSentence } from "./turns.ts";
import { milliseconds, nameOf } from "./words.ts";

type EventOf<Kind extends FilmEvent["kind"]> = Extract<FilmEvent, { readonly kind: Kind }>;

/** Answers that took longer are explained by what the client waited for. */
const longUs = 100_000;

/** One or two short sentences about the event of a chain. */
export function sentenceOf(film: Film, chain: Chain): string {
  const { event } = chain;
  switch (event.kind) {
    case "message":
      return messageSentence(film, event.message);
    case "timeout":
      return timeoutSentence(film, event, chain);
    case "elected":
      return electionSentence(film, event);
    case "commit":
      return commitSentence(film, event);
    case "request":
    case "answer":
      return operationSentence(film, event);
    default:
      return event satisfies never;
  }
}

/** A warning if at most half of the voters or boards took part in a decision, otherwise empty. */
export function warningOf(film: Film, event: FilmEvent): string {
  if (!hasAllMessages(film)) return "";
  if (event.kind === "elected") {
    return votesOf(film, event).every(({ granted, voters }) => granted > voters / 2) ? "" : " That is not a majority.";
  }
  const isDecision = event.kind === "commit" || event.kind === "answer";
  const replies = isDecision ? repliersOf(film, event).length : 0;
  return replies === 0 || replies + 1 > film.bench.boards.length / 2 ? "" : " That is not a majority of the boards.";
}

/** What is written beside an event; `null` if the picture says enough. */
export function noteOf(film: Film, event: FilmEvent): string | null {
  switch (event.kind) {
    case "message":
      return null;
    case "timeout": {
      if (film.summary.messageTexts !== undefined) return "its timer runs out";
      const last = silenceBefore(film, event);
      return last === null ? "no leader" : `nothing from ${last.leader} for ${last.duration}`;
    }
    case "elected":
      return film.messages.length === 0 ? "elected" : votesText(votesOf(film, event));
    case "commit":
      if (film.summary.messageTexts !== undefined) return `committed, in ${copiesText(film, event)}`;
      return film.messages.length === 0 ? "committed" : `committed with ${shareOf(film, event)}`;
    case "request":
      return `${event.operation.client}: ${event.operation.question}`;
    case "answer":
      return event.operation.resultText ?? "done";
    default:
      return event satisfies never;
  }
}

function commitSentence(film: Film, event: EventOf<"commit">): string {
  const isOwn = film.summary.messageTexts !== undefined;
  const why = isOwn ? `, which is in ${copiesText(film, event)}` : acknowledgedBy(film, event, "it");
  return `${nameOf(film, event.board)} commits entry ${event.entry}${why}.`;
}

function electionSentence(film: Film, event: EventOf<"elected">): string {
  const { board, term } = event;
  const name = nameOf(film, board);
  const voters = repliersOf(film, event);
  const votes = votesText(votesOf(film, event));
  if (voters.length === 0) {
    return recordedVotesOf(film, event) === undefined
      ? `${name} leads in term ${term}. The votes for it were not recorded.`
      : `${name} has ${votes}, and leads in term ${term}.`;
  }
  const vote = voters.length === 1 ? "votes" : "vote";
  return `${listed(voters)} ${vote} for ${name}. In all, it has ${votes}, and leads in term ${term}.`;
}

/** The votes as the new leader counted them, among the voters of its configuration. */
function recordedVotesOf(film: Film, { atUs, board }: EventOf<"elected">) {
  const start = `${nameOf(film, board)} `.toLowerCase();
  const isOwn = (line: StoryLine) => line.atUs === atUs && line.text.toLowerCase().startsWith(start);
  return film.summary.story.find((line) => line.kind === "elected" && isOwn(line))?.votes;
}

/** Without a record, counts the votes in the film and the board's own. */
function votesOf(film: Film, event: EventOf<"elected">) {
  const seen = { granted: repliersOf(film, event).length + 1, voters: film.bench.boards.length };
  return recordedVotesOf(film, event) ?? [seen];
}

function timeoutSentence(film: Film, event: EventOf<"timeout">, { after }: Chain): string {
  const name = nameOf(film, event.board);
  if (film.summary.messageTexts !== undefined) return `${name} asks for votes in term ${event.term}.`;
  const last = silenceBefore(film, event);
  const why =
    last === null ? `${name} has no leader` : `${name} has received nothing from ${last.leader} for ${last.duration}`;
  const asks = `${why}, so it asks for votes${lacksPreVote(film) ? ` in term ${event.term}` : ""}`;
  const isElected = after.some(({ kind }) => kind === "elected");
  if (isElected) return `${asks}, and is elected.`;
  const isAnswered = after.some((each) => each.kind === "message" && each.message.isReply);
  return `${asks}.${isAnswered || !hasAllMessages(film) ? "" : " No board answers."}`;
}

/** How long a board had received nothing from its leader when it asked for votes. */
function silenceBefore(film: Film, { board, atUs }: EventOf<"timeout">) {
  const last = lastFromLeader(film, board, atUs);
  if (last?.kind !== "message") return null;
  return { leader: nameOf(film, last.message.from), duration: seconds(atUs - last.message.endUs) };
}

function operationSentence(film: Film, event: EventOf<"request" | "answer">): string {
  if (film.summary.messageTexts !== undefined) return ownOperationSentence(event.operation);
  const { client, fromUs, toUs, outcome, board, entry } = event.operation;
  if (toUs === null) return `${client} still waits for an answer.`;
  if (outcome === "unknown") return `${client} got no answer in time. Its operation may have taken effect, or not.`;
  if (outcome === "failed") return `${client} was refused: the answer says that its operation had no effect.`;
  const leader = board ?? "The cluster";
  const repliers = repliersOf(film, event);
  if (repliers.length === 0) {
    const answered = `${leader} answered ${client} after ${milliseconds(toUs - fromUs)}`;
    return `${answered}${hasAllMessages(film) ? missingStepOf(film, event.operation) : ""}.`;
  }
  const share = shareOf(film, event);
  const hasNewLeader = causesOf(film, event).some((cause) => cause.event.kind === "elected");
  if (hasNewLeader && toUs - fromUs > longUs) {
    const then = entry === null ? "confirmed that it led" : "had acknowledged the entry";
    return `${client} waited ${seconds(toUs - fromUs)}: until ${leader} was elected, and ${share} ${then}.`;
  }
  const confirm = repliers.length === 1 ? "confirms" : "confirm";
  return entry === null
    ? `Before ${leader} answers ${client}, ${listed(repliers)} ${confirm} that it still leads: ${share}.`
    : `${leader} answers ${client}${acknowledgedBy(film, event, "the entry")}.`;
}

/** What had not happened when a board answered on its own. Empty for a follower, which confirms nothing itself. */
function missingStepOf(film: Film, operation: FilmOperation): string {
  const { board, entry, toUs, fromUs } = operation;
  if (entry !== null) return commitOf(film, operation) === null ? `, before it had committed entry ${entry}` : "";
  const spans = film.spansOf(board);
  const hasLed = [fromUs, toUs ?? fromUs].every((atUs) => spanAt(spans, atUs).state === "leader");
  return hasLed && (toUs ?? 0) - fromUs < linkedWithinUs ? ", before any board confirmed that it led" : "";
}

/** ` after pi-1 and pi-2 acknowledge it: with itself, 3 of 5 boards`; empty if the film shows no acknowledgement. */
function acknowledgedBy(film: Film, event: FilmEvent, entry: string): string {
  const repliers = repliersOf(film, event);
  if (repliers.length === 0) return "";
  const acknowledge = repliers.length === 1 ? "acknowledges" : "acknowledge";
  return ` after ${listed(repliers)} ${acknowledge} ${entry}: with itself, ${shareOf(film, event)}`;
}

function messageSentence(film: Film, message: FilmMessage): string {
  if (film.summary.messageTexts !== undefined && message.kind !== "vote") {
    const sends = `${nameOf(film, message.from)} sends ${nameOf(film, message.to)} “${contentOf(film, message)}”.`;
    return message.fate === "lost" ? `${sends} ${lossSentence(film, message)}` : sends;
  }
  const text = message.isReply ? replySentence(film, message) : requestSentence(film, message);
  // For a lost message, drop the rest of the text, which describes an effect that never happened.
  return message.fate === "lost" ? `${text.replace(/[.:] .*/, ".")} ${lossSentence(film, message)}` : text;
}

function requestSentence(film: Film, message: FilmMessage): string {
  const { kind, term, entries } = message;
  const [from, to] = [nameOf(film, message.from), nameOf(film, message.to)];
  switch (kind) {
    case "preVote":
      return `${from} has no leader, and asks whether ${to} would vote for it.`;
    case "vote":
      return `${from} asks ${to} for its vote in term ${term}.`;
    case "append": {
      if (isFirstOfLeader(film, message))
        return `With its first entry, ${from} tells ${to} that it leads in term ${term}.`;
      const [operation, ...others] = operationsIn(film, message);
      if (entries === 0) return `${from} checks up to where the log of ${to} agrees with its own.`;
      if (operation === undefined) return `${from} sends ${to} ${count(entries, "entry", "entries")}.`;
      if (others.length > 0) return `${from} sends ${to} ${entries} entries of clients to save.`;
      return `${from} sends ${to} the entry of ${operation.client} to save: ${operation.question}.`;
    }
    case "heartbeat": {
      const [read] = operationsIn(film, message);
      if (read !== undefined) return `Before it answers ${read.client}, ${from} asks ${to} whether it still leads.`;
      const later = spanAt(film.spansOf(to), message.endUs).term;
      if (later > term) return `${from} tells ${to} that it still leads. But ${to} is already in term ${later}.`;
      const { electionMinMs } = film.bench.timing;
      return `${from} tells ${to} that it still leads. After ${electionMinMs} ms of silence, ${to} would ask for votes.`;
    }
    case "announce":
      return `${from} announces to ${to} that it leads in term ${term}. Now ${to} knows where to fetch.`;
    case "fetch":
    case "diverged":
    case "redirect":
      return fetchSentence(film, message);
    case "snapshot":
      return `${from} sends ${to} a part of a snapshot, in place of entries that it has compacted.`;
    case "other":
      return `${from} sends ${to} a message about leadership, members or clients.`;
    default:
      return kind satisfies never;
  }
}

function replySentence(film: Film, message: FilmMessage): string {
  const { kind, term, isGranted, number } = message;
  const [from, to] = [nameOf(film, message.from), nameOf(film, message.to)];
  switch (kind) {
    case "preVote":
      return isGranted ? `${from} would vote for ${to}.` : `${from} would not vote for ${to}.`;
    case "vote": {
      if (!isGranted) return `${from} does not vote for ${to}.`;
      const earlier = earlierVoteOf(film, message);
      const again = earlier === null ? "" : `, in which it has already voted for ${nameOf(film, earlier)}`;
      return `${from} votes for ${to} in term ${term}${again}.`;
    }
    case "append":
      return number === 0
        ? `${from} does not accept the entries of ${to}.`
        : `${from} acknowledges all entries up to ${number}.`;
    case "heartbeat":
      return electionOf(film, message.to, term) === null
        ? `${from} answers ${to} with its own term, ${term}.`
        : `${from} confirms that ${to} leads term ${term}.`;
    case "snapshot":
      return `${from} answers ${to} about its snapshot.`;
    case "fetch":
      return fetchReplySentence(film, message);
    case "diverged":
      return `${from} does not have entry ${number} of ${to}. It directs ${to} to an earlier one.`;
    case "redirect":
      return `${from} answers ${to} with its own term, ${term}, and with its leader if it has one.`;
    case "announce":
    case "other":
      return `${from} answers ${to}.`;
    default:
      return kind satisfies never;
  }
}

function lossSentence({ summary }: Film, { sentUs, endUs }: FilmMessage): string {
  const outages = summary.outages.filter(({ fromUs, toUs }) => fromUs <= endUs && (toUs ?? endUs) >= sentUs);
  const [only, ...others] = outages;
  if (only !== undefined && outages.every(({ kind }) => kind === "messages"))
    return "It never arrives: the network is split.";
  if (only === undefined || others.length > 0) return "It never arrives.";
  return `It never arrives: ${only.kind === "cable" ? `cable ${only.name} is cut` : `${only.name} is down`}.`;
}

/** The boards whose replies or fetches a leader or candidate had received for a decision. */
function repliersOf(film: Film, event: FilmEvent): readonly string[] {
  const causes = causesOf(film, event).map((cause) => cause.event);
  const commit = causes.find(({ kind }) => kind === "commit");
  if (commit !== undefined) return repliersOf(film, commit);
  return causes.flatMap((each) =>
    each.kind === "message" && (each.message.isReply || isFetch(each.message)) ? [nameOf(film, each.message.from)] : [],
  );
}

/** The deciding board and those that replied: `3 of 5 boards`. */
function shareOf(film: Film, event: FilmEvent): string {
  return `${repliersOf(film, event).length + 1} of ${film.bench.boards.length} boards`;
}
