/** Explains an event in plain words: a sentence for the event, and notes beside the others. */

import { count, listed, seconds } from "../../../words.ts";
import type { Film } from "../../film/film.ts";
import { type FilmMessage, messageAt } from "../../film/film-message.ts";
import type { FilmOperation } from "../../film/operation-list.ts";
import { causesOf, isFirstOfLeader, lastFromLeader, operationsIn } from "./causes.ts";
import type { Chain } from "./chain.ts";
import type { FilmEvent } from "./film-event.ts";
import { contentOf, ownOperationSentence } from "./turns.ts";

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
      return `Entry ${event.entry} is committed: ${listed(decidersOf(film, event))} have saved it.`;
    case "request":
    case "answer":
      return operationSentence(film, event);
    default:
      return event satisfies never;
  }
}

/** A warning if too few boards took part in a decision, otherwise empty. Assumes that no board has left the cluster. */
export function warningOf(film: Film, event: FilmEvent): string {
  const isDecision =
    event.kind === "elected" ||
    event.kind === "commit" ||
    (event.kind === "answer" && event.operation.outcome === "ok");
  return !isDecision || isMajority(film, decidersOf(film, event)) ? "" : " That is not a majority.";
}

/** What is written beside an event; `null` if the picture says enough. */
export function noteOf(film: Film, event: FilmEvent): string | null {
  switch (event.kind) {
    case "message":
      return null;
    case "timeout": {
      const last = silenceBefore(film, event);
      return last === null ? "no leader" : `nothing from ${last.leader} for ${last.duration}`;
    }
    case "elected":
      return film.messages.length === 0 ? "elected" : shareOf(film, decidersOf(film, event), "votes");
    case "commit":
      return `saved by ${shareOf(film, decidersOf(film, event), "boards")}`;
    case "request":
      return `${event.operation.client}: ${questionOf(event.operation)}`;
    case "answer":
      return event.operation.text.split(" → ", 2)[1] ?? "done";
    default:
      return event satisfies never;
  }
}

function electionSentence(film: Film, event: EventOf<"elected">): string {
  const { board, term } = event;
  const name = nameOf(film, board);
  const deciders = decidersOf(film, event);
  const voters = deciders.filter((each) => each !== name);
  if (voters.length === 0) return `${name} leads in term ${term}. The votes for it were not recorded.`;
  const votes = `${listed(voters)} ${voters.length === 1 ? "votes" : "vote"} for ${name}.`;
  return `${votes} With its own vote, it has ${shareOf(film, deciders, "votes")}, and leads in term ${term}.`;
}

function timeoutSentence(film: Film, event: EventOf<"timeout">, { after }: Chain): string {
  const name = nameOf(film, event.board);
  const last = silenceBefore(film, event);
  const why =
    last === null ? `${name} has no leader` : `${name} has received nothing from ${last.leader} for ${last.duration}`;
  const isElected = after.some(({ kind }) => kind === "elected");
  if (isElected) return `${why}, so it asks for votes, and gets them.`;
  const isAnswered = after.some((each) => each.kind === "message" && each.message.isReply);
  return `${why}, so it asks for votes.${isAnswered || !hasAllMessages(film) ? "" : " No board answers."}`;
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
  if (outcome === "failed") return `${client} was refused. Its operation had no effect.`;
  const leader = board ?? "The cluster";
  const deciders = decidersOf(film, event);
  if (deciders.length === 1) {
    const how = hasAllMessages(film) ? "without asking other boards" : `after ${milliseconds(toUs - fromUs)}`;
    return `${leader} answered ${client} ${how}.`;
  }
  const majority = shareOf(film, deciders, "boards");
  const hasNewLeader = causesOf(film, event).some((cause) => cause.event.kind === "elected");
  if (hasNewLeader && toUs - fromUs > longUs) {
    const then = entry === null ? "confirmed that it led" : "had saved the entry";
    return `${client} waited ${seconds(toUs - fromUs)}: until ${leader} was elected, and ${majority} ${then}.`;
  }
  return entry === null
    ? `Before ${leader} answers ${client}, ${listed(deciders.filter((each) => each !== leader))} confirm that it still leads: ${majority}.`
    : `${leader} answers ${client} as soon as ${majority} have saved the entry: ${listed(deciders)}.`;
}

