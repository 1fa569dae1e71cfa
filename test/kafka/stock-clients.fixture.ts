/** Kafka's stock clients behind one interface. Their settings are the defaults, except for what an operation names. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import kafkajsModule from "kafkajs";
import type { keyFiles } from "../../device/mqtt/read-keys.ts";
import type { Compression } from "../../device/partitions/batch/index.ts";
import { lacks } from "../parts.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";

/** The boards' addresses, and a client's key files if the bench has keys. */
export type Target = { readonly servers: readonly string[]; readonly keys: ReturnType<typeof keyFiles> | null };

/** A record to write. */
export type Sent = {
  readonly key: string | null;
  readonly value: string | null;
  readonly timestamp: number;
  readonly headers: Readonly<Record<string, string>>;
};

/** A record that was read. */
export type Received = Sent & { readonly partition: number; readonly offset: number };

/** A running consumer. `close` commits its offsets, and rejects if the consumer has failed. */
export type Member = { readonly records: readonly Received[]; close(): Promise<unknown> };

/** How to write. kafka-python 2.0 has no idempotence. */
export type Writing = { readonly compression: Compression; readonly idempotent: boolean };

/** A client that can join groups. A new group starts at the earliest offsets. Only librdkafka takes `settings`. */
export type Reader = {
  readonly name: string;
  readonly isMissing: boolean;
  readonly compressions: readonly Compression[];
  join(target: Target, group: string, topic: string, settings?: Readonly<Record<string, string>>): Promise<Member>;
  /** The first offset of partition 0 at or after a time. */
  find(target: Target, topic: string, timestamp: number): Promise<number>;
};

/** A library. */
export type Library = Reader & {
  write(target: Target, topic: string, records: readonly Sent[], writing?: Writing): Promise<unknown>;
  /** Begins a transaction; `null` if the library has none. */
  readonly transact: ((target: Target) => Promise<unknown>) | null;
};

const { Kafka, CompressionCodecs, CompressionTypes, Partitioners, logLevel } = kafkajsModule;
CompressionCodecs[CompressionTypes.Snappy] = createRequire(import.meta.url)("kafkajs-snappy");

const all: readonly Compression[] = ["none", "gzip", "snappy", "lz4", "zstd"];
const plain: Writing = { compression: "none", idempotent: false };

/** The path of a file in `clients`. */
export function scriptPath(name: string): string {
  return fileURLToPath(new URL(`clients/${name}`, import.meta.url));
}

/** The options with which kcat reaches the boards. */
export function kcatOptions({ servers, keys }: Target, settings: Readonly<Record<string, string>> = {}): string[] {
  const tls = keys && {
    "security.protocol": "ssl",
    "ssl.ca.location": keys.authority,
    "ssl.certificate.location": keys.certificate,
    "ssl.key.location": keys.privateKey,
  };
  return ["-b", servers.join(), ...Object.entries({ ...tls, ...settings }).flatMap((pair) => ["-X", pair.join("=")])];
}

export const kcat: Reader = {
  name: "kcat",
  isMissing: lacks("kcat"),
  compressions: all,
  join(target, group, topic, settings) {
    const options = kcatOptions(target, { "auto.offset.reset": "earliest", ...settings });
    return startMember("kcat", [...options, "-Jqu", "-G", group, topic], (line) => {
      const { partition, offset, ts: timestamp, key, payload: value, headers: [name, text] = [] } = JSON.parse(line);
      return { partition, offset, timestamp, key, value, headers: name === undefined ? {} : { [name]: text } };
    });
  },
  async find(target, topic, timestamp) {
    const [line] = await linesOf("kcat", [...kcatOptions(target), "-Q", "-t", `${topic}:0:${timestamp}`]);
    return Number(line?.split(" ").at(-1));
  },
};

export const confluent = python("confluent-kafka", ["confluent_kafka"]);
export const kafkaPython = { ...python("kafka-python", ["kafka", "snappy", "lz4", "zstandard"]), transact: null };

function python(name: string, modules: readonly string[]): Library {
  const program = "/usr/bin/python3";
  const argsOf = (operation: string, given: object) => [
    scriptPath("driver.py"),
    name,
    operation,
    JSON.stringify(given),
  ];
  return {
    name,
    isMissing: lacks(...modules.map((module) => `/usr/lib/python3/dist-packages/${module}`)),
    compressions: all,
    write: (target, topic, records, writing = plain) =>
      linesOf(program, argsOf("write", { ...target, topic, ...writing }), {
        lines: records.map((record) => JSON.stringify(record)),
      }),
    join: (target, group, topic, settings) =>
      startMember(program, argsOf("join", { ...target, group, topic, settings }), JSON.parse),
    find: async (target, topic, timestamp) =>
      Number(await linesOf(program, argsOf("find", { ...target, topic, timestamp }))),
    transact: (target) => linesOf(program, argsOf("transact", { ...target, topic: "" })),
  };
}

