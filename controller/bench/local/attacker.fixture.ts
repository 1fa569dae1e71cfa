/**
 * A process that attacks a cluster as one client: `node attacker.fixture.ts '<settings>'`. It runs until its parent
 * exits. It writes MQTT packets itself, since a library would limit the load.
 */

import { connect as connectTcp, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { topicsOf } from "../../../device/transport/topics.ts";

/** The cluster, and the attack. */
export type AttackSettings = {
  readonly attack: AttackName;
  readonly cluster: string;
  readonly boards: readonly string[];
  /** The ports of the brokers on 127.0.0.1. */
  readonly ports: readonly number[];
  /** `null` for a cluster without keys. */
  readonly keys: { readonly folder: string; readonly name: string } | null;
};

/** One of `attacks`. */
export type AttackName = keyof typeof attacks;

const settings: AttackSettings = JSON.parse(process.argv[2] ?? "");
const { cluster, boards, ports } = settings;
const keys: Keys | null = settings.keys === null ? null : readKeys(settings.keys.folder, settings.keys.name);
const name = settings.keys?.name ?? "eve";
const topics = topicsOf(cluster);
const toLeader = topics.request(name);
const toBoards = boards.map((board) => topics.boardRequest(board, name));

/** Each runs until the process ends. */
const attacks = {
  /** Requests whose replies are a thousand times as large. */
  flightRecords: () => flood(toBoards, () => requests(1_024, (request) => ({ type: "flight", request, after: 0 }))),

  /** The same, without reading the replies. */
  unreadAnswers: () =>
    flood(toBoards, () => requests(1_024, (request) => ({ type: "flight", request, after: 0 })), { reads: false }),

  /** As many connections as a broker accepts. */
  connections: async () => {
    await all(1_100, async () => {
      const socket = await enter();
      setInterval(() => socket.write(pingPacket), 5_000);
    });
  },

  /** A thousand connections that each send a little, and subscribe to all public topics. */
  manyQuietClients: async () => {
    await all(1_000, async () => {
      const socket = await enter();
      socket.write(subscribePacket("adrift/+/board/+/event"));
      socket.write(subscribePacket(topics.allStatus));
      const payload = requests(1, (request) => ({ type: "status", request }));
      setInterval(() => socket.write(publishPacket(toBoards[0] ?? "", payload)), 100);
    });
  },

  /** Short connections, each with a TLS handshake. */
  churn: () =>
    all(50, () =>
      forever(async () => {
        const socket = await enter();
        socket.destroy();
      }),
    ),

  /** Sockets that send nothing. */
  silentSockets: async () => {
    await all(5_000, () => openTcp());
  },

  /** Unused sessions. */
  sessions: () => flood([toLeader], () => requests(100, (request) => ({ type: "register", request }))),

  /** Small commands, each of which becomes an entry although its session does not exist. */
  writes: () => {
    const call = { type: "command", session: 1, firstPending: 1, machine: "kv", command: { op: "delete", key: "y" } };
    return flood([toLeader], () => requests(100, (request) => ({ ...call, request })));
  },

  /** Continuous linearizable reads of a large value. */
  reads: () => flood([toLeader], () => requests(1_000, (request) => read(request, "linearizable"))),

  /** The same as stale reads from each board. */
  staleReads: () => flood(toBoards, () => requests(1_000, (request) => read(request, "stale"))),

  /** Deeply nested JSON, which is slow to parse. */
  deepValues: () => flood([toLeader, ...toBoards], () => deep),

  /** The same to the leader alone, for which the broker allows a higher rate. */
  deepValuesToLeader: () => flood([toLeader], () => deep),

  /** Payloads at and above the size limit. */
  largePayloads: () => flood([toLeader, ...toBoards], largeInTurn()),

  /** The same to the leader alone. */
  largePayloadsToLeader: () => flood([toLeader], largeInTurn()),

  /** As many minimal payloads as a connection can carry. */
  smallPayloads: () => flood([toLeader, ...toBoards], () => "{}"),

  /** An unlimited number of subscriptions. */
  subscriptions: async () => {
    const socket = await enter();
    let next = 0;
    await forever(async () => {
      next += 1;
      await write(socket, subscribePacket(`adrift/${cluster}/board/b${next}/status`));
    });
  },
};

type Request = Readonly<Record<string, unknown>>;

const deep = `{"v":1,"requests":[{"type":"query","request":1,"machine":"kv","mode":"stale","query":${"[".repeat(20_000)}${"]".repeat(20_000)}}]}`;

function largeInTurn(): () => string {
  const payloads = [500, 1_400].map((kilobytes) => `{"v":1,"requests":["${"x".repeat(1_024 * kilobytes)}"]}`);
  let next = 0;
  return () => {
    next += 1;
    return payloads[next % 2] ?? "";
  };
}

let lastRequest = 0;

/** A payload of `count` requests with unique numbers. */
function requests(count: number, make: (request: number) => Request): string {
  const made = Array.from({ length: count }, () => {
    lastRequest += 1;
    return make(lastRequest);
  });
  return JSON.stringify({ v: 1, requests: made });
}

function read(request: number, mode: string): Request {
  return { type: "query", request, machine: "kv", query: { op: "read", key: "large" }, mode };
}

/** Publishes to these topics in turn, through all brokers, as fast as they accept it. */
async function flood(
  floodedTopics: readonly string[],
  payload: () => string,
  { reads = true }: { readonly reads?: boolean } = {},
): Promise<void> {
  await Promise.all(
    ports.map(async (_port, at) => {
      await forever(async () => {
        const socket = await enter(at);
        socket.write(subscribePacket(topics.reply(name)));
        if (!reads) socket.pause();
        await forever(async () => {
          for (const topic of floodedTopics) await write(socket, publishPacket(topic, payload()));
        });
      });
    }),
  );
}

/** Repeats an action until it fails. */
async function forever(work: () => Promise<void>): Promise<void> {
  for (;;) {
    await work();
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Starts an action `count` times, in groups of a hundred. Ignores failures. */
async function all(count: number, work: () => Promise<unknown>): Promise<void> {
  for (let begun = 0; begun < count; begun += 100) {
    await Promise.allSettled(Array.from({ length: Math.min(100, count - begun) }, work));
  }
}

/** Writes a packet, and waits if the buffer is full. */
async function write(socket: Socket, packet: Buffer): Promise<void> {
  if (socket.destroyed) throw new Error("The broker closed the connection.");
  if (!socket.write(packet)) await either(socket, "drain");
}

/** Connects to a broker, and waits for its CONNACK. */
async function enter(broker = 0): Promise<Socket> {
  const tcp = await openTcp(broker);
  let socket: Socket = tcp;
  if (keys !== null) {
    const { authority: ca, certificate: cert, privateKey: key } = keys;
    socket = connectTls({ socket: tcp, ca, cert, key, host: "127.0.0.1" });
    socket.on("error", () => {});
    await either(socket, "secureConnect");
  }
  lastRequest += 1;
  const id = text(`eve-${process.pid}-${lastRequest}`);
  socket.write(packet(0x10, text("MQTT"), Buffer.from([4, 2, 0, 30]), id));
  await either(socket, "data");
  socket.resume();
  return socket;
}

/** Waits for an event. Rejects if the connection closes first. */
function either(socket: Socket, event: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const happened = (): void => {
      socket.off("close", ended);
      resolve();
    };
    const ended = (): void => {
      socket.off(event, happened);
      reject(new Error("The broker closed the connection."));
    };
    socket.once(event, happened);
    socket.once("close", ended);
  });
}

async function openTcp(broker = 0): Promise<Socket> {
  const socket = connectTcp({ host: "127.0.0.1", port: ports[broker] ?? 0, noDelay: true });
  socket.on("error", () => {});
  await either(socket, "connect");
  return socket;
}

function publishPacket(topic: string, payload: string): Buffer {
  return packet(0x30, text(topic), Buffer.from(payload));
}

function subscribePacket(filter: string): Buffer {
  return packet(0x82, Buffer.from([0, 1]), text(filter), Buffer.from([0]));
}

const pingPacket = Buffer.from([0xc0, 0]);

/** MQTT 3.1.1, §2.2: the packet type, the length in groups of seven bits, and the content. */
function packet(head: number, ...parts: readonly Buffer[]): Buffer {
  const rest = Buffer.concat(parts);
  const bytes = [head];
  let { length } = rest;
  do {
    bytes.push((length & 0x7f) | (length > 0x7f ? 0x80 : 0));
    length >>= 7;
  } while (length > 0);
  return Buffer.concat([Buffer.from(bytes), rest]);
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([Buffer.from([bytes.length >> 8, bytes.length & 0xff]), bytes]);
}

process.on("disconnect", () => process.exit());
process.on("unhandledRejection", () => {});
process.send?.("begun");
for (;;) {
  await attacks[settings.attack]().catch(() => {});
  await new Promise((resolve) => setTimeout(resolve, 100));
}
