import os from "node:os";
import { connectAsync } from "mqtt";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { createTestAuthority } from "../mqtt/certificates.fixture.ts";
import { usePatientClock } from "../mqtt/patient-clock.fixture.ts";
import { connectPacket, eventually, subscribePacket, TestClients } from "../mqtt/test-client.fixture.ts";
import { topicsOf } from "../transport/topics.ts";
import { describeBroker } from "./broker.suite.ts";
import { BrokerError, type BrokerSettings, type RunningBroker } from "./broker.ts";
import { ClientAccount } from "./client-account.ts";
import { startBroker } from "./embedded-broker.ts";

usePatientClock();

describeBroker({
  name: "embedded broker",
  start: startBroker,
  silentConnections: 300,
  memoryBytes: () => null,
});

describe("embedded broker: its own features", () => {
  const authority = createTestAuthority();
  const testClients = new TestClients();
  const running: RunningBroker[] = [];

  const start = async (changes: Partial<BrokerSettings> = {}): Promise<RunningBroker> => {
    const broker = await startBroker({
      name: "switchboard",
      host: "127.0.0.1",
      port: 0,
      webSocketPort: null,
      keys: null,
      cluster: "c",
      boards: ["pi-1"],
      ...changes,
    });
    running.push(broker);
    return broker;
  };

  afterEach(async () => {
    await testClients.close();
    await Promise.all(running.splice(0).map((broker) => broker.close()));
  });

  test("given a port that is in use, then the error says what to do", async () => {
    const { port } = await start();

    const second = start({ port });

    await expect(second).rejects.toThrow(BrokerError);
    await expect(second).rejects.toThrow(/another program uses it. Stop that program, or choose another port/);
  });

  test("given a client of MQTT 5, then it is refused for its version", async () => {
    const { port } = await start();
    const options = { protocolVersion: 5, properties: { sessionExpiryInterval: 1_000 } } as const;

    await expect(testClients.connect({ port, options })).rejects.toThrow(/protocol version/i);
  });

  test("a board that subscribes gets this machine's time, or the controller's once that has set a board's", async () => {
    const { port } = await start();
    const topics = topicsOf("c");
    const timeOf = async (name: string) => {
      const client = await connectAsync(`mqtt://127.0.0.1:${port}`);
      const arrived = new Promise<Buffer>((resolve) => client.once("message", (_, payload) => resolve(payload)));
      await client.subscribeAsync(topics.time(name));
      return JSON.parse(String(await arrived.finally(() => client.end(true))));
    };
    const beforeUs = 1_000 * Date.now();
    expect(await timeOf("pi-1")).toMatchObject({
      wallUs: expect.toSatisfy((us) => us >= beforeUs),
      isControllers: false,
    });

    const controller = await connectAsync(`mqtt://127.0.0.1:${port}`);
    const requests = [{ type: "time", request: 1, set: { boot: 1, monotonicUs: 0, wallUs: 2 * beforeUs } }];
    await controller.publishAsync(topics.boardRequest("pi-1", "controller"), JSON.stringify({ v: 1, requests }), {
      qos: 1,
    });
    await controller.endAsync();

    expect(await timeOf("pi-2")).toMatchObject({
      wallUs: expect.toSatisfy((us) => us >= 2 * beforeUs),
      isControllers: true,
    });

    // The laptop sleeps for a day.
    const [nowMs, uptime] = [Date.now(), os.uptime()];
    vi.spyOn(Date, "now").mockReturnValue(nowMs + 86_400_000);
    vi.spyOn(os, "uptime").mockReturnValue(uptime + 86_400);
    onTestFinished(() => void vi.restoreAllMocks());
    expect(((await timeOf("pi-3")).wallUs - 2 * beforeUs) / 3_600e6).toBeCloseTo(24, 0);
  });

  test("given an address that is not loopback and no keys, then it does not start", async () => {
    await expect(start({ host: "0.0.0.0" })).rejects.toThrow(/without keys it may listen on this machine only/);
  });

  test.each(["ws", "wss"] as const)(
    "given a client over %s and one over TCP, then each receives the other's messages",
    async (protocol) => {
      const isSecure = protocol === "wss";
      const { port, webSocketPort } = await start({
        webSocketPort: 0,
        keys: isSecure ? authority.keysFor("switchboard") : null,
      });
      const keysOf = (name: string) => (isSecure ? authority.keysFor(name) : null);
      const page = await testClients.connect({ port: webSocketPort ?? 0, keys: keysOf("ann"), options: { protocol } });
      const board = await testClients.connect({ port, keys: keysOf("pi-1") });
      await board.subscribe("adrift/c/request/+");
      await page.subscribe("adrift/c/reply/ann");

      await page.publish("adrift/c/request/ann", "request");
      await eventually(() => expect(board.received).toEqual(["adrift/c/request/ann request"]));
      await board.publish("adrift/c/reply/ann", "reply");
      await eventually(() => expect(page.received).toEqual(["adrift/c/reply/ann reply"]));
    },
  );

  test.each([
    ["a page of another site", { origin: "https://evil.example" }, false],
    ["a page in a sandbox of another site", { origin: "null" }, false],
    ["a site whose name resolves to this machine", { host: "evil.example", origin: "http://evil.example" }, false],
    ["a page of this machine", { origin: "http://localhost:8080" }, true],
  ])("given no keys and %s, then it is accepted only if this machine serves it", async (_name, headers, expected) => {
    const { webSocketPort } = await start({ webSocketPort: 0 });
    const options = { protocol: "ws", wsOptions: { headers } } as const;

    expect(await testClients.canConnect({ port: webSocketPort ?? 0, options })).toBe(expected);
  });

  test("given wss and no certificate, then the client is rejected", async () => {
    const { webSocketPort } = await start({ webSocketPort: 0, keys: authority.keysFor("switchboard") });
    const options = { protocol: "wss", ca: authority.certificate } as const;

    expect(await testClients.canConnect({ port: webSocketPort ?? 0, options })).toBe(false);
  });

  test("given a payload of 10 MB over WebSocket, then its sender is disconnected", async () => {
    const { webSocketPort } = await start({ webSocketPort: 0 });
    const page = await testClients.connect({ port: webSocketPort ?? 0, options: { protocol: "ws" } });
    const closed = new Promise<void>((resolve) => page.client.once("close", () => resolve()));

    page.client.publish("anything", Buffer.alloc(10 * 1024 * 1024));

    await closed;
  });

  test("given a board that publishes a retained event, then it is disconnected", async () => {
    const { port } = await start({ keys: authority.keysFor("switchboard") });
    const board = await testClients.connect({ port, keys: authority.keysFor("pi-1") });
    const closed = new Promise<void>((resolve) => board.client.once("close", () => resolve()));

    board.client.publish("adrift/c/board/pi-1/event", "retained", { retain: true });

    await closed;
  });

  test("given a board that is behind with large messages, then it misses some, but stays connected and gets small ones", async () => {
    const { port } = await start({ keys: authority.keysFor("switchboard"), boards: ["pi-1", "pi-2"] });
    const topic = topicsOf("c").raft("pi-1", "pi-2");
    const slow = await testClients.openSocket({ port, keys: authority.keysFor("pi-1") });
    let received = "";
    slow.on("data", (bytes: Buffer) => {
      received = received.slice(-100) + bytes.toString("latin1");
    });
    slow.write(connectPacket("slow", 60, { topic: "adrift/c/board/pi-1/status", payload: "offline" }));
    slow.write(subscribePacket(topicsOf("c").raftInbox("pi-1")));
    // The type of a SUBACK.
    await eventually(() => expect(received).toContain("\x90"));
    slow.pause();
    const sender = await testClients.connect({ port, keys: authority.keysFor("pi-2") });

    for (let count = 0; count < 12; count += 1) await sender.publish(topic, Buffer.alloc(1_400_000));
    await sender.publish(topic, "heartbeat");
    await sender.subscribe("adrift/c/board/+/status");
    slow.resume();

    await eventually(() => expect(received.endsWith("heartbeat")).toBe(true));
  });

  test("given a board that is behind with one client's requests, then it still gets one small request of another", async () => {
    const { port } = await start({ keys: authority.keysFor("switchboard"), boards: ["pi-1", "pi-2"] });
    const topics = topicsOf("c");
    const slow = await testClients.openSocket({ port, keys: authority.keysFor("pi-1") });
    let received = "";
    slow.on("data", (bytes: Buffer) => {
      received += bytes.toString("latin1").replaceAll(/\0+/g, "");
    });
    slow.write(connectPacket("slow", 60, { topic: "adrift/c/board/pi-1/status", payload: "offline" }));
    for (const filter of [topics.allRequests, topics.raftInbox("pi-1")]) {
      received = "";
      slow.write(subscribePacket(filter));
      await eventually(() => expect(received).toContain("\x90"));
    }
    slow.pause();
    /** The answer to the subscription shows that the broker has handled the payloads. */
    async function send(name: string, topic: string, payloads: readonly (string | Buffer)[]) {
      const sender = await testClients.connect({ port, keys: authority.keysFor(name) });
      for (const payload of payloads) await sender.publish(topic, payload);
      await sender.subscribe("adrift/c/board/+/status");
    }

    await send("eve", topics.request("eve"), new Array(32).fill(Buffer.alloc(500_000)));
    await send("alice", topics.request("alice"), ["first"]);
    await send("pi-2", topics.raft("pi-1", "pi-2"), ["heartbeat"]);
    slow.resume();

    await eventually(() => expect(received).toContain("heartbeat"));
    expect(received).toContain("first");
  });

  test.each([
    ["the leader", topicsOf("c").request("eve"), 1],
    ["a board by name", topicsOf("c").boardRequest("pi-1", "eve"), 8],
  ])("given a request to %s on %s, then it counts %i times for its client's rate", async (_, topic, weight) => {
    const eve = await testClients.connect({ port: (await start()).port });
    const charge = vi.spyOn(ClientAccount.prototype, "chargeSent");
    onTestFinished(() => charge.mockRestore());

    await eve.publish(topic, Buffer.alloc(10_000));
    await eve.subscribe("adrift/c/board/+/status");

    expect(charge.mock.calls.reduce((sum, [bytes]) => sum + bytes, 0) / 10_000).toBeCloseTo(weight, 0);
  });

  test("given bytes that are not MQTT, then their sender is disconnected, and the broker continues to run", async () => {
    const { port } = await start();
    const socket = await testClients.openSocket({ port });
    const closed = new Promise<void>((resolve) => socket.once("close", () => resolve()));
    socket.resume();

    socket.write("GET / HTTP/1.1\r\n\r\n");

    await closed;
    expect(await testClients.canConnect({ port })).toBe(true);
  });
});
