/** Arbitrary valid payloads, for property tests and as a basis for mutations. */

import * as fc from "fast-check";
import { anyText } from "../any-text.suite.ts";
import type { Append, Configuration, Entry } from "../raft/types.ts";
import type {
  AnyRequest,
  EventEnvelope,
  PeerEnvelope,
  ReplyEnvelope,
  RequestEnvelope,
  StatusEnvelope,
} from "./envelope.ts";
import type { Outcome, PeerMessage, Request } from "./protocol.ts";

const whole = fc.oneof(fc.nat(20), fc.maxSafeNat());
const board = fc.constantFrom("pi-1", "pi-2", "pi-3", "a", "b-0123456789-0123456789-01234567");
const member = fc.oneof(
  board,
  fc
    .tuple(board, fc.constantFrom("0", "1234abcd", "ffffffffffffffff"))
    .map(([name, incarnation]) => `${name}.${incarnation}`),
);
const members = fc.array(member, { maxLength: 4 });
const sortedMembers = members.map((names) => [...new Set(names)].sort());
const shortText = fc.oneof(fc.string({ maxLength: 20 }), anyText({ maxLength: 20 }));
const machine = fc.constantFrom("kv", "counter", "a.b_c-D");
const ascii = fc.string({ unit: "binary-ascii", maxLength: 40 });
const json = fc.jsonValue({ maxDepth: 3 }).map((value) => JSON.parse(JSON.stringify(value)));

/** The data of entries: commands, and texts that only look like commands. */
const data = fc.oneof(
  json.map((command) => JSON.stringify({ session: 4, command }).replace(/[^\x20-\x7e]/g, "?")),
  ascii.map((text) => `{${text}}`),
  ascii,
  fc.constantFrom("", "{", "}", "{}", "{}}", "}{", '{"term":1,"command":{}}', '{"a":1}\n{"b":2}', "null"),
);

const configuration = fc.record({
  voters: sortedMembers,
  votersOutgoing: sortedMembers,
  learners: sortedMembers,
  learnersNext: sortedMembers,
  autoLeave: fc.boolean(),
  pinned: sortedMembers,
});

const offer = fc.record({ term: whole, index: whole, atUs: whole });

type Content =
  | { readonly kind: "empty" }
  | { readonly kind: "command"; readonly data: string }
  | { readonly kind: "configuration"; readonly configuration: Configuration };

const content: fc.Arbitrary<Content> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("command" as const), data }) },
  fc.record({ kind: fc.constant("empty" as const) }),
  fc.record({ kind: fc.constant("configuration" as const), configuration }),
);

const outcome: fc.Arbitrary<Outcome> = fc.oneof(
  fc.record({ kind: fc.constant("ok" as const), value: json }),
  fc.record({ kind: fc.constant("refused" as const), error: shortText }),
  fc.record({ kind: fc.constant("retry" as const), error: shortText, leader: fc.option(member) }),
  fc.record({ kind: fc.constant("sessionExpired" as const) }),
);

/** A request that a board may forward to the leader. */
const machineRequest: fc.Arbitrary<Request> = fc.oneof(
  fc.record({ type: fc.constant("register" as const), client: fc.constant("pi-1.zookeeper"), request: whole }),
  fc.record({
    type: fc.constant("query" as const),
    client: fc.constant("pi-1.zookeeper"),
    request: whole,
    machine,
    query: json,
    mode: fc.constant("linearizable" as const),
  }),
);

