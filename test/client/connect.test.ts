import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import { ConnectError, type ConnectedClient, type ConnectOptions, connect } from "../../device/mqtt/client.ts";
import { usePatientClock } from "../../device/mqtt/patient-clock.fixture.ts";
import { startStandIns } from "./stand-in.fixture.ts";

usePatientClock();

type Bench = Awaited<ReturnType<typeof startStandIns>>;

const toClose: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const each of toClose.splice(0).reverse()) await each.close();
});

async function startBench(boards: readonly string[], brokers = 1): Promise<Bench> {
  const bench = await startStandIns(boards, brokers);
  toClose.push(bench);
  return bench;
}

async function connectTo({ cluster, urls }: Bench, options: Partial<ConnectOptions> = {}): Promise<ConnectedClient> {
  const client = await connect({ cluster, brokers: urls, ...options });
  toClose.push(client);
  return client;
}

describe("connecting", () => {
  it("given no reachable broker, when the timeout expires, then the error lists each broker with the reason", async () => {
    const failed = connect({
      cluster: "bench",
      brokers: ["mqtt://127.0.0.1:1", "mqtt://127.0.0.1:2"],
      deadlineMs: 300,
    });
    await expect(failed).rejects.toThrow(
      /mqtt:\/\/127\.0\.0\.1:1 \(.*ECONNREFUSED.*mqtt:\/\/127\.0\.0\.1:2 \(.*ECONNREFUSED/,
    );
    await expect(failed).rejects.toMatchObject({ name: "ConnectError", reason: "unreachable" });
  });

  it.each([
    ["resets", (socket: Socket) => socket.resetAndDestroy()],
    ["ends", (socket: Socket) => socket.end().resume()],
  ])(
    "given a broker that %s every connection, when the timeout expires, then the error says that it may be full",
    async (_how, close) => {
      const broker = createServer((socket) => {
        socket.on("error", () => {});
        close(socket);
      }).listen(0, "127.0.0.1");
      toClose.push({ close: () => new Promise((resolve) => broker.close(() => resolve())) });
      await once(broker, "listening");
      const { port } = broker.address() as AddressInfo;
      const refused = connect({ cluster: "bench", brokers: [`mqtt://127.0.0.1:${port}`], deadlineMs: 300 });
      await expect(refused).rejects.toThrow(
        / \(.*(ECONNRESET|closed the connection).*\)\. A broker .* may be full, or may require the keys/,
      );
    },
  );

  it("given two brokers of which one is down, then a client can connect and write", async () => {
    const bench = await startBench(["pi-1"]);
    const client = await connectTo(bench, { brokers: ["mqtt://127.0.0.1:1", ...bench.urls] });
    expect(await client.add("x", 1)).toBe(1);
    expect(client.brokers().map(({ isUp }) => isUp)).toEqual([false, true]);
  });

  it.each([
    ["no brokers", { brokers: [] }, /No broker is given/],
    ["the URL of a web page", { brokers: ["http://127.0.0.1:1883"] }, /mqtt:\/\/HOST:PORT/],
    ["a text that is not a URL", { brokers: ["somewhere"] }, /mqtt:\/\/HOST:PORT/],
    ["no keys for a broker that requires them", { brokers: ["mqtts://127.0.0.1:8883"] }, /keys/],
    ["keys that are not in PEM", { keys: { authority: "a", certificate: "b", privateKey: "c" } }, /keys are invalid/],
    ["an invalid cluster name", { cluster: "a/b" }, /not a valid cluster name/],
    ["an invalid client name", { name: "#" }, /not a valid client name/],
  ])("given %s, then connecting fails immediately", async (_what, options, message) => {
    const refused = connect({ cluster: "bench", brokers: ["mqtt://127.0.0.1:1"], ...options });
    await expect(refused).rejects.toThrow(message);
    await expect(refused).rejects.toMatchObject({ reason: "options" });
    await expect(refused).rejects.toBeInstanceOf(ConnectError);
  });
});

describe("sending requests", () => {
  it("given a thousand operations in one turn, then they are sent in few payloads", async () => {
    const bench = await startBench(["pi-1"]);
    const client = await connectTo(bench);
    await client.write("warm", "up");
    const [board] = bench.boards;
    const payloadsBefore = board?.payloadsReceived ?? 0;
    await Promise.all(Array.from({ length: 1_000 }, (_, at) => client.write(`key-${at}`, "v".repeat(256))));
    expect((board?.payloadsReceived ?? 0) - payloadsBefore).toBeLessThan(20);
  });

  it("given large values in one turn, then no payload exceeds the boards' limit", async () => {
    const bench = await startBench(["pi-1"]);
    const client = await connectTo(bench);
    const value = "v".repeat(60_000);
    await Promise.all(Array.from({ length: 30 }, (_, at) => client.write(`key-${at}`, value)));
    expect(await client.read("key-29")).toBe(value);
  });

  it("given a leader that replied through one broker, then the next requests go through that broker only", async () => {
    const bench = await startBench(["pi-1"], 3);
    const client = await connectTo(bench);
    await expect.poll(() => client.brokers().every(({ isUp }) => isUp)).toBe(true);
    await client.add("x", 1);
    const [board] = bench.boards;
    const receivedBefore = board?.requestsReceived ?? 0;
    for (let count = 0; count < 10; count += 1) await client.add("x", 1);
    expect((board?.requestsReceived ?? 0) - receivedBefore).toBeLessThanOrEqual(12);
    expect(await client.read("x")).toBe(11);
  });

  it("given a leader that replied through one broker, when that broker stops, then requests go through another", async () => {
    const bench = await startBench(["pi-1"], 2);
    const client = await connectTo(bench);
    await expect.poll(() => client.brokers().every(({ isUp }) => isUp)).toBe(true);
    await client.add("x", 1);
    await bench.stopBroker(0);
    expect(await client.add("x", 1)).toBe(2);
    await bench.stopBroker(1);
    await expect(connectTo(bench, { deadlineMs: 200 })).rejects.toThrow(ConnectError);
  });
});

describe("a change of leader", () => {
  it("given an unanswered operation, when another board reports that it leads, then the client retries immediately", async () => {
    const bench = await startBench(["pi-1", "pi-2"]);
    // Without the report, the first retry would come after the end of this test.
    const client = await connectTo(bench, { deadlineMs: 3_600_000, retryAfterMs: 3_600_000 });
    await client.add("x", 1);
    bench.boards[0]?.stop();
    const receivedBefore = bench.boards[1]?.requestsReceived ?? 0;
    const sum = client.add("x", 1);
    await expect.poll(() => bench.boards[1]?.requestsReceived).toBeGreaterThan(receivedBefore);
    bench.boards[1]?.lead();
    expect(await sum).toBe(2);
  });
});

describe("inquiries", () => {
  it("given a follower, when a client asks for its status, then the follower itself replies", async () => {
    const bench = await startBench(["pi-1", "pi-2"]);
    const client = await connectTo(bench);
    expect(await client.inquire({ board: "pi-2", ask: { type: "status" } })).toMatchObject({
      member: "pi-2",
      role: "follower",
    });
    expect(await client.inquire({ board: "pi-2", ask: { type: "flight", after: 0 } })).toEqual({
      records: [],
      last: 0,
    });
  });

  it("given a board that does not exist, when a client asks for its status, then the inquiry fails", async () => {
    const bench = await startBench(["pi-1"]);
    const client = await connectTo(bench, { deadlineMs: 300 });
    await expect(client.inquire({ board: "pi-9", ask: { type: "status" } })).rejects.toThrow(
      "status of pi-9 failed: pi-9 did not answer within 300 ms.",
    );
  });

  it("given a change of members, then the leader replies, and without a leader the outcome is unknown", async () => {
    const bench = await startBench(["pi-1", "pi-2"]);
    const operator = await connectTo(bench, { name: "controller", deadlineMs: 300 });
    const change = { board: null, ask: { type: "changeMembers", voters: ["pi-1"], learners: [] } } as const;
    expect(await operator.inquire(change)).toBe(true);
    for (const board of bench.boards) board.follow();
    await expect(operator.inquire(change)).rejects.toMatchObject({ name: "IndefiniteError" });
  });
});

describe("statuses of boards", () => {
  it("given retained statuses, when a listener is added, then it receives them, and later ones too", async () => {
    const bench = await startBench(["pi-1", "pi-2"]);
    const client = await connectTo(bench);
    await client.read("x");
    await expect.poll(() => roles(client)).toEqual(["pi-1 leader", "pi-2 follower"]);
    bench.boards[0]?.follow();
    bench.boards[1]?.lead();
    await expect.poll(() => roles(client)).toEqual(["pi-1 follower", "pi-2 leader"]);
  });
});

/** The known status of each board, which a new listener receives immediately. */
function roles(client: ConnectedClient): readonly string[] {
  const found: string[] = [];
  client.onStatus(({ from, status }) => found.push(`${from} ${status?.role}`))();
  return found.sort();
}
