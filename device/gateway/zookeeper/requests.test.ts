import { describe, expect, test } from "vitest";
import { type Asked, encodeRequest, readStat } from "./client-codec.ts";
import { TestCluster } from "./cluster.fixture.ts";

describe("multiRead", () => {
  test("given reads of which one fails, then each has its own result", () => {
    const client = new TestCluster().connect();
    client.ask({ type: "create", path: "/a", data: "one" });
    const operations = [
      { type: "getData", path: "/none" },
      { type: "getChildren", path: "/a" },
      { type: "getData", path: "/a" },
    ] as const;
    const record = client.ask({ type: "multiRead", operations })?.record;
    if (record === undefined) throw new Error("There is no response.");
    const header = () => [record.int(), record.bool(), record.int()];
    expect([header(), record.int()]).toEqual([[-1, false, -101], -101]);
    expect([header(), record.int()]).toEqual([[8, false, 0], 0]);
    expect([header(), record.data(), readStat(record).dataLength]).toEqual([[4, false, 0], "one", 3]);
    expect([header(), record.left]).toEqual([[-1, true, -1], 0]);
  });

  test("given a request for gigabytes, then it is refused, and the connection stays", () => {
    const client = new TestCluster().connect();
    client.ask({ type: "create", path: "/a", data: "x".repeat(500_000) });
    const operations = Array.from({ length: 10_000 }, () => ({ type: "getData", path: "/a" }) as const);
    expect(client.errorOf({ type: "multiRead", operations })).toBe(-5);
    expect(client.errorOf({ type: "exists", path: "/a" })).toBe(0);
  });
});

test("given a create2 in a multi, then its result has a stat", () => {
  const client = new TestCluster().connect();
  const record = client.ask({ type: "multi", operations: [{ type: "create2", path: "/a", data: "one" }] })?.record;
  if (record === undefined) throw new Error("There is no response.");
  expect([record.int(), record.bool(), record.int(), record.string()]).toEqual([15, false, 0, "/a"]);
  expect(readStat(record).dataLength).toBe(3);
});

/** A request whose last byte is replaced: that of its mode, or of its kind of watch. */
function endingWith(byte: number, asked: Asked): Uint8Array {
  return encodeRequest(1, asked).fill(byte, -1);
}

test.each([
  ["an unknown mode of a node", endingWith(9, { type: "create", path: "/a" }), -8],
  ["an unknown mode of a watch", endingWith(9, { type: "addWatch", path: "/", isRecursive: false }), -5],
  ["an unknown kind of watch", endingWith(9, { type: "removeWatches", path: "/", watch: "any" }), -5],
  ["a write among reads", encodeRequest(1, { type: "multiRead", operations: [{ type: "delete", path: "/a" }] }), -5],
  ["a read among writes", encodeRequest(1, { type: "multi", operations: [{ type: "getData", path: "/" }] }), -5],
  ["a header without its record", Uint8Array.of(0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, 4), -5],
  ["the scheme ip", encodeRequest(1, { type: "auth", scheme: "ip", credentials: "" }), 0],
  ["a digest without a user", encodeRequest(1, { type: "auth", scheme: "digest", credentials: ":x" }), 0],
])("given a request with %s, then it gets ZooKeeper's answer, and the connection stays", (_, bytes, error) => {
  const client = new TestCluster().connect();
  client.sendBytes(bytes);
  expect(client).toMatchObject({ responses: [{ xid: 1, error }], isClosed: false });
});

test("given a client that begins SASL, then it gets AuthFailed and no token, and the connection ends", () => {
  const client = new TestCluster().connect();
  const response = client.ask({ type: "sasl" });
  expect([response?.error, response?.record.int(), client.isClosed]).toEqual([-115, -1, true]);
});

test("given a write and wrong credentials at once, then the write is answered before the connection ends", () => {
  const client = new TestCluster().connect();
  const write = encodeRequest(1, { type: "create", path: "/a" });
  client.sendBytes(Uint8Array.of(...write, ...encodeRequest(-4, { type: "auth", scheme: "x509", credentials: "" })));
  expect(client).toMatchObject({ responses: [{ error: 0 }, { error: -115 }], isClosed: true });
});

test("given watches of all kinds on a node, when one kind is removed, then the others stay", () => {
  const kinds = ["data", "child", "persistent", "recursive"] as const;
  for (const removed of kinds) {
    const client = new TestCluster().connect();
    for (const type of ["getData", "getChildren"] as const) client.ask({ type, path: "/", watch: true });
    for (const isRecursive of [false, true]) client.ask({ type: "addWatch", path: "/", isRecursive });
    expect(client.errorOf({ type: "removeWatches", path: "/", watch: removed })).toBe(0);
    const missing = kinds.filter((watch) => client.errorOf({ type: "checkWatches", path: "/", watch }) === -121);
    expect(missing).toEqual([removed]);
  }
});

test("given a watch, then its event has the zxid of the change", () => {
  const client = new TestCluster().connect();
  client.ask({ type: "exists", path: "/a", watch: true });
  const zxid = client.ask({ type: "create", path: "/a" })?.zxid;
  expect(client.messages.at(-2)).toEqual({ kind: "event", type: 1, path: "/a", zxid });
});

test("given a board with time for one read in each turn, then the reads of two clients take turns", () => {
  let checksLeft = 0;
  const hasTime = (): boolean => {
    checksLeft -= 1;
    return checksLeft >= 0;
  };
  const cluster = new TestCluster({ hasTime });
  const clients = [cluster.connect(), cluster.connect()];
  for (const client of clients) for (const path of ["/", "/"]) client.ask({ type: "getAllChildrenNumber", path });
  expect(cluster.gateway().nextWakeUs()).toBe(0);
  const answered = [1, 2, 3, 4].map(() => {
    // The time is checked for the connection, and for its read.
    checksLeft = 2;
    cluster.settle();
    return clients.map(({ responses }) => responses.length).join();
  });
  expect(answered).toEqual(["1,0", "1,1", "2,1", "2,2"]);
});
