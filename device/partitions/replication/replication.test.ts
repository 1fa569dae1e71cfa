import { describe, expect, test } from "vitest";
import { isObject } from "../../json.ts";
import type { TopicSettings } from "../../machine/topics/index.ts";
import { Cluster, type Name, names } from "./cluster.fixture.ts";
import { responseBytesMax } from "./settings.ts";

const everywhere = (log: string) => ({ a: log, b: log, c: log });

describe("producing and consuming", () => {
  test("before the first client's request, no board logs, writes or wakes", () => {
    const cluster = new Cluster();
    cluster.run(1_000);
    expect([cluster.entries, cluster.disks.a.files.size, cluster.on("a").nextWakeUs()]).toEqual([[], 0, Infinity]);
  });

  test("acks 0 is answered at once, acks 1 after the leader's flush, and acks all after the flushes of all", () => {
    const cluster = Cluster.withTopic();
    const writes = ([0, 1, -1] as const).map((acks) => cluster.produce("a", `x${acks} y`, { acks }));
    const offsets = () => writes.map(({ result }) => (result?.error === null ? result.baseOffset : null));
    expect(offsets()).toEqual([0, null, null]);
    cluster.until(() => writes[1]?.result !== null);
    expect([offsets(), cluster.consume("a")]).toEqual([[0, 2, null], ""]);
    cluster.until(() => writes[2]?.result !== null);
    expect(names.map((name) => cluster.on(name).describe(cluster.at())?.durableOffset)).toEqual([6, 6, 6]);
    expect([offsets(), cluster.consume("a", 3)]).toEqual([[0, 2, 4], "x1 y x-1 y"]);
  });

  test("parked reads are woken when the high watermark moves, and when the leadership ends", () => {
    const cluster = Cluster.withTopic({ minIsr: 1, flushFirst: false });
    cluster.stop("b");
    cluster.stop("c");
    cluster.run(1_200);
    expect(cluster.on("a").drain(cluster.nowUs).changed).toEqual([]);
    cluster.produce("a", "x");
    expect(cluster.on("a").drain(cluster.nowUs).changed).toEqual([cluster.at()]);
    cluster.running
      .get("a")
      ?.machine.apply({ op: "delete", topic: cluster.topic }, { index: 99, timeMs: 0, client: "" });
    expect(cluster.on("a").drain(cluster.nowUs).changed).toEqual([cluster.at()]);
  });

  test("requests for the wrong board, partition, epoch, offset or size get Kafka's errors", () => {
    const cluster = Cluster.withTopic({ batchBytesMax: 100 });
    cluster.stop("a");
    cluster.recover();
    const { leaderEpoch } = cluster.partition();
    const errorAt = (epoch: number) => cluster.on("b").offsets({ ...cluster.at(), leaderEpoch: epoch }).error;
    expect([-1, 0, 1].map((step) => errorAt(leaderEpoch + step))).toEqual([
      "fencedLeaderEpoch",
      null,
      "unknownLeaderEpoch",
    ]);
    expect([cluster.consume("a"), cluster.consume("b", 0, 1), cluster.consume("b", 1)]).toEqual([
      "notLeader",
      "unknownPartition",
      "offsetOutOfRange",
    ]);
    expect(cluster.write("b", "x".repeat(50)).result).toEqual({ error: "tooLarge" });
  });

  test("a leader that was replaced during a cut does not call its successor's offsets out of range", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    cluster.cut("a");
    cluster.run(3_500);
    cluster.write("b", "y");
    expect(cluster.consume("a", 2)).toBe("leaderNotAvailable");
  });

  test("a repeated batch gets its first offset; a gap and an old producer epoch are refused", () => {
    const cluster = Cluster.withTopic();
    const send = (value: string, producerEpoch: number, firstSequence: number) => {
      const { result } = cluster.write("a", value, { producer: { producerId: 7, producerEpoch, firstSequence } });
      return result?.error === null ? result.baseOffset : result?.error;
    };
    expect([send("x y", 1, 0), send("z", 1, 2), send("x y", 1, 0), send("gap", 1, 4), send("old", 0, 3)]).toEqual([
      0,
      2,
      0,
      "outOfOrderSequence",
      "invalidProducerEpoch",
    ]);
    expect(cluster.logs()).toEqual(everywhere("x y z"));
  });

  test("a search by time finds only committed records", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    const laterMs = cluster.nowUs / 1_000;
    const write = cluster.produce("a", "y");
    const found: unknown[] = [];
    const find = () =>
      cluster.on("a").findTime(cluster.at(), laterMs, (result) => found.push(result.error ?? result.found?.offset));
    find();
    cluster.until(() => write.result !== null);
    find();
    cluster.run(50);
    expect(found).toEqual([undefined, 1]);
  });
});

