/**
 * Measures `adrift backup` over a long round trip: `npm run speed:backup -- [--round-trip 50] [--megabytes 20] [--slow]`.
 *
 * For each kind of content it fills three boards, and prints a line of JSON. One client writes during the backup.
 */

import { once } from "node:events";
import { statSync } from "node:fs";
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import kafkajs from "kafkajs";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { kafka } from "../../device/gateway/kafka/protocol.ts";
import { type ConnectedClient, connect } from "../../device/mqtt/client.ts";
import { controllerNode, parseBench } from "../../hardware/bench.ts";
import { withSlowBoards } from "./slow-boards.fixture.ts";

const { values: options } = parseArgs({
  options: {
    "round-trip": { type: "string", default: "50" },
    megabytes: { type: "string", default: "20" },
    slow: { type: "boolean", default: false },
  },
});
const value = "x".repeat(10_000);
const dataBytes = 1_000_000 * Number(options.megabytes);
const valueCount = dataBytes / value.length;
const bench = parseBench("boards: 3\ntiming: sd-card\nprotocols: { kafka: {} }", "bench.yaml");

/** Without partitions, the data is in the state. */
async function measure(partitions: number): Promise<void> {
  const local = await startLocalBench({ bench, folder: null, forwarders: false, firstPort: null, logLevel: "error" });
  const client = await connect({
    cluster: bench.cluster,
    brokers: local.brokers.map(({ url }) => url),
    deadlineMs: 60_000,
  });
  try {
    await client.write("probe", 0);
    if (partitions > 0) await produce(local, partitions);
    else for (let key = 0; key < valueCount; key += 1) await client.write(`key-${key}`, value);
    const report = async () =>
      process.stdout.write(`${JSON.stringify({ partitions, ...(await backUp(local, client)) })}\n`);
    await (options.slow ? withSlowBoards(report) : report());
  } finally {
    await client.close();
    await local.close();
  }
}

async function produce(local: LocalBench, numPartitions: number): Promise<void> {
  const brokers = (await local.addressesFor(kafka, controllerNode)).map(({ host, port }) => `${host}:${port}`);
  const cluster = new kafkajs.Kafka({ brokers, logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 10 } });
  const [admin, producer] = [cluster.admin(), cluster.producer()];
  while ((await admin.describeCluster()).brokers.length < brokers.length) await pause(100);
  await admin.createTopics({ topics: [{ topic: "data", numPartitions }], waitForLeaders: false });
  await producer.connect();
  for (let first = 0; first < valueCount; first += 50) {
    const messages = Array.from({ length: 50 }, (_, at) => ({ value, partition: (first + at) % numPartitions }));
    await producer.send({ topic: "data", messages });
  }
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

/** Times the command from its connection to its exit, which includes the verification of the file. */
async function backUp(local: LocalBench, client: ConnectedClient): Promise<object> {
  const proxy = createServer((near) => {
    const far = connectSocket(Number(new URL(local.brokers[0].url).port), "127.0.0.1");
    forwardLate(near, far);
    forwardLate(far, near);
  });
  await once(proxy.listen(0, "127.0.0.1").unref(), "listening");
  const broker = `mqtt://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const terms = new Set<number>();
  client.onStatus(({ status }) => status !== null && terms.add(status.term));
  const connected = once(proxy, "connection").then(() => performance.now());
  const { child, ended } = startAdrift(["backup", "file", "--broker", broker, "--cluster", bench.cluster], {
    cwd: local.runFolder,
  });
  let slowestWriteMs = 0;
  while (child.exitCode === null && child.signalCode === null) {
    const sentMs = performance.now();
    await client.write("probe", sentMs);
    slowestWriteMs = Math.max(slowestWriteMs, Math.round(performance.now() - sentMs));
    await pause(20);
  }
  const { status, err } = await ended;
  if (status !== 0) throw new Error(err);
  const ms = Math.round(performance.now() - (await connected));
  const fileBytes = statSync(join(local.runFolder, "file")).size;
  return { ms, fileBytes, dataKbPerSecond: Math.round(dataBytes / ms), slowestWriteMs, elections: terms.size - 1 };
}

function forwardLate(from: Socket, to: Socket): void {
  from.setNoDelay().on("data", (bytes) => setTimeout(() => to.write(bytes), Number(options["round-trip"]) / 2));
  from.on("error", () => undefined).on("close", () => to.destroy());
}

for (const partitions of [0, 1, 200]) await measure(partitions);
