/**
 * A program for the laptop: two clients that write until its input ends, and then read every key. It prints their history. Like a
 * person, it takes the addresses and keys from the bench's folder whenever it connects.
 *
 *     node writers.mjs FOLDER
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { rackBrokers } from "../../controller/bench/cluster/access.ts";
import type { HistoryEvent } from "../../controller/check/history/history.ts";
import { type ConnectedClient, connect, DefiniteError } from "../../device/mqtt/client.ts";
import { readKeys } from "../../device/mqtt/read-keys.ts";
import { parseBench } from "../../hardware/bench.ts";

type Operation = Pick<HistoryEvent, "op" | "key" | "value">;

/** Leaves the cores to the boards. */
const paceMs = 250;
const [folder = ""] = process.argv.slice(2);
const written: string[] = [];
let isOver = false;
let connections = 0;

process.stdin.resume().on("end", () => {
  isOver = true;
});
await Promise.all([write(), write()]);
await readAll();

async function write(): Promise<void> {
  while (!isOver) {
    await withConnection(async (perform) => {
      while (!isOver) {
        const value = written.length;
        written.push(`key-${value}`);
        await perform({ op: "write", key: `key-${value}`, value });
        await perform(value % 2 === 0 ? { op: "write", key: "shared", value } : { op: "read", key: "shared" });
        await pause(paceMs);
      }
    });
  }
}

async function readAll(): Promise<void> {
  while (written.length > 0) {
    await withConnection(async (perform) => {
      for (const key of written.toReversed()) {
        await perform({ op: "read", key });
        written.pop();
      }
    });
  }
}

/** Each connection is a process of the history, and ends with its first failure. */
async function withConnection(
  work: (perform: (operation: Operation) => Promise<void>) => Promise<void>,
): Promise<void> {
  const name = `c${++connections}`;
  try {
    const bench = parseBench(readFileSync(join(folder, "bench.yaml"), "utf8"), "bench.yaml");
    const brokers = rackBrokers(bench, true).map(({ url }) => url);
    const client = await connect({ cluster: bench.cluster, brokers, keys: readKeys(join(folder, "keys"), "client") });
    await work((operation) => perform(client, name, operation)).finally(() => client.close());
  } catch (error) {
    process.stderr.write(`${error}\n`);
    await pause(paceMs);
  }
}

async function perform(client: ConnectedClient, name: string, operation: Operation): Promise<void> {
  const { op, key, value = null } = operation;
  const print = (end: Pick<HistoryEvent, "type" | "result">): void => {
    const atUs = Math.round(performance.now() * 1_000);
    process.stdout.write(`${JSON.stringify({ process: name, ...operation, ...end, atUs })}\n`);
  };
  print({ type: "invoke" });
  try {
    const outcome =
      op === "read" ? { result: await client.read(key) } : await client.write(key, value).then(() => ({}));
    print({ type: "ok", ...outcome });
  } catch (error) {
    print({ type: error instanceof DefiniteError ? "fail" : "info" });
    throw error;
  }
}
