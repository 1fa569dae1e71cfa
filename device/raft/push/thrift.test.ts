import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "../configuration.ts";
import { Cluster } from "../scripted/cluster.ts";

/** a leads. The acknowledgement of `needed` committed the last entry, before that of the other follower arrived. */
function startCluster(needed = "b"): Cluster {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]), options: { batchIntervalUs: 10_000 } });
  cluster.elect("a");
  cluster.propose("a", "first");
  cluster.settleAmong(["a", needed]);
  cluster.settle();
  return cluster;
}

/** The number of entries in each append that is on its way to a follower. */
function appendsTo(cluster: Cluster, to: string): readonly number[] {
  return cluster.messages({ to }).flatMap((message) => (message.type === "append" ? [message.entries.length] : []));
}

describe("given a follower that the last commit did not need", () => {
  test("when writes follow each other quickly, then it gets them in one append after the interval", () => {
    const cluster = startCluster();
    for (const command of ["x", "y", "z"]) cluster.propose("a", command);
    expect(appendsTo(cluster, "b")).toEqual([1, 1, 1]);
    expect(appendsTo(cluster, "c")).toEqual([]);
    expect(cluster.raft("a").nextDeadline()).toBe(cluster.board("a").now + 10_000);
    cluster.advance("a", 10);
    expect(appendsTo(cluster, "c")).toEqual([3]);
  });

  test("when a write follows a pause, then it gets the entry at once", () => {
    const cluster = startCluster();
    expect(cluster.raft("a").nextDeadline()).toBe(cluster.board("a").now + cluster.options.heartbeatUs);
    cluster.advance("a", 10);
    cluster.propose("a", "x");
    expect(appendsTo(cluster, "c")).toEqual([1]);
  });

  test("when a batch is full, then it does not wait for the interval", () => {
    const cluster = startCluster();
    for (let count = 0; count < 17; count += 1) cluster.propose("a", "x");
    expect(appendsTo(cluster, "c")).toEqual([16]);
  });

  test("when the other follower fails, then only one write waits for the interval", () => {
    const cluster = startCluster();
    cluster.isolate("b");
    cluster.propose("a", "waits");
    cluster.advance("a", 10);
    cluster.settle();
    cluster.propose("a", "does not wait");
    cluster.settle();
    expect(cluster.board("a").state).toEqual(["first", "waits", "does not wait"]);
  });

  test("when it is expedited, then it gets each entry at once until that ends", () => {
    const cluster = startCluster();
    cluster.raft("a").expedite("c", cluster.board("a").now + 5_000);
    cluster.propose("a", "x");
    cluster.advance("a", 5);
    cluster.propose("a", "y");
    expect(appendsTo(cluster, "c")).toEqual([1]);
  });

  test("when the leader is lost and it times out first, then the follower with the longer log campaigns at once", () => {
    const cluster = startCluster("c");
    cluster.propose("a", "only on c");
    cluster.settle();
    cluster.isolate("a");
    // The timeouts of b and c are 320 and 330 ms.
    for (const follower of ["b", "c"]) cluster.advance(follower, 320);
    cluster.settle();
    cluster.advance("c", 0);
    cluster.settle();
    expect(cluster.member("c")).toMatchObject({ role: "leader" });
  });
});

test("given a commit notice, then the follower applies the entry and sends no reply", () => {
  const cluster = startCluster();
  const notice = cluster.raft("a").commitNotice("b");
  expect(cluster.board("b").state).toEqual([]);
  if (notice !== null) cluster.inject(notice);
  expect(cluster.board("b").state).toEqual(["first"]);
  expect(cluster.messages()).toEqual([]);
});
