/**
 * The encoding of requests. The client's name is in the topic, not in the requests. `from`, `boot` and `seq` are
 * optional, so that people can type requests: `{"v":1,"requests":[{"type":"register","request":1}]}` is a valid
 * payload.
 */

import { type Json, toAsciiJson } from "../json.ts";
import { type Decoded, dropped } from "./decoded.ts";
import type { AnyRequest, BoardTime, RequestEnvelope } from "./envelope.ts";
import { morePartitionsMax, type RequestedRecords } from "./envelope.ts";
import type { Fields } from "./fields.ts";
import { openPayload, validated, wrongSender } from "./payload.ts";
import type { ReadMode } from "./protocol.ts";
import { controllerName, wireVersion } from "./topics.ts";

/** The maximum size of a payload of requests. */
export const requestBytesMax: number = 512 * 1024;

/** The maximum number of requests in one payload. */
export const requestsMax = 1_024;

/** The valid names of machines. */
export const machineNamePattern: RegExp = /^[A-Za-z][A-Za-z0-9._-]{0,63}$/;

/** The longest time for which a board can be made to blink. */
const identifyMsMax = 600_000;

const types = [
  "register",
  "command",
  "query",
  "transfer",
  "changeMembers",
  "status",
  "flight",
  "time",
  "identify",
  "backup",
] as const;
const modes: readonly ReadMode[] = ["linearizable", "lease", "stale"];

/** Encodes a payload. */
export function encodeRequests({ from, boot, seq, requests }: RequestEnvelope): string {
  return toAsciiJson({ v: wireVersion, from, boot, seq, requests: requests.map(withoutClient) });
}

/** Decodes a payload from a request topic of `expected.client`. Validates every request. */
export function decodeRequests(text: string, expected: { readonly client: string }): Decoded<RequestEnvelope> {
  const opened = openPayload(text, requestBytesMax);
  if (!opened.ok) return opened;
  const fields = opened.value;
  const from = fields.has("from") ? fields.text("from", 64) : expected.client;
  if (fields.problem === null && from !== expected.client) return wrongSender(expected.client, from);
  const boot = fields.has("boot") ? fields.whole("boot") : 0;
  const seq = fields.has("seq") ? fields.whole("seq") : 0;
  const requests = fields.objects("requests", requestsMax).map((request) => readRequest(request, expected.client));
  if (expected.client !== controllerName && requests.some(isAdministration)) {
    return dropped("forbidden", `only ${controllerName} may administer the cluster, not ${expected.client}`);
  }
  return validated(fields, { from, boot, seq, requests });
}

/** The fields of a request except the client's name. */
export function withoutClient(asked: AnyRequest): Json {
  const { type, request } = asked;
  switch (type) {
    case "register":
    case "status":
      return { type, request };
    case "time":
      return { type, request, ...(asked.set && { set: asked.set }) };
    case "command": {
      const { session, firstPending, machine, command } = asked;
      return { type, request, session, firstPending, machine, command };
    }
    case "query": {
      const { machine, query, mode } = asked;
      return { type, request, machine, query, mode };
    }
    case "transfer":
      return { type, request, to: asked.to };
    case "changeMembers":
      return { type, request, voters: asked.voters, learners: asked.learners };
    case "flight":
      return { type, request, after: asked.after };
    case "identify":
      return { type, request, forMs: asked.forMs };
    case "backup": {
      const { client: _, ...fields } = asked;
      return fields;
    }
  }
}

/** Reads one request of a client. */
export function readRequest(fields: Fields, client: string): AnyRequest {
  const type = fields.oneOf("type", types);
  const request = fields.whole("request");
  switch (type) {
    case "register":
    case "status":
      return { type, client, request };
    case "time":
      return { type, client, request, ...(fields.has("set") && { set: readBoardTime(fields.object("set")) }) };
    case "command": {
      const session = fields.whole("session");
      const firstPending = fields.whole("firstPending");
      if (firstPending > request) fields.fail("firstPending", 'at most "request"');
      return {
        type,
        client,
        request,
        session,
        firstPending,
        machine: readMachine(fields),
        command: fields.value("command"),
      };
    }
    case "query": {
      const mode = fields.oneOf("mode", modes);
      return { type, client, request, machine: readMachine(fields), query: fields.value("query"), mode };
    }
    case "transfer":
      return { type, client, request, to: fields.member("to") };
    case "changeMembers":
      return { type, client, request, voters: fields.members("voters"), learners: fields.members("learners") };
    case "flight":
      return { type, client, request, after: fields.whole("after") };
    case "backup": {
      const piece = { position: fields.whole("position"), bytesMax: fields.whole("bytesMax") };
      const received = fields.has("received") && { received: fields.whole("received") };
      const records = fields.has("records") && { records: readRequestedRecords(fields.object("records")) };
      return { type, client, request, transfer: fields.whole("transfer"), ...piece, ...received, ...records };
    }
    case "identify": {
      const forMs = fields.whole("forMs");
      if (forMs < 1 || forMs > identifyMsMax) fields.fail("forMs", `a whole number from 1 to ${identifyMsMax}`);
      return { type, client, request, forMs };
    }
  }
}

function readRequestedRecords(fields: Fields): RequestedRecords {
  const partitionIn = (each: Fields) => ({ topic: each.whole("topic"), partition: each.whole("partition") });
  const more = fields.has("more") && { more: fields.objects("more", morePartitionsMax, 0).map(partitionIn) };
  const range = fields.has("range") && { range: readEpochRange(fields.object("range")) };
  return { ...partitionIn(fields), index: fields.whole("index"), ...more, ...range };
}

/** Reads the offsets of records that a backup needs from another replica. */
export function readEpochRange(fields: Fields): NonNullable<RequestedRecords["range"]> {
  return { fromOffset: fields.whole("fromOffset"), endOffset: fields.whole("endOffset"), epoch: fields.whole("epoch") };
}

/** Reads the clocks of a board. */
export function readBoardTime(fields: Fields): BoardTime {
  return { boot: fields.whole("boot"), monotonicUs: fields.whole("monotonicUs"), wallUs: fields.whole("wallUs") };
}

function readMachine(fields: Fields): string {
  return fields.matching("machine", machineNamePattern, 'the name of a machine, such as "kv"');
}

function isAdministration(request: AnyRequest): boolean {
  const { type } = request;
  return ["transfer", "changeMembers", "backup"].includes(type) || (type === "time" && request.set !== undefined);
}
