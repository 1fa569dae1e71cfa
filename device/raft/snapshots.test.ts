import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import type { RaftOptions } from "./options.ts";
import { accepted, aLeads, onlyA } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import { diskOf } from "./scripted/memory-disk.ts";
import type { Append, Configuration, SnapshotPart } from "./types.ts";

const three = ["a", "b", "c"];
const initial = simpleConfiguration(three);

/** Part number `part` of a snapshot as of 5/1, sent to a by b, the leader of term 1. */
function partOf(data: string, part: number, isLast: boolean, configuration: Configuration = initial): SnapshotPart {
  const place = { snapshotIndex: 5, snapshotTerm: 1, configuration };
  return { type: "snapshot", from: "b", to: "a", term: 1, ...place, part, isLast, data };
}

/** An entry after that snapshot, not committed yet. */
const entrySix: Append = {
  type: "append",
  from: "b",
  to: "a",
  term: 1,
  prevIndex: 5,
  prevTerm: 1,
  entries: [{ kind: "empty", index: 6, term: 1 }],
  commit: 5,
};

/** Creates a cluster in which a has compacted up to 4 and starts to send b its state in parts of 2 characters. */
function aSendsSnapshot(options: Partial<RaftOptions> = {}): Cluster {
  const cluster = aLeads(three, { partBytes: 2, options });
  for (const data of ["11", "22", "33"]) cluster.propose("a", data);
  cluster.inject(accepted(cluster, "c", 4));
  cluster.compact("a", 0, 1);
  cluster.drop();
  const rejected = { type: "appendRejected", prevIndex: 0, conflictTerm: 0, conflictIndex: 0, lastIndex: 0 } as const;
  cluster.inject({ ...rejected, from: "b", to: "a", term: 1 });
  return cluster;
}

function partsSent(cluster: Cluster): readonly number[] {
  return cluster.messages({ to: "b" }).flatMap((message) => (message.type === "snapshot" ? [message.part] : []));
}

/** Injects b's reply to part number `part`. */
function acknowledgeParts(cluster: Cluster, heldParts: number, part = heldParts - 1, snapshotIndex = 4): void {
  cluster.inject({ type: "snapshotReply", from: "b", to: "a", term: 1, snapshotIndex, part, heldParts });
}

function answerHeartbeat(cluster: Cluster): void {
  cluster.heartbeat("a");
  cluster.inject({ type: "heartbeatReply", from: "b", to: "a", term: 1, round: 1 });
}

