import { describe, expect, test } from "vitest";
import { clientsMaxFor } from "./clients-max.ts";
import { TestCluster } from "./cluster.fixture.ts";
import { error, ok } from "./resp/index.ts";

describe.each(["a", "b"] as const)(
  "given the leader a, and a client of %s that shuts down its sending side",
  (name) => {
    function started() {
      const cluster = new TestCluster();
      cluster.connect().call("SET k 1");
      cluster.pass(10);
      return { cluster, client: cluster.connect(cluster[name]) };
    }

    test("then it gets the replies to a long pipeline, and is closed", () => {
      const { cluster, client } = started();
      cluster.stepsPerTurn = 20;
      client.send(["SET", "large", "x".repeat(600_000)], ...new Array(300).fill("INCR k"));
      client.end();
      cluster.pass(3_000);
      expect([client.replies.length, client.replies.at(-1), client.isClosed]).toEqual([301, 301, true]);
    });

    test.each([[[]], [["SUBSCRIBE news"]], [["MULTI", "INCR k"]]])("after %j, then it is closed", (commands) => {
      const { cluster, client } = started();
      client.send(...commands);
      client.end();
      cluster.pass(50);
      expect([client.replies.length, client.isClosed]).toEqual([commands.length, true]);
    });
  },
);

test.each(["a", "c"] as const)("a client of %s that stops sending between two leaders gets its reply", (name) => {
  const cluster = new TestCluster();
  cluster.connect(cluster.b).call("SET k 1");
  cluster.pass(10);
  cluster.b.isCut = true;
  const client = cluster.connect(cluster[name]);
  client.send("INCR k");
  client.end();
  cluster.pass(3_000);
  expect([client.replies, client.isClosed]).toEqual([[2], true]);
});

describe.for(["a", "c"] as const)("given that %s holds a command between two leaders", (name) => {
  test.for(["reset", "end"] as const)("when its client gives up with %s, then no leader executes it", (how) => {
    const cluster = new TestCluster();
    cluster.connect(cluster.b).call("SET k 1");
    cluster.pass(10);
    cluster.b.isCut = true;
    const client = cluster.connect(cluster[name]);
    client.send("INCR k");
    cluster.pass(200);
    client[how]();
    cluster.pass(3_000);
    expect(cluster.connect(cluster[name]).call("GET k")).toBe("1");
  });
});

test("the limit on connections follows the memory, up to Redis's default", () => {
  expect([512e6, 1e9, 64e9].map((bytes) => clientsMaxFor(bytes))).toEqual([400, 781, 10_000]);
});

test.each([
  { small: "a", used: "a" },
  { small: "a", used: "b" },
  { small: "b", used: "b" },
] as const)("given room for two clients on $small, then a third of $used is refused until one leaves", (boards) => {
  const cluster = new TestCluster();
  cluster.memoryBytes = 2_600_000;
  cluster.restart(cluster[boards.small]);
  cluster.connect().call("SET k 1", "QUIT");
  const connect = () => cluster.connect(cluster[boards.used]);
  const clients = [connect(), connect(), connect()];
  for (const client of clients) client.call("GET k");
  expect(clients.map(({ replies }) => replies)).toEqual([["1"], ["1"], [error("ERR max number of clients reached")]]);
  expect(clients.map(({ isClosed }) => isClosed)).toEqual([false, false, true]);
  expect([clients[0]?.call("QUIT"), connect().call("GET k")]).toEqual([ok, "1"]);
});
