import { describe, expect, test } from "vitest";
import { createRandom } from "../../../random.ts";
import { TestCluster } from "../cluster.fixture.ts";
import { MemoryKeyspace } from "../commands/keyspace.fixture.ts";
import { nullArray, ok, type Reply } from "../resp/index.ts";

const outOfMemory = { kind: "error", text: "OOM command not allowed when used memory > 'maxmemory'." };
const value = "x".repeat(34);

/** Room for ten keys such as `k1` with `value`. */
const maxmemoryMegabytes = 0.00101;

function each(count: number, command: (at: number) => string): string[] {
  return Array.from({ length: count }, (_, at) => command(at));
}

function unordered(reply: Reply | undefined): unknown {
  if (typeof reply !== "object" || reply === null || !("items" in reply)) return reply;
  return new Map(reply.items.flatMap((item, at) => (at % 2 === 0 ? [[item, reply.items[at + 1]]] : [])));
}

function keysIn({ cache }: TestCluster): string[] {
  return Array.from(cache.entries(), ([, key]) => key).sort();
}

test.each([1, 2])("random commands get the replies of a plain map, across batches and leaders (seed %i)", (seed) => {
  const random = createRandom(`copy ${seed}`);
  const pick = (...words: string[]): string => words[random.between(0, words.length)] ?? "";
  const [key, field] = [() => pick("a", "b", "\u00ff\n"), () => pick("f", "g", "h")];
  const cluster = new TestCluster({ mode: "best-effort" });
  const model = new MemoryKeyspace({ nowMs: 1_700_000_000_000 });
  for (let round = 0; round < 4; round += 1) {
    const client = cluster.connect();
    client.call("HELLO 3");
    for (let count = 0; count < 100; count += 1) {
      const request = pick(
        ...[
          `SET ${key()} 1`,
          `INCR ${key()}`,
          `DEL ${key()}`,
          `RENAME ${key()} ${key()}`,
          pick("FLUSHDB", "DBSIZE", "DBSIZE"),
        ],
        ...each(3, () => `HSET ${key()} ${field()} ${count}`),
        ...[`HDEL ${key()} ${field()}`, `HGETALL ${key()}`, `GET ${key()}`, `PERSIST ${key()}`],
        ...[`EXPIREAT ${key()} ${2_000_000_000 + count}`, `EXPIRETIME ${key()}`],
      ).split(" ");
      expect(unordered(client.call(request)), request.join(" ")).toEqual(unordered(model.execute(request).reply));
      cluster.a.isStuck = cluster.candidates[0]?.board === "a" && random.between(0, 4) > 0;
      cluster.pass(random.between(0, 3));
    }
    cluster.a.isStuck = false;
    client.call("WAIT 1 0");
    cluster.changeTree({ op: "delete", path: cluster.candidates[0]?.path ?? "", version: -1 });
    cluster.pass(20);
  }
});

test("the fields of a hash keep the order of their creation in the log", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.call("HSET h a 1 b 1 c 1");
  const fields = client.call("HDEL h a", "HSET h d 1", "HSET h a 2 b 2", "HKEYS h");
  cluster.a.isCut = true;
  expect([fields, cluster.connect(cluster.b).call("HKEYS h")]).toEqual([[..."bcda"], [..."bcda"]]);
});

describe("transactions", () => {
  const large = "\u0000\u00ff".repeat(200_000);

  test("one that needs several entries takes effect whole", () => {
    const cluster = new TestCluster();
    expect(cluster.connect().call("MULTI", "INCR n", ["MSET", "a", large, "b", large], "EXEC")).toEqual([1, ok]);
    expect(Math.max(...cluster.log.map(({ length }) => length))).toBeLessThan(256 * 1_024);
    expect([keysIn(cluster), cluster.cache.item(0, "b")?.value === large]).toEqual([["a", "b", "n"], true]);
  });

  test("one whose leader is cut off between its entries has no effect", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.call("GET n");
    cluster.intercept = () => {
      cluster.a.isCut ||= cluster.cache.numberOf(cluster.cache.token) === 2;
      return true;
    };
    client.send("MULTI", "INCR n", ["MSET", "a", large, "b", large], "EXEC");
    expect([cluster.connect(cluster.b).call("DBSIZE"), client.replies.length]).toEqual([0, 4]);
  });

  test("no other command runs between the steps of a long one", () => {
    const cluster = new TestCluster();
    const [writer, reader] = [cluster.connect(), cluster.connect()];
    writer.call("GET n");
    cluster.stepsPerTurn = 2;
    writer.send(["MSET", ...each(10_000, (at) => `k${at >> 1}`)]);
    expect(writer.replies).toHaveLength(1);
    expect(reader.call("DBSIZE")).toBe(5_000);
  });

  test.each([
    ["SET k 1", nullArray],
    ["DEL k", nullArray],
    ["FLUSHALL", nullArray],
    ["PEXPIRE k 500", nullArray],
    ["SET other 1", [ok]],
    ["GET k", [ok]],
  ])("after WATCH k and another client's %s, EXEC replies %j", (command, reply) => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.call("SET k 1", "WATCH k");
    cluster.connect(cluster.b).call(command);
    expect(client.call("MULTI", "SET k 2", "EXEC")).toEqual(reply);
    expect(client.call("MULTI", "SET k 2", "EXEC")).toEqual([ok]);
  });

  test("a watched key that expires makes EXEC fail", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.call("SET k 1 PX 5", "WATCH k");
    cluster.pass(10);
    expect(client.call("MULTI", "EXEC")).toEqual(nullArray);
  });
});

