/** Clients of all services that connect, use new names, remove their data and leave. So they should leave no memory in use. */

import { promisify } from "node:util";
import { Redis } from "ioredis";
import kafkajs from "kafkajs";
import { createClient } from "node-zookeeper-client";
import { connect } from "../../device/mqtt/client.ts";

/** One visit. `name` is new, and the first of `addresses` differs from visit to visit. */
type Visit = (name: string, addresses: readonly string[], cluster: string) => Promise<void>;

/** By protocol. */
export const visits: Readonly<Record<string, Visit>> = {
  async mqtt(name, brokers, cluster) {
    const client = await connect({ cluster, brokers, name });
    try {
      await client.write(name, name);
      await client.delete(name);
    } finally {
      await client.close();
    }
  },

  async zookeeper(name, addresses) {
    const client = createClient(addresses.join(), { sessionTimeout: 10_000, spinDelay: 100, retries: 0 });
    const ephemeral = 1;
    client.connect();
    try {
      await promisify((done: OnDone) => client.create(`/${name}`, Buffer.from(name), ephemeral, done))();
      await promisify((done: OnDone) => client.exists(`/${name}/never`, () => undefined, done))();
    } finally {
      client.close();
    }
  },

  async redis(name, [address]) {
    const client = new Redis(`redis://${address}`, { retryStrategy: () => null });
    try {
      await client.watch(name);
      await client.multi().set(name, name, "PX", 500).rpush(`${name}.list`, name).exec();
      await client.blpop(`${name}.list`, 1);
      await client.eval("return redis.call('GET', KEYS[1])", 1, name);
      await client.subscribe(name);
    } finally {
      client.disconnect();
    }
  },

  async kafka(name, addresses) {
    const kafka = new kafkajs.Kafka({ clientId: name, brokers: [...addresses], logLevel: kafkajs.logLevel.NOTHING });
    const admin = kafka.admin();
    const producer = kafka.producer({ idempotent: true });
    const consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 100 });
    try {
      await admin.createTopics({ topics: [{ topic: name }] });
      await producer.connect();
      await producer.send({ topic: name, messages: [{ value: name }] });
      await consumer.subscribe({ topic: name, fromBeginning: true });
      await new Promise<void>((resolve, reject) => {
        consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
        consumer.run({ eachMessage: async () => resolve() }).catch(reject);
      });
      await consumer.disconnect();
      await admin.deleteGroups([name]);
      await admin.deleteTopics({ topics: [name] });
    } finally {
      await Promise.all([admin, producer, consumer].map((client) => client.disconnect()));
    }
  },
};

type OnDone = (error: unknown) => void;