describe("sending a snapshot", () => {
  test("given a follower that needs compacted entries, when it rejects an append, then the leader sends the first part and no entries", () => {
    const cluster = aSendsSnapshot();
    expect(partsSent(cluster)).toEqual([0]);
    expect(cluster.raft("a").followers()[0]).toMatchObject({ member: "b", sending: "snapshot" });
    cluster.propose("a", "x");
    expect(cluster.messages({ to: "b", type: "append" })).toEqual([]);
  });

  test("given acknowledged parts, when more are sent, then one more is in flight each time, up to the limit", () => {
    const cluster = aSendsSnapshot();
    acknowledgeParts(cluster, 1);
    expect(partsSent(cluster)).toEqual([0, 1, 2]);
    acknowledgeParts(cluster, 3);
    expect(partsSent(cluster)).toEqual([0, 1, 2, 3]);
  });

  test("given answers that are late, repeated or of another snapshot, when they arrive, then nothing is sent again", () => {
    const cluster = aSendsSnapshot();
    acknowledgeParts(cluster, 2);
    acknowledgeParts(cluster, 2);
    acknowledgeParts(cluster, 1);
    acknowledgeParts(cluster, 1, 0, 3);
    expect(partsSent(cluster)).toEqual([0, 2, 3]);
  });

  test("given a lost part, when later ones arrive without it, then it and those after it are sent again, once", () => {
    const cluster = aSendsSnapshot();
    acknowledgeParts(cluster, 1);
    acknowledgeParts(cluster, 1, 2);
    acknowledgeParts(cluster, 1, 3);
    expect(partsSent(cluster)).toEqual([0, 1, 2, 1, 2]);
  });

  test("given a follower that restarted in the middle, when it reports that it holds nothing, then the leader restarts the transfer with its current state", () => {
    const cluster = aSendsSnapshot();
    acknowledgeParts(cluster, 1);
    cluster.propose("a", "44");
    cluster.inject(accepted(cluster, "c", 5));
    cluster.drop();
    acknowledgeParts(cluster, 0, 2);
    expect(cluster.messages({ to: "b" })).toMatchObject([{ type: "snapshot", part: 0, snapshotIndex: 5 }]);
  });

  test("given a lost part, when heartbeats are answered, then it is sent again, with growing delays", () => {
    const cluster = aSendsSnapshot();
    for (let beat = 0; beat < 7; beat += 1) answerHeartbeat(cluster);
    expect(partsSent(cluster)).toEqual([0, 0, 0, 0]);
  });

  test("given the whole snapshot received, when the follower acknowledges it, then replication continues from there", () => {
    const cluster = aSendsSnapshot();
    cluster.propose("a", "x");
    cluster.inject(accepted(cluster, "b", 4));
    expect(cluster.raft("a").followers()[0]).toMatchObject({ sending: "replicate", matchIndex: 4 });
    expect(cluster.messages({ to: "b", type: "append" })).toMatchObject([{ prevIndex: 4, entries: [{ data: "x" }] }]);
  });

  test("given a snapshot transfer, when a late rejection arrives, then the transfer continues", () => {
    const cluster = aSendsSnapshot();
    cluster.inject({
      type: "appendRejected",
      from: "b",
      to: "a",
      term: 1,
      prevIndex: 3,
      conflictTerm: 0,
      conflictIndex: 0,
      lastIndex: 0,
    });
    expect(cluster.raft("a").followers()[0]).toMatchObject({ sending: "snapshot" });
  });

  test("given a snapshot transfer, when the leader compacts again, then it keeps what the follower will need after it", () => {
    const cluster = aSendsSnapshot();
    for (const data of ["x", "y"]) cluster.propose("a", data);
    cluster.inject(accepted(cluster, "c", 6));
    cluster.compact("a");
    expect(cluster.raft("a").snapshotIndex).toBe(6);
    cluster.inject(accepted(cluster, "b", 4));
    expect(cluster.messages({ to: "b", type: "append" })).toMatchObject([{ prevIndex: 4 }]);
  });

  test("given a follower that has received its snapshot, when the leader compacts before it has caught up, then it receives entries, not another snapshot", () => {
    const cluster = aSendsSnapshot();
    for (const data of ["x", "y", "z"]) cluster.propose("a", data);
    cluster.inject(accepted(cluster, "c", 7));
    cluster.inject(accepted(cluster, "b", 4));
    cluster.compact("a");
    cluster.inject(accepted(cluster, "b", 5));
    const { snapshotIndex, baseIndex } = cluster.raft("a");
    expect({ snapshotIndex, baseIndex }).toEqual({ snapshotIndex: 7, baseIndex: 4 });
    cluster.inject(accepted(cluster, "b", 7));
    cluster.propose("a", "w");
    cluster.inject(accepted(cluster, "c", 8));
    cluster.compact("a");
    expect(cluster.raft("a").baseIndex).toBe(8);
  });

  test("given a snapshot transfer, when the log exceeds its limit, then the leader discards the oldest entries, and the follower gets another snapshot", () => {
    const cluster = aSendsSnapshot({ logBytesMax: 1_000 });
    const bytes: number[] = [];
    for (let index = 5; index <= 40; index += 1) {
      cluster.propose("a", "x".repeat(68));
      cluster.inject(accepted(cluster, "c", index));
      bytes.push(100 * (index - cluster.raft("a").baseIndex));
    }
    expect(Math.max(...bytes)).toBe(2_000);
    cluster.drop();
    cluster.inject(accepted(cluster, "b", 4));
    expect(cluster.messages({ to: "b" })).toMatchObject([{ type: "snapshot", part: 0, snapshotIndex: 40 }]);
  });

  test("given a stalled snapshot transfer, when a late acknowledgement of earlier entries arrives, then the leader sends its present state, not the one that its host has discarded", () => {
    const cluster = aSendsSnapshot();
    for (let index = 5; index <= 30; index += 1) {
      cluster.advance("a", 250);
      cluster.propose("a", "x");
      cluster.inject(accepted(cluster, "c", index));
    }
    expect(cluster.raft("a").isSendingSnapshot("b", 4)).toBe(false);
    cluster.inject(accepted(cluster, "b", 2));
    cluster.drop();
    answerHeartbeat(cluster);
    expect(cluster.messages({ to: "b", type: "snapshot" })).toMatchObject([{ part: 0, snapshotIndex: 30 }]);
  });

  test.each([
    { pauseMs: 5_800, snapshotIndex: 4, part: 3 },
    { pauseMs: 6_000, snapshotIndex: 5, part: 0 },
  ])(
    "given $pauseMs ms before each acknowledgement, then the transfer is at part $part as of $snapshotIndex",
    ({ pauseMs, ...last }) => {
      const cluster = aSendsSnapshot({ snapshotPartsInFlightMax: 1 });
      cluster.propose("a", "x");
      for (const heldParts of [1, 2, 3]) {
        for (let passedMs = 0; passedMs < pauseMs; passedMs += 200) {
          cluster.advance("a", 200);
          cluster.inject(accepted(cluster, "c", 5));
        }
        acknowledgeParts(cluster, heldParts);
      }
      expect(cluster.messages({ type: "snapshot" }).at(-1)).toMatchObject(last);
    },
  );

  test("given a second lost part after some progress, then it is also sent again at once", () => {
    const cluster = aSendsSnapshot();
    acknowledgeParts(cluster, 1);
    acknowledgeParts(cluster, 1, 2);
    acknowledgeParts(cluster, 2);
    cluster.drop();
    acknowledgeParts(cluster, 2, 3);
    expect(partsSent(cluster)).toEqual([2, 3]);
  });

  test("given a stalled snapshot transfer, when the leader compacts again, then it does not keep entries for that follower", () => {
    const cluster = aSendsSnapshot();
    for (let passedMs = 0; passedMs < 6_000; passedMs += 200) {
      cluster.advance("a", 200);
      cluster.inject(accepted(cluster, "c", 4));
    }
    for (const data of ["x", "y"]) cluster.propose("a", data);
    cluster.inject(accepted(cluster, "c", 6));
    cluster.compact("a");
    expect(cluster.raft("a").termAt(5)).toBe(null);
  });
});

