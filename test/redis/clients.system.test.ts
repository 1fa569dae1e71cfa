/** Stock clients and libraries, unchanged, on a bench of three boards. */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { fileURLToPath } from "node:url";
import { createKeyv } from "@keyv/redis";
import { RedisStore } from "connect-redis";
import type { Redis } from "ioredis";
import { createClient, createSentinel, WatchError } from "redis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";
import { benchWith, type CacheBench, connectIoredis, leaderAt, startCache } from "./bench.fixture.ts";
import { askAll, exchange, startRealServer } from "./compared-server.fixture.ts";

const host = "127.0.0.1";
let cache: CacheBench;
/** The leader's port, and then those of the standbys. */
let ports: readonly number[];

beforeAll(async () => {
  cache = await startCache(benchWith("{ sessionMs: 10000 }"));
  const leader = await leaderAt(cache.addresses);
  const isStandby = ({ board }: { board: string }): number => Number(board !== leader);
  ports = cache.addresses.toSorted((one, other) => isStandby(one) - isStandby(other)).map(({ port }) => port);
});
afterAll(() => cache.local.close());

const portAt = (at: number): number => ports[at % ports.length] ?? 0;
const ways = [0, 1, 2].flatMap((at) => ([2, 3] as const).map((version) => ({ at, version })));

describe.for(ways)("through address $at in RESP$version", ({ at, version }) => {
  test.skipIf(lacks("redis-cli"))("redis-cli", async () => {
    const lines = ["SET cli 'a b'", "MULTI", "APPEND cli c", "GETDEL cli", "EXEC", "HSET h f v", "HGETALL h", "DEL h"];
    const printed = await linesOf("redis-cli", ["-p", `${portAt(at)}`, `-${version}`, "-n", "1"], { lines });
    expect(printed.join(" ")).toBe("OK OK QUEUED QUEUED 4 a bc 1 f v 1");
  });

  test("ioredis", async () => {
    const client = connectIoredis({ host, port: portAt(at), db: 3, protocol: version, connectionName: "io" });
    await useIoredis(client);
    const subscriber = connectIoredis({ host, port: portAt(at + 1), protocol: version });
    await subscriber.subscribe("io");
    const [message] = await Promise.all([once(subscriber, "message"), client.publish("io", "hello")]);
    expect([message, await subscriber.unsubscribe(), await client.quit()]).toEqual([["io", "hello"], 0, "OK"]);
  });

  test("node-redis", async () => {
    const open = async (port: number) => {
      const opened = await createClient({ url: `redis://${host}:${port}/4`, RESP: version }).connect();
      onTestFinished(() => opened.destroy());
      return opened;
    };
    const [client, other] = [await open(portAt(at)), await open(portAt(at + 1))];
    await client.flushDb();
    expect(await client.multi().incr("n").hSet("h", { a: 1 }).hGetAll("h").exec()).toEqual([1, 1, { a: "1" }]);
    expect(await Promise.all([client.incrBy("n", 2), client.get("n"), client.get("none")])).toEqual([3, "3", null]);
    await client.watch("n");
    await other.set("n", "ü", { expiration: { type: "EX", value: 1_000 } });
    await expect(client.multi().set("n", "lost").exec()).rejects.toThrow(WatchError);
    const messages: string[] = [];
    await client.pSubscribe("node-*", (text, channel) => messages.push(`${channel} ${text}`));
    await other.publish("node-news", `${await other.get("n")}`);
    await expect.poll(() => messages).toEqual(["node-news ü"]);
  });
});

async function useIoredis(client: Redis): Promise<void> {
  const bytes = randomBytes(100_000);
  await client.flushdb();
  const pipeline = client.pipeline().set("bytes", bytes, "PX", 1_000_000).getBuffer("bytes");
  for (let count = 0; count < 300; count += 1) pipeline.incr("n");
  const results = (await pipeline.exec())?.map(([, result]) => result) ?? [];
  expect([bytes.equals(results[1] as Buffer), results.at(-1)]).toEqual([true, 300]);
  const replies = await client.multi().hset("h", { a: 1 }).incr("h").hgetall("h").exec();
  expect(replies?.map(([error, result]) => error?.message.split(" ")[0] ?? result)).toEqual([
    1,
    "WRONGTYPE",
    { a: "1" },
  ]);
  await client.watch("n");
  await client.incr("n");
  expect(await client.multi().del("n").exec()).toBeNull();
  expect((await client.scanStream().toArray()).flat().sort()).toEqual(["bytes", "h", "n"]);
}

