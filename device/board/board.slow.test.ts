import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { connect as connectTcp } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import type { RunningBroker } from "../broker/broker.ts";
import { startBroker } from "../broker/embedded-broker.ts";
import { batchOf, produceOf } from "../gateway/kafka/cluster.fixture.ts";
import { kafkaDefaults } from "../gateway/kafka/settings.ts";
import { cacheDefaults } from "../gateway/redis/settings.ts";
import { type ClusterClient, connect } from "../mqtt/client.ts";
import { Connection } from "../mqtt/connection.ts";
import { usePatientClock } from "../mqtt/patient-clock.fixture.ts";
import { BoardRuntime } from "./board-runtime.ts";
import type { BoardConfiguration } from "./configuration/configuration.ts";
import { provision } from "./disk/data-folder.ts";
import { callOver } from "./gateways/kafka-socket.fixture.ts";
import { createLog } from "./telemetry/log.ts";

usePatientClock();

const names = ["pi-1", "pi-2", "pi-3"];

let folder: string;
let broker: RunningBroker;
let runtimes: Map<string, BoardRuntime>;

beforeEach(async () => {
  folder = temporaryFolder();
  broker = await serve(0);
  runtimes = new Map();
  for (const name of names) {
    await provision(join(folder, name), { cluster: "c", board: name, founders: names });
    await start(name);
  }
});

afterEach(async () => {
  const isLeader = (runtime: BoardRuntime): boolean => runtime.board.status.role === "leader";
  const [leaders, followers] = [true, false].map((leads) =>
    [...runtimes.values()].filter((each) => isLeader(each) === leads),
  );
  for (const group of [followers, leaders]) await Promise.all((group ?? []).map((runtime) => runtime.shutDown()));
  await broker.close();
});

test("given three boards on a broker, when they start, then they elect a leader and apply a client's writes", async () => {
  const client = await newClient();
  await client.write("x", 1);
  expect(await client.add("n", 2)).toBe(2);
  expect(await client.read("x")).toBe(1);
  const appliedIndexes = () => new Set([...runtimes.values()].map(({ board }) => board.status.appliedIndex));
  await expect.poll(() => appliedIndexes().size).toBe(1);
  await client.close();
});

test("given a leader, when it shuts down, then it transfers its leadership first, and no write is lost", async () => {
  const client = await newClient();
  await client.write("x", 1);
  const first = await leader();
  const { term } = board(first).status;
  const runtime = runtimes.get(first);
  runtimes.delete(first);
  await runtime?.shutDown();
  const second = await leader();
  expect(second).not.toBe(first);
  expect(board(second).status.term).toBe(term + 1);
  expect(await client.read("x")).toBe(1);
  await client.close();
});

test("given a damaged log, then the board leaves the reason on the broker before it stops", async () => {
  await runtimes.get("pi-3")?.shutDown();
  rmSync(join(folder, "pi-3", "log", "boot"));
  const stopped = vi.fn();
  await start("pi-3", stopped);
  await expect.poll(() => stopped.mock.calls).toHaveLength(1);
  const client = await newClient();
  const failures = new Map();
  client.onStatus(({ from, failure }) => failures.set(from, failure));
  await expect.poll(() => failures.get("pi-3")).toMatch(/^boot is damaged.*only copy/);
  await client.close();
});

test("given a broker that restarts, then the cluster continues, and no write is lost", async () => {
  const client = await newClient();
  await client.write("x", 1);
  const { port } = broker;
  await broker.close();
  broker = await serve(port);
  await client.write("y", 2);
  expect(await client.read("x")).toBe(1);
  await client.close();
});