describe("receiving a snapshot", () => {
  test("given an empty board, when all parts have arrived, then it has state, log and configuration as of the snapshot, and acknowledges once they are durable", () => {
    const cluster = onlyA(three, { slowDisks: ["a"] });
    const configuration = simpleConfiguration(["a", "b"], ["l"]);
    cluster.inject(partOf("x=1;", 0, false, configuration));
    cluster.inject(partOf("x=2", 1, true, configuration));
    expect(cluster.member("a")).toMatchObject({ lastIndex: 5, lastTerm: 1, commitIndex: 5, appliedIndex: 5 });
    expect(cluster.raft("a").configuration).toEqual(configuration);
    expect(cluster.board("a").state).toEqual(["x=1", "x=2"]);
    expect(cluster.messages({ type: "appendAccepted" })).toEqual([]);
    while (cluster.board("a").disk.pending.length > 0) cluster.saved("a");
    expect(cluster.messages({ type: "appendAccepted" })).toMatchObject([{ matchIndex: 5 }]);
  });

  test("given parts out of order or repeated, when they arrive, then the board accepts only the next one and reports how many it holds", () => {
    const cluster = onlyA(three);
    cluster.inject(partOf("cd", 1, true));
    cluster.inject(partOf("ab", 0, false));
    cluster.inject(partOf("ab", 0, false));
    expect(cluster.messages({ type: "snapshotReply" })).toMatchObject([
      { part: 1, heldParts: 0 },
      { part: 0, heldParts: 1 },
      { part: 0, heldParts: 1 },
    ]);
    cluster.inject(partOf("cd", 1, true));
    expect(cluster.board("a").state).toEqual(["abcd"]);
  });

  test("given a slow disk, when a part arrives, then it is acknowledged once it is durable", () => {
    const cluster = onlyA(three, { slowDisks: ["a"] });
    cluster.inject(partOf("ab", 0, false));
    expect(cluster.messages({ type: "snapshotReply" })).toEqual([]);
    while (cluster.board("a").disk.pending.length > 0) cluster.saved("a");
    expect(cluster.messages({ type: "snapshotReply" })).toMatchObject([{ heldParts: 1 }]);
  });

  test("given parts from one leader, when the next leader sends its snapshot, then the parts of the two are never mixed", () => {
    const cluster = onlyA(three);
    cluster.inject(partOf("ab", 0, false));
    const next = { from: "c", term: 2 };
    cluster.inject({ ...partOf("cd", 1, true), ...next });
    expect(cluster.member("a")).toMatchObject({ snapshotIndex: 0, leader: "c" });
    expect(cluster.messages({ to: "c", type: "snapshotReply" })).toMatchObject([{ heldParts: 0 }]);
    cluster.inject({ ...partOf("a", 0, false), ...next });
    cluster.inject({ ...partOf("bcd", 1, true), ...next });
    expect(cluster.board("a").state).toEqual(["abcd"]);
  });

  test("given a snapshot of entries that are already committed, when it arrives, then the board ignores it and acknowledges its commit index", () => {
    const cluster = onlyA(three);
    cluster.inject(partOf("all", 0, true));
    cluster.inject(entrySix);
    cluster.drop();
    cluster.inject({ ...partOf("old", 0, true), snapshotIndex: 3 });
    expect(cluster.messages()).toMatchObject([{ type: "appendAccepted", matchIndex: 5 }]);
    expect(cluster.board("a").state).toEqual(["all"]);
  });

  test("given a log that holds the snapshot's last entry, when it arrives, then the whole log is kept, and committed up to there", () => {
    const cluster = onlyA(three, { disks: { a: diskOf([1, 1, 1, 1, 1, 1, 1], 1) } });
    cluster.inject(partOf("all", 0, true));
    expect(cluster.member("a")).toMatchObject({ lastIndex: 7, commitIndex: 5, snapshotIndex: 0 });
    expect(cluster.messages()).toMatchObject([{ type: "appendAccepted", matchIndex: 5 }]);
  });

  test("given a log that disagrees with the snapshot, when it arrives, then the snapshot replaces the log", () => {
    const cluster = onlyA(three, { disks: { a: diskOf([1, 1, 1, 1, 2, 2, 2], 3) } });
    cluster.inject({ ...partOf("all", 0, true), term: 3, snapshotTerm: 3 });
    expect(cluster.member("a")).toMatchObject({ lastIndex: 5, lastTerm: 3, commitIndex: 5, snapshotIndex: 5 });
  });

  test("given a longer log that disagrees with the snapshot, when entries arrive together with it, then they are saved", () => {
    const cluster = onlyA(three, { disks: { a: diskOf([1, 1, 1, 1, 2, 2, 2], 3) } });
    cluster.raft("a").step({ ...partOf("all", 0, true), term: 3, snapshotTerm: 3 });
    cluster.inject({ ...entrySix, term: 3, prevTerm: 3, entries: [{ kind: "empty", index: 6, term: 3 }] });
    cluster.crash("a");
    cluster.restart("a");
    expect(cluster.member("a")).toMatchObject({ snapshotIndex: 5, lastIndex: 6, lastTerm: 3 });
  });

  test.each([
    { about: "a learner", configuration: simpleConfiguration(["b", "c"], ["a"]), campaigns: false },
    { about: "a voter that was a learner before", configuration: simpleConfiguration(["a", "b"]), campaigns: true },
    { about: "not a member", configuration: simpleConfiguration(["b", "c"]), campaigns: false },
    {
      about: "a voter of the old half",
      configuration: { ...simpleConfiguration(["b", "c"]), votersOutgoing: ["a", "b"] },
      campaigns: true,
    },
  ])(
    "given a snapshot in which the board is $about, when its timer runs out, then campaigns is $campaigns",
    ({ configuration, campaigns }) => {
      const cluster = onlyA(three);
      cluster.inject(partOf("all", 0, true, configuration));
      cluster.timeout("a");
      expect(cluster.raft("a").role).toBe(campaigns ? "preCandidate" : "follower");
    },
  );

  test("given a saved snapshot and entries saved one by one after it, when the board crashes, then it starts again from both", () => {
    const cluster = onlyA(three);
    cluster.inject(partOf("all", 0, true));
    cluster.inject(entrySix);
    cluster.inject({ ...entrySix, prevIndex: 6, entries: [{ kind: "empty", index: 7, term: 1 }] });
    cluster.crash("a");
    cluster.restart("a");
    expect(cluster.member("a")).toMatchObject({ lastIndex: 7, commitIndex: 5, snapshotIndex: 5 });
    expect(cluster.board("a").state).toEqual(["all"]);
  });
});

test("given a slow follower of three, when it is back after a compaction and another proposal, then all states are equal", () => {
  const cluster = new Cluster({ initial, partBytes: 3 });
  cluster.elect("a");
  cluster.isolate("c");
  for (const data of ["x=1", "x=2", "x=3"]) cluster.propose("a", data);
  cluster.settle();
  cluster.compact("a", 1);
  cluster.heal();
  cluster.propose("a", "x=4");
  for (let each = 0; each < 3; each += 1) {
    cluster.heartbeat("a");
    cluster.settle();
  }
  expect(cluster.board("c").state).toEqual(["x=1", "x=2", "x=3", "x=4"]);
});
