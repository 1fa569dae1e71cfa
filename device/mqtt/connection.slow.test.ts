import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { startBroker } from "../broker/embedded-broker.ts";
import { createTestAuthority } from "./certificates.fixture.ts";
import { Connection } from "./connection.ts";
import { eventually } from "./test-client.fixture.ts";

const atEnd: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of atEnd.splice(0).toReversed()) await close();
});

/** Connects to a new broker, then stops it. `failures` has the value of `isAbsent` for each reported failure. */
async function loseBroker(): Promise<{ readonly port: number; readonly failures: readonly boolean[] }> {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, keys: null };
  const broker = await startBroker({ ...place, cluster: "c", boards: [] });
  const failures: boolean[] = [];
  let isUp = false;
  const connection = new Connection({
    url: `mqtt://127.0.0.1:${broker.port}`,
    name: "test",
    keys: null,
    handlers: {
      up: () => {
        isUp = true;
      },
      down: () => undefined,
      message: () => undefined,
      failed: (_reason, isAbsent) => failures.push(isAbsent),
    },
  });
  atEnd.push(() => connection.destroy());
  await eventually(() => expect(isUp).toBe(true));
  await broker.close();
  return { port: broker.port, failures };
}

test("given a broker that has ended, then the connection reports that it is absent", async () => {
  const { failures } = await loseBroker();
  await eventually(() => expect(failures.at(-1)).toBe(true));
});

test("given a host that does not answer, then the connection does not report that the broker is absent", async () => {
  const { port, failures } = await loseBroker();
  await eventually(() => expect(failures.at(-1)).toBe(true));
  // Accepts clients, and never answers.
  const silent: Server = createServer();
  silent.listen(port, "127.0.0.1");
  atEnd.push(() => silent.close());
  await eventually(() => expect(failures.at(-1)).toBe(false));
});

test("given a connection that is being closed, when a message is published, then it is dropped without an error", async () => {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, keys: null };
  const broker = await startBroker({ ...place, cluster: "c", boards: [] });
  atEnd.push(() => broker.close());
  const failures: string[] = [];
  const connection = new Connection({
    url: `mqtt://127.0.0.1:${broker.port}`,
    name: "test",
    keys: null,
    handlers: {
      up: () => undefined,
      down: () => undefined,
      message: () => undefined,
      failed: (reason) => failures.push(reason),
    },
  });
  await eventually(() => expect(connection.isUp).toBe(true));
  const closed = connection.close();
  expect(connection.publish("adrift/c/request/test", "late")).toBe("notConnected");
  await closed;
  expect(failures).toEqual([]);
});

test("given a broker that refuses the client, then the connection tries again", async () => {
  const serverUnavailable = Buffer.from([0x20, 0x02, 0x00, 0x03]);
  let attempts = 0;
  const refusing = createServer((socket) => {
    attempts += 1;
    socket.on("error", () => undefined).once("data", () => socket.end(serverUnavailable));
  });
  await once(refusing.listen(0, "127.0.0.1"), "listening");
  atEnd.push(() => refusing.close());
  const failures: string[] = [];
  const connection = new Connection({
    url: `mqtt://127.0.0.1:${(refusing.address() as AddressInfo).port}`,
    name: "test",
    keys: null,
    handlers: { up() {}, down() {}, message() {}, failed: (reason) => failures.push(reason) },
  });
  atEnd.push(() => connection.destroy());
  await eventually(() => expect(attempts).toBeGreaterThan(2));
  expect(failures).toEqual(["Connection refused: Server unavailable"]);
});

test("given a broker with other keys, then the connection reports its name until it stops answering", async () => {
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, cluster: "c", boards: [] };
  const broker = await startBroker({ ...place, keys: createTestAuthority().keysFor("broker") });
  const failures: string[] = [];
  const connection = new Connection({
    url: `mqtts://127.0.0.1:${broker.port}`,
    name: "test",
    keys: createTestAuthority().keysFor("test"),
    handlers: { up() {}, down() {}, message() {}, failed: (reason) => failures.push(reason) },
  });
  atEnd.push(() => connection.destroy());
  await eventually(() => expect(failures.at(-1)).toBe("broker answers with other keys"));
  expect([connection.foreignName, connection.isUp]).toEqual(["broker", false]);
  await broker.close();
  await eventually(() => expect(failures.at(-1)).toContain("ECONNREFUSED"));
  expect(connection.foreignName).toBeNull();
});

test.each([
  ["has expired", "127.0.0.1", -1, /expired/],
  ["is for another host name", "localhost", 1, /does not match/],
])("given a broker whose certificate %s, then it does not have other keys", async (_, host, days, reason) => {
  const authority = createTestAuthority();
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, cluster: "c", boards: [] };
  const broker = await startBroker({ ...place, keys: authority.keysFor("broker", days) });
  atEnd.push(() => broker.close());
  const failures: string[] = [];
  const connection = new Connection({
    url: `mqtts://${host}:${broker.port}`,
    name: "test",
    keys: authority.keysFor("test"),
    handlers: { up() {}, down() {}, message() {}, failed: (why) => failures.push(why) },
  });
  atEnd.push(() => connection.destroy());
  await eventually(() => expect(failures.at(-1)).toMatch(reason));
  expect(connection.foreignName).toBeNull();
});

