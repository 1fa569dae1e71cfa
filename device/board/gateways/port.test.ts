import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { afterEach, beforeEach, expect, test } from "vitest";
import { TestCluster as CacheCluster } from "../../gateway/redis/cluster.fixture.ts";
import { redis } from "../../gateway/redis/protocol.ts";
import { type Asked, encodeConnect, encodeRequest } from "../../gateway/zookeeper/client-codec.ts";
import { TestCluster } from "../../gateway/zookeeper/cluster.fixture.ts";
import { FrameBuffer } from "../../gateway/zookeeper/frames.ts";
import { zookeeper } from "../../gateway/zookeeper/protocol.ts";
import { createTestAuthority } from "../../mqtt/certificates.fixture.ts";
import { usePatientClock } from "../../mqtt/patient-clock.fixture.ts";
import { GatewayPort } from "./port.ts";

usePatientClock();

/** A port of a cluster that answers at once. It serves clients in turns, as a board does. */
let port: GatewayPort;
let inputs: number;
let socket: Socket;
/** The number of frames that the client has received: the first one is the answer to its first. */
let received: number;

beforeEach(async () => {
  inputs = 0;
  received = 0;
  const cluster = new TestCluster({ isCongested: (id, furtherBytes) => port.isCongested(id, furtherBytes) });
  let isServing = false;
  const serveSoon = (): void => {
    if (!isServing) setImmediate(serve);
    isServing = true;
  };
  const serve = (): void => {
    isServing = false;
    port.serve(Number.POSITIVE_INFINITY);
    cluster.settle();
    if (cluster.gateway().nextWakeUs() <= cluster.nowUs) serveSoon();
  };
  port = new GatewayPort({
    protocol: zookeeper,
    gateway: cluster.gateway(),
    nowUs: () => cluster.nowUs,
    keys: null,
    onInput: () => {
      inputs += 1;
      serveSoon();
    },
  });
  cluster.port = port;
  socket = connect(await port.listen("127.0.0.1", 0), "127.0.0.1");
  const frames = new FrameBuffer(2_000_000);
  socket.on("data", (bytes) => {
    const found = frames.add(bytes);
    if (found.kind === "frames") received += found.frames.length;
  });
  socket.on("error", () => undefined);
  await once(socket, "connect");
  socket.write(encodeConnect({ timeoutMs: 10_000, session: 0, password: new Uint8Array(16), lastZxid: 0 }));
  ask({ type: "create", path: "/large", data: "x".repeat(1_000_000) });
  await expect.poll(() => received).toBe(2);
});
afterEach(async () => {
  socket.destroy();
  await port.close();
});

function ask(asked: Asked, times = 1): void {
  socket.write(Buffer.concat(Array.from({ length: times }, (_, at) => encodeRequest(at, asked))));
}

/** Resolves when the client has received this many responses. */
async function receivedAll(responses: number): Promise<void> {
  await expect.poll(() => socket.closed || received === 2 + responses).toBe(true);
  expect(received - 2).toBe(responses);
}

