/**
 * The encoding of messages between boards as JSON objects. A message contains its sender and receiver only if they
 * differ from those of its payload, which happens when a board has a new identity after it lost its disk. Entries
 * follow on separate lines.
 */

import type { Json, JsonObject } from "../json.ts";
import { entriesOf } from "../raft/messages.ts";
import type { Configuration, Fetch, MemberId } from "../raft/types.ts";
import type { EntryLines } from "./entry-lines.ts";
import type { Fields } from "./fields.ts";
import type { Offer, PeerMessage, Reply, Request } from "./protocol.ts";
import { readOutcome } from "./reply-codec.ts";
import { readRequest, withoutClient } from "./request-codec.ts";
import { clientNamePattern } from "./topics.ts";

/** The types of all messages between boards. */
export const messageTypes = [
  "vote",
  "preVote",
  "voteReply",
  "preVoteReply",
  "append",
  "appendAccepted",
  "appendRejected",
  "heartbeat",
  "heartbeatReply",
  "snapshot",
  "snapshotReply",
  "announce",
  "fetch",
  "fetchReply",
  "fetchDiverged",
  "redirect",
  "timeoutNow",
  "readIndex",
  "readIndexReply",
  "join",
  "joinOffer",
  "wentBack",
  "forward",
  "forwardReply",
] as const satisfies readonly PeerMessage["type"][];

/** The board of a member. Board names contain no dot. */
export function boardOf(member: MemberId): string {
  const dot = member.indexOf(".");
  return dot === -1 ? member : member.slice(0, dot);
}

/** The boards of all voters and learners. A board is listed once for each place that it has in the configuration. */
export function boardsOf({ voters, votersOutgoing, learners }: Configuration): readonly string[] {
  return [...voters, ...votersOutgoing, ...learners].map(boardOf);
}

/** The entries that a message carries, in an append or in the answer to a fetch; otherwise `null`. */
export function entriesIn(message: PeerMessage): ReturnType<typeof entriesOf> {
  return "term" in message ? entriesOf(message) : null;
}

/** Encodes a message in a payload from board `from` to board `to`. */
export function writeMessage(message: PeerMessage, from: string, to: string): Json {
  const body = bodyOf(message);
  return message.from === from && message.to === to ? body : { ...body, from: message.from, to: message.to };
}

/** A message without its sender and receiver. Those of every write are copied field by field, which is faster. */
function bodyOf(message: PeerMessage): JsonObject {
  switch (message.type) {
    case "append": {
      const { type, term, prevIndex, prevTerm, entries, commit } = message;
      return { type, term, prevIndex, prevTerm, entries: entries.length, commit };
    }
    case "appendAccepted":
      return { type: message.type, term: message.term, matchIndex: message.matchIndex };
    case "heartbeat": {
      const { type, term, commit, match, round } = message;
      return { type, term, commit, match, round };
    }
    case "fetch": {
      const { type, term, prevIndex, prevTerm, commit, round, isFlushing, snapshotIndex, heldParts } = message;
      return { type, term, prevIndex, prevTerm, commit, round, isFlushing, snapshotIndex, heldParts };
    }
    case "fetchReply": {
      const { type, term, prevIndex, prevTerm, entries, commit, match, round } = message;
      return { type, term, prevIndex, prevTerm, entries: entries.length, commit, match, round };
    }
    // Requests and replies have the same form as on the clients' topics, which name the client.
    case "forward":
      return { type: message.type, request: withoutClient(message.request), client: message.request.client };
    case "forwardReply": {
      const { client, request, outcome } = message.reply;
      return { type: message.type, reply: { request, outcome }, client };
    }
    default: {
      const { from: _from, to: _to, ...body } = message;
      return body;
    }
  }
}

