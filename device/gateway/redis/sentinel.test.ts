import { describe, expect, test } from "vitest";
import { TestCluster } from "./cluster.fixture.ts";
import { ok, push, status } from "./resp/index.ts";

const subscribed = ["subscribe", "+switch-master", 1];

function switched(from: string, to: string): readonly string[] {
  return ["message", "+switch-master", `mymaster ${from}.test 6379 ${to}.test 6379`];
}

/** `a` leads, and `b` is next. The session outlasts the links to a leader that is cut off, and the hold. */
function started(): TestCluster {
  const cluster = new TestCluster({ sessionMs: 8_000 });
  cluster.connect().call("SET k 1");
  cluster.pass(10);
  return cluster;
}

describe.for(["b", "c"] as const)("given a listener for Sentinel's events at the standby %s", (name) => {
  test("when one leader after the other is cut off, then it gets each switch on the same connection", () => {
    const cluster = started();
    const listener = cluster.connect(cluster[name]);
    listener.call("SUBSCRIBE +switch-master");
    cluster.a.isCut = true;
    cluster.pass(8_100);
    expect(listener.replies).toEqual([subscribed, switched("a", "b")]);
    cluster.a.isCut = false;
    cluster.pass(500);
    cluster.b.isCut = true;
    cluster.pass(8_100);
    cluster.b.isCut = false;
    cluster.pass(500);
    expect([listener.replies.slice(2), listener.isClosed]).toEqual([[switched("b", "c")], false]);
  });

  test("when the leader has answered a part of its greeting, then each request gets one reply, in its version", () => {
    const cluster = started();
    const listener = cluster.connect(cluster[name]);
    listener.call("HELLO 3", "CLIENT SETNAME n", "SENTINEL get-master-addr-by-name mymaster");
    cluster.a.isCut = true;
    listener.call("PING", "SUBSCRIBE +switch-master");
    cluster.pass(8_100);
    listener.call("SENTINEL get-master-addr-by-name mymaster");
    expect(listener.replies.slice(1)).toEqual([
      ok,
      ["a.test", "6379"],
      status("PONG"),
      push(subscribed),
      push(switched("a", "b")),
      ["b.test", "6379"],
    ]);
  });
});

test("the patterns of node-redis get the former leader as a new replica", () => {
  const cluster = started();
  const listener = cluster.connect(cluster.c);
  listener.call("PSUBSCRIBE switch-master [-+]sdown +slave +sentinel [-+]odown +slave-reconf-done");
  cluster.a.isCut = true;
  cluster.pass(8_100);
  const text = "slave a.test:6379 a.test 6379 @ mymaster b.test 6379";
  expect(listener.replies.slice(6)).toEqual([["pmessage", "+slave", "+slave", text]]);
});

test.each(["SUBSCRIBE +switch-master news", "SUBSCRIBE +4930123 news", "PSUBSCRIBE *"])(
  "%s is relayed, and gets the messages of other boards' clients",
  (command) => {
    const cluster = started();
    cluster.connect(cluster.c).call(command);
    expect(cluster.connect().call("PUBLISH news hello")).toBe(1);
  },
);

test("a listener that goes on to use the cache is closed, so that its client reaches the leader", () => {
  const cluster = started();
  const client = cluster.connect(cluster.c);
  client.call("SUBSCRIBE +switch-master", "SUBSCRIBE news");
  cluster.pass(50);
  expect(client.isClosed).toBe(true);
});

test("the boards that Sentinel names have its roles, and a standby that is cut off falls behind", () => {
  const cluster = started();
  const [leader, standby] = [cluster.connect(), cluster.connect(cluster.b)];
  cluster.pass(1_000);
  const before = cluster.cache.numberOf(cluster.cache.token);
  cluster.c.isCut = true;
  leader.call("INCR k");
  cluster.pass(3_500);
  expect(standby.call("ROLE")).toEqual(["slave", "a.test", 6_379, "connected", before + 1]);
  expect(leader.call("ROLE")).toEqual([
    "master",
    before + 1,
    [
      ["b.test", "6379", `${before + 1}`],
      ["c.test", "6379", `${before}`],
    ],
  ]);
  expect(leader.call("INFO replication")).toMatch(`slave1:ip=c.test,port=6379,state=online,offset=${before},lag=3\r`);
});