function milliseconds(us: number): string {
  return `${(us / 1_000).toFixed(1)} ms`;
}

/** Whether the film contains every message, as films of simulated runs do. */
function hasAllMessages(film: Film): boolean {
  return film.messages.length > 0 && messageAt(film, 0).fate !== "unobserved";
}

function messageSentence(film: Film, message: FilmMessage): string {
  const isOwn = film.summary.messageTexts !== undefined;
  const text = message.isReply && !isOwn ? replySentence(film, message) : requestSentence(film, message);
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
      if (operation === undefined) return `${from} sends ${to} ${count(entries, "entry", "entries")} that it lacks.`;
      if (others.length > 0) return `${from} sends ${to} ${entries} entries of clients to save.`;
      return `${from} sends ${to} the entry of ${operation.client} to save: ${questionOf(operation)}.`;
    }
    case "heartbeat": {
      const [read] = operationsIn(film, message);
      if (read !== undefined) return `Before it answers ${read.client}, ${from} asks ${to} whether it still leads.`;
      const { electionMinMs } = film.bench.timing;
      return `${from} tells ${to} that it still leads. After ${electionMinMs} ms of silence, ${to} would ask for votes.`;
    }
    case "snapshot":
      return `${from} sends ${to} a snapshot, because it no longer has the entries that ${to} lacks.`;
    case "other":
      return film.summary.messageTexts === undefined
        ? `${from} sends ${to} a message about leadership, members or clients.`
        : `${from} sends ${to} “${contentOf(film, message)}”.`;
    default:
      return kind satisfies never;
  }
}

function replySentence(film: Film, { kind, term, isGranted, number, ...message }: FilmMessage): string {
  const [from, to] = [nameOf(film, message.from), nameOf(film, message.to)];
  switch (kind) {
    case "preVote":
      return isGranted
        ? `${from} has no leader either, and would vote for ${to}.`
        : `${from} would not vote for ${to}.`;
    case "vote":
      return isGranted
        ? `${from} votes for ${to}. In term ${term}, it votes for no other board.`
        : `${from} does not vote for ${to}.`;
    case "append":
      return number === 0
        ? `${from} lacks earlier entries, and asks ${to} for them.`
        : `${from} has saved all entries up to ${number}.`;
    case "heartbeat":
      return `${from} confirms that it follows ${to}.`;
    case "snapshot":
      return `${from} has saved this part of the snapshot.`;
    case "other":
      return `${from} answers ${to}.`;
    default:
      return kind satisfies never;
  }
}

/** An operation without its answer. */
function questionOf({ text }: FilmOperation): string {
  return text.split(" → ", 1)[0] ?? text;
}

function lossSentence({ summary }: Film, { sentUs, endUs }: FilmMessage): string {
  const outages = summary.outages.filter(({ fromUs, toUs }) => fromUs <= endUs && (toUs ?? endUs) >= sentUs);
  const [only, ...others] = outages;
  if (only === undefined || others.length > 0) return "It never arrives.";
  return `It never arrives: ${only.kind === "cable" ? `cable ${only.name} is cut` : `${only.name} is down`}.`;
}

/**
 * The boards that decided an event: the leader or candidate, and those that replied to it. A majority of others may have saved
 * an entry before the leader itself.
 */
function decidersOf(film: Film, event: FilmEvent): readonly string[] {
  const causes = causesOf(film, event).map((cause) => cause.event);
  const commit = causes.find(({ kind }) => kind === "commit");
  if (commit !== undefined) return decidersOf(film, commit);
  const others = causes.flatMap((each) =>
    each.kind === "message" && each.message.isReply ? [nameOf(film, each.message.from)] : [],
  );
  if (isMajority(film, others)) return others;
  const leader = "operation" in event ? event.operation.board : "board" in event ? nameOf(film, event.board) : null;
  return leader === null ? others : [leader, ...others];
}

function isMajority({ bench }: Film, boards: readonly string[]): boolean {
  return boards.length > bench.boards.length / 2;
}

/** `3 of 5 boards`. */
function shareOf({ bench }: Film, boards: readonly string[], what: string): string {
  return `${boards.length} of ${bench.boards.length} ${what}`;
}

function nameOf({ bench }: Film, board: number): string {
  return bench.boards[board]?.name ?? "?";
}