/** Reads a message in a payload from `board` to `receiver`. `lines` contains the entries that it carries. */
export function readMessage(fields: Fields, board: string, receiver: string, lines: EntryLines): PeerMessage {
  const type = fields.oneOf("type", messageTypes);
  const from = fields.has("from") ? fields.member("from") : board;
  const to = fields.has("to") ? fields.member("to") : receiver;
  if (type === "join") return { type, from, to, offer: fields.isNull("offer") ? null : readOffer(fields) };
  if (type === "joinOffer") return { type, from, to, offer: readOffer(fields) };
  if (type === "wentBack") return { type, from, to, life: fields.whole("life") };
  if (type === "forward") return { type, from, to, request: readForwarded(fields) };
  if (type === "forwardReply") return { type, from, to, reply: readReply(fields) };
  const term = fields.whole("term");
  switch (type) {
    case "vote":
    case "preVote": {
      const lastIndex = fields.whole("lastIndex");
      const lastTerm = fields.whole("lastTerm");
      return { type, from, to, term, lastIndex, lastTerm, transfer: fields.boolean("transfer") };
    }
    case "voteReply":
    case "preVoteReply":
      return { type, from, to, term, granted: fields.boolean("granted") };
    case "append": {
      const prevIndex = fields.whole("prevIndex");
      const prevTerm = fields.whole("prevTerm");
      const commit = fields.whole("commit");
      const entries = lines.take(fields.whole("entries"), prevIndex, prevTerm, term);
      return { type, from, to, term, prevIndex, prevTerm, entries, commit };
    }
    case "appendAccepted":
      return { type, from, to, term, matchIndex: fields.whole("matchIndex") };
    case "appendRejected": {
      const prevIndex = fields.whole("prevIndex");
      const conflictTerm = fields.whole("conflictTerm");
      const conflictIndex = fields.whole("conflictIndex");
      return { type, from, to, term, prevIndex, conflictTerm, conflictIndex, lastIndex: fields.whole("lastIndex") };
    }
    case "heartbeat": {
      const commit = fields.whole("commit");
      return { type, from, to, term, commit, match: fields.whole("match"), round: fields.whole("round") };
    }
    case "heartbeatReply":
      return { type, from, to, term, round: fields.whole("round") };
    case "snapshot":
      return {
        type,
        from,
        to,
        term,
        snapshotIndex: fields.whole("snapshotIndex"),
        snapshotTerm: fields.whole("snapshotTerm"),
        configuration: fields.configuration("configuration"),
        part: fields.whole("part"),
        isLast: fields.boolean("isLast"),
        data: fields.asciiText("data"),
      };
    case "snapshotReply": {
      const snapshotIndex = fields.whole("snapshotIndex");
      return { type, from, to, term, snapshotIndex, part: fields.whole("part"), heldParts: fields.whole("heldParts") };
    }
    case "announce":
      return { type, from, to, term, round: fields.whole("round") };
    case "fetch":
    case "fetchReply":
    case "fetchDiverged":
      return readFetch(type, fields, { from, to, term }, lines);
    case "redirect":
      return { type, from, to, term, leader: fields.memberOrNull("leader") };
    case "timeoutNow":
      return { type, from, to, term };
    case "readIndex":
      return { type, from, to, term, read: fields.whole("read") };
    case "readIndexReply":
      return { type, from, to, term, read: fields.whole("read"), index: fields.wholeOrNull("index") };
  }
}

/** Reads a fetch or one of its answers. */
function readFetch(
  type: "fetch" | "fetchReply" | "fetchDiverged",
  fields: Fields,
  { from, to, term }: Pick<Fetch, "from" | "to" | "term">,
  lines: EntryLines,
): PeerMessage {
  const prevIndex = fields.whole("prevIndex");
  const prevTerm = fields.whole("prevTerm");
  const commit = fields.whole("commit");
  const round = fields.whole("round");
  switch (type) {
    case "fetch": {
      const isFlushing = fields.boolean("isFlushing");
      const snapshotIndex = fields.whole("snapshotIndex");
      const heldParts = fields.whole("heldParts");
      return { type, from, to, term, prevIndex, prevTerm, commit, round, isFlushing, snapshotIndex, heldParts };
    }
    case "fetchReply": {
      const entries = lines.take(fields.whole("entries"), prevIndex, prevTerm, term);
      return { type, from, to, term, prevIndex, prevTerm, entries, commit, match: fields.whole("match"), round };
    }
    case "fetchDiverged": {
      const divergingTerm = fields.whole("divergingTerm");
      const endIndex = fields.whole("endIndex");
      return { type, from, to, term, prevIndex, prevTerm, divergingTerm, endIndex, commit, round };
    }
  }
}

function readForwarded(fields: Fields): Request {
  const request = readRequest(fields.object("request"), readClient(fields));
  switch (request.type) {
    case "register":
    case "command":
    case "query":
      return request;
    default:
      fields.fail("request", "a request to a machine");
      return { type: "register", client: request.client, request: request.request };
  }
}

function readReply(fields: Fields): Reply {
  const reply = fields.object("reply");
  return { client: readClient(fields), request: reply.whole("request"), outcome: readOutcome(reply.object("outcome")) };
}

function readClient(fields: Fields): string {
  return fields.matching("client", clientNamePattern, "the name of a client");
}

function readOffer(fields: Fields): Offer {
  const offer = fields.object("offer");
  return { term: offer.whole("term"), index: offer.whole("index"), atUs: offer.whole("atUs") };
}
