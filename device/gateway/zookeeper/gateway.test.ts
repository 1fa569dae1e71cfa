import { describe, expect, test } from "vitest";
import { defaultRaftOptions } from "../../raft/index.ts";
import { encodeRequest, readStat } from "./client-codec.ts";
import { TestCluster } from "./cluster.fixture.ts";
import { gatewayRules } from "./rules.ts";

describe("given a client with a session", () => {
  test("when it writes and reads, then it gets its data back, with the numbers of the node", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    expect(client.session?.timeoutMs).toBe(10_000);
    expect(client.ask({ type: "create", path: "/a", data: "one" })?.record.string()).toBe("/a");
    expect(client.errorOf({ type: "setData", path: "/a", data: "two", version: 0 })).toBe(0);
    const read = client.ask({ type: "getData", path: "/a" });
    expect(read?.record.data()).toBe("two");
    expect(read === undefined ? null : readStat(read.record)).toMatchObject({
      version: 1,
      dataLength: 3,
      childCount: 0,
    });
    expect(read?.zxid).toBe(cluster.tree().lastZxid);
  });

  test("when requests fail, then it gets ZooKeeper's errors", () => {
    const client = new TestCluster().connect();
    client.ask({ type: "create", path: "/a" });
    client.ask({ type: "create", path: "/a/b" });
    client.ask({ type: "create", path: "/e", mode: "ephemeral" });
    expect(client.errorOf({ type: "create", path: "/a" })).toBe(-110);
    expect(client.errorOf({ type: "create", path: "/x/y" })).toBe(-101);
    expect(client.errorOf({ type: "create", path: "/e/y" })).toBe(-108);
    expect(client.errorOf({ type: "create", path: "/a/" })).toBe(-8);
    expect(client.errorOf({ type: "create", path: "/b", acl: [] })).toBe(-114);
    expect(client.errorOf({ type: "delete", path: "/a" })).toBe(-111);
    expect(client.errorOf({ type: "delete", path: "/zookeeper" })).toBe(-8);
    expect(client.errorOf({ type: "setData", path: "/a", data: "", version: 7 })).toBe(-103);
    expect(client.errorOf({ type: "getData", path: "/none" })).toBe(-101);
    expect(client.errorOf({ type: "checkWatches", path: "/a", watch: "any" })).toBe(-121);
    expect(client.errorOf({ type: "reconfig" })).toBe(-123);
  });

  test("when many requests arrive at once, then the responses are in order, and a read sees the writes before it", () => {
    const client = new TestCluster().connect();
    client.ask({ type: "create", path: "/a", data: "0" });
    const sent = Array.from({ length: 50 }, (_, at) => 100 + at);
    for (const xid of sent) {
      const version = xid % 2 === 0 ? null : "read";
      client.ask(
        version === null ? { type: "setData", path: "/a", data: `${xid}` } : { type: "getData", path: "/a" },
        xid,
      );
    }
    const responses = client.responses.filter(({ xid }) => xid >= 100);
    expect(responses.map(({ xid }) => xid)).toEqual(sent);
    for (const { xid, record } of responses) if (xid % 2 === 1) expect(record.data()).toBe(`${xid - 1}`);
  });

  test("when it closes its session, then its ephemeral nodes are deleted, it gets a response, and the connection ends", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    client.ask({ type: "create", path: "/e", mode: "ephemeral" });
    expect(client.errorOf({ type: "closeSession" })).toBe(0);
    expect(client.isClosed).toBe(true);
    expect(cluster.tree().nodes.get("/e")).toBeUndefined();
    expect(cluster.tree().sessions.size).toBe(0);
  });
});

test("given a client that only pings while the cluster has no leader, then it is not read further after a while", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  cluster.hasLeader = false;
  const ping = encodeRequest(-2, { type: "ping" });
  const pings = new Uint8Array(2_000 * ping.length);
  for (let at = 0; at < pings.length; at += ping.length) pings.set(ping, at);
  expect(cluster.gateway().mayRead(client.id)).toBe(true);
  client.sendBytes(pings);
  expect(cluster.gateway().mayRead(client.id)).toBe(false);
  cluster.hasLeader = true;
  cluster.pass(1_000_000);
  expect(client.messages).toHaveLength(2_000);
  expect(cluster.gateway().mayRead(client.id)).toBe(true);
});

