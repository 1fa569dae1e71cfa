import { expect, test } from "vitest";
import { TestCluster } from "./cluster.fixture.ts";

test("given a write that took 30 ms, then stat shows its client and its latency, until srst and crst", () => {
  const cluster = new TestCluster({ boards: ["a", "b"] });
  const client = cluster.connect("b");
  cluster.setBehind("b", true);
  client.ask({ type: "create", path: "/a" });
  cluster.pass(30_000);
  expect(cluster.askWord("srvr", "b")).toContain("Outstanding: 1\n");
  cluster.setBehind("b", false);
  client.ask({ type: "exists", path: "/a" });
  const before = cluster.askWord("stat", "b");
  expect(before).toContain("Clients:\n /127.0.0.1:40001[1](queued=0,recved=3,sent=3,");
  expect(before).toContain("Latency min/avg/max: 0/15/30\nReceived: 3\n");
  expect(cluster.askWord("srst", "b")).toBe("Server stats reset.\n");
  expect(cluster.askWord("crst", "b")).toBe("Connection stats reset.\n");
  expect(cluster.askWord("stat", "b")).toMatch(/recved=0,sent=0,.*max: 0\/0\/0\nReceived: 0\n/s);
});

test("given nodes that come and go, then mntr follows the size of their paths and data", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  const size = () => Number(/^zk_approximate_data_size\t(\d+)$/m.exec(cluster.askWord("mntr"))?.[1]);
  const empty = size();
  client.ask({ type: "create", path: "/a", data: "12345" });
  client.ask({ type: "setData", path: "/a", data: "123" });
  expect(size()).toBe(empty + 5);
  client.ask({ type: "delete", path: "/a" });
  expect(size()).toBe(empty);
});

test("given watches and ephemeral nodes, then wchc, wchp and dump list only those that everyone may read", () => {
  const cluster = new TestCluster();
  const client = cluster.connect();
  client.ask({ type: "auth", scheme: "digest", credentials: "alice:secret" });
  client.ask({ type: "create", path: "/private", acl: [[31, "auth", ""]] });
  for (const path of ["/a", "/b", "/private/c"]) {
    client.ask({ type: "create", path, mode: "ephemeral" });
    client.ask({ type: "getData", path, watch: true });
  }
  const session = `0x${client.session?.session.toString(16)}`;
  expect(cluster.askWord("wchc")).toBe(`${session}\n\t/a\n\t/b\n\n`);
  expect(cluster.askWord("wchp")).toBe(`/a\n\t${session}\n/b\n\t${session}\n\n`);
  expect(cluster.askWord("dump").split(":\n").at(-1)).toBe("\t/a\n\t/b\n");
});
