/** The traffic of Redis, ZooKeeper and Kafka as a run's events show it. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { batchOf, fetchOf, produceOf } from "../../../../../device/gateway/kafka/cluster.fixture.ts";
import * as kafka from "../../../../../device/gateway/kafka/codec/index.ts";
import { encodeRequest as encodeRedis } from "../../../../../device/gateway/redis/resp/index.ts";
import { encodeConnect, encodeRequest } from "../../../../../device/gateway/zookeeper/client-codec.ts";
import { RecordWriter } from "../../../../../device/gateway/zookeeper/records.ts";
import * as zookeeper from "../../../../../device/gateway/zookeeper/response.ts";
import { type BuiltInService, builtInServices } from "../../../../experiment/programs/backing.ts";
import { bodyText } from "../../../clients/body-text.ts";
import { dataOf } from "../payload.ts";
import { createServiceReaders } from "./service-readers.ts";

/** What the client sends, and then the server. */
type Turn = readonly [client: string, server: string];

/** The replies as text, the routine ones in brackets. Also checks that it does not matter where the bytes are split. */
function read(service: BuiltInService, ...turns: readonly Turn[]): readonly string[] {
  const [whole = [], bytewise] = [(data: string) => [data], (data: string) => [...data]].map((split) => {
    const reader = createServiceReaders()(service);
    return turns.flatMap(([client, server]) => [
      ...split(client).flatMap((data) => reader.readClient(data)),
      ...split(server).flatMap((data) => reader.readServer(data)),
    ]);
  });
  expect(bytewise).toEqual(whole);
  expect(JSON.stringify(whole)).not.toContain("secret");
  const replies = whole.filter((body) => "reply" in body);
  for (const { in_reply_to, command } of replies)
    expect(whole.find(({ msg_id }) => msg_id && msg_id === in_reply_to)?.["command"]).toBe(command);
  return replies.map((body) => (body["isRoutine"] ? `[${bodyText(body, 200)}]` : bodyText(body, 200)));
}

