import { expect, test } from "vitest";
import { Cluster, type Rules } from "./cluster.fixture.ts";

const producer = { producerId: 7, producerEpoch: 0, firstSequence: 0 };

/** Runs a scenario with the correct rules and with a broken one. */
function compare<Result>(broken: Rules, scenario: (cluster: Cluster) => Result): { correct: Result; broken: Result } {
  return { correct: scenario(Cluster.withTopic({}, {})), broken: scenario(Cluster.withTopic({}, broken)) };
}

/** The acknowledged values that consumers cannot read after all boards have returned. */
function lostIn(cluster: Cluster): string {
  cluster.recover();
  const log = cluster.consume(cluster.roles().leader ?? "a").split(" ");
  const lost = cluster.writes.filter(({ value, result }) => result?.error === null && !log.includes(value));
  return lost.map(({ value }) => value).join(" ");
}

function writeToCutLeader(cluster: Cluster): string {
  cluster.cut("a");
  cluster.produce("a", "x");
  cluster.run(3_500);
  cluster.write("a", "y");
  return lostIn(cluster);
}

test("a leader that acknowledges acks=all before the high watermark loses records when it is cut off", () => {
  expect(compare({ acknowledgedOffset: (_acks, own) => own }, writeToCutLeader)).toEqual({
    correct: "",
    broken: "x y",
  });
});

test("a leader that shrinks its ISR without asking loses records when it is cut off", () => {
  expect(compare({ countedReplicas: (isr, requested) => requested ?? isr }, writeToCutLeader)).toEqual({
    correct: "",
    broken: "x y",
  });
});

test("a controller that elects outside the ISR loses the records that the new leader has missed", () => {
  const results = compare({ candidates: ({ replicas }) => replicas }, (cluster) => {
    cluster.cut("b", "a");
    cluster.until(() => cluster.roles().isr === "ac");
    cluster.write("a", "x");
    cluster.stop("a");
    cluster.until(() => cluster.roles().leader !== "a");
    return lostIn(cluster);
  });
  expect(results).toEqual({ correct: "", broken: "x" });
});

test("a follower that truncates to its own high watermark loses a committed record if it must lead next (KIP-101)", () => {
  const results = compare({ offsetKeptByFollower: (_end, highWatermark) => highWatermark }, (cluster) => {
    cluster.write("a", "x");
    cluster.cut("a");
    cluster.cut("b", "c");
    cluster.until(() => cluster.roles().leader === "b");
    cluster.cut("b");
    cluster.until(() => cluster.roles().leader === "c");
    return lostIn(cluster);
  });
  expect(results).toEqual({ correct: "", broken: "x" });
});

test("a follower that truncates only to the leader's end of an epoch keeps a record of another history (KIP-279)", () => {
  const results = compare({ commonOffset: (leadersEnd) => leadersEnd }, (cluster) => {
    cluster.submit({ op: "configure", topic: cluster.topic, settings: { uncleanElections: true } });
    cluster.stop("c");
    cluster.write("a", "common", { acks: 1 });
    cluster.run(50);
    for (const [leader, other] of [
      ["a", "b"],
      ["b", "a"],
      ["a", "b"],
    ] as const) {
      cluster.stop(other);
      if (!cluster.running.has(leader)) cluster.start(leader);
      cluster.until(() => cluster.on(leader).describe(cluster.at())?.role === "leader");
      cluster.write(leader, `from-${leader}`, { acks: 1 });
    }
    cluster.recover();
    return cluster.logs().b;
  });
  expect(results.correct).toBe("common from-a from-a");
  expect(results.broken).toContain("from-b");
});

test("a leader that trusts a rebooted replica's old offset lets an empty log lead (KIP-903)", () => {
  const results = compare({ mayEnterIsr: (board) => !board.isFenced }, (cluster) => {
    cluster.write("a", "x");
    cluster.cut("b", "a");
    cluster.replaceDisk("b");
    cluster.start("b");
    cluster.run(300);
    cluster.stop("a");
    cluster.until(() => cluster.roles().leader !== "a");
    return lostIn(cluster);
  });
  expect(results).toEqual({ correct: "", broken: "x" });
});

test("a controller that trusts a restarted board's unflushed log lets the last replica standing lose records", () => {
  const results = compare({ survivesRestart: () => true }, (cluster) => {
    cluster.submit({ op: "configure", topic: cluster.topic, settings: { flushFirst: false } });
    cluster.run(20);
    cluster.write("a", "x");
    cluster.cut("b");
    cluster.cut("c");
    cluster.until(() => cluster.roles().isr === "a");
    cluster.stop("a");
    cluster.start("a");
    cluster.run(100);
    return lostIn(cluster);
  });
  expect(results).toEqual({ correct: "", broken: "x" });
});

test("a new leader that forgets a producer's batches appends a repetition", () => {
  const results = compare({ recognisesRepetition: (end, epochStart) => end > epochStart }, (cluster) => {
    cluster.write("a", "x", { producer });
    cluster.stop("a");
    cluster.run(1_200);
    cluster.write("b", "x", { producer });
    return cluster.consume("b");
  });
  expect(results).toEqual({ correct: "x", broken: "x x" });
});

test("a leader that answers a repetition before the original is safe loses it", () => {
  const results = compare({ offsetAwaitedByRepetition: () => 0 }, (cluster) => {
    cluster.cut("a");
    cluster.write("a", "x", { producer });
    cluster.write("a", "x", { producer });
    cluster.until(() => cluster.roles().leader === "b");
    return lostIn(cluster);
  });
  expect(results).toEqual({ correct: "", broken: "x" });
});

test("a leader that serves consumers above the high watermark shows a record that is then replaced", () => {
  const results = compare({ consumersBound: (_highWatermark, end) => end }, (cluster) => {
    cluster.cut("a");
    cluster.write("a", "x");
    const first = cluster.consume("a");
    cluster.run(1_200);
    cluster.write("b", "y");
    return [first, cluster.consume("b")];
  });
  expect(results).toEqual({ correct: ["", "y"], broken: ["x", "y"] });
});

test("a leader that ignores the high watermark when the ISR shrinks lets a producer time out (KAFKA-13091)", () => {
  const results = compare({ advancesAfterIsrChange: () => false }, (cluster) => {
    cluster.stop("c");
    const write = cluster.produce("a", "x", { timeoutMs: 2_000 });
    cluster.until(() => write.result !== null);
    return write.result?.error;
  });
  expect(results).toEqual({ correct: null, broken: "timedOut" });
});
