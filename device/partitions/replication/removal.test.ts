import { expect, test } from "vitest";
import { nameOf } from "../index.ts";
import { Cluster } from "./cluster.fixture.ts";

/** The board `a` leads a partition with one record, and is then removed from the cluster. */
function withoutA(replicas: number): Cluster {
  const cluster = new Cluster();
  cluster.on("a").use();
  cluster.run(30);
  cluster.topic = cluster.submit({ op: "create", name: "t", partitions: 1, replicas, settings: {} });
  cluster.run(30);
  expect(cluster.write("a", "x").result).toMatchObject({ error: null });
  cluster.stop("a");
  cluster.members = ["b", "c"];
  cluster.run(2_500);
  return cluster;
}

test("given a removed board, then another one copies its replica, and the partition accepts writes again", () => {
  const cluster = withoutA(2);
  expect([cluster.partition().replicas, cluster.roles()]).toEqual([[2, 3], { leader: "b", isr: "bc", elr: "" }]);
  expect(cluster.write("b", "y").result).toMatchObject({ error: null });
  expect(cluster.logs()).toEqual({ b: "x y", c: "x y" });
});

test("given a board that was replaced, when it is added again, then it deletes its former replica", () => {
  const cluster = withoutA(2);
  cluster.members = ["a", "b", "c"];
  cluster.recover();
  cluster.run(1_500);
  expect(cluster.controller.boardNamed("a")).not.toHaveProperty("isRemoved");
  expect(cluster.running.get("a")?.logs.all.has(nameOf(cluster.topic, 0))).toBe(false);
});

test("given no board without a replica, then the removed one keeps its place until a new board registers", () => {
  const cluster = withoutA(3);
  expect(cluster.partition().replicas).toEqual([1, 2, 3]);
  const create = { op: "create", name: "u", partitions: 1, replicas: 3, settings: {} } as const;
  expect(cluster.controller.whyRefused(create)?.message).toContain("from 1 to 2");
  const unchanged = { boot: "1", disk: "1", timeoutMs: 700, damaged: [], members: [] };
  cluster.submit({ op: "register", board: "d", epoch: 0, ...unchanged });
  expect(cluster.partition().replicas).toEqual([2, 3, 4]);
});

test("given a removed board with the only copy, then the partition waits for it, or for unclean elections", () => {
  const cluster = withoutA(1);
  expect(cluster.partition()).toMatchObject({ replicas: [1], leader: null });
  cluster.submit({ op: "configure", topic: cluster.topic, settings: { uncleanElections: true } });
  cluster.run(100);
  expect(cluster.write(cluster.roles().leader ?? "a", "y").result).toMatchObject({ error: null, baseOffset: 0 });
});
