/** Libraries that need scripts, lists, sets or sorted sets, unchanged, on a bench of three boards. */

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type { Redis } from "ioredis";
import { RateLimiterRedis, RateLimiterRes } from "rate-limiter-flexible";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../parts.fixture.ts";
import { linesOf } from "../zookeeper/programs.fixture.ts";
import { benchWith, type CacheBench, connectIoredis, leaderAt, startCache } from "./bench.fixture.ts";

type Lock = { extend(ms: number): Promise<Lock>; unlock(): Promise<void> };
type Locks = { lock(key: string, ms: number): Promise<Lock> };

/** Redlock 4 has no types. */
const Redlock: new (clients: readonly Redis[], options: { retryCount: number }) => Locks = createRequire(
  import.meta.url,
)("redlock");

const host = "127.0.0.1";
/** The ports of the current group's bench: the leader's, and then those of the standbys. */
let ports: readonly number[];

describe("with the default version", () => {
  useBench("{ sessionMs: 10000 }");

  test("INFO and HELLO report 7.2.0", () => expectVersion("7.2.0"));

  test.skipIf(lacksPython("redis")).for([0, 1])("redis-py's Lock, through address %i", async (at) => {
    expect(await runPython("lock.py", portAt(at), portAt(at + 1))).toEqual(["not owned", "free"]);
  });

  test.skipIf(lacksPython("django", "django_redis"))("django-redis counts each incr of six clients", async () => {
    expect(await runPython("django_counter.py", ...ports)).toEqual(["count 300, distinct replies 300"]);
  });

  test.for([0, 1])("Redlock, through address %i", async (at) => {
    const [client, other] = [connectAt(at), connectAt(at + 1)];
    const [locks, rival] = [new Redlock([client], { retryCount: 0 }), new Redlock([other], { retryCount: 0 })];
    const lock = await locks.lock("door", 1_000_000);
    await expect(rival.lock("door", 1_000_000)).rejects.toMatchObject({ name: "LockError" });
    const extended = await lock.extend(5_000_000);
    expect(await other.pttl("door")).toBeGreaterThan(1_000_000);
    await extended.unlock();
    await (await rival.lock("door", 1_000_000)).unlock();
    expect(await client.exists("door")).toBe(0);
  });

  test("rate-limiter-flexible admits 10 of 30 concurrent requests at three addresses", async () => {
    const limiters = [0, 1, 2].map(
      (at) => new RateLimiterRedis({ storeClient: connectAt(at), points: 10, duration: 1_000 }),
    );
    const requests = limiters.flatMap((limiter) => Array.from({ length: 10 }, () => limiter.consume("anna")));
    const results = await Promise.allSettled(requests);
    const refusals = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
    expect(refusals).toEqual(Array(20).fill(expect.any(RateLimiterRes)));
    expect((await limiters[0]?.get("anna"))?.consumedPoints).toBe(30);
  });

  test.for([
    "while true do end",
    "while true do redis.call('incr', 'greed') end",
    "local all = {} while true do all[#all + 1] = string.rep('x', 1e6) .. #all end",
    "string.find(string.rep('a', 9999), string.rep('a*', 99) .. 'b')",
  ])("the script %j ends with an error, under the same leader", async (script) => {
    const client = connectAt(1);
    const token = async () => /^token:\d+/m.exec(await client.info("adrift"))?.[0];
    const before = await token();
    await expect(client.eval(`redis.call('set', 'greed', 0) ${script}`, 0)).rejects.toThrow("has changed nothing");
    expect([await client.eval("return redis.call('exists', 'greed')", 0), await token()]).toEqual([0, before]);
  });

  test.skipIf(lacks("redis-benchmark")).for([0, 1])("redis-benchmark without -t, through address %i", async (at) => {
    const lines = await linesOf("redis-benchmark", ["-p", `${portAt(at)}`, "-n", "200", "--csv"]);
    const names = lines.map((line) => /^"(\w+)/.exec(line)?.[1]);
    expect(names).toEqual(expect.arrayContaining(["LPUSH", "RPOP", "SADD", "SPOP", "ZPOPMIN", "LRANGE_600", "MSET"]));
  });
});

describe("with version 4.0.0", () => {
  useBench("{ sessionMs: 10000, version: 4.0.0 }");

  test("INFO and HELLO report it", () => expectVersion("4.0.0"));

  test.skipIf(lacksPython("rq")).for([0, 1])("RQ runs jobs that were enqueued through address %i", async (at) => {
    await connectAt(at).flushall();
    expect(await runPython("job_queue.py", portAt(at), portAt(1 - at))).toEqual(["True 42", "True 3", "False None"]);
  });
});

/** Runs a bench during the tests of the current group. */
function useBench(settings: string): void {
  let cache: CacheBench;
  beforeAll(async () => {
    cache = await startCache(benchWith(settings));
    const leader = await leaderAt(cache.addresses);
    const isStandby = ({ board }: { board: string }): number => Number(board !== leader);
    ports = cache.addresses.toSorted((one, other) => isStandby(one) - isStandby(other)).map(({ port }) => port);
  });
  afterAll(() => cache.local.close());
}

async function expectVersion(version: string): Promise<void> {
  const client = connectIoredis({ host, port: portAt(1), protocol: 2 });
  expect(await client.info("server")).toContain(`redis_version:${version}\r\n`);
  expect(await client.call("HELLO")).toContain(version);
}

function portAt(at: number): number {
  return ports[at % ports.length] ?? 0;
}

function connectAt(at: number): Redis {
  return connectIoredis({ host, port: portAt(at) });
}

function lacksPython(...modules: readonly string[]): boolean {
  return lacks(...modules.map((name) => `/usr/lib/python3/dist-packages/${name}`));
}

function runPython(script: string, ...args: readonly number[]): Promise<readonly string[]> {
  const path = fileURLToPath(new URL(`clients/${script}`, import.meta.url));
  return linesOf("/usr/bin/python3", [path, ...args.map(String)]);
}
