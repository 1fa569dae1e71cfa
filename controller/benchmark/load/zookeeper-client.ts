/** A stock client of ZooKeeper's protocol, for ZooKeeper's servers and for boards. Each key is a node. */

import { setTimeout as wait } from "node:timers/promises";
import { type Client, createClient, Exception, type Server } from "node-zookeeper-client";
import type { LoadClient, LoadTarget } from "./load-client.ts";

const parent = "/speed";
const anyVersion = -1;
const deadlineMs = 15_000;
const retryDelayMs = 10;
const options = { sessionTimeout: 10_000, spinDelay: retryDelayMs, retries: 0 };

const { NO_NODE: noNode, NODE_EXISTS: nodeExists } = Exception;

/** An operation of the client, without its callback. */
type Operation = (client: Client, done: Parameters<Client["getData"]>[1]) => void;

/** Connects to the first server, and to the next one whenever the connection ends. Repeats operations that this interrupts. */
export async function connectToZooKeeper({
  endpoints,
}: Extract<LoadTarget, { kind: "zookeeper" }>): Promise<LoadClient> {
  const client = createClient(endpoints.join(","), options);
  const placeOf = ({ host, port }: Server): number => endpoints.indexOf(`${host}:${port}`);
  // The client shuffles its servers. At the leader, a write takes two hops fewer than at a follower.
  client.connectionManager.servers.sort((one, other) => placeOf(one) - placeOf(other));
  const connected = new Promise<void>((resolve) => client.once("connected", resolve));
  client.connect();
  await connected;

  /** Returns the result, or the code of an expected error. */
  async function call(operation: Operation, expected: number): Promise<Buffer | number | null> {
    const endMs = performance.now() + deadlineMs;
    for (;;) {
      try {
        return await new Promise((resolve, reject) => {
          operation(client, (error, result = undefined) => {
            if (error === null || error === undefined) resolve(result ?? null);
            else if (error.code === expected) resolve(expected);
            else reject(error);
          });
        });
      } catch (error) {
        if (performance.now() > endMs) throw error;
        await wait(retryDelayMs);
      }
    }
  }

  async function create(path: string, data: Buffer): Promise<boolean> {
    return (await call((to, done) => to.create(path, data, done), nodeExists)) !== nodeExists;
  }

  async function set(path: string, data: Buffer): Promise<boolean> {
    return (await call((to, done) => to.setData(path, data, anyVersion, done), noNode)) !== noNode;
  }

  await create(parent, Buffer.alloc(0));
  return {
    async write(key, value) {
      const path = `${parent}/${key}`;
      const data = Buffer.from(value);
      // Another write may create the node in between.
      while (!(await set(path, data)) && !(await create(path, data)));
      return null;
    },
    async read(key) {
      const data = await call((to, done) => to.getData(`${parent}/${key}`, done), noNode);
      return data instanceof Buffer ? data.toString() : null;
    },
    close() {
      client.close();
      return Promise.resolve();
    },
  };
}
