import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { parse } from "yaml";
import * as z from "zod";
import { crc32cOfText } from "../crc32c.ts";
import type { Json, JsonObject } from "../json.ts";
import type { Decoded } from "./decoded.ts";
import { eventEnvelope, peerEnvelope, replyEnvelope, requestEnvelope, statusEnvelope } from "./envelopes.suite.ts";
import { decodeEvent, encodeEvent } from "./event-codec.ts";
import { memberPattern } from "./fields.ts";
import { decodeGateway, encodeGatewayHead } from "./gateway-codec.ts";
import { decodePeer } from "./peer-codec.ts";
import { peerText } from "./peer-text.fixture.ts";
import { encodeReplies } from "./replies.fixture.ts";
import { decodeReplies } from "./reply-codec.ts";
import { decodeRequests, encodeRequests, machineNamePattern } from "./request-codec.ts";
import { decodeStatus, encodeStatus } from "./status-codec.ts";
import { clientNamePattern, namePattern, parseTopic, topicsOf } from "./topics.ts";

/** The parts of docs/reference/asyncapi.yaml that are compared with the code. */
const fileShape = z.object({
  channels: z.record(z.string(), z.object({ address: z.string() })),
  components: z.object({
    messages: z.record(
      z.string(),
      z.object({
        payload: z.object({ $ref: z.string() }),
        examples: z.array(z.object({ name: z.string(), payload: z.json() })).optional(),
        "x-examples": z.array(z.string()).optional(),
      }),
    ),
    schemas: z.record(z.string(), z.json()),
  }),
});

const path = new URL("../../docs/reference/asyncapi.yaml", import.meta.url);
const { channels, components } = fileShape.parse(parse(readFileSync(path, "utf8")));

/** A kind of payload: encoded samples, the decoder, and its name in the file. */
type Kind = {
  readonly message: string;
  readonly samples: readonly string[];
  readonly decode: (text: string) => Decoded<unknown>;
};

const kinds: readonly Kind[] = [
  {
    message: "requests",
    samples: (await samplesOf(requestEnvelope("controller"))).map(encodeRequests),
    decode: (text) => decodeRequests(text, { client: "controller" }),
  },
  {
    message: "replies",
    samples: (await samplesOf(replyEnvelope("alice"))).map(encodeReplies),
    decode: (text) => decodeReplies(text, { client: "alice" }),
  },
  {
    message: "status",
    samples: (await samplesOf(statusEnvelope)).map((envelope) => encodeStatus({ ...envelope, from: "pi-1" })),
    decode: (text) => decodeStatus(text, { board: "pi-1" }),
  },
  {
    message: "event",
    samples: (await samplesOf(eventEnvelope)).map((envelope) => encodeEvent({ ...envelope, from: "pi-1" })),
    decode: (text) => decodeEvent(text, { board: "pi-1" }),
  },
];

const firstLine = schemaOf("raftFirstLine");
const entryLine = schemaOf("entryLine");

test("the file has the code's topics", () => {
  const named = topicsOf("{cluster}");
  const expected = {
    raft: named.raft("{to}", "{from}"),
    gateway: named.gateway("{to}", "{from}"),
    node: named.node("{to}", "{from}"),
    request: named.request("{client}"),
    boardRequest: named.boardRequest("{board}", "{client}"),
    reply: named.reply("{client}"),
    status: named.status("{board}"),
    event: named.event("{board}"),
  };
  const addresses: Record<string, string> = {};
  for (const [kind, { address }] of Object.entries(channels)) {
    addresses[kind] = address;
    expect(parseTopic("c", address.replace("{cluster}", "c").replaceAll(/\{(\w)\w*\}/g, "$1"))?.kind).toBe(kind);
  }
  expect(addresses).toEqual(expected);
});

test("the file has the code's patterns of names", () => {
  expect(components.schemas).toMatchObject({
    boardName: { pattern: namePattern.source },
    clientName: { pattern: clientNamePattern.source },
    machineName: { pattern: machineNamePattern.source },
    member: { pattern: memberPattern.source.replaceAll("\\\\", "\\") },
  });
});

describe.each(kinds)("payloads of $message", ({ message, samples, decode }) => {
  const about = components.messages[message];
  const schema = schemaOf((about?.payload.$ref ?? "").split("/").at(-1) ?? "");

  test.each(about?.examples ?? [])("the example $name is valid for the schema and the code", ({ payload }) => {
    expect(schema.safeParse(payload).error).toBe(undefined);
    expect(decode(JSON.stringify(payload))).toMatchObject({ ok: true });
  });

  test("encoded payloads match the schema", () => {
    for (const sample of samples) expect(schema.safeParse(JSON.parse(sample)).error).toBe(undefined);
  });

  test("the schema and the code accept the same payloads", () => {
    const disagreements = varied(samples).flatMap((sample) =>
      [...invalidVariants(JSON.parse(sample))].filter(
        (variant) => decode(JSON.stringify(variant)).ok !== schema.safeParse(variant).success,
      ),
    );
    expect(disagreements).toEqual([]);
  });
});

