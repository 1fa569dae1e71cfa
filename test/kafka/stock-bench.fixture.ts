/** A local bench for Kafka's stock clients, with long timeouts for a machine that is busy. */

import { connect } from "node:net";
import { vi } from "vitest";
import { type LocalBench, startLocalBench } from "../../controller/bench/local/local-bench.ts";
import { decodeResponse, encodeRequest } from "../../device/gateway/kafka/codec/index.ts";
import { kafka } from "../../device/gateway/kafka/protocol.ts";
import { batchesIn, type Compression } from "../../device/partitions/batch/index.ts";
import { controllerNode, parseBench } from "../../hardware/bench.ts";
import { kafkajsAt, loadPlatformatic, type Sent, type Target } from "./stock-clients.fixture.ts";

/** Three boards. */
export const bench = parseBench("boards: 3\ntiming: sd-card\nprotocols: { kafka: {} }", "bench.yaml");

/** A running bench, with kafkajs for administration. */
export type EventLog = Target & {
  readonly local: LocalBench;
  readonly admin: ReturnType<ReturnType<typeof kafkajsAt>["admin"]>;
  /** Creates a topic with a new name that begins with `prefix`. */
  createTopic(prefix: string, partitions?: number, settings?: Readonly<Record<string, string>>): Promise<string>;
  close(): Promise<unknown>;
};

/** Starts the bench, with the keys in a folder and a client's files among them, if they are given. */
export async function startEventLog(folder: string | null = null, keys: Target["keys"] = null): Promise<EventLog> {
  // Loading it blocks this process, which forwards the boards' traffic. Later, that could cause an election.
  await loadPlatformatic();
  const local = await startLocalBench({ bench, folder: null, forwarders: true, keys: folder });
  const servers = (await local.addressesFor(kafka, controllerNode)).map(({ host, port }) => `${host}:${port}`);
  const admin = kafkajsAt({ servers, keys }).admin();
  const isReady = async (): Promise<boolean> => {
    const { brokers, controller } = await admin.describeCluster();
    return brokers.length === 3 && controller !== null;
  };
  await vi.waitUntil(() => isReady().catch(() => false), { interval: 200, timeout: 120_000 });
  let count = 0;
  return {
    servers,
    keys,
    local,
    admin,
    async createTopic(prefix, numPartitions = 1, settings = {}) {
      count += 1;
      const topic = `${prefix.replace(/\W/g, "")}-${count}`;
      const configEntries = Object.entries(settings).map(([name, value]) => ({ name, value }));
      await admin.createTopics({ topics: [{ topic, numPartitions, configEntries }] });
      return topic;
    },
    close: () => admin.disconnect().finally(() => local.close()),
  };
}

/** Records with these keys, one second apart, that compress well. */
export function recordsOf(keys: readonly (string | null)[], firstMs = Date.now()): Sent[] {
  return keys.map((key, at) => {
    return { key, value: `${at} ${"Zoë ".repeat(50)}`, timestamp: firstMs + 1_000 * at, headers: { at: `${at}` } };
  });
}

/** How the first batches of partition 0 are compressed. Stock clients do not show this, so it uses our own codec. */
export async function compressionsIn({ servers }: Target, name: string): Promise<ReadonlySet<Compression | null>> {
  const header = { name: "fetch", version: 12, correlationId: 1, clientId: null } as const;
  const topics = [{ name, partitions: [{ partition: 0, fetchOffset: 0, maxBytes: 1_000_000 }] }];
  const found = new Set<Compression | null>();
  for (const server of servers) {
    const socket = connect(Number(server.split(":")[1]), "127.0.0.1");
    socket.write(encodeRequest(header, { maxWaitMs: 0, minBytes: 0, maxBytes: 1_000_000, topics }));
    let frame = Buffer.alloc(0);
    for await (const chunk of socket) {
      frame = Buffer.concat([frame, chunk]);
      if (frame.length >= 4 && frame.length >= 4 + frame.readInt32BE()) break;
    }
    const records = decodeResponse(header, frame.subarray(4))?.topics[0]?.partitions[0]?.records;
    for (const batch of batchesIn(records ?? Buffer.alloc(0))) found.add(batch.header.compression);
  }
  return found;
}
