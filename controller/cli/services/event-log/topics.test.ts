import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { decodeRequest, encodeResponse } from "../../../../device/gateway/kafka/codec/index.ts";
import { connect } from "../../../../device/mqtt/client.ts";
import { usePatientClock } from "../../../../device/mqtt/patient-clock.fixture.ts";
import { startStandIns } from "../../../../test/client/stand-in.fixture.ts";
import { createTestShell } from "../../../base/shell.fixture.ts";

usePatientClock();

const shell = createTestShell();
let bench: Awaited<ReturnType<typeof startStandIns>>;

/** Stands in for a board's port. */
let onRequest: (frame: Uint8Array, socket: Socket) => void;
const port = createServer((socket) => {
  socket.on("error", () => undefined).once("data", (bytes) => onRequest(bytes.subarray(4), socket));
});
const portNumber = () => (port.address() as AddressInfo).port;

beforeAll(async () => {
  bench = await startStandIns(["pi-1"]);
  await once(port.listen(0, "127.0.0.1"), "listening");
  const client = await connect({ cluster: bench.cluster, brokers: bench.urls });
  for (const command of [
    { op: "register", board: "pi-1", epoch: 0, boot: "1", disk: "1", timeoutMs: 700, damaged: [], members: ["pi-2"] },
    { op: "create", name: "orders", partitions: 1, replicas: 2, settings: {} },
  ]) {
    await client.submit({ kind: "command", machine: "topics", command });
  }
  await client.close();
});

afterAll(async () => {
  port.close();
  await bench?.close();
  shell.remove();
});

async function topics(line: string): Promise<string> {
  const { status, out, err } = await shell.adrift(["topics", ...line.split(" ")]);
  return `${status} ${out}${err}`.trimEnd();
}

function onBench(line: string): Promise<string> {
  const cluster = `--broker ${bench.urls[0]} --cluster ${bench.cluster}`;
  return topics(`${line} ${cluster} --address 127.0.0.1:${portNumber()} --timeout 390ms`);
}

test.each([
  ["list", "No cluster runs in this folder."],
  ["orders", "Allowed choices are list, create, describe, delete, groups, lag."],
  ["create", "Name the topic:"],
  ["lag", "Name the group:"],
  ["list orders", "topics describe TOPIC."],
  ["describe orders --replicas 2", "Only create has the options"],
  ["create t --partitions 0", "a whole number from 1"],
  ["create t --config retention.ms", "as NAME=VALUE"],
  ["create t --config min.insync.replica=1", 'Did you mean "min.insync.replicas"?'],
  ["create t --config minIsr=1", 'Did you mean "min.insync.replicas"?'],
  ["create t --config replication.factor=3", "Use --replicas."],
  ["create t --config retention.ms=60.000", "Write 60000 or 60."],
  ["--create --topic t", "topics create orders"],
  ["create t --config colour=red", "Use: cleanup.policy, "],
  [`create ${"t".repeat(1_001)}`, "more than 1000 characters"],
  ["groups --address pi-1", "HOST:PORT"],
  ["groups --broker mqtt://127.0.0.1:1 --cluster c", "--address HOST:9092"],
])("a mistake in the arguments is explained before anything is sent (%#)", async (line, advice) => {
  const printed = await topics(line);
  expect(printed).toMatch(/^64 /);
  expect(printed).toContain(advice);
});

test("given a rack without the port, then the command says how to open it", async () => {
  writeFileSync(join(shell.folder, "rack.yaml"), "boards: 3\nbrokers: [{ name: broker, address: 127.0.0.1:1 }]\n");
  expect(await topics("groups --bench rack.yaml")).toMatch(/^64 .*"protocols: \{ kafka: true \}"/);
});

test("given a misspelt topic, then the right name is suggested", async () => {
  expect(await onBench("delete order")).toBe('1 There is no topic "order". Did you mean "orders"?');
});

test("given a leader that does not answer, when its topic is described, then only the offsets are unknown", async () => {
  onRequest = (_, socket) => socket.destroy();
  const printed = await onBench("describe orders");
  expect(printed).toMatch(
    /^2 PARTITION .*\n0 +pi-1 +0 +pi-1,pi-2 +pi-1 +pi-2 +\? +\?\nThe ISR of partition 0 is below/,
  );
  expect(printed).toMatch(/unknown: the leader pi-1 has not reported them on its port\.$/);
});

test("given another kind of server at the address, when a topic is created, then that fails for certain", async () => {
  onRequest = (_, socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");
  expect(await onBench("create t")).toMatch(/^1 No board serves .* does not speak the Kafka protocol\./);
});

test("given a board that fails after it has received the request, then the outcome is unknown", async () => {
  let creations = 0;
  onRequest = (frame, socket) => {
    const decoded = decodeRequest(frame);
    if (decoded.kind === "request" && decoded.request.name === "metadata") {
      const brokers = [{ nodeId: 1, host: "127.0.0.1", port: portNumber() }];
      socket.write(encodeResponse(decoded.request, { brokers, controllerId: 1, topics: [] }));
    } else creations += 1;
    socket.end();
  };
  expect(await onBench("create t --json")).toMatch(
    /^2 \{"op":"create","name":"t","type":"info","error":"The topic may/,
  );
  expect(creations).toBe(1);
});
