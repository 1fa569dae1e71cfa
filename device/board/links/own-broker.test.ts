import { afterEach, expect, test } from "vitest";
import { startBroker } from "../../broker/embedded-broker.ts";
import { createTestAuthority } from "../../mqtt/certificates.fixture.ts";
import type { BrokerConnection } from "../../mqtt/connection.ts";
import { freePort } from "../../mqtt/free-port.fixture.ts";
import type { Keys } from "../../mqtt/keys.ts";
import { usePatientClock } from "../../mqtt/patient-clock.fixture.ts";
import { eventually, TestClients } from "../../mqtt/test-client.fixture.ts";
import { encodeWithhold } from "../../transport/withhold-codec.ts";
import { OwnBroker } from "./own-broker.ts";

usePatientClock();

const authority = createTestAuthority();
const testClients = new TestClients();
const running: OwnBroker[] = [];

afterEach(async () => {
  await testClients.close();
  await Promise.all(running.splice(0).map((broker) => broker.stop()));
});

type Board = { readonly broker: OwnBroker; readonly connection: BrokerConnection; readonly seen: string[] };

/** Starts a broker on pi-1, and pi-1's own connection to it. `seen` records its messages and changes of state. */
async function startBoard(keys: Keys | null = null): Promise<Board> {
  const seen: string[] = [];
  const host = "127.0.0.1";
  const port = await freePort();
  const broker = new OwnBroker("inbox", () => {
    const boards = ["pi-1", "pi-2", "pi-3"];
    return startBroker({ name: "inbox", host, port, webSocketPort: null, keys, cluster: "c", boards });
  });
  running.push(broker);
  await broker.start();
  const connection = broker.connect("pi-1", {
    up: (number) => seen.push(`up ${number}`),
    down: () => seen.push("down"),
    message: (topic, payload) => seen.push(`${topic} ${payload}`),
  });
  expect(connection.isUp).toBe(false);
  await eventually(() => expect(seen).toEqual(["up 1"]));
  return { broker, connection, seen };
}

test("given a board with a broker, then it and a client at that broker exchange messages", async () => {
  const { broker, connection, seen } = await startBoard();
  connection.subscribe("adrift/c/request/+");
  const ann = await testClients.connect({ port: broker.port ?? 0 });
  await ann.subscribe("adrift/c/reply/ann");

  await ann.publish("adrift/c/request/ann", "request");
  await eventually(() => expect(seen).toContain("adrift/c/request/ann request"));
  expect(connection.publish("adrift/c/reply/ann", "reply")).toBe("sent");
  await eventually(() => expect(ann.received).toEqual(["adrift/c/reply/ann reply"]));

  connection.unsubscribe("adrift/c/request/+");
  connection.subscribe("adrift/c/board/pi-1/request/+");
  await ann.publish("adrift/c/request/ann", "unsubscribed");
  await ann.publish("adrift/c/board/pi-1/request/ann", "last");
  await eventually(() => expect(seen.at(-1)).toBe("adrift/c/board/pi-1/request/ann last"));
  expect(seen.slice(2)).toEqual(["adrift/c/board/pi-1/request/ann last"]);
});

test("given a broker that restarts, then the board is connected again, with its subscriptions", async () => {
  const { broker, connection, seen } = await startBoard();
  connection.subscribe("news");

  await broker.stop();
  expect(connection.publish("news", "lost")).toBe("notConnected");
  await broker.start();

  const writer = await testClients.connect({ port: broker.port ?? 0 });
  await writer.publish("news", "new");
  await eventually(() => expect(seen).toEqual(["up 1", "down", "up 2", "news new"]));
});

test("given keys, then the board has only the permissions of its name", async () => {
  const { broker, connection, seen } = await startBoard(authority.keysFor("inbox"));
  const connectAs = (name: string) => testClients.connect({ port: broker.port ?? 0, keys: authority.keysFor(name) });
  const all = await connectAs("controller");
  await all.subscribe("adrift/c/#");
  connection.subscribe("adrift/c/raft/pi-2/+");
  connection.subscribe("adrift/c/raft/pi-1/+");

  connection.publish("adrift/c/raft/pi-3/pi-2", "forged");
  connection.publish("adrift/c/board/pi-1/event", "retained", true);
  connection.publish("adrift/c/raft/pi-3/pi-1", Buffer.alloc(2 * 1024 * 1024));
  connection.publish("adrift/c/raft/pi-3/pi-1", "honest");
  await eventually(() => expect(all.received).toEqual(["adrift/c/raft/pi-3/pi-1 honest"]));

  const peer = await connectAs("pi-3");
  await peer.publish("adrift/c/raft/pi-2/pi-3", "for pi-2");
  await peer.publish("adrift/c/raft/pi-1/pi-3", "for pi-1");
  await eventually(() => expect(seen).toEqual(["up 1", "adrift/c/raft/pi-1/pi-3 for pi-1"]));
});

test("given a cut of messages from pi-2 at the broker, then the board receives those of pi-3 only", async () => {
  const { broker, connection, seen } = await startBoard();
  connection.subscribe("adrift/c/raft/pi-1/+");
  const controller = await testClients.connect({ port: broker.port ?? 0 });
  await controller.subscribe("adrift/c/broker/inbox/withheld");
  const pairs = [{ from: "pi-2", to: "pi-1", leaseMs: 60_000 }];
  await controller.publish("adrift/c/broker/inbox/withhold", encodeWithhold({ number: 1, pairs }));
  await eventually(() => expect(controller.received).toHaveLength(1));

  await controller.publish("adrift/c/raft/pi-1/pi-2", "withheld");
  await controller.publish("adrift/c/raft/pi-1/pi-3", "delivered");

  await eventually(() => expect(seen).toEqual(["up 1", "adrift/c/raft/pi-1/pi-3 delivered"]));
});

test("given a board that shuts down, then its last message still reaches clients before its broker stops", async () => {
  const { broker, connection } = await startBoard();
  const watcher = await testClients.connect({ port: broker.port ?? 0 });
  await watcher.subscribe("adrift/c/board/+/status");

  connection.publish("adrift/c/board/pi-1/status", "offline", true);
  await connection.close();
  await broker.stop();

  await eventually(() => expect(watcher.received).toEqual(["adrift/c/board/pi-1/status offline"]));
});