describe("given a client that writes in the same turn as another client", () => {
  const write = encodeRequest(1, { type: "create", path: "/a" });

  test.each([2 ** 56, -(2 ** 56)])(
    "when the other one continues the session %d of a real ZooKeeper, then that has expired, and the write succeeds",
    (session) => {
      const cluster = new TestCluster();
      const client = cluster.connect();
      cluster.gateway().receive(client.id, write, cluster.nowUs);
      const other = cluster.connect("a", { timeoutMs: 10_000, session, password: new Uint8Array(16) });
      expect(other).toMatchObject({ session: { timeoutMs: 0 }, isClosed: true });
      expect([client.responses.at(-1)?.error, client.isClosed]).toEqual([0, false]);
    },
  );

  test.each([
    ["a time to live without its mode", { type: "createTtl", path: "/b", mode: "persistent", ttlMs: 5 }],
    ["the mode of a time to live without one", { type: "create", path: "/b", mode: "ttl" }],
    ["an endless time to live", { type: "createTtl", path: "/b", mode: "ttl", ttlMs: 2 ** 60 }],
  ] as const)("when the other one gives %s, then only its request is refused", (_, asked) => {
    const cluster = new TestCluster();
    const [client, other] = [cluster.connect(), cluster.connect()];
    cluster.gateway().receive(client.id, write, cluster.nowUs);
    expect(other.errorOf(asked)).toBe(-8);
    expect([client.responses.at(-1)?.error, client.isClosed]).toEqual([0, false]);
  });
});

describe("given the maximum size of an entry in the log", () => {
  const { entryBytesMax } = defaultRaftOptions;
  const longest = ({ log }: TestCluster) => Math.max(...log.map((entry) => entry.length));

  test("when a client sends a small and a large write at once, then both fit, and are answered in order", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const binary = { base64: "/".repeat(1_398_000) };
    const small = encodeRequest(1, { type: "create", path: "/small", data: "x".repeat(90_000) });
    const large = encodeRequest(2, { type: "create", path: "/large", data: binary });
    const both = new Uint8Array(small.length + large.length);
    both.set(small);
    both.set(large, small.length);
    client.sendBytes(both);
    expect(longest(cluster)).toBeLessThan(entryBytesMax);
    expect(client.responses.map(({ xid, error }) => [xid, error])).toEqual([
      [1, 0],
      [2, 0],
    ]);
  });

  test("when the entry for a request would exceed it, then the connection ends, and other clients can write", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const check = { type: "check", path: "/", version: 0 } as const;
    client.ask({ type: "multi", operations: Array.from({ length: 50_000 }, () => check) });
    expect(client.isClosed).toBe(true);
    expect(cluster.connect().errorOf({ type: "create", path: "/a" })).toBe(0);
    expect(longest(cluster)).toBeLessThan(entryBytesMax);
  });
});