test("given invalid payloads of all kinds, then the board drops and counts them, and the cluster continues", async () => {
  const client = await newClient();
  await client.write("x", 1);
  const victim = await leader();
  const termsNow = () => names.map((name) => board(name).status.term);
  await expect.poll(() => new Set(termsNow()).size).toBe(1);
  const terms = termsNow();
  const forger = await newConnection();
  const payloads = [
    "",
    "{}",
    "[]",
    "null",
    "\u0000",
    "x".repeat(1_000),
    '{"v":9}',
    '{"v":1,"crc":"00000000","messages":[]}',
  ];
  for (let round = 0; round < 25; round += 1) {
    for (const payload of payloads) {
      forger.publish(`adrift/c/raft/${victim}/pi-9`, payload);
      forger.publish(`adrift/c/raft/${victim}/${names.find((name) => name !== victim)}`, payload);
      forger.publish("adrift/c/request/eve", payload);
      forger.publish(`adrift/c/board/${victim}/request/eve`, payload);
    }
  }
  const dropped = () => [...board(victim).drops.snapshot().values()].reduce((sum, count) => sum + count, 0);
  // On a busy machine, late messages of other boards are dropped as well.
  await expect.poll(dropped).toBeGreaterThanOrEqual(25 * payloads.length * 4);
  expect(termsNow()).toEqual(terms);
  expect(await client.read("x")).toBe(1);
  await forger.close();
  await client.close();
});

test("given large replies that the broker has not confirmed, then their client waits, and another one is served", async () => {
  const [eve, alice] = [await newClient(), await newClient()];
  await alice.write("large", "x".repeat(60_000));
  const held: (() => void)[] = [];
  const confirm = vi.spyOn(Connection.prototype, "confirm").mockImplementation((done) => held.push(done));
  onTestFinished(() => confirm.mockRestore());
  let answers = 0;
  const reads = Array.from({ length: 20 }, () => eve.read("large").then(() => (answers += 1)));
  await expect.poll(() => answers).toBeGreaterThan(0);
  for (let value = 0; value < 10; value += 1) await alice.write("x", value);
  expect(answers).toBeLessThan(8);
  confirm.mockRestore();
  for (const done of held) done();
  await Promise.all(reads);
  await Promise.all([eve.close(), alice.close()]);
});

test("given a request that was published as retained, when a board receives it, then the board drops it as stale", async () => {
  const first = await leader();
  const eve = await newConnection();
  const payload = JSON.stringify({ v: 1, requests: [{ type: "register", request: 1 }] });
  eve.publish(`adrift/c/board/${first}/request/eve`, payload, true);
  await eve.close();
  const runtime = runtimes.get(first);
  runtimes.delete(first);
  await runtime?.shutDown();
  await start(first);
  await expect.poll(() => board(first).drops.snapshot().get("stale")).toBe(1);
});

test("given a board without LEDs, then a request to blink is refused, and a request for its time is answered", async () => {
  const client = await newClient();
  const blink = client.inquire({ board: "pi-1", ask: { type: "identify", forMs: 1 } });
  await expect(blink).rejects.toThrow(/pi-1 has no working LED: add one under `leds`/);
  const time = await client.inquire({ board: "pi-2", ask: { type: "time" } });
  const boot = runtimes.get("pi-2")?.boot;
  expect(time).toEqual({ boot, monotonicUs: expect.any(Number), wallUs: expect.any(Number) });
  await client.close();
});

test("given a board with a port for ZooKeeper's clients, when a script asks whether it is well, then it answers", async () => {
  const socket = connectTcp(runtimes.get("pi-1")?.ports.get("zookeeper") ?? 0, "127.0.0.1");
  socket.end("ruok");
  expect(String((await socket.toArray())[0])).toBe("imok");
});

test("given the cache on all boards, then a large value passes through each of them and back", async () => {
  const value = randomBytes(600_000);
  const bulk = Buffer.concat([Buffer.from(`$${value.length}\r\n`), value, Buffer.from("\r\n")]);
  for (const name of names) {
    const socket = connectTcp(runtimes.get(name)?.ports.get("redis") ?? 0, "127.0.0.1");
    socket.write(Buffer.concat([Buffer.from("*2\r\n$4\r\nECHO\r\n"), bulk, Buffer.from("QUIT\r\n")]));
    const received = Buffer.concat(await socket.toArray());
    expect(received.equals(Buffer.concat([bulk, Buffer.from("+OK\r\n")])), name).toBe(true);
  }
});

