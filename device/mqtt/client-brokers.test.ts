import { afterEach, expect, test } from "vitest";
import type { RunningBroker } from "../broker/broker.ts";
import { startBroker } from "../broker/embedded-broker.ts";
import { encodeStatus } from "../transport/status-codec.ts";
import { topicsOf } from "../transport/topics.ts";
import { type ConnectedClient, connect } from "./client.ts";
import { usePatientClock } from "./patient-clock.fixture.ts";
import { eventually, type TestClient, TestClients } from "./test-client.fixture.ts";

usePatientClock();

const cluster = "c";
const topics = topicsOf(cluster);
const testClients = new TestClients();
const brokers: RunningBroker[] = [];
let client: ConnectedClient | null = null;

afterEach(async () => {
  await client?.close();
  await testClients.close();
  await Promise.all(brokers.splice(0).map((broker) => broker.close()));
});

test("given a leader with a broker on its board, then a request is sent to that broker only", async () => {
  const other = await startListening("inbox-1");
  const atLeader = await startListening("inbox-2");
  await publishLeader(other, false);
  await publishLeader(atLeader, true);
  client = await connect({
    cluster,
    brokers: brokers.map(({ port }) => `mqtt://127.0.0.1:${port}`),
    name: "alice",
    // Only a repeated request goes to all brokers.
    retryAfterMs: 60_000,
  });
  let statuses = 0;
  client.onStatus(() => {
    statuses += 1;
  });
  await eventually(() => expect(statuses).toBe(2));

  client.write("x", 1).catch(() => {});
  await eventually(() => expect(atLeader.received).toHaveLength(1));
  // An inquiry goes to all brokers, and each broker delivers in order: a request sent to the wrong one would arrive
  // first.
  client.inquire({ board: "pi-2", ask: { type: "status" } }).catch(() => {});
  await eventually(() => expect(other.received).not.toHaveLength(0));

  expect(atLeader.received[0]).toMatch(topics.request("alice"));
  expect(other.received[0]).toMatch(topics.boardRequest("pi-2", "alice"));
});

async function startListening(name: string): Promise<TestClient> {
  const broker = await startBroker({
    name,
    host: "127.0.0.1",
    port: 0,
    webSocketPort: null,
    keys: null,
    cluster,
    boards: ["pi-2"],
  });
  brokers.push(broker);
  const listener = await testClients.connect({ port: broker.port });
  await listener.subscribe(topics.allRequests);
  await listener.subscribe(topics.boardRequests("pi-2"));
  return listener;
}

async function publishLeader(publisher: TestClient, ownBroker: boolean): Promise<void> {
  const status = {
    member: "pi-2",
    role: "leader",
    term: 1,
    leader: "pi-2",
    commitIndex: 1,
    appliedIndex: 1,
    lastIndex: 1,
    voters: ["pi-2"],
    learners: [],
    version: "0.0.0",
    carrier: true,
  } as const;
  const broker = ownBroker ? { ownBroker } : {};
  const envelope = { from: "pi-2", boot: 1, connection: 1, seq: 1, online: true, ...broker, status };
  await publisher.publish(topics.status("pi-2"), encodeStatus(envelope), { retain: true });
}