/** Any message in a payload from `from` to `to`. */
function messageOf(from: string, to: string): fc.Arbitrary<PeerMessage> {
  const incarnation = fc.constantFrom("", "", ".00ab12cd");
  const addressed = {
    from: incarnation.map((suffix) => from + suffix),
    to: incarnation.map((suffix) => to + suffix),
    term: whole,
  };
  const vote = { lastIndex: whole, lastTerm: whole, transfer: fc.boolean() };
  const fetched = { ...addressed, prevIndex: whole, prevTerm: whole, commit: whole, round: whole };
  return fc.oneof(
    fc.record({ type: fc.constantFrom("vote" as const, "preVote" as const), ...addressed, ...vote }),
    fc.record({
      type: fc.constantFrom("voteReply" as const, "preVoteReply" as const),
      ...addressed,
      granted: fc.boolean(),
    }),
    { weight: 5, arbitrary: append(addressed) },
    fc.record({ type: fc.constant("appendAccepted" as const), ...addressed, matchIndex: whole }),
    fc.record({
      type: fc.constant("appendRejected" as const),
      ...addressed,
      prevIndex: whole,
      conflictTerm: whole,
      conflictIndex: whole,
      lastIndex: whole,
    }),
    fc.record({ type: fc.constant("heartbeat" as const), ...addressed, commit: whole, match: whole, round: whole }),
    fc.record({ type: fc.constant("heartbeatReply" as const), ...addressed, round: whole }),
    fc.record({
      type: fc.constant("snapshot" as const),
      ...addressed,
      snapshotIndex: whole,
      snapshotTerm: whole,
      configuration,
      part: whole,
      isLast: fc.boolean(),
      data: ascii,
    }),
    fc.record({
      type: fc.constant("snapshotReply" as const),
      ...addressed,
      snapshotIndex: whole,
      part: whole,
      heldParts: whole,
    }),
    fc.record({ type: fc.constant("announce" as const), ...addressed, round: whole }),
    fc.record({
      type: fc.constant("fetch" as const),
      ...fetched,
      isFlushing: fc.boolean(),
      snapshotIndex: whole,
      heldParts: whole,
    }),
    fc
      .tuple(append(addressed), whole, whole)
      .map(([carried, match, round]) => ({ ...carried, type: "fetchReply" as const, match, round })),
    fc.record({ type: fc.constant("fetchDiverged" as const), ...fetched, divergingTerm: whole, endIndex: whole }),
    fc.record({ type: fc.constant("redirect" as const), ...addressed, leader: fc.option(member) }),
    fc.record({ type: fc.constant("timeoutNow" as const), ...addressed }),
    fc.record({ type: fc.constant("readIndex" as const), ...addressed, read: whole }),
    fc.record({ type: fc.constant("readIndexReply" as const), ...addressed, read: whole, index: fc.option(whole) }),
    fc.record({
      type: fc.constant("join" as const),
      from: addressed.from,
      to: addressed.to,
      offer: fc.option(offer),
    }),
    fc.record({ type: fc.constant("joinOffer" as const), from: addressed.from, to: addressed.to, offer }),
    fc.record({
      type: fc.constant("forward" as const),
      from: addressed.from,
      to: addressed.to,
      request: machineRequest,
    }),
    fc.record({
      type: fc.constant("forwardReply" as const),
      from: addressed.from,
      to: addressed.to,
      reply: fc.record({ client: fc.constant("pi-1.zookeeper"), request: whole, outcome }),
    }),
  );
}

/** Appends with indexes without a gap, and terms that never decrease and do not exceed the leader's. */
function append(addressed: { from: fc.Arbitrary<string>; to: fc.Arbitrary<string> }): fc.Arbitrary<Append> {
  return fc
    .record({
      from: addressed.from,
      to: addressed.to,
      prevIndex: fc.nat(1_000_000),
      prevTerm: fc.oneof(fc.nat(5), fc.constant(Number.MAX_SAFE_INTEGER - 100)),
      contents: fc.array(fc.tuple(fc.nat(2), content), { maxLength: 6 }),
      commit: whole,
    })
    .map(({ contents, ...rest }) => {
      let term = rest.prevTerm;
      const entries = contents.map(([step, content], at): Entry => {
        term += step;
        return { ...content, index: rest.prevIndex + 1 + at, term };
      });
      return { ...rest, type: "append" as const, term: term + 1, entries };
    });
}

const origin = { from: board, boot: whole, seq: whole };

