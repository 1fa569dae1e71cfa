import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "../configuration.ts";
import { LostEntries } from "../invariant.ts";
import type { Cluster } from "../scripted/cluster.ts";
import { diskOf } from "../scripted/memory-disk.ts";
import { parkedAtA, pass, pulling, theOne } from "./cluster.fixture.ts";

function matchOf(cluster: Cluster, id: string): number | undefined {
  const followers = cluster.raft("a").followers();
  return followers.find(({ member }) => member === id)?.matchIndex;
}

describe("parked fetches", () => {
  test("given an idle cluster, then each follower exchanges one answer and one fetch per heartbeat interval", () => {
    const cluster = parkedAtA();
    pass(cluster, 500);
    expect(cluster.transcript.match(/sends #\d+ \S+ fetch /g)).toHaveLength(20);
    expect(cluster.transcript.match(/sends #/g)).toHaveLength(40);
  });

  test("when a write is committed, then all followers apply it without a heartbeat", () => {
    const cluster = parkedAtA();
    cluster.propose("a", "x");
    cluster.settle();
    expect(["b", "c"].map((id) => cluster.board(id).state)).toEqual([["x"], ["x"]]);
    expect(Object.values(cluster.raft("a").pending).filter((count) => count > 0)).toEqual([]);
  });

  test.each([{ appendEntriesMax: 2 }, { appendBytesMax: 66 }])(
    "given %o, then each fetch gets the next entries that fit",
    (options) => {
      const cluster = parkedAtA({ options });
      for (const data of ["v", "w", "x", "y", "z"]) cluster.propose("a", data);
      cluster.deliver();
      cluster.deliver();
      expect(theOne(cluster, { to: "b" })).toMatchObject({ entries: [{ data: "w" }, { data: "x" }] });
      cluster.settle();
      expect(cluster.board("b").state).toHaveLength(5);
    },
  );
});

describe("lost, repeated and late messages", () => {
  test.each(["fetch", "fetchReply"] as const)("when each follower's %s is lost, then the write is delayed", (type) => {
    const cluster = parkedAtA();
    cluster.propose("a", "x");
    if (type === "fetch") cluster.deliver();
    cluster.drop({ type });
    pass(cluster, 150);
    expect(cluster.board("b").state).toEqual(["x"]);
  });

  test("given an answer for an earlier position, then the follower still returns its round", () => {
    const cluster = parkedAtA();
    const position = { prevIndex: 0, prevTerm: 0, entries: [], commit: 0, match: 0 };
    cluster.inject({ type: "fetchReply", from: "a", to: "b", term: 1, ...position, round: 99 });
    expect(theOne(cluster, { from: "b" })).toMatchObject({ type: "fetch", round: 99 });
  });

  test("given an answer on its way, when the fetch is repeated, then the entries are not sent again", () => {
    const cluster = parkedAtA();
    cluster.propose("a", "x");
    cluster.advance("b", 75);
    cluster.heartbeat("a");
    cluster.deliver({ from: "b" });
    expect(cluster.messages({ to: "b" })).toMatchObject([{ entries: [{ data: "x" }] }, { entries: [] }]);
  });

  test("when an answer arrives twice, then the follower fetches once", () => {
    const cluster = parkedAtA();
    cluster.heartbeat("a");
    cluster.inject(theOne(cluster, { to: "b" }));
    cluster.deliver({ to: "b" });
    expect(cluster.messages({ from: "b" })).toHaveLength(1);
  });

  test("when an old fetch arrives, then the match index and the parked fetch stay", () => {
    const cluster = parkedAtA();
    cluster.heartbeat("a");
    cluster.deliver();
    const old = theOne(cluster, { from: "b" });
    cluster.propose("a", "x");
    cluster.settle();
    cluster.inject(old);
    cluster.settle();
    cluster.propose("a", "y");
    expect(matchOf(cluster, "b")).toBe(2);
    expect(theOne(cluster, { to: "b" })).toMatchObject({ entries: [{ data: "y" }] });
  });

  test("when a fetch of an earlier term arrives, then it acknowledges nothing and gets the current term", () => {
    const cluster = parkedAtA({ disks: { a: diskOf([1]) } });
    cluster.propose("a", "x");
    cluster.deliver({ to: "b" });
    const fetch = theOne(cluster, { from: "b" });
    cluster.drop();
    cluster.inject({ ...fetch, term: 1 });
    expect(matchOf(cluster, "b")).toBe(2);
    expect(theOne(cluster, {})).toMatchObject({ type: "redirect", term: 2, leader: "a" });
  });

  test("given a diverging log, then its fetch acknowledges nothing, and the answer has no effect when it is late", () => {
    const cluster = pulling({ disks: { a: diskOf([1, 3]), b: diskOf([1, 3]), c: diskOf([1, 2], 3) } });
    cluster.isolate("c");
    cluster.elect("a");
    cluster.heal();
    cluster.heartbeat("a");
    while (cluster.queue.length > 0 && cluster.messages({ type: "fetchDiverged" }).length === 0) cluster.deliver();
    const diverged = theOne(cluster, { type: "fetchDiverged" });
    cluster.deliver({ to: "c" });
    expect([matchOf(cluster, "c"), cluster.raft("c").commitIndex]).toEqual([0, 0]);
    cluster.settle();
    const before = cluster.member("c");
    cluster.inject(diverged);
    expect(cluster.member("c")).toEqual(before);
    expect(cluster.messages()).toEqual([]);
  });

  test("given an answer on its way, when an earlier fetch is repeated, then its entries still count as in flight", () => {
    const cluster = parkedAtA();
    cluster.advance("b", 75);
    const repeated = theOne(cluster, { from: "b" });
    cluster.drop();
    cluster.propose("a", "x");
    cluster.inject(repeated);
    expect(cluster.raft("a").pending).toMatchObject({ appendsInFlight: 2 });
    expect(cluster.messages({ to: "b" })).toHaveLength(1);
  });

  test("when a board that is not a member fetches, then it gets no entries", () => {
    const cluster = parkedAtA();
    cluster.advance("b", 75);
    const fetch = theOne(cluster, { from: "b" });
    cluster.inject({ ...fetch, from: "z" });
    cluster.propose("a", "x");
    expect(cluster.messages({ to: "z" })).toEqual([]);
  });

  test("given a follower that lost acknowledged entries, then it stops", () => {
    const cluster = parkedAtA();
    const other = pulling();
    cluster.board("b").raft = other.raft("b");
    cluster.heartbeat("a");
    expect(() => cluster.settle()).toThrow(LostEntries);
  });
});

test("for any diverging logs, compacted or not, the follower catches up without a timeout, in a step per term", async () => {
  const counts = fc.array(fc.nat(2), { maxLength: 3 });
  const logs = fc.record({ shared: fc.nat(2), leader: counts, follower: counts, trailing: fc.nat(9) });
  await fc.assert(
    fc.property(logs, ({ shared, leader, follower, trailing }) => {
      // After the shared entries, the leader has even terms and the follower odd ones.
      const diskWith = (lengths: readonly number[], firstTerm: number): ReturnType<typeof diskOf> => {
        const own = lengths.flatMap((length, place) => Array.from({ length }, () => firstTerm + 2 * place));
        return diskOf([...Array.from({ length: shared }, () => 1), ...own], 8);
      };
      const disks = { a: diskWith(leader, 2), b: diskWith(leader, 2), c: diskWith(follower, 3) };
      const cluster = pulling({ disks });
      cluster.isolate("c");
      cluster.elect("a");
      cluster.compact("a", trailing);
      cluster.heal();
      cluster.heartbeat("a");
      cluster.settle();
      expect(cluster.board("c").state).toEqual(cluster.board("a").state);
      expect(matchOf(cluster, "c")).toBe(cluster.raft("a").lastIndex);
      expect(cluster.transcript.match(/deliver #\d+ a→c fetchDiverged/g)?.length ?? 0).toBeLessThanOrEqual(
        follower.length,
      );
      if (cluster.raft("a").baseIndex < shared) expect(cluster.raft("c").snapshotIndex).toBe(0);
    }),
    { numRuns: 60 },
  );
});

describe("a slow disk", () => {
  test("given flushes longer than the election timeout, then the leader stays and serves reads, but commits nothing", () => {
    const cluster = parkedAtA({ slowDisks: ["b", "c"] });
    cluster.propose("a", "x");
    pass(cluster, 2000);
    cluster.read("a", 1);
    cluster.settle();
    expect(cluster.board("a").reads).toEqual([{ id: 1, ready: true, index: 1 }]);
    expect(cluster.member("a")).toMatchObject({ role: "leader", commitIndex: 1 });
    expect(cluster.member("b")).toMatchObject({ leader: "a", term: 1 });
    cluster.saved("b");
    cluster.settle();
    expect(cluster.board("a").state).toEqual(["x"]);
  });

  test("given a disk that hangs, then the follower receives no further entries", () => {
    const cluster = parkedAtA({ slowDisks: ["b"] });
    for (const data of ["x", "y", "z"]) cluster.propose("a", data);
    pass(cluster, 500);
    expect(cluster.raft("b").lastIndex).toBe(2);
    expect(cluster.board("a").state).toEqual(["x", "y", "z"]);
  });
});

describe("finding the leader", () => {
  test("given a board that knows one voter, then that voter names the leader, and the board fetches there", () => {
    const cluster = parkedAtA();
    cluster.crash("c");
    cluster.restart("c");
    cluster.drop();
    cluster.advance("c", 75);
    cluster.deliver({ from: "c", to: "b" });
    cluster.deliver({ type: "redirect" });
    expect(cluster.raft("c").leader).toBeNull();
    cluster.settle();
    expect(cluster.member("c")).toMatchObject({ leader: "a", commitIndex: 1 });
  });

  test("when a removed board fetches in a later term, then the leader stays", () => {
    const cluster = parkedAtA();
    cluster.heartbeat("a");
    cluster.deliver();
    cluster.inject({ ...theOne(cluster, { from: "b" }), from: "z", term: 9 });
    expect(cluster.member("a")).toMatchObject({ role: "leader", term: 1 });
  });

  test("given a leader that receives fetches but whose answers are lost, then it steps down", () => {
    const cluster = parkedAtA();
    pass(cluster, 350, { to: "a", type: "fetch" });
    expect(cluster.raft("a").role).toBe("follower");
  });

  test("given a replaced leader, when it reaches a follower, then it steps down", () => {
    const cluster = parkedAtA();
    cluster.isolate("a");
    cluster.inject({ type: "timeoutNow", from: "a", to: "b", term: 1 });
    cluster.settle();
    cluster.heal();
    cluster.heartbeat("a");
    cluster.settle();
    expect(cluster.member("a")).toMatchObject({ role: "follower", term: 2 });
  });

  test("when push's messages arrive, then they are ignored", () => {
    const cluster = parkedAtA();
    cluster.inject({ type: "heartbeat", from: "c", to: "b", term: 9, commit: 0, match: 0, round: 1 });
    expect(cluster.member("b")).toMatchObject({ leader: "a", term: 1 });
  });
});

describe("reads", () => {
  test("a read is confirmed only by a fetch with a round that began after it", () => {
    const cluster = parkedAtA();
    cluster.heartbeat("a");
    cluster.deliver();
    cluster.read("a", 1);
    cluster.deliver();
    expect(cluster.board("a").reads).toEqual([]);
    cluster.settle();
    expect(cluster.board("a").reads).toMatchObject([{ id: 1, ready: true }]);
  });

  test("a lease counts from the start of the round, and a repeated fetch does not extend it", () => {
    const cluster = parkedAtA({ options: { leaseReads: true, clockDriftMaxPpm: 0 } });
    cluster.heartbeat("a");
    const startedAt = cluster.board("a").now;
    cluster.deliver();
    const fetch = theOne(cluster, { from: "b" });
    cluster.drop();
    for (const waitMs of [40, 100]) {
      cluster.advance("a", waitMs);
      cluster.inject(fetch);
      expect(cluster.raft("a").leaseUntil).toBe(startedAt + cluster.options.electionTimeoutMinUs);
    }
  });
});

describe("members", () => {
  test("a learner fetches but does not count, and then replaces the leader through a joint configuration", () => {
    const cluster = parkedAtA({ initial: simpleConfiguration(["a", "b"]), boards: ["a", "b", "c"] });
    cluster.changeMembers("a", { voters: ["a", "b"], learners: ["c"] });
    pass(cluster, 100);
    cluster.isolate("b");
    cluster.propose("a", "x");
    cluster.settle();
    expect([cluster.raft("c").lastIndex, cluster.raft("a").commitIndex]).toEqual([3, 2]);
    cluster.heal();
    pass(cluster, 200);
    expect(cluster.changeMembers("a", { voters: ["b", "c"], learners: [] }).ok).toBe(true);
    pass(cluster, 1000);
    expect(cluster.raft(cluster.raft("c").leader ?? "a").configuration.voters).toEqual(["b", "c"]);
    expect([cluster.raft("a").role, cluster.raft("c").term]).toEqual(["follower", 2]);
  });

  test("leadership is transferred once the target has fetched the whole log", () => {
    const cluster = parkedAtA();
    cluster.propose("a", "x");
    cluster.transfer("a", "b");
    expect(cluster.messages({ type: "timeoutNow" })).toEqual([]);
    cluster.settle();
    expect(cluster.member("b")).toMatchObject({ role: "leader", commitIndex: 3 });
  });
});

describe("snapshots", () => {
  test.each(["loses a part", "restarts"])("given a follower that %s, then the transfer still completes", (trouble) => {
    const cluster = parkedAtA({ partBytes: 2 });
    cluster.isolate("c");
    for (const data of ["one", "two"]) cluster.propose("a", data);
    cluster.settle();
    cluster.compact("a");
    cluster.heal();
    cluster.advance("c", 75);
    for (let step = 0; step < 5; step += 1) cluster.deliver();
    expect(theOne(cluster, { type: "snapshot" })).toMatchObject({ part: 2 });
    cluster.drop();
    if (trouble === "restarts") {
      cluster.crash("c");
      cluster.restart("c");
    }
    cluster.propose("a", "six");
    pass(cluster, 300);
    expect(cluster.board("c").state).toEqual(["one", "two", "six"]);
  });

  test.each([2, 1_000])(
    "given parts of %i bytes, when the entries after the snapshot are compacted too, then the next one follows at once",
    (partBytes) => {
      const cluster = parkedAtA({ partBytes, options: { logBytesMax: 1 } });
      const writeAndCompact = (data: string) => {
        cluster.isolate("c");
        cluster.propose("a", data);
        cluster.settle();
        cluster.compact("a", 0, 0);
        cluster.heal();
        cluster.advance("c", 75);
      };
      writeAndCompact("one");
      for (let step = 0; step < 10 && cluster.board("c").state.length === 0; step += 1) cluster.deliver();
      expect(cluster.board("c").state).toEqual(["one"]);
      writeAndCompact("two");
      cluster.settle();
      expect(cluster.board("c").state).toEqual(["one", "two"]);
      expect(cluster.board("a").events.filter(({ type }) => type === "snapshotSent")).toHaveLength(2);
    },
  );
});
