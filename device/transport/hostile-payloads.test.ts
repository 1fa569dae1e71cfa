import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { Inbound, type InboundHandlers } from "../board/links/inbound.ts";
import { crc32cOfText } from "../crc32c.ts";
import { createRandom, type Random } from "../random.ts";
import { DropCounters } from "./drop-counters.ts";
import type { PeerEnvelope } from "./envelope.ts";
import { peerEnvelope, requestEnvelope } from "./envelopes.suite.ts";
import { decodePeer } from "./peer-codec.ts";
import { peerText } from "./peer-text.fixture.ts";
import { decodeRequests, encodeRequests } from "./request-codec.ts";

/** How many payloads each test tries. */
const rounds = inject("isThorough") ? 20_000 : 2_000;

const me = "pi-2";
const boards = ["pi-1", "pi-2", "pi-3"];
const inboxes = new Map(boards.map((board) => [board, "main"]));

/** Topics to which a board subscribes, and others. Its own status is omitted, because the board ignores it. */
const topics = [
  "adrift/bench/raft/pi-2/pi-1",
  "adrift/bench/raft/pi-2/pi-1",
  "adrift/bench/raft/pi-2/pi-1",
  "adrift/bench/raft/pi-2/pi-3",
  "adrift/bench/raft/pi-2/pi-2",
  "adrift/bench/raft/pi-2/pi-9",
  "adrift/bench/raft/pi-2/__proto__",
  "adrift/bench/raft/pi-1/pi-3",
  "adrift/bench/raft/pi-2/pi-1/more",
  "adrift/bench/request/alice",
  "adrift/bench/request/controller",
  "adrift/bench/request/constructor",
  "adrift/bench/board/pi-2/request/alice",
  "adrift/bench/board/pi-3/request/alice",
  "adrift/bench/board/pi-1/status",
  "adrift/bench/board/pi-1/event",
  "adrift/bench/reply/pi-2",
  "adrift/other/raft/pi-2/pi-1",
  "adrift//raft/pi-2/pi-1",
  "",
];

/** Unexpected JSON values. */
const oddities = [
  "null",
  "true",
  "-1",
  "0.5",
  "1e999",
  "9007199254740993",
  "99999999999999999999999999",
  '""',
  '"__proto__"',
  '"constructor"',
  "[]",
  "{}",
  '{"__proto__":{"from":"pi-1"}}',
  "[".repeat(20_000),
  '{"a":'.repeat(20_000),
  `${"[".repeat(3_000)}${"]".repeat(3_000)}`,
];

describe("given a board that has received valid payloads", () => {
  test("when damaged, replayed and misdirected ones arrive, then none is accepted and every one is counted", async () => {
    const { inbound, drops, passed } = receivingBoard();
    const real = await realPayloads();
    for (const payload of real)
      inbound.take("main", "adrift/bench/raft/pi-2/pi-1", Buffer.from(payload, "latin1"), false);
    expect(passed).toEqual({ peer: real.length, requests: 0, gone: 0 });
    const random = createRandom("hostile payloads");
    for (let round = 0; round < rounds; round += 1) {
      const payload = random.chance(1, 20) ? random.pick(real) : mutated(random, real);
      inbound.take("main", random.pick(topics), Buffer.from(payload, "latin1"), false);
    }
    expect(passed).toEqual({ peer: real.length, requests: 0, gone: 0 });
    expect(sumOf(drops)).toBe(rounds);
    // The payloads reached every check that they can reach.
    const reasons = [...drops.snapshot()].filter(([, count]) => count > 0).map(([reason]) => reason);
    expect(reasons).toEqual(["oversized", "malformed", "version", "checksum", "foreign", "repeated"]);
  });

  test("when arbitrary bytes arrive on any topic, then none are accepted", async () => {
    const { inbound, drops, passed } = receivingBoard();
    const payload = fc.oneof(fc.uint8Array({ maxLength: 200 }), fc.json().map(asBytes), fc.string().map(asBytes));
    let count = 0;
    await fc.assert(
      fc.property(payload, fc.oneof(fc.constantFrom(...topics), fc.string()), (bytes, topic) => {
        inbound.take("main", topic, Buffer.from(bytes), false);
        count += 1;
      }),
      { numRuns: 1_000 },
    );
    expect(passed).toEqual({ peer: 0, requests: 0, gone: 0 });
    expect(sumOf(drops)).toBe(count);
  });
});

describe("given invalid payloads with a correct checksum", () => {
  test("accepted payloads are well-formed: they can be encoded and decoded again", async () => {
    const random = createRandom("sealed payloads");
    const real = await realPayloads();
    let passed = 0;
    for (let round = 0; round < rounds; round += 1) {
      const decoded = decodePeer(sealed(mutated(random, real)), { from: "pi-1", to: me });
      if (!decoded.ok) continue;
      passed += 1;
      const text = peerText(decoded.value);
      const again = decodePeer(text, { from: "pi-1", to: me });
      expect(again.ok && peerText(again.value)).toBe(text);
    }
    // Some are accepted, since a number may replace another number.
    expect(passed).toBeGreaterThan(rounds / 100);
  });
});