describe("the ISR", () => {
  test("when the leader's cable is cut, another board acknowledges writes within 1.1 s", () => {
    const cluster = Cluster.withTopic();
    cluster.cut("a");
    const cutUs = cluster.nowUs;
    cluster.until(() => cluster.on("b").offsets(cluster.at()).error === null);
    expect(cluster.write("b", "x").result?.error).toBe(null);
    expect(cluster.nowUs - cutUs).toBeLessThan(1_100_000);
  });

  test("below the minimum, waiting and new writes with acks all fail, and the high watermark stands still", () => {
    const cluster = Cluster.withTopic();
    cluster.cut("a", "b", "c");
    const waiting = cluster.produce("a", "x");
    cluster.run(3_300);
    expect(cluster.roles()).toEqual({ leader: "a", isr: "a", elr: "bc" });
    const later = [cluster.write("a", "y"), cluster.write("a", "z", { acks: 1 })];
    expect([waiting, ...later].map(({ result }) => result?.error)).toEqual([
      "notEnoughReplicasAfterAppend",
      "notEnoughReplicas",
      null,
    ]);
    expect(cluster.consume("a")).toBe("");
    cluster.recover();
    expect([cluster.roles(), cluster.consume("a")]).toEqual([{ leader: "a", isr: "abc", elr: "" }, "x z"]);
  });

  test("under steady writes, followers that never reach the very end stay in sync", () => {
    const cluster = Cluster.withTopic();
    const entries = cluster.entries.length;
    cluster.afterStep = () => cluster.produce("a", "x");
    cluster.run(3_500);
    expect(cluster.entries).toHaveLength(entries);
  });

  test("a new leader shows no high watermark until it has reached that of its predecessor (KIP-207)", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    cluster.cut("a");
    cluster.cut("b", "c");
    cluster.run(1_200);
    expect(cluster.consume("b")).toBe("leaderNotAvailable");
    cluster.recover();
    expect(cluster.consume("b")).toBe("x");
  });

  test.each(["new", "restarted"])("below the minimum, a %s leader serves what it knows to be committed", (kind) => {
    const cluster = Cluster.withTopic({ minIsr: 3 });
    cluster.write("a", "committed");
    cluster.stop("c");
    cluster.run(1_200);
    cluster.write("a", "open", { acks: 1 });
    cluster.run(100);
    cluster.stop("a");
    if (kind === "restarted") {
      cluster.stop("b");
      cluster.start("b");
    }
    cluster.run(2_500);
    const leader = cluster.on("b");
    expect([0, 1, 2, 3].map((offset) => cluster.consume("b", offset))).toEqual([
      "committed",
      "",
      "",
      "leaderNotAvailable",
    ]);
    expect([leader.readable(cluster.at()), leader.offsets(cluster.at())]).toMatchObject([
      { startOffset: 0, highWatermark: 1 },
      { error: "leaderNotAvailable" },
    ]);
  });

  const other: TopicSettings = {
    minIsr: 3,
    uncleanElections: true,
    eligibleLeaders: false,
    flushFirst: false,
    cleanup: "compact",
    retentionMs: 0,
    retentionBytes: 0,
    tombstoneMs: 0,
    dirtyRatio: 0,
    compactionLagMsMin: 500,
    compactionLagMsMax: 1,
    logAppendTime: true,
    segmentBytes: 1,
    segmentMs: 1,
    batchBytesMax: 100,
  };

  test.each(Object.entries(other))(
    "when %s changes to %s and back, the ISR stays, and all writes succeed",
    (key, value) => {
      const first = { cleanup: "compact,delete", segmentBytes: 2_000 } as const;
      const cluster = Cluster.withTopic(first);
      const { leaderEpoch } = cluster.partition();
      const isrs = new Set<string>();
      for (const isLoaded of [true, false]) {
        cluster.afterStep = () => {
          isrs.add(cluster.roles().isr);
          if (isLoaded && cluster.nowUs % 50_000 === 0) cluster.produce("a", "k=x");
        };
        for (const settings of [{ ...first, [key]: value }, first]) {
          cluster.produce("a", "k=y");
          cluster.run(20);
          cluster.submit({ op: "configure", topic: cluster.topic, settings });
          cluster.run(3_500);
        }
      }
      expect([[...isrs], cluster.partition().leaderEpoch]).toEqual([["abc"], leaderEpoch]);
      expect(cluster.writes.filter(({ result }) => result?.error !== null)).toEqual([]);
    },
  );

  test("a follower with a full disk leaves the ISR, and returns when there is room", () => {
    const cluster = Cluster.withTopic();
    cluster.disks.c.isFull = true;
    const write = cluster.produce("a", "x");
    cluster.until(() => write.result !== null);
    expect([write.result?.error, cluster.roles().isr]).toEqual([null, "ab"]);
    cluster.disks.c.isFull = false;
    cluster.until(() => cluster.roles().isr === "abc");
  });

  test("a follower with a full disk still deletes the segments that its leader has deleted", () => {
    const cluster = Cluster.withTopic({ segmentBytes: 1 });
    for (const value of ["x", "y", "z"]) cluster.write("a", value);
    cluster.disks.c.isFull = true;
    cluster.write("a", "more");
    cluster.on("a").deleteRecords({ ...cluster.at(), offset: 2, timeoutMs: 1_000 }, cluster.nowUs, () => undefined);
    cluster.until(() => cluster.on("c").describe(cluster.at())?.startOffset === 2);
  });

  test("a leader whose write fails hands over", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    cluster.disks.a.isFull = true;
    const write = cluster.produce("a", "y");
    cluster.run(500);
    expect([write.result, cluster.roles()]).toEqual([{ error: "notLeader" }, { leader: "b", isr: "bc", elr: "" }]);
    expect([cluster.write("b", "z").result?.error, cluster.consume("b")]).toEqual([null, "x y z"]);
  });

  test("a leader without room hands over once, to a follower that has room and all its records", () => {
    const cluster = Cluster.withTopic();
    cluster.fate = ({ to }) => (to === "c" ? "hold" : "deliver");
    cluster.write("a", "x", { acks: 1 });
    cluster.rooms.b = "scarce";
    cluster.run(200);
    cluster.rooms.a = "scarce";
    cluster.run(500);
    expect(cluster.roles().leader).toBe("a");
    cluster.fate = () => "deliver";
    cluster.run(2_000);
    expect([cluster.roles(), cluster.partition().leaderEpoch]).toEqual([{ leader: "c", isr: "abc", elr: "" }, 2]);
    expect([cluster.write("c", "y").result?.error, cluster.consume("c")]).toEqual([null, "x y"]);
  });

  test("if no replica has room, the leader stays, refuses writes and serves reads", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    for (const name of names) cluster.rooms[name] = "scarce";
    cluster.run(2_000);
    expect([cluster.write("a", "y").result, cluster.consume("a")]).toEqual([{ error: "storage" }, "x"]);
  });
});