test("a payload between gateways begins with a line that matches the schema, as does the example", () => {
  const [example = ""] = components.messages["gateway"]?.["x-examples"] ?? [];
  const decoded = decodeGateway(Buffer.from(example), { from: "pi-1", to: "pi-2" });
  const head = decoded.ok ? encodeGatewayHead(decoded.value) : decoded.detail;
  expect(head).toBe(`${example.split("\n")[0]}\n`);
  expect(schemaOf("gatewayFirstLine").safeParse(JSON.parse(head)).error).toBe(undefined);
});

describe("payloads of raft", async () => {
  const envelopes = await samplesOf(peerEnvelope);

  test.each(components.messages["raft"]?.["x-examples"]?.map((text, at) => [at + 1, text] as const) ?? [])(
    "example %i is valid for the schema and the code",
    (_, text) => {
      expectLinesAsDescribed(text);
      const { from, to } = JSON.parse(text.split("\n")[0] ?? "");
      expect(decodePeer(text, { from, to })).toMatchObject({ ok: true });
    },
  );

  test("encoded payloads match the schema", () => {
    for (const { envelope } of envelopes) {
      // Commands in these samples are any text in braces. In a real log they are JSON.
      expectLinesAsDescribed(peerText(envelope).replaceAll(/"command":.*/g, '"command":{}}'));
    }
  });

  test("the schema and the code accept the same payloads", () => {
    const disagreements: Json[] = [];
    for (const text of varied(envelopes.map(({ envelope }) => peerText(envelope)))) {
      const [head = "", ...lines] = text.split("\n");
      const { v, crc, ...rest }: JsonObject = JSON.parse(head);
      const addressed = { from: String(rest["from"]), to: String(rest["to"]) };
      for (const variant of invalidVariants(rest)) {
        const { ok } = decodePeer(sealed([JSON.stringify(variant).slice(1), ...lines].join("\n")), addressed);
        if (ok !== firstLine.safeParse({ v, crc, ...asObject(variant) }).success) disagreements.push(variant);
      }
    }
    expect(disagreements).toEqual([]);
  });

  function expectLinesAsDescribed(text: string): void {
    const [head = "", ...lines] = text.split("\n");
    expect(firstLine.safeParse(JSON.parse(head)).error).toBe(undefined);
    for (const line of lines) expect(entryLine.safeParse(JSON.parse(line)).error).toBe(undefined);
  }
});

/** Selects one short sample of each shape. */
function varied(samples: readonly string[]): readonly string[] {
  const byShape = new Map<string, string>();
  for (const sample of samples) {
    const shape = Array.from(sample.matchAll(/"(?:type|kind|status)":(?:"\w+"|null)/g), String).join();
    if (shape.split(",").length === 1 && !byShape.has(shape)) byShape.set(shape, sample);
  }
  return [...byShape.values()];
}

/** Yields copies of the value with one field omitted or replaced by an unusual value, at any depth. */
function* invalidVariants(value: Json): Generator<Json, void, void> {
  if (Array.isArray(value)) {
    for (const [at, item] of value.entries())
      for (const variant of invalidVariants(item)) yield value.with(at, variant);
    return;
  }
  if (typeof value !== "object" || value === null) return;
  const object = asObject(value);
  for (const [name, item] of Object.entries(object)) {
    const { [name]: _, ...rest } = object;
    yield rest;
    for (const odd of [null, true, -1, 0.5, "", "x y", [], {}]) yield { ...object, [name]: odd };
    // The schemas do not describe these.
    if (["command", "query", "value", "happening"].includes(name)) continue;
    for (const variant of invalidVariants(item)) yield { ...object, [name]: variant };
  }
}

function schemaOf(name: string): z.ZodType {
  const schemas = JSON.parse(JSON.stringify(components.schemas).replaceAll("#/components/schemas/", "#/$defs/"));
  return z.fromJSONSchema({ $ref: `#/$defs/${name}`, $defs: schemas });
}

function samplesOf<Value>(arbitrary: fc.Arbitrary<Value>): Promise<readonly Value[]> {
  return fc.sample(arbitrary, { numRuns: inject("isThorough") ? 400 : 100 });
}

/** Adds the checksum to a payload between boards. */
function sealed(covered: string): string {
  return `{"v":1,"crc":"${crc32cOfText(covered, 0).toString(16).padStart(8, "0")}",${covered}`;
}

function asObject(value: Json): JsonObject {
  return value as JsonObject;
}