describe("Redis", () => {
  const command = (...words: readonly string[]): string => dataOf(encodeRedis(words));
  const commands = (...lines: readonly string[]): string => lines.map((line) => command(...line.split(" "))).join("");

  test("each reply of a pipeline is shown with its command", () => {
    const sent = commands("set lock n0 NX PX 300", "get a", "get b", "incr a", "lrange l 0 -1", "ping", "incr l");
    const got = "+OK\r\n$-1\r\n$3\r\nnil\r\n:1\r\n*2\r\n$1\r\nx\r\n*0\r\n+PONG\r\n-WRONGTYPE Not a string\r\n";
    expect(read("redis", [sent, got])).toEqual([
      "SET lock n0 NX PX 300 → OK",
      "GET a → nil",
      'GET b → "nil"',
      "INCR a → 1",
      'LRANGE l 0 -1 → ["x", []]',
      "[PING → PONG]",
      "INCR l → WRONGTYPE Not a string",
    ]);
  });

  test("EXEC shows the commands of its transaction", () => {
    const sent = commands("MULTI", "INCR a", "DEL b", "EXEC", "GET a");
    expect(read("redis", [sent, "+OK\r\n+QUEUED\r\n+QUEUED\r\n*-1\r\n_\r\n"]).slice(2)).toEqual([
      "[DEL b → QUEUED]",
      "EXEC (INCR a; DEL b) → nil",
      "GET a → nil",
    ]);
  });

  test("a script is shown by its beginning, also when only its hash is sent", () => {
    const long = `-- Releases a lock.\nif redis.call('get', KEYS[1]) == ARGV[1] then\n  return redis.call('del', KEYS[1]) end`;
    const byHash = commands("EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0");
    const sent = byHash + command("EVAL", "return 1", "0") + byHash + command("EVAL", long, "1", "my lock", "n0");
    expect(read("redis", [sent, "-NOSCRIPT No\r\n:1\r\n:1\r\n:0\r\n"])).toEqual([
      "[EVALSHA e0e1…f8db 0 → NOSCRIPT No]",
      'EVAL "return 1" 0 → 1',
      'EVALSHA "return 1" 0 → 1',
      `EVAL "if redis.call('get', KEYS[1]) =…" 1 "my lock" n0 → 0`,
    ]);
  });

  test.each(["*", ">"])("the messages of channels, in aggregates of the type %s, answer no command", (type) => {
    const push = (kind: string, channel: string, last: string) =>
      `${type}3\r\n$${kind.length}\r\n${kind}\r\n$1\r\n${channel}\r\n${last}\r\n`;
    const subscribed = push("subscribe", "a", ":1") + push("subscribe", "b", ":2") + push("subscribe", "c", ":3");
    const left = push("unsubscribe", "a", ":2") + push("unsubscribe", "b", ":1") + push("unsubscribe", "c", ":0");
    const turns: Turn[] = [
      [commands("SUBSCRIBE a b", "SUBSCRIBE c"), subscribed],
      [commands("UNSUBSCRIBE"), push("message", "a", "$2\r\nhi") + left],
      [commands("LRANGE l 0 0"), "*1\r\n$7\r\nmessage\r\n"],
    ];
    expect(read("redis", ...turns).filter((text) => !text.startsWith("["))).toEqual([
      "SUBSCRIBE a b → OK",
      "SUBSCRIBE c → OK",
      "message a hi",
      "UNSUBSCRIBE → OK",
      'LRANGE l 0 0 → ["message"]',
    ]);
  });

  test("passwords are hidden, also in an error that quotes them", () => {
    const sent = `${commands("AUTH me secret", "hello 3 AUTH me secret", "ACL SETUSER me >secret")}auth secret\r\n`;
    expect(read("redis", [sent, "+OK\r\n%1\r\n+proto\r\n:3\r\n-ERR unknown: 'secret'\r\n+OK\r\n"])).toEqual([
      "[AUTH (hidden) → OK]",
      "[HELLO 3 (hidden) → [proto, 3]]",
      "ACL SETUSER (hidden) → ERR",
      "[AUTH (hidden) → OK]",
    ]);
  });

  test("values are shortened, and stay text", () => {
    const sent = command("MSET", "\xc3\xa4\n", "\0\xff", "", '{"a": 1}') + command("SET", "k", "x".repeat(500));
    expect(read("redis", [sent, "+OK\r\n+OK\r\n"])).toEqual([
      `MSET "ä\\u000a" <2 bytes> "" '{"a": 1}' → OK`,
      `SET k ${"x".repeat(120)}… → OK`,
    ]);
  });
});

describe("ZooKeeper", () => {
  const password = new TextEncoder().encode("secret");
  const sent = (...[xid, asked]: Parameters<typeof encodeRequest>): string => dataOf(encodeRequest(xid, asked));
  const written = (write: (writer: RecordWriter) => void): string => {
    const writer = new RecordWriter();
    write(writer);
    return dataOf(writer.take());
  };
  const response = (xid: number, error = 0, write = (_: RecordWriter): void => undefined): string =>
    written((writer) => zookeeper.writeResponse(writer, { xid, zxid: 1, error }, () => write(writer)));
  const handshake = (session: number, timeoutMs: number): Turn => [
    dataOf(encodeConnect({ lastZxid: 0, timeoutMs: 4_000, session, password })),
    written((writer) => zookeeper.writeConnected(writer, { timeoutMs, session: 26, password, hasReadOnly: true })),
  ];

  test("operations are shown with their paths, data and versions, and errors by name", () => {
    const withVersion3 = (writer: RecordWriter): void => {
      writer.string("7");
      writer.append(new Uint8Array(68).fill(3, 35, 36));
    };
    const failedMulti = (writer: RecordWriter): void => {
      for (const error of [0, -103]) {
        zookeeper.writeMultiHeader(writer, -1, false, error);
        writer.int(error);
      }
    };
    const operations = [
      { type: "setData", path: "/n", data: "8" },
      { type: "check", path: "/leader", version: 0 },
    ] as const;
    const turns: Turn[] = [
      [sent(-4, { type: "auth", scheme: "digest", credentials: "me:secret" }), response(-4)],
      [sent(1, { type: "create", path: "/leader", data: "n0", mode: "ephemeral" }), ""],
      [sent(-2, { type: "ping" }), response(-2) + response(1, -110)],
      [sent(2, { type: "getData", path: "/n", watch: true }), response(2, 0, withVersion3)],
      [sent(3, { type: "multi", operations }), response(3, 0, failedMulti)],
      ["", written((writer) => zookeeper.writeEvent(writer, zookeeper.eventType.dataChanged, "/n"))],
    ];
    expect(read("zookeeper", handshake(0, 4_000), ...turns)).toEqual([
      "[open a session → session 0x1a, timeout 4000 ms]",
      "[auth (hidden) → OK]",
      "[ping → OK]",
      'create /leader "n0" (ephemeral) → NODE_EXISTS',
      'getData /n (watch) → "7", version 3',
      'multi (setData /n "8" (any version); check /leader (if version 0)) → BAD_VERSION in operation 2',
      "watch event NODE_DATA_CHANGED /n",
    ]);
  });

  test("an expired session is no routine", () => {
    expect(read("zookeeper", handshake(26, 0))).toEqual(["resume session 0x1a → SESSION_EXPIRED"]);
  });
});