describe("fetches", () => {
  const large = (size: number): string => "x".repeat(size);

  test("a lost response is fetched again, and a slow one is not sent twice", () => {
    for (const [fate, copies] of [
      ["lose", 2],
      ["hold", 1],
    ] as const) {
      const cluster = Cluster.withTopic();
      const responses = new Set<unknown>();
      const endUs = cluster.nowUs + 1_000_000;
      cluster.fate = (message) => {
        if (message.to !== "b" || message.body.length === 0) return "deliver";
        return responses.add(message).size === 1 && cluster.nowUs < endUs ? fate : "deliver";
      };
      const write = cluster.produce("a", "x");
      cluster.run(1_200);
      expect([write.result?.error, responses.size]).toEqual([null, copies]);
    }
  });

  test("a response has 256 KiB at most or one larger batch, and a partition with a backlog delays no other", () => {
    const cluster = Cluster.withTopic({}, {}, 7);
    const sizes: number[] = [];
    cluster.fate = ({ body }) => (sizes.push(body.length) > 0 ? "deliver" : "lose");
    const backlog = Array.from({ length: 12 }, () => cluster.produce("a", large(100_000)));
    const others = [
      cluster.produce("a", large(300_000), { partition: 3 }),
      cluster.produce("a", "small", { partition: 6 }),
    ];
    cluster.until(() => others.every(({ result }) => result?.error === null));
    expect(backlog.filter(({ result }) => result === null).length).toBeGreaterThan(3);
    cluster.until(() => backlog.every(({ result }) => result?.error === null));
    expect(sizes.filter((size) => size > responseBytesMax).map((size) => Math.floor(size / 1_000))).toEqual([300, 300]);
  });

  test("an idle link carries one fetch for all partitions in each tick, and nothing else", () => {
    const cluster = Cluster.withTopic({}, {}, 9);
    const kinds: string[] = [];
    cluster.fate = ({ from, to, header }) => {
      if (from === "b" && to === "a" && isObject(header)) kinds.push(Object.keys(header)[0] ?? "");
      return "deliver";
    };
    cluster.run(600);
    expect(new Set(kinds)).toEqual(new Set(["fetch"]));
    expect(kinds.length).toBeLessThanOrEqual(4);
  });

  test("malformed messages and those of unknown boards are dropped", () => {
    const cluster = Cluster.withTopic();
    const body = new Uint8Array(3);
    for (const header of [
      null,
      [],
      { fetch: 1 },
      { fetch: 1, epoch: 1, isOverdue: true, parts: [[1]] },
      { fetched: 1, epoch: 1, parts: 5 },
    ])
      for (const from of ["b", "stranger"]) cluster.on("a").message(from, { header, body }, cluster.nowUs);
    expect(cluster.write("a", "x").result?.error).toBe(null);
  });
});