describe.skipIf(lacks("redis-cli"))("the modes of redis-cli, at a standby", () => {
  const run = (...words: readonly string[]) => linesOf("redis-cli", ["-p", `${portAt(1)}`, "-n", "9", ...words]);
  beforeAll(() => run("SET", "k", "hello"));

  test.for([
    ["--scan", /^k$/],
    ["--bigkeys", /^1 strings with 5 bytes/],
    ["--memkeys", /^1 strings with 70 bytes/],
    ["--json ROLE", /^\["slave","127.0.0.1",\d+,"connected",\d+\]$/],
  ] as const)("%s works", async ([words, line]) => {
    expect(await run(...words.split(" "))).toContainEqual(expect.stringMatching(line));
  });

  test.for(["--hotkeys", "--replica", "--rdb -"])("%s ends with what the cache lacks", async (words) => {
    await expect(run(...words.split(" "))).rejects.toThrow(/Redis has it, but Adrift's cache has no /);
  });
});

test("a value of 8 MiB, written through one standby and read through the other", async () => {
  const [writer, reader] = [connectIoredis({ host, port: portAt(1) }), connectIoredis({ host, port: portAt(2) })];
  const value = randomBytes(8 * 1_024 * 1_024);
  await writer.set("largest", value);
  expect((await reader.getdelBuffer("largest"))?.equals(value)).toBe(true);
});

const lacksPython = (): boolean => lacks("/usr/lib/python3/dist-packages/redis");

function runPython(script: string, ...args: readonly number[]): Promise<readonly string[]> {
  return linesOf("/usr/bin/python3", [
    fileURLToPath(new URL(`clients/${script}`, import.meta.url)),
    ...args.map(String),
  ]);
}

test.skipIf(lacksPython())("redis-py, through each address and through Sentinel", async () => {
  expect(await runPython("application.py", ...ports)).toEqual(["ok", "ok", "ok", "ok"]);
});

test.skipIf(lacksPython()).for([0, 1])("redis-py with a pipeline of 14 MB, through address %i", async (at) => {
  expect(await runPython("long_pipeline.py", portAt(at))).toEqual(["14000000"]);
});

test.skipIf(lacks("redis-benchmark")).for([0, 1])("redis-benchmark, through address %i", async (at) => {
  const client = connectIoredis({ host, port: portAt(at) });
  await client.flushdb();
  const options = `-p ${portAt(at)} -c 10 -n 400 -P 4 --csv -t ping,set,get,incr,hset,mset`;
  const lines = await linesOf("redis-benchmark", options.split(" "));
  const names = ["test", "PING_INLINE", "PING_MBULK", "SET", "GET", "INCR", "HSET", "MSET (10 keys)"];
  expect(lines.map((line) => line.split('"')[1])).toEqual(names);
  expect(Number(await client.get("counter:__rand_int__"))).toBeGreaterThanOrEqual(400);
});

describe.for([2, 3] as const)("Sentinel in RESP%i, asked at a standby", (version) => {
  test("ioredis finds the leader", async () => {
    const client = connectIoredis({ sentinels: [{ host, port: portAt(1) }], name: "mymaster", protocol: version });
    await useIoredis(client);
    expect(client.stream.remotePort).toBe(portAt(0));
  });

  test("ioredis finds a standby", async () => {
    const options = { name: "mymaster", role: "slave", enableReadyCheck: false, protocol: version } as const;
    const client = connectIoredis({ sentinels: [{ host, port: portAt(1) }], ...options });
    expect([await client.get("none"), (await client.role())[0]]).toEqual([null, "slave"]);
  });

  test("node-redis finds the leader", async () => {
    const sentinel = createSentinel({
      name: "mymaster",
      sentinelRootNodes: [{ host, port: portAt(2) }],
      RESP: version,
    });
    await sentinel.connect();
    onTestFinished(() => sentinel.destroy());
    expect(await sentinel.multi().set("s", "1").incr("s").exec()).toEqual(["OK", 2]);
    expect(sentinel.getMasterNode()).toEqual({ host, port: portAt(0) });
  });
});

test.for([0, 1, 2])("connect-redis keeps sessions, through address %i", async (at) => {
  const client = await createClient({ url: `redis://${host}:${portAt(at)}/5` }).connect();
  onTestFinished(() => client.destroy());
  const store = new RedisStore({ client, ttl: 1_000 });
  const session = { cookie: { originalMaxAge: null }, user: "Zoë" };
  await store.set("one", session);
  await store.set("two", session);
  await store.touch("one", session);
  await store.destroy("two");
  expect([await store.get("one"), await store.ids((_, ids) => ids)]).toEqual([session, ["one"]]);
  expect(await client.ttl("sess:one")).toBeGreaterThan(0);
  await store.clear();
  expect(await client.dbSize()).toBe(0);
});

test.for([0, 1, 2])("keyv keeps values, through address %i", async (at) => {
  const keyv = createKeyv(`redis://${host}:${portAt(at)}/6`, { namespace: "keyv", throwOnErrors: true });
  onTestFinished(() => keyv.disconnect());
  await keyv.set("kept", { list: [1, 2] });
  await keyv.setMany([{ key: "brief", value: 1, ttl: 20 }]);
  await expect.poll(() => keyv.hasMany(["kept", "brief"])).toEqual([true, false]);
  expect(await keyv.getMany(["kept", "brief"])).toEqual([{ list: [1, 2] }, undefined]);
  await keyv.clear();
  expect(await keyv.has("kept")).toBe(false);
});

test.skipIf(lacks("redis-server")).for([2, 3] as const)(
  "connections reply as Redis's do, in RESP%i",
  async (version) => {
    const real = await startRealServer("redis-server");
    onTestFinished(() => real.close());
    const script = `PING a b, ECHO, TIME x, AUTH x, AUTH default x, AUTH u x, AUTH a b c, SELECT x, SELECT 16, SELECT 7,
    HELLO x, HELLO 4, HELLO 3 auth, HELLO 3 AUTH u p, RESET x, CLIENT, CLIENT ID x, CLIENT GETNAME, CLIENT SETNAME é,
    CLIENT SETNAME n, CLIENT GETNAME, CLIENT LIST ID 999999, CLIENT LIST x, CLIENT LIST TYPE x, CLIENT KILL ID 999999,
    CLIENT KILL 127.0.0.1:1, CONFIG GET, CONFIG GET DATABASES* x, COMMAND INFO x, COMMAND GETKEYS MSET a b c d, INFO x,
    INFO cluster, EXEC, DISCARD, MULTI, MULTI, UNWATCH, SET a 1, SELECT 8, GET a, PING, PUBLISH c x, EXEC, MULTI, GET,
    EXEC, MULTI, EXEC x, EXEC, WATCH a, SET a 2, MULTI, GET a, EXEC, UNSUBSCRIBE, PUNSUBSCRIBE a, SUBSCRIBE c, SUBSCRIBE c,
    PSUBSCRIBE c*, GET a, CLIENT GETNAME, GET, PING, PING x, PUBSUB NUMSUB c d, UNSUBSCRIBE, PUNSUBSCRIBE, GETDEL a`;
    const requests = script.split(/,\s+/).map((line) => line.split(" "));
    expect(await askAll(portAt(1), version, requests)).toEqual(await askAll(real.port, version, requests));
  },
);

describe.for([0, 1])("given a client that misbehaves at address %i, then others stay connected", (at) => {
  async function besideAnotherClient(misbehave: (other: Redis) => Promise<void>): Promise<void> {
    const other = connectIoredis({ host, port: portAt(at) });
    const id = await other.client("ID");
    await misbehave(other);
    expect([await other.set("after", 1), await other.client("ID")]).toEqual(["OK", id]);
  }

  test.for([
    ["PING\r\n*1\r\nPING\r\n", "+PONG\r\n-ERR Protocol error: expected '$', got 'P'\r\n"],
    ["*2\r\n$3\r\nGET\r\n$8388609\r\n", "-ERR Protocol error: invalid bulk length\r\n"],
    ["*2147483648\r\n", "-ERR Protocol error: invalid multibulk length\r\n"],
    ['SET a "b\r\n', "-ERR Protocol error: unbalanced quotes in request\r\n"],
    ["POST / HTTP/1.1\r\nHost: x\r\n\r\nFLUSHALL\r\n", ""],
  ] as const)("%j", ([sent, reply]) =>
    besideAnotherClient(async () => {
      expect(String(await exchange(portAt(at), Buffer.from(sent)))).toBe(reply);
    }),
  );

  test("it asks for 10 GB and reads nothing", () =>
    besideAnotherClient(async (other) => {
      await other.set("large", "x".repeat(1_000_000));
      const socket = connect({ host, port: portAt(at) }).pause();
      onTestFinished(() => void socket.destroy());
      socket.write(`CLIENT SETNAME slow${at}\r\n${"GET large\r\n".repeat(10_000)}`);
      await expect.poll(() => other.client("LIST")).toMatch(new RegExp(`name=slow${at} .* omem=[1-9]`));
      expect((await other.get("large"))?.length).toBe(1_000_000);
    }));
});