/** Starts a consumer that prints a line for each record, until a signal (kcat) or the end of its input. */
async function startMember(
  program: string,
  args: readonly string[],
  parse: (line: string) => Received,
): Promise<Member> {
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const records: Received[] = [];
  const closed = once(child, "close");
  await once(child, "spawn");
  createInterface(child.stdout).on("line", (line) => records.push(parse(line)));
  return {
    records,
    async close() {
      if (program === "kcat") child.kill();
      else child.stdin.end();
      const [status] = await closed;
      if (status !== 0) throw new Error(`${program} ended with ${status}.`);
    },
  };
}

/** kafkajs's entry point for these boards. */
export function kafkajsAt(target: Target): InstanceType<typeof Kafka> {
  return new Kafka({ brokers: [...target.servers], ssl: tlsOf(target) ?? false, logLevel: logLevel.NOTHING });
}

// Naming the default partitioner avoids a warning.
const createPartitioner = Partitioners.DefaultPartitioner;

export const kafkajs: Library = {
  name: "kafkajs",
  isMissing: false,
  compressions: all.slice(0, 3),
  async write(target, topic, records, { compression, idempotent } = plain) {
    const producer = kafkajsAt(target).producer({ idempotent, createPartitioner });
    const messages = records.map((record) => ({ ...record, timestamp: `${record.timestamp}` }));
    await producer.connect();
    await producer.send({ topic, messages, compression: all.indexOf(compression) }).finally(producer.disconnect);
  },
  async join(target, groupId, topic) {
    const consumer = kafkajsAt(target).consumer({ groupId });
    const records: Received[] = [];
    await consumer.connect();
    await consumer.subscribe({ topic: topic.startsWith("^") ? new RegExp(topic) : topic, fromBeginning: true });
    await consumer.run({
      eachMessage({ partition, message: { offset, timestamp, key, value, headers = {} } }) {
        records.push({
          partition,
          offset: Number(offset),
          timestamp: Number(timestamp),
          key: key?.toString() ?? null,
          value: value?.toString() ?? null,
          headers: Object.fromEntries(Object.entries(headers).map(([name, bytes]) => [name, String(bytes)])),
        });
        return Promise.resolve();
      },
    });
    return { records, close: consumer.disconnect };
  },
  async find(target, topic, timestamp) {
    const admin = kafkajsAt(target).admin();
    await admin.connect();
    return Number((await admin.fetchTopicOffsetsByTimestamp(topic, timestamp).finally(admin.disconnect))[0]?.offset);
  },
  async transact(target) {
    const producer = kafkajsAt(target).producer({ transactionalId: "t", createPartitioner });
    await producer.connect().then(producer.transaction).finally(producer.disconnect);
  },
};

/** Loads `@platformatic/kafka`, which takes a while and which few tests need. */
export function loadPlatformatic() {
  return import("@platformatic/kafka");
}

/** The options with which `@platformatic/kafka` reaches the boards. */
export function platformaticOptions(target: Target) {
  const tls = tlsOf(target);
  return { clientId: "platformatic", bootstrapBrokers: [...target.servers], ...(tls && { tls }) };
}

export const platformatic: Library = {
  name: "@platformatic/kafka",
  isMissing: false,
  compressions: all,
  async write(target, topic, records, writing = plain) {
    const { Producer, stringSerializers } = await loadPlatformatic();
    const producer = new Producer({ ...platformaticOptions(target), ...writing, serializers: stringSerializers });
    const messages = records.map(({ key, value, timestamp, headers }) => {
      return { topic, headers, timestamp: BigInt(timestamp), ...(key && { key }), ...(value !== null && { value }) };
    });
    await producer.send({ messages }).finally(() => producer.close());
  },
  async join(target, groupId, topic) {
    const { Consumer, stringDeserializers } = await loadPlatformatic();
    const consumer = new Consumer({ ...platformaticOptions(target), groupId, deserializers: stringDeserializers });
    const records: Received[] = [];
    const stream = await consumer.consume({ topics: [topic], mode: "committed", fallbackMode: "earliest" });
    stream.on("data", ({ partition, offset, timestamp, key, value, headers }) => {
      const numbers = { partition, offset: Number(offset), timestamp: Number(timestamp) };
      records.push({ ...numbers, key: key ?? null, value: value ?? null, headers: Object.fromEntries(headers) });
    });
    return { records, close: () => Promise.resolve(consumer.close(true)) };
  },
  async find(target, name, timestamp) {
    const { Admin } = await loadPlatformatic();
    const admin = new Admin(platformaticOptions(target));
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: BigInt(timestamp) }] }];
    return Number((await admin.listOffsets({ topics }).finally(() => admin.close()))[0]?.partitions[0]?.offset);
  },
  async transact(target) {
    const { Producer } = await loadPlatformatic();
    const producer = new Producer({ ...platformaticOptions(target), idempotent: true, transactionalId: "t" });
    await producer.beginTransaction().finally(() => producer.close());
  },
};

/** The four libraries. kcat cannot give records their own times and headers, so it has its own tests for writing. */
export const libraries: readonly Library[] = [confluent, kafkaPython, kafkajs, platformatic];

function tlsOf({ keys }: Target) {
  return (
    keys && {
      ca: readFileSync(keys.authority),
      cert: readFileSync(keys.certificate),
      key: readFileSync(keys.privateKey),
    }
  );
}