describe("watches", () => {
  test("given a client that watches a node, when it changes the node itself, then the event comes before the response", () => {
    const client = new TestCluster().connect();
    client.ask({ type: "create", path: "/a", data: "1" });
    client.ask({ type: "getData", path: "/a", watch: true });
    client.messages.length = 0;
    client.ask({ type: "setData", path: "/a", data: "2" });
    expect(client.messages.map(({ kind }) => kind)).toEqual(["event", "response"]);
    client.ask({ type: "setData", path: "/a", data: "3" });
    expect(client.events).toEqual(["3 /a"]);
  });

  test("given watches of each kind, when nodes change, then each client gets each of its events once", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const writer = cluster.connect("a");
    const [once, persistent, recursive] = [cluster.connect("b"), cluster.connect("b"), cluster.connect("b")];
    writer.ask({ type: "create", path: "/a" });
    expect(once.errorOf({ type: "exists", path: "/a/b", watch: true })).toBe(-101);
    once.ask({ type: "getChildren", path: "/a", watch: true });
    once.ask({ type: "getData", path: "/a", watch: true });
    persistent.ask({ type: "addWatch", path: "/a", isRecursive: false });
    recursive.ask({ type: "addWatch", path: "/a", isRecursive: true });
    writer.ask({ type: "create", path: "/a/b" });
    writer.ask({ type: "setData", path: "/a/b", data: "x" });
    writer.ask({ type: "delete", path: "/a/b" });
    writer.ask({ type: "delete", path: "/a" });
    expect(once.events).toEqual(["1 /a/b", "4 /a", "2 /a"]);
    expect(persistent.events).toEqual(["4 /a", "4 /a", "2 /a"]);
    expect(recursive.events).toEqual(["1 /a/b", "3 /a/b", "2 /a/b", "2 /a"]);
  });

  test("given a client that reconnects, when it sets its watches again, then it gets the missed events before the response", () => {
    const cluster = new TestCluster();
    const writer = cluster.connect();
    for (const path of ["/changed", "/same", "/gone", "/parent"]) writer.ask({ type: "create", path, data: "1" });
    const zxid = cluster.tree().lastZxid;
    writer.ask({ type: "setData", path: "/changed", data: "2" });
    writer.ask({ type: "delete", path: "/gone" });
    writer.ask({ type: "create", path: "/parent/child" });
    writer.ask({ type: "create", path: "/new" });
    const client = cluster.connect();
    const data = ["/changed", "/same", "/gone"];
    const watches = { zxid, data, exists: ["/new", "/never"], child: ["/parent"], persistent: [], recursive: [] };
    client.ask({ type: "setWatches2", watches });
    expect(client.events).toEqual(["3 /changed", "2 /gone", "1 /new", "4 /parent"]);
    expect(client.messages.at(-1)?.kind).toBe("response");
    writer.ask({ type: "setData", path: "/same", data: "2" });
    expect(client.events.at(-1)).toBe("3 /same");
  });
});

describe("sessions", () => {
  test("given a write under way while sessions are reported, when the cluster has ended the gateway's own session, then the client's connection ends, since the outcome is unknown", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    cluster.answersCommands = false;
    client.ask({ type: "create", path: "/a" });
    for (let pings = 0; pings < 10; pings += 1) {
      client.ask({ type: "ping" });
      cluster.pass(100_000);
    }
    // The cluster's time makes a jump.
    cluster.append({ kind: "register", client: "another", timeMs: 1_000_000 });
    cluster.answersCommands = true;
    cluster.pass(3_000_000);
    expect(client.isClosed).toBe(true);
  });

  test("given a client that reconnects to another board, then it keeps its session, and the old connection ends", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const first = cluster.connect("a");
    first.ask({ type: "create", path: "/e", mode: "ephemeral" });
    const second = cluster.connect("b", first.session ?? undefined);
    expect(second.session).toEqual(first.session);
    expect(first.isClosed).toBe(true);
    expect(cluster.tree().nodes.get("/e")?.lifetime).toEqual({ kind: "ephemeral", session: first.session?.session });
  });

  test("given a client that continues its session, then it gets no answer before the leader has confirmed the session", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const { session } = cluster.connect("a");
    if (session === null) throw new Error("The client has no session.");
    cluster.answersQueries = false;
    const continued = cluster.connect("b", session);
    expect(continued.session).toBeNull();
    cluster.answersQueries = true;
    cluster.pass(1_000_000);
    expect(continued.session?.session).toBe(session.session);
  });

  test("given an unknown session or a wrong password, then the client learns that its session has expired", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const session = client.session ?? { timeoutMs: 0, session: 0, password: new Uint8Array() };
    for (const wrong of [
      { ...session, session: 77 },
      { ...session, password: new Uint8Array(16) },
    ]) {
      const refused = cluster.connect("a", wrong);
      expect(refused.session).toEqual({ timeoutMs: 0, session: 0, password: new Uint8Array(16) });
      expect(refused.isClosed).toBe(true);
    }
    expect(client.isClosed).toBe(false);
  });

  test("given a client that has seen a later state, when it connects, then the connection ends without a response", () => {
    const client = new TestCluster().connect("a", undefined, Number.MAX_SAFE_INTEGER);
    expect(client).toMatchObject({ session: null, isClosed: true });
  });

  test("given a client with a session of a cluster that has lost its data, then it learns that the session has expired", () => {
    const before = new TestCluster();
    const old = before.connect();
    for (const path of ["/a", "/b", "/c"]) old.ask({ type: "create", path });
    const client = new TestCluster().connect("a", old.session ?? undefined, before.tree().lastZxid);
    expect(client).toMatchObject({ session: { timeoutMs: 0 }, isClosed: true });
  });

  test("given a follower that learns from the leader that a session has ended, before it has applied its client's close, then it still answers", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const client = cluster.connect("b");
    cluster.setBehind("b", true);
    const requests = [encodeRequest(1, { type: "create", path: "/a" }), encodeRequest(2, { type: "closeSession" })];
    client.sendBytes(Uint8Array.from(requests.flatMap((bytes) => [...bytes])));
    cluster.pass(200_000);
    cluster.setBehind("b", false);
    expect(client.responses.map(({ xid, error }) => `${xid}: ${error}`)).toEqual(["1: 0", "2: 0"]);
    expect(client.isClosed).toBe(true);
  });

  test("given a board without a leader, then pings get no response, and the connection ends after a third of the timeout", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const pings = () => client.responses.filter(({ xid }) => xid === -2).length;
    client.ask({ type: "ping" }, -2);
    cluster.pass(100_000);
    expect(pings()).toBe(1);
    cluster.hasLeader = false;
    client.ask({ type: "ping" }, -2);
    cluster.pass(3_200_000);
    expect(client.isClosed).toBe(false);
    cluster.pass(700_000);
    expect(client.isClosed).toBe(true);
    expect(pings()).toBe(1);
  });

  test("given a board without a leader, when a third of the timeout has passed, then it sends a client nothing more", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const client = cluster.connect("b");
    const writer = cluster.connect("a");
    client.ask({ type: "exists", path: "/a", watch: true });
    cluster.pass(3_400_000);
    writer.ask({ type: "create", path: "/a" });
    expect(client.events).toEqual([]);
    // The message of the client brings a confirmation.
    client.ask({ type: "ping" }, -2);
    cluster.pass(100_000);
    expect(client.events).toEqual(["1 /a"]);
  });
});