test("given a busy process, when its encrypted connection times out, then it connects again", async () => {
  const authority = createTestAuthority();
  const place = { name: "broker", host: "127.0.0.1", port: 0, webSocketPort: null, keys: authority.keysFor("broker") };
  const broker = await startBroker({ ...place, cluster: "c", boards: [] });
  atEnd.push(() => broker.close());
  const cable = await startCable(broker.port);
  const changes: string[] = [];
  const connection = new Connection({
    url: `mqtts://127.0.0.1:${cable.port}`,
    name: "test",
    keys: authority.keysFor("test"),
    handlers: {
      up: () => changes.push("up"),
      down: () => changes.push("down"),
      message: () => undefined,
      failed: () => queueMicrotask(letTimersOvertake),
    },
  });
  atEnd.push(() => connection.destroy());
  await eventually(() => expect(connection.isUp).toBe(true));
  cable.silenceOpenConnections();
  await eventually(() => expect(changes).toContain("down"));
  await eventually(() => expect(connection.isUp).toBe(true));
});

/**
 * Blocks for longer than the pause before the next attempt. The new timer updates the clock of the event loop, so that Node
 * runs all timers that are due before it reports closed sockets.
 */
function letTimersOvertake(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 110);
  setTimeout(() => undefined);
}

/** Forwards connections to a port. A silenced connection stays open, as behind a cable that is cut. */
async function startCable(to: number): Promise<{ readonly port: number; silenceOpenConnections(): void }> {
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const broker = connect(to, "127.0.0.1");
    client.pipe(broker).pipe(client);
    for (const socket of [client, broker]) sockets.push(socket.on("error", () => undefined));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  atEnd.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return {
    port: (server.address() as AddressInfo).port,
    silenceOpenConnections: () => {
      for (const socket of sockets) socket.unpipe();
    },
  };
}

test("given a broker that never acknowledges a subscription, then closing the connection ends all the same", async () => {
  const connack = Uint8Array.of(0x20, 2, 0, 0);
  const stalled = createServer((socket) =>
    socket.on("error", () => undefined).once("data", () => socket.write(connack)),
  );
  await once(stalled.listen(0, "127.0.0.1"), "listening");
  atEnd.push(() => stalled.close());
  const connection = new Connection({
    url: `mqtt://127.0.0.1:${(stalled.address() as AddressInfo).port}`,
    name: "test",
    keys: null,
    handlers: { up: () => undefined, down: () => undefined, message: () => undefined },
  });
  connection.subscribe("adrift/c/reply/test");
  await eventually(() => expect(connection.isUp).toBe(true));
  await expect(connection.close(10)).resolves.toBeUndefined();
});

test("given a broker that answers no ping, then the connection is reset, not closed", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const connection = new Connection({
    url: `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`,
    name: "test",
    keys: null,
    handlers: { up: () => undefined, down: () => undefined, message: () => undefined },
  });
  atEnd.push(
    () => server.close(),
    () => connection.destroy(),
  );
  const [socket] = await once(server, "connection");
  const connack = Buffer.of(0x20, 2, 0, 0);
  socket.resume().write(connack);
  await expect(once(socket, "end")).rejects.toMatchObject({ code: "ECONNRESET" });
});

/** Starts a broker at `address`, with a certificate for 127.0.0.1. A connection to `host` knows that address too. */
async function connectWithOtherAddress(host: string, address: string) {
  const authority = createTestAuthority();
  const place = { name: "broker", host: address, port: 0, webSocketPort: null, keys: authority.keysFor("broker") };
  const broker = await startBroker({ ...place, cluster: "c", boards: ["pi-1"] });
  const reasons: string[] = [];
  const connection = new Connection({
    url: `mqtts://${host}:${broker.port}`,
    name: "test",
    keys: authority.keysFor("pi-1"),
    otherAddress: () => address,
    handlers: {
      up: () => undefined,
      down: () => undefined,
      message: () => undefined,
      failed: (reason) => reasons.push(reason),
    },
  });
  atEnd.push(
    () => broker.close(),
    () => connection.destroy(),
  );
  return { connection, reasons };
}

// Only Linux has further loopback addresses.
describe.runIf(process.platform === "linux")("given a broker that is not at its configured host", () => {
  test("when another address of it is known, then the connection comes up there", async () => {
    const { connection } = await connectWithOtherAddress("127.0.0.1", "127.0.0.2");
    await eventually(() => expect(connection.isUp).toBe(true));
  });

  test("when the other address has a broker with a certificate for another host, then it is rejected", async () => {
    const { connection, reasons } = await connectWithOtherAddress("127.0.0.3", "127.0.0.1");
    await eventually(() => expect(reasons.join()).toContain("does not match certificate"));
    expect(connection.isUp).toBe(false);
  });
});