describe("expiry", () => {
  test("a key that was reported gone stays gone under a successor whose clock is slow, where keys still expire", () => {
    const cluster = new TestCluster();
    cluster.b.clockOffsetMs = -3_600_000;
    const client = cluster.connect();
    client.call("SET k 1 PX 20", "SET later 1 EX 3");
    cluster.pass(30);
    expect(client.call("GET k")).toBeNull();
    cluster.a.isCut = true;
    const next = cluster.connect(cluster.b);
    expect(next.call("MGET k later")).toEqual([null, "1"]);
    cluster.pass(3_100);
    expect(next.call("GET later")).toBeNull();
  });

  test("thousands of expired keys are deleted without a client, in many short steps", () => {
    const cluster = new TestCluster();
    cluster.connect().call("SET stays 1", ...each(3_000, (at) => `SET k${at} 1 PX 500`));
    cluster.stepsPerTurn = 0;
    const { length } = cluster.log;
    cluster.pass(1_000);
    expect(keysIn(cluster)).toEqual(["stays"]);
    expect(cluster.log.length - length).toBeGreaterThan(4);
  });
});

describe("a full cache", () => {
  test("evicts the least recently used keys with a time to live, then refuses writes but not deletions", () => {
    const cluster = new TestCluster({ maxmemoryMegabytes, eviction: "volatile-lru" });
    const client = cluster.connect();
    client.call(...each(7, (at) => `SET p${at} ${value}`), ...each(3, (at) => `SETEX t${at} 99 ${value}`), "GET t0");
    client.call(`SET p7 ${value}`, `SET p8 ${value}`);
    expect(keysIn(cluster).slice(9)).toEqual(["t0"]);
    client.call(`SET p9 ${value}`, `SET pa ${value}`);
    expect([client.call("INCR n"), client.call("MULTI", "INCR n", "EXEC")]).toMatchObject([
      outOfMemory,
      { text: /^EXECABORT/ },
    ]);
    expect([client.call("DEL p0 p1"), client.call("INCR n")]).toEqual([2, 1]);
  });

  test("with allkeys-lru, a new leader evicts in the order of the writes", () => {
    const cluster = new TestCluster({ maxmemoryMegabytes, eviction: "allkeys-lru" });
    cluster.connect().call(...each(10, (at) => `SET k${9 - at} ${value}`), "GET k9");
    cluster.a.isCut = true;
    cluster.connect(cluster.b).call(`SET n1 ${value}`, `SET n2 ${value}`);
    expect(keysIn(cluster)).toEqual([...each(8, (at) => `k${at}`), "n1", "n2"]);
  });

  test("by default it evicts nothing, and a value above the limit evicts nothing under any policy", () => {
    const strict = new TestCluster({ maxmemoryMegabytes });
    expect(strict.connect().call(...each(12, (at) => `SETEX k${at} 99 ${value}`))).toEqual(outOfMemory);
    const lenient = new TestCluster({ maxmemoryMegabytes, eviction: "allkeys-lru" });
    expect([lenient.connect().call("SET k 1", "SETRANGE large 5000 x"), keysIn(lenient)]).toEqual([outOfMemory, ["k"]]);
  });

  test("stays within a quota that is smaller than maxmemory, and can still change its leader", () => {
    const cluster = new TestCluster({ mode: "best-effort" });
    cluster.quotaBytes = 50_000;
    const client = cluster.connect();
    expect(client.call(...each(500, (at) => `SET k${at} ${value}`))).toEqual(outOfMemory);
    cluster.pass(10);
    expect(keysIn(cluster)).toHaveLength(
      client.replies.filter((reply) => JSON.stringify(reply) === JSON.stringify(ok)).length,
    );
    cluster.restart(cluster.a);
    cluster.pass(10);
    expect([cluster.candidates.length, cluster.connect().call("FLUSHALL", "SET k 1")]).toEqual([3, ok]);
    expect(cluster.warnings[0]).toMatch(/quota leaves the cache less than its maxmemory/);
  });

  test("a leader whose entry the quota refuses acknowledges nothing of it, and resigns", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.call("SET k 1");
    cluster.quotaBytes = 0;
    expect([client.call("SET other 1"), client.isClosed]).toEqual([undefined, true]);
    const next = cluster.connect();
    next.call("MGET k other", "SET other 1", "DEL k");
    expect(next.replies).toEqual([["1", null], outOfMemory, 1]);
  });
});
