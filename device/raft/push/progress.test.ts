import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "../configuration.ts";
import { createProgress } from "../progress.ts";
import { accepted, aLeads } from "../scripted/absent-boards.fixture.ts";
import type { Cluster } from "../scripted/cluster.ts";
import type { Append } from "../types.ts";
import { beginProbe, beginReplicate, type PushProgress, releaseAcknowledged, track } from "./progress.ts";

const three = ["a", "b", "c"];

function appendsToB(cluster: Cluster): readonly Append[] {
  return cluster.messages({ to: "b" }).filter((message): message is Append => message.type === "append");
}

/** Sends the next heartbeat and injects b's reply. */
function exchangeHeartbeat(cluster: Cluster): void {
  cluster.heartbeat("a");
  cluster.drop({ type: "heartbeat" });
  cluster.inject({ type: "heartbeatReply", from: "b", to: "a", term: cluster.raft("a").term, round: 1 });
}

function updateMatch(progress: PushProgress, index: number): void {
  progress.matchIndex = index;
  releaseAcknowledged(progress);
}

describe("the leader's record of a follower", () => {
  test("acknowledged appends are no longer in flight, and the next index never decreases", () => {
    const progress = track(createProgress("b", 0, 0), 4);
    updateMatch(progress, 3);
    beginReplicate(progress);
    expect(progress).toMatchObject({ matchIndex: 3, nextIndex: 4 });
    if (progress.sending.mode !== "replicate") throw new Error("it replicates");
    progress.sending.inFlight.push({ lastIndex: 5, bytes: 10, sentAt: 0 }, { lastIndex: 7, bytes: 20, sentAt: 0 });
    progress.sending.bytesInFlight = 30;
    progress.nextIndex = 8;
    updateMatch(progress, 6);
    expect(progress).toMatchObject({ matchIndex: 6, nextIndex: 8, sending: { bytesInFlight: 20 } });
    updateMatch(progress, 9);
    expect(progress).toMatchObject({ matchIndex: 9, nextIndex: 10, sending: { bytesInFlight: 0, inFlight: [] } });
  });

  test("a probe starts at the given index, but always after the match index", () => {
    const progress = track(createProgress("b", 0, 0), 9);
    updateMatch(progress, 4);
    beginProbe(progress, 2);
    expect(progress).toMatchObject({ nextIndex: 5, sending: { mode: "probe", askedAt: null } });
    beginProbe(progress, 7);
    expect(progress.nextIndex).toBe(7);
  });
});

describe("probing", () => {
  test("given a new leader, when more is proposed before the first reply, then no second probe is sent", () => {
    const cluster = aLeads(three);
    cluster.propose("a", "x");
    cluster.propose("a", "y");
    expect(appendsToB(cluster)).toEqual([]);
    cluster.inject(accepted(cluster, "b", 1));
    expect(appendsToB(cluster)).toMatchObject([{ prevIndex: 1, entries: [{ data: "x" }, { data: "y" }] }]);
  });

  test("given a probe without a reply, when heartbeats are answered, then it is repeated once per heartbeat interval", () => {
    const cluster = aLeads(three);
    exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toHaveLength(1);
    cluster.inject({ type: "heartbeatReply", from: "b", to: "a", term: 1, round: 1 });
    expect(appendsToB(cluster)).toHaveLength(1);
    exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toHaveLength(2);
  });

  test("given a follower that never replied, when time passes, then the leader sends it only heartbeats", () => {
    const cluster = aLeads(three);
    for (let each = 0; each < 4; each += 1) {
      cluster.propose("a", "x");
      cluster.heartbeat("a");
      cluster.inject({ type: "heartbeatReply", from: "c", to: "a", term: 1, round: each });
    }
    expect(cluster.messages({ to: "b" }).map(({ type }) => type)).toEqual(Array.from({ length: 4 }, () => "heartbeat"));
  });
});