describe("recovery", () => {
  test("a board with a torn log or an empty disk copies the leader's log, and is in sync again", () => {
    const cluster = Cluster.withTopic({ flushFirst: false });
    cluster.write("a", "x y");
    cluster.write("a", "z");
    cluster.stop("a", (unflushed) => Math.max(0, unflushed - 10));
    cluster.replaceDisk("c");
    cluster.recover();
    expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("x y z")]);
  });

  describe.each([
    ["its last bytes", (bytes: Uint8Array) => bytes.slice(0, -5)],
    ["its last batch to zeros", (bytes: Uint8Array) => bytes.fill(0, bytes.length / 2)],
    ["all its bytes", () => new Uint8Array(0)],
  ])("when all boards lose power, and a segment loses %s", (_, harm) => {
    const orders = ["abc", "acb", "bac", "bca", "cab", "cba"];
    const cases = names.flatMap((name) => orders.map((order) => [name, order] as const));

    function restart(harmed: Name, order: string, start: (cluster: Cluster, name: Name) => void): Cluster {
      const cluster = Cluster.withTopic();
      for (const value of ["x", "y"]) cluster.write("a", value);
      for (const name of names) cluster.stop(name);
      for (const file of cluster.disks[harmed].files.values()) file.bytes = harm(file.bytes);
      for (const name of names.toSorted((one, other) => order.indexOf(one) - order.indexOf(other)))
        start(cluster, name);
      cluster.heal();
      cluster.run(2_000);
      return cluster;
    }

    test.each(cases)("on %s, and the boards start in the order %s, then no record is lost", (harmed, order) => {
      const cluster = restart(harmed, order, (booting, name) => {
        booting.start(name);
        booting.run(order < "b" ? 1_000 : 20);
      });
      expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("x y")]);
    });

    test.each(cases)(
      "on %s, which learns of the last start in %s after the others, then no record is lost",
      (harmed, order) => {
        const cluster = restart(harmed, order, (booting, name) => {
          if (order.endsWith(name)) booting.cut(harmed, "controller");
          booting.start(name);
          booting.run(40);
        });
        expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("x y")]);
      },
    );
  });

  test("a leader that finds a damaged batch gives way, and fetches it from its successor", () => {
    const cluster = Cluster.withTopic({ segmentBytes: 1 });
    for (const value of ["first", "second", "third"]) cluster.write("a", value);
    for (const name of names) cluster.stop(name);
    cluster.until(() => cluster.roles().leader === null);
    cluster.recover();
    cluster.disks.b.damage("first");
    expect([cluster.roles().leader, cluster.consume("b")]).toEqual(["b", "storage"]);
    cluster.run(1_000);
    expect([cluster.roles(), cluster.logs()]).toEqual([
      { leader: "a", isr: "abc", elr: "" },
      everywhere("first second third"),
    ]);
    expect(cluster.warnings).toEqual(["b: A partition's log cannot be read. Check the board's disk."]);
    expect(cluster.on("b").damagedPartitions()).toEqual([]);
  });

  test.each([
    ["a read has found", 1],
    ["a start has cut off", 1_000_000],
  ])("the only replica reports the damage that %s", (_, segmentBytes) => {
    const cluster = Cluster.withTopic({ segmentBytes }, {}, 1, 1);
    for (const value of ["first", "second", "third", "fourth"]) cluster.write("a", value);
    expect(cluster.on("a").damagedPartitions()).toEqual([]);
    cluster.stop("a");
    cluster.disks.a.damage("first");
    cluster.start("a");
    cluster.run(3_000);
    expect(cluster.consume("a")).not.toContain("first");
    expect(cluster.on("a").damagedPartitions()).toEqual(["t/0"]);
  });

  test("a leader alone in its ISR gives way to the ELR, which cannot fetch past its damaged batch", () => {
    const cluster = Cluster.withTopic({ segmentBytes: 1 });
    cluster.write("a", "committed");
    for (const name of ["b", "c"] as const) cluster.stop(name);
    cluster.until(() => cluster.roles().isr === "a");
    for (const value of ["second", "third"]) cluster.write("a", value, { acks: 1 });
    cluster.stop("a");
    cluster.start("a");
    cluster.run(1_000);
    cluster.disks.a.damage("second");
    cluster.recover();
    expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("committed")]);
  });

  test("deleted records are gone from the ISR before the answer, and a late follower starts inside the same batch", () => {
    const cluster = Cluster.withTopic();
    cluster.stop("c");
    cluster.run(1_200);
    for (const value of ["v", "w x", "y"]) cluster.write("a", value);
    const results: unknown[] = [];
    for (const offset of [5, 2])
      cluster
        .on("a")
        .deleteRecords({ ...cluster.at(), offset, timeoutMs: 1_000 }, cluster.nowUs, (result) => results.push(result));
    cluster.until(() => results.length === 2);
    expect(results).toEqual([{ error: "offsetOutOfRange" }, { error: null, startOffset: 2 }]);
    expect(cluster.logs()).toEqual({ a: "x y", b: "x y" });
    cluster.recover();
    expect([cluster.roles().isr, cluster.logs()]).toEqual(["abc", everywhere("x y")]);
  });

  test("the logs of a deleted topic are removed, also from a board that was down", () => {
    const cluster = Cluster.withTopic();
    cluster.write("a", "x");
    cluster.stop("c");
    const waiting = cluster.produce("a", "y");
    cluster.submit({ op: "delete", topic: cluster.topic });
    cluster.recover();
    cluster.run(500);
    expect([waiting.result, names.map((name) => cluster.disks[name].files.size)]).toEqual([
      { error: "notLeader" },
      [0, 0, 0],
    ]);
  });
});

test("given a leader with old metadata, then it does not count followers that have restarted and left the ISR", () => {
  const cluster = Cluster.withTopic({ flushFirst: false });
  cluster.cut("a", "controller");
  for (const name of ["b", "c"] as const) {
    cluster.stop(name);
    cluster.start(name);
  }
  cluster.until(() => cluster.roles().isr === "a");
  const write = cluster.write("a", "x");
  expect(cluster.logs()).toEqual({ a: "x", b: "x", c: "x" });
  // Only `a` could be elected, so one power cut would lose an acknowledged record.
  expect(cluster.roles()).toEqual({ leader: "a", isr: "a", elr: "" });
  expect(write.result).toBeNull();
  cluster.heal();
  cluster.until(() => cluster.consume("a") === "x");
  expect(cluster.roles().isr).toMatch(/^a[bc]/);
});