test("given the event log, then its folders appear with its first client, and the largest batch reaches all boards", async () => {
  const socket = () => connectTcp(runtimes.get("pi-1")?.ports.get("kafka") ?? 0, "127.0.0.1");
  const folders = () => names.filter((name) => existsSync(join(folder, name, "kafka")));
  await leader();
  expect(folders()).toEqual([]);
  const { topics } = await callOver(socket(), "metadata", 1, { topics: [{ name: "t" }] });
  expect([topics[0]?.partitions[0]?.isr, folders()]).toEqual([[1, 2, 3], names]);
  const request = { ...produceOf("t", batchOf(["x".repeat(1_048_500)])), timeoutMs: 60_000 };
  expect((await callOver(socket(), "produce", 7, request)).topics[0]?.partitions).toMatchObject([{ error: 0 }]);
});

test("given a client that is not the controller, when it requests a leadership transfer, then the board drops the request", async () => {
  const first = await leader();
  const target = names.find((name) => name !== first);
  const eve = await newConnection();
  const payload = JSON.stringify({ v: 1, requests: [{ type: "transfer", request: 1, to: target }] });
  eve.publish("adrift/c/request/eve", payload);
  await expect.poll(() => board(first).drops.snapshot().get("forbidden")).toBe(1);
  expect(board(first).status.role).toBe("leader");
  await eve.close();
});

function board(name: string): BoardRuntime["board"] {
  const runtime = runtimes.get(name);
  if (runtime === undefined) throw new Error(`${name} is not running.`);
  return runtime.board;
}

/** Waits until a majority follows one leader. Returns its name. */
async function leader(): Promise<string> {
  let leading = "";
  const find = () => {
    const running = [...runtimes].map(([name, runtime]) => ({ name, status: runtime.board.status }));
    leading = running.find(({ status }) => status.role === "leader")?.name ?? "none";
    return running.filter(({ status }) => status.leader === leading).length;
  };
  await expect.poll(find).toBeGreaterThan(names.length / 2);
  return leading;
}

async function start(name: string, onStopped?: (reason: string) => void): Promise<void> {
  const configuration: BoardConfiguration = {
    board: name,
    cluster: "c",
    data: join(folder, name),
    boards: names.map((each) => ({ name: each, inbox: "broker" })),
    founders: names,
    brokers: [{ name: "broker", url: `mqtt://127.0.0.1:${broker.port}` }],
    serves: null,
    // No test waits for an election timeout, and a busy machine must not cause elections.
    timing: { heartbeatMs: 50, electionMinMs: 60_000, electionMaxMs: 61_000 },
    raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
    rejoinAfterDamage: false,
    keys: null,
    metricsPort: null,
    logLevel: "silent",
    interfaces: [],
    leds: [],
    console: null,
    zookeeper: { host: "127.0.0.1", port: 0, linearizableReads: false },
    redis: { host: "127.0.0.1", port: 0, ...cacheDefaults, sessionMs: 60_000 },
    kafka: { host: "127.0.0.1", port: 0, ...kafkaDefaults },
  };
  const log = createLog("silent", name);
  const stopped = (reason: string): never => {
    throw new Error(`${name} stopped: ${reason}`);
  };
  runtimes.set(
    name,
    await BoardRuntime.open({ configuration, log, acceptsOrders: false, stopped: onStopped ?? stopped }),
  );
}

function serve(port: number): Promise<RunningBroker> {
  const host = "127.0.0.1";
  return startBroker({ name: "broker", host, port, webSocketPort: null, keys: null, cluster: "c", boards: names });
}

function newClient(): Promise<ClusterClient> {
  return connect({ cluster: "c", brokers: [`mqtt://127.0.0.1:${broker.port}`], deadlineMs: 60_000 });
}

async function newConnection(): Promise<Connection> {
  const handlers = { up: () => undefined, down: () => undefined, message: () => undefined };
  const connection = new Connection({ url: `mqtt://127.0.0.1:${broker.port}`, name: "eve", keys: null, handlers });
  await expect.poll(() => connection.isUp).toBe(true);
  return connection;
}