describe("order", () => {
  test("given a board that is behind, when a client calls sync, then it waits until the board has caught up", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const reader = cluster.connect("b");
    cluster.setBehind("b", true);
    cluster.connect("a").ask({ type: "create", path: "/a", data: "new" });
    expect(reader.errorOf({ type: "getData", path: "/a" })).toBe(-101);
    expect(reader.ask({ type: "sync", path: "/" }, 50)).toBeUndefined();
    expect(reader.ask({ type: "getData", path: "/a" }, 51)).toBeUndefined();
    cluster.setBehind("b", false);
    expect(reader.responses.map(({ xid }) => xid).slice(-2)).toEqual([50, 51]);
    expect(reader.responses.at(-1)?.record.data()).toBe("new");
  });

  test("given linearizable reads, then each read waits until the board has caught up", () => {
    const cluster = new TestCluster({ boards: ["a", "b"], linearizableReads: true });
    const reader = cluster.connect("b");
    cluster.setBehind("b", true);
    cluster.connect("a").ask({ type: "create", path: "/a", data: "new" });
    expect(reader.ask({ type: "getData", path: "/a" }, 50)).toBeUndefined();
    expect(reader.ask({ type: "exists", path: "/a" }, 51)).toBeUndefined();
    cluster.setBehind("b", false);
    expect(reader.responses.map(({ xid, error }) => [xid, error])).toEqual([
      [50, 0],
      [51, 0],
    ]);
  });

  test("given a board that applies late, then a write is answered only when the board has applied it", () => {
    const cluster = new TestCluster({ boards: ["a", "b"] });
    const client = cluster.connect("b");
    cluster.setBehind("b", true);
    expect(client.ask({ type: "create", path: "/a" }, 7)).toBeUndefined();
    expect(cluster.tree("a").nodes.get("/a")).toBeDefined();
    cluster.setBehind("b", false);
    expect(client.responses.at(-1)).toMatchObject({ xid: 7, error: 0 });
  });

  test("given a multi whose second operation fails, then none takes effect, and each has its error", () => {
    const cluster = new TestCluster();
    const client = cluster.connect();
    const response = client.ask({
      type: "multi",
      operations: [
        { type: "create", path: "/a" },
        { type: "delete", path: "/none" },
        { type: "create", path: "/b" },
      ],
    });
    expect(response?.error).toBe(0);
    const errors = [0, 1, 2].map(() => {
      const { record } = response ?? {};
      expect([record?.int(), record?.bool()]).toEqual([-1, false]);
      expect(record?.int()).toBe(record?.int());
      return cluster.tree().nodes.get("/a");
    });
    expect(errors).toEqual([undefined, undefined, undefined]);
  });
});

