import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Redis } from "ioredis";
import { createClient, createSentinel } from "redis";
import { expect, onTestFinished, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { benchWith, connectIoredis, leaderAt, startCache } from "./bench.fixture.ts";

test("given stock clients in `majority`, when leaders are cut off, paused and killed, then no acknowledged write is lost", async () => {
  const { local, addresses } = await startCache(benchWith("true"));
  onTestFinished(async () => void (await local.close()));
  const first = await leaderAt(addresses);
  const options = { db: 1, maxRetriesPerRequest: null, retryStrategy: () => 100 };
  const writers = new Map<string, Writer>();
  for (const { board, host, port } of addresses) {
    const io = connectIoredis({ host, port, ...options });
    const node = createClient({ socket: { host, port, reconnectStrategy: 100 }, database: 1 });
    await node.on("error", () => undefined).connect();
    onTestFinished(() => node.destroy());
    writers.set(`${board} ioredis`, new Writer((...words) => io.call(...words)));
    writers.set(`${board} node-redis`, new Writer((...words) => node.sendCommand(words)));
  }
  // The options are those of the reference. The first sentinel is the leader, so both fail at once.
  const sentinels = addresses
    .toSorted((one, other) => Number(other.board === first) - Number(one.board === first))
    .map(({ host, port }) => ({ host, port }));
  const sentinel = connectIoredis({
    sentinels,
    name: "mymaster",
    failoverDetector: true,
    sentinelCommandTimeout: 2_000,
    ...options,
  });
  writers.set("Sentinel ioredis", new Writer((...words) => sentinel.call(...words)));
  const nodeSentinel = createSentinel({
    name: "mymaster",
    sentinelRootNodes: sentinels,
    sentinelClientOptions: { pingInterval: 500, socket: { socketTimeout: 2_000 } },
    nodeClientOptions: { database: 1 },
  });
  await nodeSentinel.on("error", () => undefined).connect();
  onTestFinished(() => nodeSentinel.destroy());
  writers.set("Sentinel node-redis", new Writer((...words) => nodeSentinel.sendCommand(false, words)));
  if (!lacks("/usr/lib/python3/dist-packages/redis")) writers.set("Sentinel redis-py", new Writer(python(sentinels)));
  const running = [...writers].map(([name, writer]) => writer.run(name));
  onTestFinished(() => {
    for (const writer of writers.values()) writer.isAbandoned = true;
  });

  /** Waits until all writers make progress, except those whose name begins with one of these words. */
  async function progress(...except: readonly string[]): Promise<void> {
    const expected = [...writers].filter(([name]) => !except.includes(name.split(" ")[0] ?? ""));
    const goals = expected.map(([name, writer]) => ({ name, writer, count: writer.keys.length + 5 }));
    await expect
      .poll(() => goals.filter(({ writer, count }) => writer.keys.length < count).map(({ name }) => name))
      .toEqual([]);
  }

  await progress();
  local.cabling.cut(first, "both", null);
  await progress(first);
  const second = await leaderAt(addresses.filter(({ board }) => board !== first));
  expect(second).not.toBe(first);
  local.cabling.heal(first);
  await progress();
  await local.machines.pause(second);
  await progress(second);
  await local.machines.resume(second);
  await progress();
  const third = await leaderAt(addresses);
  await local.machines.kill(third);
  await progress(third);
  await local.machines.start(third);
  await progress();
  await Promise.all(addresses.map(({ board }) => local.machines.kill(board)));
  await local.machines.start(first);
  // A client that connects while there is no leader completes its handshake, and later gets its database again.
  const early = connectIoredis({ ...addresses.find(({ board }) => board === first), ...options });
  await expect(early.get("counter")).rejects.toThrow(/^TRYAGAIN /);
  await Promise.all(addresses.filter(({ board }) => board !== first).map(({ board }) => local.machines.start(board)));
  await progress();
  for (const writer of writers.values()) writer.isStopped = true;
  await Promise.all(running);

  await expectAllWrites(early, [...writers.values()]);
});

/** Starts redis-py until the end of the test. Returns a function that sends one command at a time through it. */
function python(sentinels: readonly { readonly port: number }[]): (...words: string[]) => Promise<unknown> {
  const script = fileURLToPath(new URL("clients/through_sentinel.py", import.meta.url));
  const ports = sentinels.map(({ port }) => String(port));
  const child = spawn("/usr/bin/python3", [script, ...ports], { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill());
  child.stdin.on("error", () => undefined);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (...words) => {
    child.stdin.write(`${JSON.stringify(words)}\n`);
    const { reply, error } = JSON.parse((await lines.next()).value);
    if (error !== undefined) throw new Error(error);
    return reply;
  };
}

/** Writes a new key and increments a shared counter, again and again. Repeats a command that fails. */
class Writer {
  /** The acknowledged keys, and the counter's replies. */
  readonly keys: string[] = [];
  readonly counts: number[] = [];
  isStopped = false;
  isAbandoned = false;
  readonly #send: (name: string, ...words: string[]) => Promise<unknown>;

  constructor(send: (name: string, ...words: string[]) => Promise<unknown>) {
    this.#send = send;
  }

  async run(name: string): Promise<void> {
    // A failed command may have been executed, so the writer stops only after a success, unless the test has ended.
    for (let hasFailed = false; !this.isAbandoned && (hasFailed || !this.isStopped);) {
      const key = `${name} ${this.keys.length}`;
      try {
        await this.#send("SET", key, key);
        this.counts.push(Number(await this.#send("ONCE", key, "INCR", "counter")));
        this.keys.push(key);
        hasFailed = false;
      } catch {
        hasFailed = true;
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  }
}

async function expectAllWrites(client: Redis, writers: readonly Writer[]): Promise<void> {
  const keys = writers.flatMap((writer) => writer.keys);
  expect(await client.mget(keys)).toEqual(keys);
  const counts = writers.flatMap((writer) => writer.counts).sort((one, other) => one - other);
  expect(counts).toEqual(keys.map((_, at) => at + 1));
  expect(await client.get("counter")).toBe(String(keys.length));
}
