import { describe, expect, test } from "vitest";
import type { TopicSettings } from "../../machine/topics/index.ts";
import { nameOf } from "../index.ts";
import { Cluster, type Name, type Rules } from "./cluster.fixture.ts";

/** The board `a` leads a partition with the record `x`. */
function withRecord(replicas: number, settings: Partial<TopicSettings> = {}, rules: Rules = {}): Cluster {
  const cluster = Cluster.withTopic(settings, rules, 1, replicas);
  expect(cluster.write("a", "x").result).toMatchObject({ error: null });
  return cluster;
}

function hasLog(cluster: Cluster, name: Name): boolean {
  return cluster.running.get(name).logs.all.has(nameOf(cluster.topic, 0));
}

function untilMoved(cluster: Cluster): Name {
  cluster.until(() => cluster.partition().reassignment === undefined);
  cluster.run(50);
  return cluster.roles().leader;
}

describe("a board that is drained", () => {
  /** Drains `a` while its successor `b` cannot fetch. */
  function withStuckCopy(settings: Partial<TopicSettings> = {}): Cluster {
    const cluster = withRecord(1, settings);
    cluster.cut("a", "b", "c");
    cluster.submit({ op: "drain", boards: [1] });
    cluster.run(2_000);
    expect(cluster.partition().reassignment).toEqual({ adding: [2], removing: [1] });
    return cluster;
  }

  function lostInHandover(replicas: number, rules: Rules = {}): readonly string[] {
    const cluster = withRecord(replicas, { flushFirst: false }, rules);
    cluster.afterStep = () => cluster.produce("a", `r${cluster.writes.length}`, { acks: 1 });
    cluster.run(100);
    cluster.submit({ op: "drain", boards: [1] });
    const stored = cluster.consume(untilMoved(cluster)).split(" ");
    expect(cluster.partition().replicas).toEqual(replicas === 1 ? [2] : [2, 3]);
    return cluster.writes.flatMap(({ value, result }) =>
      result?.error === null && !stored.includes(value) ? [value] : [],
    );
  }

  test.each([1, 2, 3])(
    "hands over one of %i replicas under load, with all that acks=1 has acknowledged",
    (replicas) => {
      expect(lostInHandover(replicas)).toEqual([]);
    },
  );

  test("would lose such records if it waited only for the high watermark", () => {
    expect(lostInHandover(3, { offsetAwaitedByHandover: (_end, highWatermark) => highWatermark })).not.toEqual([]);
  });

  test("accepts acks=all until its successor is in sync, and keeps its records afterwards", () => {
    const cluster = withStuckCopy();
    expect(cluster.write("a", "y").result).toMatchObject({ error: null });
    expect(cluster.on("a").recordsToMove()).toBe(2);
    cluster.heal();
    expect(cluster.consume(untilMoved(cluster))).toBe("x y");
    cluster.run(3_000);
    expect([hasLog(cluster, "a"), cluster.setAside]).toEqual([true, []]);
  });

  test("gets another successor if the first one dies", () => {
    const cluster = withStuckCopy();
    cluster.stop("b");
    cluster.heal();
    expect([untilMoved(cluster), cluster.partition().replicas, cluster.consume("c")]).toEqual(["c", [3], "x"]);
  });

  test("waits for a successor that is down, rather than leave one copy", () => {
    const cluster = withRecord(2);
    cluster.stop("c");
    cluster.run(1_500);
    cluster.submit({ op: "drain", boards: [1] });
    cluster.run(5_000);
    expect(cluster.roles()).toMatchObject({ leader: "a", isr: "ab" });
    cluster.recover();
    expect([cluster.partition().replicas, cluster.roles().isr]).toEqual([[2, 3], "bc"]);
  });

  test("goes on after a restart, which elects no partial copy even with unclean elections", () => {
    const cluster = withStuckCopy({ uncleanElections: true });
    cluster.stop("a");
    cluster.run(2_000);
    expect(cluster.roles().leader).toBeNull();
    cluster.recover();
    expect([untilMoved(cluster), cluster.consume("b")]).toEqual(["b", "x"]);
  });

  test("leaves a durable copy, even of a topic that does not flush", () => {
    const cluster = withRecord(1, { flushFirst: false });
    cluster.submit({ op: "drain", boards: [1] });
    cluster.stop(untilMoved(cluster));
    cluster.recover();
    expect(cluster.consume("b")).toBe("x");
  });

  test("keeps its replica if the drain is cancelled, and the successor's log is deleted", () => {
    const cluster = withStuckCopy();
    cluster.submit({ op: "undrain", boards: [1] });
    expect([untilMoved(cluster), cluster.partition().replicas]).toEqual(["a", [1]]);
    cluster.run(1_500);
    expect([hasLog(cluster, "b"), cluster.setAside]).toEqual([false, []]);
  });

  test("keeps its records if it returns to a last replica that has just lost its disk", () => {
    const cluster = withRecord(3);
    cluster.submit({ op: "drain", boards: [2, 3] });
    cluster.replaceDisk(untilMoved(cluster));
    cluster.submit({ op: "undrain", boards: [2, 3] });
    cluster.recover();
    expect([cluster.roles().leader, cluster.logs()]).toEqual([null, { a: "", b: "x", c: "x" }]);
  });

  test("keeps serving if no board stays", () => {
    const cluster = withRecord(2);
    cluster.submit({ op: "drain", boards: [1, 2, 3] });
    cluster.run(2_000);
    expect(cluster.write("a", "y").result).toMatchObject({ error: null });
  });
});