describe("Kafka", () => {
  function turn<Name extends kafka.ApiName>(
    name: Name,
    version: number,
    request: kafka.RequestInput<Name>,
    response: kafka.ResponseInput<Name>,
  ): Turn {
    const header = { name, version, correlationId: 7, clientId: "app" };
    return [dataOf(kafka.encodeRequest(header, request)), dataOf(kafka.encodeResponse(header, response))];
  }
  const inOrders = <Fields>(fields: Fields) => ({
    topics: [{ name: "orders", partitions: [{ partition: 0, ...fields }] }],
  });
  const member = { groupId: "billing", generation: 1, memberId: "m" };
  const batch = batchOf(["a", "b"]);

  test("records are shown with their partitions and offsets, and a fetch without any is routine", () => {
    const produce = (error: number, baseOffset: number) =>
      turn("produce", 7, produceOf("orders", batch), inOrders({ error, baseOffset }));
    const fetch = (records: Uint8Array) =>
      turn(
        "fetch",
        11,
        fetchOf("orders", { fetchOffset: 1 }),
        inOrders({ error: 0, highWatermark: 2, lastStableOffset: 2, records }),
      );
    expect(read("kafka", produce(0, 5), produce(6, -1), fetch(batch), fetch(new Uint8Array()))).toEqual([
      "produce orders[0] a, b → offset 5",
      "produce orders[0] a, b → NOT_LEADER_OR_FOLLOWER",
      "fetch orders → orders[0] offset 1: b",
      "[fetch orders → nothing]",
    ]);
  });

  test("of a group, the assignments, the commits and the failed heartbeats are of interest", () => {
    const assignment = kafka.assignmentPayload.encode(0, { topics: [{ name: "orders", partitions: [0, 1] }] });
    const turns = [
      turn("syncGroup", 3, { ...member, assignments: [] }, { error: 0, assignment }),
      turn("offsetCommit", 5, { ...member, ...inOrders({ offset: 2 }) }, inOrders({ error: 0 })),
      turn("heartbeat", 3, member, { error: 0 }),
      turn("heartbeat", 3, member, { error: kafka.errors.rebalanceInProgress }),
    ];
    expect(read("kafka", ...turns)).toEqual([
      "syncGroup (group billing) → assigned orders[0, 1]",
      "commit orders[0] next offset 2 (group billing) → OK",
      "[heartbeat (group billing) → OK]",
      "heartbeat (group billing) → REBALANCE_IN_PROGRESS",
    ]);
  });
});

test.each(builtInServices)(
  "bytes that %s would refuse never throw, and only their number is shown",
  async (service) => {
    const refused = createServiceReaders()(service).readClient("*secret\r\n");
    expect(refused.map((body) => bodyText(body, 80))).toEqual(["<9 bytes in an unknown protocol>"]);
    const chunk = fc.uint8Array({ size: "medium" }).map((bytes) => dataOf(bytes));
    const framed = chunk.map((data) => `\0\0\0${String.fromCharCode(data.length)}${data}`);
    const readsAll = (chunks: readonly string[]): void => {
      const reader = createServiceReaders()(service);
      for (const [at, data] of chunks.entries()) reader[at % 2 === 0 ? "readClient" : "readServer"](data);
    };
    await fc.assert(fc.property(fc.array(fc.oneof(chunk, framed)), readsAll));
  },
);
