import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { accepted, aLeads } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";

const three = ["a", "b", "c"];
const initial = simpleConfiguration(three);

describe("a leader and its majority", () => {
  test("given a leader that gets replies from one of two followers, when time passes, then it stays", () => {
    const cluster = aLeads(three);
    for (let beat = 1; beat < 40; beat += 1) {
      cluster.heartbeat("a");
      cluster.inject({ type: "heartbeatReply", from: "b", to: "a", term: 1, round: beat });
    }
    expect(cluster.raft("a").role).toBe("leader");
  });

  test("given a follower with a long flush, when appends replace all heartbeats, then it still gets some, and the leader stays", () => {
    const cluster = aLeads(three);
    cluster.inject(accepted(cluster, "b", 1));
    for (let write = 1; write <= 15; write += 1) {
      cluster.drop();
      cluster.propose("a", "x");
      cluster.advance("a", 40);
      for (const message of cluster.messages({ to: "b" })) {
        if (message.type !== "heartbeat") continue;
        cluster.inject({ type: "heartbeatReply", from: "b", to: "a", term: 1, round: message.round });
      }
    }
    expect(cluster.raft("a").role).toBe("leader");
  });

  test("given a leader that gets no replies, when an election timeout has passed and not before, then it steps down in its own term", () => {
    const cluster = aLeads(three);
    cluster.advance("a", 299);
    expect(cluster.raft("a").role).toBe("leader");
    cluster.advance("a", 1);
    expect(cluster.member("a")).toMatchObject({ role: "follower", term: 1, leader: null });
  });

  test("given a leader that was paused for an hour, when it resumes, then it steps down before it sends anything", () => {
    const cluster = aLeads(three);
    cluster.advance("a", 3_600_000);
    expect(cluster.raft("a").role).toBe("follower");
    expect(cluster.messages()).toEqual([]);
  });

  test("given a leader that gets replies only from learners, when an election timeout has passed, then it steps down", () => {
    const cluster = aLeads(["a", "b"]);
    cluster.withoutTranscript(() => {
      cluster.inject(accepted(cluster, "b", 1));
      cluster.changeMembers("a", { voters: ["a", "b"], learners: ["l"] });
      cluster.advance("a", 200);
      cluster.inject({ type: "heartbeatReply", from: "l", to: "a", term: 1, round: 1 });
      cluster.advance("a", 100);
    });
    expect(cluster.raft("a").role).toBe("follower");
  });

  test("given a joint configuration, when the leader gets replies from a majority of only one half, then it steps down", () => {
    const cluster = aLeads(["a"]);
    cluster.saved("a");
    cluster.changeMembers("a", { voters: ["a"], learners: ["b", "c"] });
    for (const from of ["b", "c"]) cluster.inject(accepted(cluster, from, 2));
    cluster.changeMembers("a", { voters: ["a", "b", "c"], learners: [] }, false);
    expect(cluster.raft("a").configuration.votersOutgoing).toEqual(["a"]);
    cluster.advance("a", 300);
    expect(cluster.raft("a").role).toBe("follower");
  });
});

describe("disruptive boards", () => {
  test("given an active leader, when another board campaigns, then boards with a message from the leader within an election timeout ignore it", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.advance("b", 299);
    const request = { type: "vote", from: "c", to: "b", term: 2, lastIndex: 9, lastTerm: 1, transfer: false } as const;
    cluster.inject(request);
    expect([cluster.raft("b").term, cluster.messages({ from: "b" }).length]).toEqual([1, 0]);
    cluster.advance("b", 1);
    cluster.inject(request);
    expect(cluster.messages({ from: "b" })).toMatchObject([{ type: "voteReply", granted: true, term: 2 }]);
  });

  test("given a board in a later term, when the leader of an earlier term sends to it, then the leader steps down and all boards join a new term", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.inject({ type: "timeoutNow", from: "a", to: "c", term: 1 });
    cluster.drop({ from: "c" });
    expect(cluster.member("c")).toMatchObject({ role: "candidate", term: 2 });
    cluster.heartbeat("a");
    cluster.settle();
    expect(cluster.member("a")).toMatchObject({ role: "follower", term: 2 });
    cluster.elect("a");
    expect(cluster.member("c")).toMatchObject({ role: "follower", leader: "a", term: 3 });
  });

  test("given a removed board that lacks its removal, when its timer runs out repeatedly, then no term changes and no board answers", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.isolate("c");
    cluster.changeMembers("a", { voters: ["a", "b"], learners: [] });
    cluster.settle();
    cluster.heal();
    for (let each = 0; each < 3; each += 1) {
      cluster.timeout("c");
      cluster.settle();
    }
    expect([...cluster.boards.values()].map(({ raft }) => [raft.role, raft.term])).toEqual([
      ["leader", 1],
      ["follower", 1],
      ["preCandidate", 1],
    ]);
  });

  test("given a follower with a recent heartbeat that then learned of a later term, when that term's candidate asks, then the leader is still protected", () => {
    const cluster = new Cluster({ initial, boards: ["b"] });
    cluster.inject({ type: "heartbeat", from: "a", to: "b", term: 1, commit: 0, match: 0, round: 1 });
    cluster.inject({ type: "preVoteReply", from: "c", to: "b", term: 2, granted: false });
    expect(cluster.raft("b").term).toBe(2);
    cluster.drop();
    const request = { type: "vote", from: "c", to: "b", term: 2, lastIndex: 0, lastTerm: 0, transfer: false } as const;
    cluster.inject(request);
    expect(cluster.messages()).toEqual([]);
    cluster.advance("b", 300);
    cluster.inject(request);
    expect(cluster.messages()).toMatchObject([{ type: "voteReply", granted: true }]);
  });

  test("given a hint with leases on, when a follower forgets its leader, then it still protects the leader", () => {
    const cluster = new Cluster({ initial, options: { leaseReads: true } });
    cluster.elect("a");
    cluster.forgetLeader("b", "a");
    const lastHeartbeatAt = cluster.board("b").now;
    expect(cluster.raft("b").leader).toBe("a");
    expect(cluster.raft("b").nextDeadline()).toBe(lastHeartbeatAt + 300_000);
    cluster.inject({ type: "preVote", from: "c", to: "b", term: 2, lastIndex: 9, lastTerm: 1, transfer: false });
    expect(cluster.messages({ from: "b" })).toEqual([]);
  });

  test("given leases, when a board restarts, then it protects a leader that it may just have answered", () => {
    const cluster = new Cluster({ initial, options: { leaseReads: true } });
    cluster.elect("a");
    cluster.crash("b");
    cluster.restart("b");
    const request = {
      type: "preVote",
      from: "c",
      to: "b",
      term: 2,
      lastIndex: 9,
      lastTerm: 1,
      transfer: false,
    } as const;
    cluster.inject(request);
    expect(cluster.messages({ from: "b" })).toEqual([]);
    cluster.advance("b", 300);
    cluster.inject(request);
    expect(cluster.messages({ from: "b" })).toHaveLength(1);
  });
});
