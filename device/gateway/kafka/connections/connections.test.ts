import { expect, test, vi } from "vitest";
import { joinBytes } from "../../../bytes.ts";
import { encodeUtf8 } from "../../../utf8.ts";
import { batchOf, fetchOf, produceOf, TestCluster, valuesIn } from "../cluster.fixture.ts";
import { encodeRequest, itemsMax } from "../codec/index.ts";
import { limits } from "../limits.ts";

const hello = encodeRequest({ name: "apiVersions", version: 0, correlationId: 1, clientId: null }, {});

test("a parked request delays the responses behind it, and reading stops while too many wait", () => {
  const cluster = new TestCluster();
  const client = cluster.createTopic("t");
  client.send("fetch", fetchOf("t"), 12);
  client.write(joinBytes(Array.from({ length: 500 }, () => hello)));
  cluster.pass(400);
  expect([client.frames.length, client.board.gateway.mayRead(client.id)]).toEqual([0, false]);
  cluster.pass(100);
  expect([client.frames.length, client.board.gateway.mayRead(client.id)]).toEqual([501, true]);
});

test.each([0, Infinity])("pipelined batches keep their order and share flushes, with %d steps in a turn", (steps) => {
  const cluster = new TestCluster();
  const client = cluster.createTopic("t");
  cluster.stepsPerTurn = steps;
  const flush = vi.spyOn(client.board.disk, "flush");
  const responses = Array.from({ length: 20 }, (_, at) => {
    const partitions = [0, 1].map((half) => ({ partition: 0, records: batchOf([`${2 * at + half}`]) }));
    return client.send("produce", { acks: -1, timeoutMs: 3_000, topics: [{ name: "t", partitions }] });
  });
  const { topics } = client.call("fetch", fetchOf("t"), 12);
  const all = Array.from({ length: 40 }, (_, at) => at);
  expect(responses.flatMap((each) => each()?.topics[0]?.partitions.map(({ baseOffset }) => baseOffset))).toEqual(all);
  expect(valuesIn(topics[0]?.partitions[0]?.records)).toEqual(all.map(String));
  if (steps > 0) expect(flush.mock.calls.length).toBeLessThan(5);
});

test("with acks=0 there is no response, a producer may leave at once, and an error closes the connection", () => {
  const cluster = new TestCluster();
  const leaving = cluster.createTopic("t");
  const failing = cluster.connect(leaving.board);
  cluster.stepsPerTurn = 0;
  const header = { name: "produce", version: 7, correlationId: 1, clientId: null } as const;
  leaving.write(joinBytes(["x", "y", "z"].map((value) => encodeRequest(header, produceOf("t", batchOf([value]), 0)))));
  leaving.board.gateway.ended(leaving.id);
  failing.send("produce", produceOf("unknown", batchOf(["x"]), 0));
  cluster.settle();
  expect([leaving.frames, leaving.isClosed, failing.frames, failing.isClosed]).toEqual([[], true, [], true]);
  const { topics } = cluster.connect(leaving.board).call("fetch", fetchOf("t"), 12);
  expect(valuesIn(topics[0]?.partitions[0]?.records)).toEqual(["x", "y", "z"]);
});

test.each([
  ["HTTP", encodeUtf8("GET / HTTP/1.1\r\n\r\n"), "the limit is"],
  ["an unknown request", hello.with(5, 99), "key 99"],
  ["a truncated request", hello.with(5, 3), "malformed"],
  [
    "too long a list",
    encodeRequest(
      { name: "metadata", version: 1, correlationId: 2, clientId: null },
      { topics: Array.from({ length: itemsMax + 1 }, () => ({ name: "t" })) },
    ),
    "more than 2048 items",
  ],
])("%s closes the connection after the earlier responses", (_, bytes, words) => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.write(joinBytes([hello, bytes, hello]));
  cluster.settle();
  expect([client.frames.length, client.isClosed]).toEqual([1, true]);
  expect(cluster.warnings).toEqual([expect.stringContaining(words)]);
});

test("a client that does not read is not served further until it does", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.isCongested = true;
  client.write(joinBytes(Array.from({ length: 2_000 }, () => hello)));
  cluster.pass(10);
  expect([client.frames.length, cluster.a.gateway.mayRead(client.id)]).toEqual([0, false]);
  client.isCongested = false;
  cluster.pass(10);
  expect(client.frames).toHaveLength(2_000);
});

test("unfinished requests stay within the limit of all connections, and stalled ones make room for fetches", () => {
  const cluster = new TestCluster();
  const consumer = cluster.createTopic("t");
  const begun = new Uint8Array(limits.frameBytes / 2 + 4).with(1, 0x7f);
  const stalled = Array.from({ length: 10 }, () => cluster.connect(consumer.board));
  for (const client of stalled) client.write(begun);
  cluster.settle();
  expect(stalled.filter(({ isClosed }) => !isClosed)).toHaveLength(8);
  expect(consumer.call("fetch", fetchOf("t"), 12).topics[0]?.partitions[0]?.error).toBe(0);
  expect(stalled.filter(({ isClosed }) => !isClosed)).toEqual([]);
});

test("consumers that do not read hold bounded memory, and delay another one only briefly", () => {
  const cluster = new TestCluster();
  const consumer = cluster.createTopic("t");
  consumer.call("produce", produceOf("t", batchOf(["x".repeat(1_000_000)])));
  const slow = Array.from({ length: 40 }, () => Object.assign(cluster.connect(consumer.board), { isCongested: true }));
  for (const client of slow) client.send("fetch", fetchOf("t"), 12);
  const response = consumer.send("fetch", fetchOf("t"), 12);
  cluster.pass(2_500);
  expect(response()?.topics[0]?.partitions[0]?.error).toBe(0);
  expect(slow.filter(({ isClosed }) => !isClosed).length).toBeLessThan(10);
});

test("an idle connection is closed after ten minutes", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  cluster.nowUs += 599_000_000;
  cluster.pass(10);
  expect(client.isClosed).toBe(false);
  cluster.nowUs += 61_000_000;
  cluster.pass(10);
  expect(client.isClosed).toBe(true);
});