describe("pipelining", () => {
  test("given a follower with a known match index, when entries are proposed one by one, then each is sent immediately", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    for (const data of ["x", "y", "z"]) cluster.propose("a", data);
    expect(appendsToB(cluster).map(({ prevIndex }) => prevIndex)).toEqual([1, 2, 3]);
  });

  test("given a full window, when more is proposed, then nothing is sent", () => {
    const cluster = aLeads(three, { options: { inFlightAppendsMax: 2 } });
    cluster.inject(accepted(cluster, "b", 1));
    for (const data of ["1", "2", "3", "4", "5"]) cluster.propose("a", data);
    expect(appendsToB(cluster)).toHaveLength(2);
  });

  test("given a full window, when the first append is answered, then one more is sent, with all waiting entries", () => {
    const cluster = aLeads(three, { options: { inFlightAppendsMax: 2 } });
    cluster.inject(accepted(cluster, "b", 1));
    for (const data of ["1", "2", "3", "4", "5"]) cluster.propose("a", data);
    cluster.inject(accepted(cluster, "b", 2));
    expect(appendsToB(cluster).map(({ entries }) => entries.length)).toEqual([1, 1, 3]);
    cluster.inject(accepted(cluster, "b", 2));
    expect(appendsToB(cluster)).toHaveLength(3);
  });

  test("given a full window, when a heartbeat is answered but an acknowledgement is overdue, then the leader probes with one append", () => {
    const cluster = aLeads(three, { options: { inFlightAppendsMax: 2 } });
    cluster.inject(accepted(cluster, "b", 1));
    for (const data of ["1", "2", "3"]) cluster.propose("a", data);
    cluster.drop();
    exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toMatchObject([
      { prevIndex: 1, entries: [{ data: "1" }, { data: "2" }, { data: "3" }] },
    ]);
    expect(cluster.raft("a").followers()[0]).toMatchObject({ sending: "probe" });
  });

  test("given a follower that takes three heartbeats to answer, when the leader has measured that, then it does not resend early", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    cluster.propose("a", "1");
    cluster.advance("a", 30);
    cluster.advance("a", 30);
    cluster.advance("a", 30);
    cluster.inject(accepted(cluster, "b", 2));
    cluster.propose("a", "2");
    cluster.drop();
    for (let each = 0; each < 3; each += 1) exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toEqual([]);
    exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toMatchObject([{ entries: [{ data: "2" }] }]);
  });

  test("given a new leader whose probes are lost, then it repeats them after each heartbeat, until the follower seems to hang", () => {
    const cluster = aLeads(three);
    const probes = (heartbeats: number): number => {
      cluster.drop();
      for (let each = 0; each < heartbeats; each += 1) exchangeHeartbeat(cluster);
      return appendsToB(cluster).length;
    };
    expect(probes(20)).toBe(20);
    probes(200);
    expect(probes(20)).toBeLessThan(5);
  });

  test("given a follower that has acknowledged before, when its appends are lost, then the leader waits longer each time", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    cluster.propose("a", "lost");
    cluster.drop();
    for (let each = 0; each < 8; each += 1) exchangeHeartbeat(cluster);
    expect(appendsToB(cluster)).toHaveLength(4);
  });

  test("given a limit in bytes, when large commands are proposed, then no more than that plus one append is in flight", () => {
    const cluster = aLeads(three, { options: { inFlightBytesMax: 250, appendBytesMax: 150 } });
    cluster.inject(accepted(cluster, "b", 1));
    for (let each = 0; each < 9; each += 1) cluster.propose("a", "x".repeat(100));
    expect(appendsToB(cluster)).toHaveLength(2);
    cluster.inject(accepted(cluster, "b", 3));
    expect(appendsToB(cluster)).toHaveLength(4);
  });

  test("given a follower behind the commit index, when large commands are proposed, then twice as many bytes may be in flight to it", () => {
    const cluster = aLeads(three, { options: { inFlightBytesMax: 250, appendBytesMax: 150 } });
    for (const follower of ["b", "c"]) cluster.inject(accepted(cluster, follower, 1));
    cluster.saved("a");
    cluster.propose("a", "x");
    cluster.saved("a");
    cluster.inject(accepted(cluster, "c", 2));
    for (let each = 0; each < 9; each += 1) cluster.propose("a", "x".repeat(100));
    expect(cluster.messages({ to: "c", type: "append" })).toHaveLength(3);
    expect(appendsToB(cluster)).toHaveLength(5);
  });

  test("given many entries, when they are sent, then no append carries more entries or bytes than it may", () => {
    const cluster = aLeads(three, { options: { appendEntriesMax: 2 } });
    for (const data of ["1", "2", "3"]) cluster.propose("a", data);
    cluster.inject(accepted(cluster, "b", 1));
    expect(appendsToB(cluster).map(({ entries }) => entries.length)).toEqual([2, 1]);
  });

  test("given a lost append, when a later one is refused, then the leader probes at the end of the follower's log", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    cluster.propose("a", "lost");
    cluster.propose("a", "refused");
    cluster.drop();
    cluster.inject({
      type: "appendRejected",
      from: "b",
      to: "a",
      term: 1,
      prevIndex: 2,
      conflictTerm: 1,
      conflictIndex: 1,
      lastIndex: 1,
    });
    expect(appendsToB(cluster)).toMatchObject([{ prevIndex: 1, entries: [{ data: "lost" }, { data: "refused" }] }]);
  });

  test.each([
    { about: "an acknowledged append", prevIndex: 2, lastIndex: 2 },
    { about: "a log that has grown since", prevIndex: 3, lastIndex: 1 },
  ])("given a late rejection of $about, then pipelining continues", ({ prevIndex, lastIndex }) => {
    const cluster = aLeads(three);
    cluster.propose("a", "x");
    cluster.inject(accepted(cluster, "b", 2));
    for (const data of ["y", "z"]) cluster.propose("a", data);
    cluster.drop();
    const conflict = { conflictTerm: 0, conflictIndex: 0 };
    cluster.inject({ type: "appendRejected", from: "b", to: "a", term: 1, prevIndex, lastIndex, ...conflict });
    expect(cluster.messages()).toEqual([]);
    expect(cluster.raft("a").followers()[0]).toMatchObject({ sending: "replicate" });
  });

  test("given a follower that has been slow or silent for long, then a lost append is still resent within an election timeout", () => {
    const cluster = aLeads(["a"], { initial: simpleConfiguration(["a"], ["b"]) });
    cluster.inject(accepted(cluster, "b", 1));
    cluster.propose("a", "slow");
    cluster.advance("a", 5_000);
    cluster.inject(accepted(cluster, "b", 2));
    cluster.propose("a", "lost");
    for (let timeouts = 0; timeouts < 3; timeouts += 1) {
      cluster.drop();
      for (let each = 0; each < 12; each += 1) exchangeHeartbeat(cluster);
      expect(appendsToB(cluster)).toHaveLength(1);
    }
  });

  test("given a limit in bytes that is reached exactly, then nothing more is sent", () => {
    const cluster = aLeads(three, { options: { inFlightBytesMax: 66 } });
    cluster.inject(accepted(cluster, "b", 1));
    for (const data of ["x", "y", "z"]) cluster.propose("a", data);
    expect(cluster.raft("a").pending).toMatchObject({ appendsInFlight: 2, bytesInFlight: 66 });
  });

  test("given a new commit index, when heartbeats are sent, then each also carries the follower's match index", () => {
    const cluster = aLeads(three);
    cluster.propose("a", "x");
    cluster.inject(accepted(cluster, "b", 2));
    cluster.drop();
    cluster.heartbeat("a");
    expect(cluster.messages({ type: "heartbeat" })).toMatchObject([
      { to: "b", commit: 2, match: 2 },
      { to: "c", commit: 2, match: 0 },
    ]);
  });

  test("given a follower with a recent append, when heartbeats are due, then only the other follower gets one", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    cluster.advance("a", 30);
    cluster.propose("a", "x");
    cluster.drop();
    cluster.advance("a", 20);
    expect(cluster.messages().map(({ to, type }) => `${to} ${type}`)).toEqual(["c heartbeat"]);
  });
});
