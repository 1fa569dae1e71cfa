import { expect, test } from "vitest";
import { countMax } from "../../../machine/cache/index.ts";
import { TestCluster } from "../cluster.fixture.ts";
import { isError, ok } from "../resp/index.ts";

const outOfMemory = { kind: "error", text: expect.stringMatching(/^OOM /) };

test("RENAME to longer names cannot grow a full cache", () => {
  const client = new TestCluster({ maxmemoryMegabytes: 0.01 }).connect();
  client.call("MSET a 1 b 2 c 3");
  client.call(...["a", "b", "c"].map((key) => ["RENAME", key, key.repeat(6_000)]), "RENAME c d");
  expect(client.replies).toEqual([ok, ok, ok, outOfMemory, ok]);
});

test.each(["GET k", "GETEX k EX 60", "SET k new NX GET"])(
  "ONCE %s is refused if the quota has no room for its reply",
  (command) => {
    const cluster = new TestCluster({ eviction: "noeviction" });
    cluster.quotaBytes = 100_000;
    const client = cluster.connect();
    client.call(["SET", "k", "x".repeat(60_000)]);
    expect([client.call(`ONCE id ${command}`), client.isClosed]).toEqual([outOfMemory, false]);
  },
);

test("a transaction that copies its own keys stays within the quota, and so keeps its leader", () => {
  const cluster = new TestCluster();
  cluster.quotaBytes = 100_000;
  const client = cluster.connect();
  const replies = client.call("MULTI", ["SET", "a", "x".repeat(40_000)], "COPY a b", "COPY a c", "EXEC");
  expect([replies, client.isClosed]).toEqual([[ok, 1, outOfMemory], false]);
});

test("a transaction keeps only so many long replies, and still executes all its commands", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.call(["SET", "k", "x".repeat(100_000)]);
  const replies = client.call("MULTI", `MGET${" k".repeat(700)}`, "GET k", "INCR n", "EXEC");
  const kinds = Array.isArray(replies) && replies.map((reply) => (isError(reply) ? "error" : typeof reply));
  expect([kinds, client.call("GET n")]).toEqual([["error", "string", "number"], "1"]);
});

test("a command that has not started is dropped when its client leaves, and a started one is completed", () => {
  const cluster = new TestCluster();
  const [running, waiting, other] = [cluster.connect(), cluster.connect(), cluster.connect()];
  other.call("GET k");
  running.call("MULTI", ...new Array(50).fill("INCR k"));
  cluster.stepsPerTurn = 2;
  running.send("EXEC");
  waiting.send("SET k 0");
  for (const id of [1, 2]) cluster.a.gateway.disconnected(id);
  expect(other.call("GET k")).toBe("50");
});

test.each([
  { cause: "a wall clock ten years ahead", offsetMs: 315e9, forged: {} },
  { cause: "a wall clock beyond the last time", offsetMs: countMax, forged: {} },
  { cause: "an entry with the last time", offsetMs: 0, forged: { nowMs: countMax } },
])("after $cause, keys still expire on time under this leader and the next", ({ offsetMs, forged }) => {
  const cluster = new TestCluster();
  cluster.a.clockOffsetMs = offsetMs;
  cluster.intercept = (request) => {
    if (request.type === "command" && request.machine === "cache") Object.assign(request.command ?? {}, forged);
    return true;
  };
  for (const board of [cluster.a, cluster.b]) {
    const client = cluster.connect(board);
    client.call("SET k 1 PX 500");
    cluster.pass(400);
    client.call("GET k");
    cluster.pass(200);
    client.call("GET k");
    expect(client.replies).toEqual([ok, "1", null]);
    cluster.intercept = () => true;
    board.isCut = true;
    cluster.pass(1_500);
  }
  expect(cluster.cache.nowMs).toBeGreaterThan(2e12);
});