describe("a dead board that is removed", () => {
  function withoutA(replicas: number): Cluster {
    const cluster = withRecord(replicas);
    cluster.stop("a");
    cluster.members = ["b", "c"];
    cluster.run(2_500);
    return cluster;
  }

  function addAgain(cluster: Cluster): void {
    cluster.members = ["a", "b", "c"];
    cluster.recover();
    cluster.run(2_500);
    expect(cluster.controller.boardNamed("a")).not.toHaveProperty("isRemoved");
  }

  test("is replaced by another one, and the partition accepts writes again", () => {
    const cluster = withoutA(2);
    expect([cluster.partition().replicas, cluster.roles()]).toEqual([[2, 3], { leader: "b", isr: "bc", elr: "" }]);
    expect(cluster.write("b", "y").result).toMatchObject({ error: null });
    expect(cluster.logs()).toEqual({ b: "x y", c: "x y" });
  });

  test("sets its former replica aside when it is added again", () => {
    const cluster = withoutA(2);
    addAgain(cluster);
    expect([hasLog(cluster, "a"), cluster.setAside]).toEqual([false, ["a"]]);
  });

  test("leaves too few boards for a topic, which gets its replicas back when a board is added", () => {
    const cluster = withoutA(3);
    cluster.submit({ op: "addPartitions", topic: cluster.topic, partitions: 2 });
    expect([cluster.partition().replicas, cluster.partition(1).replicas.length]).toEqual([[2, 3], 2]);
    const create = { op: "create", name: "u", partitions: 1, replicas: 3, settings: {} } as const;
    expect(cluster.controller.whyRefused(create)?.message).toContain("from 1 to 2");
    addAgain(cluster);
    expect([cluster.roles().isr, cluster.roles(1).isr, cluster.partition().reassignment]).toEqual([
      "abc",
      "abc",
      undefined,
    ]);
  });

  test("serves its only copy when it is added again", () => {
    const cluster = withoutA(1);
    expect(cluster.roles().leader).toBeNull();
    addAgain(cluster);
    expect([cluster.partition().replicas, cluster.consume("a")]).toEqual([[1], "x"]);
  });

  test("loses its only copy to an unclean election, but does not delete it", () => {
    const cluster = withoutA(1);
    cluster.submit({ op: "configure", topic: cluster.topic, settings: { uncleanElections: true } });
    expect(cluster.write(untilMoved(cluster), "y").result).toMatchObject({ error: null, baseOffset: 0 });
    addAgain(cluster);
    expect(cluster.setAside).toEqual(["a"]);
  });
});