describe("given clients that send almost valid requests", () => {
  test("accepted payloads are well-formed: they can be encoded and decoded again", async () => {
    const random = createRandom("requests");
    const real = [
      ...(await fc.sample(requestEnvelope("alice"), { numRuns: 50 })),
      ...(await fc.sample(requestEnvelope("controller"), { numRuns: 50 })),
    ].map(encodeRequests);
    let passed = 0;
    for (let round = 0; round < rounds; round += 1) {
      const decoded = decodeRequests(mutated(random, real), { client: "alice" });
      if (!decoded.ok) continue;
      passed += 1;
      const text = encodeRequests(decoded.value);
      const again = decodeRequests(text, { client: "alice" });
      expect(again.ok && encodeRequests(again.value)).toBe(text);
    }
    expect(passed).toBeGreaterThan(rounds / 100);
  });
});

function receivingBoard() {
  const passed = { peer: 0, requests: 0, gone: 0 };
  const drops = new DropCounters();
  const handlers: InboundHandlers = {
    peer: () => {
      passed.peer += 1;
    },
    // A board decodes requests later, when it is this client's turn.
    requests: ({ client, payload }) => {
      const decoded = decodeRequests(payload.toString(), { client });
      if (decoded.ok) passed.requests += 1;
      else drops.count(decoded.reason);
    },
    quota: () => undefined,
    gone: () => {
      passed.gone += 1;
    },
  };
  const inbound = new Inbound({ board: me, cluster: "bench", inboxes, drops, handlers, nowMs: () => 1_000 });
  return { inbound, drops, passed };
}

/** Valid payloads from pi-1 to pi-2, in order. */
async function realPayloads(): Promise<readonly string[]> {
  const samples = await fc.sample(peerEnvelope, { numRuns: 400 });
  return samples
    .filter(({ envelope, to }) => envelope.from === "pi-1" && to === me)
    .filter(({ envelope }) => peerText(envelope).length < 700)
    .map(
      ({ envelope }, at): PeerEnvelope => ({
        ...envelope,
        boot: 3,
        connection: 1,
        seq: at,
        atMs: 990 + at / 100,
        stamp: { member: "pi-1", life: 1, founding: null, started: 0, saved: 0 },
      }),
    )
    .map(peerText);
}

/** Changes one of these texts in one to three places. */
function mutated(random: Random, texts: readonly string[]): string {
  const original = random.pick(texts);
  let text = original;
  const changes = random.between(1, 4);
  for (let change = 0; change < changes || text === original; change += 1) text = changed(random, text, texts);
  return text;
}

function changed(random: Random, text: string, others: readonly string[]): string {
  const at = random.between(0, text.length + 1);
  const to = Math.min(text.length, at + random.between(0, 20));
  switch (random.between(0, 10)) {
    case 0:
      return replaced(text, at, at + 1, String.fromCharCode(text.charCodeAt(at) ^ (1 << random.between(0, 8))));
    case 1:
      return replaced(text, at, at + 1, String.fromCharCode(random.between(0, 256)));
    case 2:
      return text.slice(0, at);
    case 3:
      return text.slice(at);
    case 4:
      return replaced(text, at, to, "");
    case 5:
      return replaced(text, at, at, text.slice(at, to));
    case 6: {
      const other = random.pick(others);
      return text.slice(0, at) + other.slice(random.between(0, other.length + 1));
    }
    case 7:
      return text.replace(/\d+/g, (digits) => (random.chance(1, 10) ? String(random.between(0, 2e15)) : digits));
    case 8:
      return replacedValue(random, text);
    default:
      return random.chance(1, 200) ? text + " ".repeat(1024 * 1024) : replaced(text, at, at, "\n");
  }
}

/** Replaces one JSON value by another. */
function replacedValue(random: Random, text: string): string {
  const values = [...text.matchAll(/(?<=:)(?:"[^"]*"|[\d.]+|true|false|null|\[\])/g)];
  const value = random.pick(values.length === 0 ? [null] : values);
  if (value === null) return random.pick(oddities);
  return replaced(text, value.index, value.index + value[0].length, random.pick(oddities));
}

function replaced(text: string, start: number, end: number, by: string): string {
  return text.slice(0, start) + by + text.slice(end);
}

/** Replaces the checksum by the correct one. */
function sealed(text: string): string {
  const covered = text.slice('{"v":1,"crc":"01234567",'.length);
  return `{"v":1,"crc":"${crc32cOfText(covered, 0).toString(16).padStart(8, "0")}",${covered}`;
}

function asBytes(text: string): Uint8Array {
  return Buffer.from(text);
}

function sumOf(drops: DropCounters): number {
  return [...drops.snapshot().values()].reduce((sum, count) => sum + count, 0);
}