async function pass(turns: number): Promise<void> {
  for (let turn = 0; turn < turns; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

test("given a client that requests a large node many times at once, then it gets all responses", async () => {
  ask({ type: "getData", path: "/large" }, 30);
  await receivedAll(30);
});

test("given a client that reads no responses, then its further requests wait, and cost no time", async () => {
  socket.pause();
  for (let sent = 0; sent < 30; sent += 3) {
    ask({ type: "getData", path: "/large" }, 3);
    await pass(20);
  }
  const before = inputs;
  await pass(100);
  expect(inputs - before).toBeLessThan(20);
  socket.resume();
  await receivedAll(30);
});

test("given small requests that arrived one by one while their client was congested, then all are answered", async () => {
  socket.setNoDelay(true).pause();
  ask({ type: "getData", path: "/large" }, 30);
  for (let sent = 0; sent < 200; sent += 1) {
    await pass(3);
    ask({ type: "exists", path: "/large" });
  }
  await pass(3);
  socket.resume();
  await receivedAll(230);
});

test("given a port that another program uses, then the error says where to set another", async () => {
  const { remotePort = 0 } = socket;
  const second = new GatewayPort({
    protocol: zookeeper,
    gateway: new TestCluster().gateway(),
    nowUs: () => 0,
    keys: null,
    onInput: () => undefined,
  });
  const message = `ZooKeeper clients cannot be served on 127.0.0.1:${remotePort} (listen EADDRINUSE: `;
  await expect(second.listen("127.0.0.1", remotePort)).rejects.toThrow(message);
  await second.close();
});

test("given a port with keys and a client that does not begin to speak TLS, when the port closes, then it closes at once", async () => {
  const keys = createTestAuthority().keysFor("pi-1");
  const secure = new GatewayPort({
    protocol: zookeeper,
    gateway: new TestCluster().gateway(),
    nowUs: () => 0,
    keys,
    onInput: () => undefined,
  });
  const silent = connect(await secure.listen("127.0.0.1", 0), "127.0.0.1").on("error", () => undefined);
  await once(silent, "connect");
  await pass(3);
  await secure.close();
  silent.destroy();
});

test("given a gateway without `ended`, when a client shuts down its sending side, then it is closed", async () => {
  socket.end();
  await expect.poll(() => socket.closed).toBe(true);
});

test.each(["TCP", "TLS"])(
  "given a gateway with `ended`, then a client that stops sending over %s can read",
  async (kind) => {
    const authority = kind === "TLS" ? createTestAuthority() : null;
    const ended: number[] = [];
    const half: GatewayPort = new GatewayPort({
      protocol: redis,
      gateway: Object.assign(new CacheCluster().a.gateway, { ended: (id: number) => ended.push(id) }),
      nowUs: () => 0,
      keys: authority?.keysFor("pi-1") ?? null,
      onInput: () => setImmediate(() => half.serve(Number.POSITIVE_INFINITY)),
    });
    const address = { host: "127.0.0.1", port: await half.listen("127.0.0.1", 0) };
    const keys = authority?.keysFor("anna");
    const client =
      keys === undefined
        ? connect(address)
        : connectTls({
            ...address,
            ca: keys.authority,
            cert: keys.certificate,
            key: keys.privateKey,
            checkServerIdentity: () => undefined,
          });
    client.end("PING\r\n");
    await expect.poll(() => ended).toEqual([1]);
    await pass(3);
    half.execute({ send: [{ connection: 1, bytes: Buffer.from("late") }], close: [1] });
    expect((await client.toArray()).join("")).toBe("late");
    await half.close();
  },
);

test("given a client that goes on sending after its connection was closed, then it is not reset before it has read", async () => {
  const last: Buffer[] = [];
  socket.removeAllListeners("data").pause().allowHalfOpen = true;
  port.execute({ send: [{ connection: 1, bytes: Buffer.from("error") }], close: [1] });
  await pass(3);
  expect(await new Promise((resolve) => socket.write(Buffer.alloc(8_000_000), resolve))).toBeFalsy();
  await once(socket.on("data", (bytes) => last.push(bytes)).resume(), "end");
  expect(last.join("")).toBe("error");
});

test.each(["no TLS", "no certificate", "a foreign certificate"])(
  "a port with keys logs a client with %s",
  async (kind) => {
    const causes: string[] = [];
    const keys = createTestAuthority().keysFor("pi-1");
    const secure = new GatewayPort({
      protocol: zookeeper,
      gateway: new TestCluster().gateway(),
      nowUs: () => 0,
      keys,
      onInput: () => undefined,
      warn: (_, { cause }) => causes.push(cause),
    });
    const address = { host: "127.0.0.1", port: await secure.listen("127.0.0.1", 0) };
    const own = kind === "no certificate" ? null : createTestAuthority().keysFor("anna");
    const options = {
      ca: keys.authority,
      cert: own?.certificate,
      key: own?.privateKey,
      checkServerIdentity: () => undefined,
    };
    const client = kind === "no TLS" ? connect(address) : connectTls({ ...address, ...options });
    client.on("error", () => undefined).write("PING\r\n");
    await expect.poll(() => causes).toEqual(["tls"]);
    client.destroy();
    await secure.close();
  },
);