/** Any payload from one board to another. */
export const peerEnvelope: fc.Arbitrary<{ readonly envelope: PeerEnvelope; readonly to: string }> = fc
  .tuple(board, board)
  .chain(([from, to]) =>
    fc.record({
      to: fc.constant(to),
      envelope: fc.record({
        ...origin,
        from: fc.constant(from),
        connection: whole,
        atMs: fc.oneof(whole, fc.double({ min: 0, max: 1e12, noNaN: true }).map(Math.abs)),
        messages: fc.array(messageOf(from, to), { minLength: 1, maxLength: 5 }),
      }),
    }),
  );

/** Any payload of this client's requests. Only the controller's include administration. */
export function requestEnvelope(client: string): fc.Arbitrary<RequestEnvelope> {
  const asked = { client: fc.constant(client), request: whole };
  const numbers = fc.tuple(whole, whole).map(([one, other]) => [Math.max(one, other), Math.min(one, other)] as const);
  const command = fc
    .record({ numbers, session: whole, machine, command: json })
    .map(({ numbers: [request, firstPending], ...rest }) => ({
      type: "command" as const,
      client,
      request,
      firstPending,
      ...rest,
    }));
  const mode = fc.constantFrom("linearizable" as const, "lease" as const, "stale" as const);
  const ordinary: fc.Arbitrary<AnyRequest>[] = [
    command,
    fc.record({ type: fc.constant("query" as const), ...asked, machine, query: json, mode }),
    fc.record({ type: fc.constantFrom("register" as const, "status" as const, "time" as const), ...asked }),
    fc.record({ type: fc.constant("flight" as const), ...asked, after: whole }),
    fc.record({ type: fc.constant("identify" as const), ...asked, forMs: fc.integer({ min: 1, max: 600_000 }) }),
  ];
  const administration: fc.Arbitrary<AnyRequest>[] = [
    fc.record({ type: fc.constant("transfer" as const), ...asked, to: member }),
    fc.record({ type: fc.constant("changeMembers" as const), ...asked, voters: members, learners: members }),
    fc.record({
      type: fc.constant("time" as const),
      ...asked,
      set: fc.record({ boot: whole, monotonicUs: whole, wallUs: whole }),
    }),
  ];
  const request = fc.oneof(...ordinary, ...(client === "controller" ? administration : []));
  return fc.record({
    ...origin,
    from: fc.constant(client),
    requests: fc.array(request, { minLength: 1, maxLength: 5 }),
  });
}

/** Any payload of replies to this client. */
export function replyEnvelope(client: string): fc.Arbitrary<ReplyEnvelope> {
  const reply = fc.record({ client: fc.constant(client), request: whole, outcome });
  return fc.record({ ...origin, replies: fc.array(reply, { minLength: 1, maxLength: 5 }) });
}

const statusWithoutPlace = fc.record({
  ...origin,
  connection: whole,
  online: fc.boolean(),
  status: fc.option(
    fc.record({
      member,
      role: fc.constantFrom("opening", "joining", "follower", "preCandidate", "candidate", "leader", "stopped"),
      term: whole,
      leader: fc.option(member),
      commitIndex: whole,
      appliedIndex: whole,
      lastIndex: whole,
      voters: sortedMembers,
      learners: sortedMembers,
      replication: fc.constantFrom("push", "pull"),
      keysExpireAtMs: whole,
      lastTerm: whole,
      version: shortText,
      carrier: fc.option(fc.boolean()),
      space: fc.record({ stateBytes: whole, quotaBytes: whole, ownQuotaBytes: whole }),
    }),
  ),
});

/** Any status of a board, including wills. */
export const statusEnvelope: fc.Arbitrary<StatusEnvelope> = fc
  .tuple(
    statusWithoutPlace,
    fc.constantFrom({}, { ownBroker: true }, { address: "192.168.1.13" }, { machines: ["kv", "tree"] }),
  )
  .map(([status, place]) => ({ ...status, ...place }));

/** Any payload with a record of a flight recorder. */
export const eventEnvelope: fc.Arbitrary<EventEnvelope> = fc.record({
  ...origin,
  record: fc.record({ number: whole, boot: whole, wallUs: whole, monotonicUs: whole, happening: json }),
});