describe("permissions", () => {
  const identity = "alice:secret";

  test("given a node for one user, then others can neither read nor change it", () => {
    const cluster = new TestCluster();
    const alice = cluster.connect();
    expect(alice.ask({ type: "auth", scheme: "digest", credentials: identity }, -4)).toMatchObject({ error: 0 });
    alice.ask({ type: "create", path: "/a", data: "x", acl: [[31, "auth", ""]] });
    const bob = cluster.connect();
    expect(bob.errorOf({ type: "getData", path: "/a" })).toBe(-102);
    expect(bob.errorOf({ type: "setData", path: "/a", data: "y" })).toBe(-102);
    expect(bob.errorOf({ type: "exists", path: "/a" })).toBe(0);
    expect(alice.errorOf({ type: "setData", path: "/a", data: "y" })).toBe(0);
    bob.ask({ type: "auth", scheme: "digest", credentials: identity }, -4);
    expect(bob.ask({ type: "getData", path: "/a" })?.record.data()).toBe("y");
  });

  test("given watches of each kind, then a client gets events only of the nodes that it may read", () => {
    const cluster = new TestCluster();
    const [alice, bob] = [cluster.connect(), cluster.connect()];
    const acl = [[31, "auth", ""]] as const;
    alice.ask({ type: "auth", scheme: "digest", credentials: identity });
    for (const client of [alice, bob]) client.ask({ type: "addWatch", path: "/", isRecursive: true });
    bob.ask({ type: "addWatch", path: "/a", isRecursive: false });
    bob.ask({ type: "exists", path: "/a/secret", watch: true });
    alice.ask({ type: "create", path: "/a", acl });
    alice.ask({ type: "create", path: "/a/secret", acl });
    alice.ask({ type: "setData", path: "/a/secret", data: "x" });
    const [data, child] = [["/a/secret"], ["/a"]];
    bob.ask({ type: "setWatches2", watches: { zxid: 0, data, exists: data, child, persistent: [], recursive: [] } });
    alice.ask({ type: "delete", path: "/a/secret" });
    alice.ask({ type: "create", path: "/a/open" });
    expect(alice.events).toEqual(["1 /a", "1 /a/secret", "3 /a/secret", "2 /a/secret", "1 /a/open"]);
    expect(bob.events).toEqual(["1 /a/open"]);
  });

  test("given credentials of an unknown scheme, then the client gets an error, and the connection ends", () => {
    const client = new TestCluster().connect();
    expect(client.ask({ type: "auth", scheme: "sasl", credentials: "x" }, -4)).toMatchObject({ error: -115 });
    expect(client.isClosed).toBe(true);
  });
});

test("given a gateway that breaks a rule, then the tests above would see it", () => {
  const kindsWith = (broken: Partial<typeof gatewayRules>, hasLeader: boolean): readonly string[] => {
    const cluster = new TestCluster({ rules: { ...gatewayRules, ...broken } });
    const client = cluster.connect();
    client.ask({ type: "create", path: "/a" });
    client.ask({ type: "getData", path: "/a", watch: true });
    client.messages.length = 0;
    cluster.hasLeader = hasLeader;
    client.ask(hasLeader ? { type: "setData", path: "/a", data: "2" } : { type: "ping" });
    return client.messages.map(({ kind }) => kind);
  };
  expect(kindsWith({}, true)).toEqual(["event", "response"]);
  expect(kindsWith({ eventsFirst: () => false }, true)).toEqual(["response", "event"]);
  expect(kindsWith({}, false)).toEqual([]);
  expect(kindsWith({ answersPing: () => true }, false)).toEqual(["response"]);
});
