import { describe, expect, test } from "vitest";
import { Cluster, names } from "./cluster.fixture.ts";

const everywhere = (log: string) => ({ a: log, b: log, c: log });
const monthMs = 30 * 86_400_000;

describe("retention", () => {
  test.each([-1, 0, 1e13])(
    "a record with the timestamp %i stays for the topic's time, on all replicas",
    (timestampMs) => {
      const cluster = Cluster.withTopic({ retentionMs: 2_500 });
      for (const name of names) cluster.aheadMs[name] = monthMs;
      cluster.write("a", "x", { timestampMs });
      cluster.run(2_500);
      expect(cluster.logs()).toEqual(everywhere("x"));
      cluster.run(3_000);
      expect(cluster.logs()).toEqual(everywhere(""));
    },
  );

  test("when all clocks jump, and leaders change and restart, then records, tombstones and producers stay", () => {
    const cluster = Cluster.withTopic({ cleanup: "compact,delete", segmentBytes: 1 });
    const producer = { producerId: 7, producerEpoch: 0, firstSequence: 0 };
    for (const value of ["k=", "l=1"]) cluster.write("a", value);
    cluster.write("a", "m=1", { producer });
    for (const name of names) {
      cluster.run(2_000);
      for (const each of names) cluster.aheadMs[each] += monthMs;
      cluster.run(2_000);
      cluster.stop(name);
      cluster.aheadMs[name] += monthMs;
      cluster.recover();
    }
    expect(cluster.write(cluster.roles().leader ?? "a", "m=1", { producer }).result).toMatchObject({ baseOffset: 2 });
    expect(cluster.logs()).toEqual(everywhere("(deleted) l=1 m=1"));
  });

  test("a clock that jumps back does not delay it", () => {
    const cluster = Cluster.withTopic({ retentionMs: 2_500 });
    cluster.write("a", "x");
    cluster.run(1_500);
    cluster.aheadMs.a = -monthMs;
    cluster.run(4_000);
    expect(cluster.logs()).toEqual(everywhere(""));
  });

  test.each(["a", "b"] as const)("while %s is cut off, it does not apply a limit that has been lifted", (name) => {
    const cluster = Cluster.withTopic({ retentionMs: 2_500 });
    cluster.write("a", "x");
    cluster.run(100);
    cluster.cut(name);
    cluster.submit({ op: "amend", topic: cluster.topic, settings: { retentionMs: -1 } });
    cluster.run(6_000);
    expect(cluster.logs()).toEqual(everywhere("x"));
  });
});

describe("compaction", () => {
  const compacted = { cleanup: "compact", segmentBytes: 1, dirtyRatio: 0, tombstoneMs: 0 } as const;

  test.each(["cut", "stop"] as const)("a key that is deleted during a replica's %s is gone there too", (fault) => {
    const cluster = Cluster.withTopic(compacted);
    cluster.write("a", "k=1 l=1");
    cluster[fault]("c");
    cluster.run(1_200);
    for (const value of ["k=", "m=1"]) cluster.write("a", value);
    cluster.run(4_000);
    expect(cluster.consume("a", 2)).not.toContain("(deleted)");
    cluster.recover();
    expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("l=1 m=1")]);
  });

  test("a leader keeps a tombstone until a follower that is only behind has it", () => {
    const cluster = Cluster.withTopic(compacted);
    cluster.write("a", "k=1 l=1");
    cluster.cut("a", "c");
    cluster.run(3_300);
    for (const value of ["k=", "m=1"]) cluster.write("a", value);
    cluster.run(4_000);
    expect(cluster.logs()).toEqual({ a: "l=1 (deleted) m=1", b: "l=1 m=1", c: "k=1 l=1" });
    cluster.recover();
    cluster.run(4_000);
    expect(cluster.logs()).toEqual(everywhere("l=1 m=1"));
  });
});
