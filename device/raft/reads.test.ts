import { describe, expect, test } from "vitest";
import { createRandom } from "../random.ts";
import { simpleConfiguration } from "./configuration.ts";
import { rules } from "./rules.ts";
import { accepted, aLeads } from "./scripted/absent-boards.fixture.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { Heartbeat } from "./types.ts";

const three = ["a", "b", "c"];
const initial = simpleConfiguration(three);

/** Creates a cluster in which a leads and has committed its first entry. The queue is empty. */
function aServes(options = {}): Cluster {
  const cluster = aLeads(three, { options });
  cluster.inject(accepted(cluster, "b", 1));
  cluster.drop();
  return cluster;
}

function heartbeatsTo(cluster: Cluster, to: string): readonly Heartbeat[] {
  return cluster.messages({ to }).filter((message): message is Heartbeat => message.type === "heartbeat");
}

/** Starts a round by a read and returns its number. */
function heartbeatRoundOf(cluster: Cluster): number {
  cluster.read("a", 1);
  return heartbeatsTo(cluster, "b").at(-1)?.round ?? 0;
}

function answerRound(cluster: Cluster, from: string, round: number): void {
  cluster.inject({ type: "heartbeatReply", from, to: "a", term: cluster.raft("a").term, round });
}

function holdsLease(cluster: Cluster): boolean {
  return cluster.raft("a").leaseUntil > cluster.board("a").now;
}

describe("linearizable reads at the leader", () => {
  test("given a read, when a majority has answered a round begun after it, then it is ready at the commit index of its arrival", () => {
    const cluster = aServes();
    expect(cluster.read("a", 7)).toBe(null);
    cluster.propose("a", "x");
    cluster.inject(accepted(cluster, "b", 2));
    expect(cluster.board("a").reads).toEqual([]);
    answerRound(cluster, "b", 1);
    expect(cluster.board("a").reads).toEqual([{ id: 7, ready: true, index: 1 }]);
  });

  test("given reads that arrive during a round, when it is answered, then they share the next round", () => {
    const cluster = aServes();
    cluster.read("a", 1);
    for (const id of [2, 3, 4]) cluster.read("a", id);
    expect(heartbeatsTo(cluster, "b").map(({ round }) => round)).toEqual([1]);
    answerRound(cluster, "b", 1);
    expect(cluster.board("a").reads.map(({ id }) => id)).toEqual([1]);
    expect(heartbeatsTo(cluster, "b").map(({ round }) => round)).toEqual([1, 2]);
    answerRound(cluster, "c", 2);
    expect(cluster.board("a").reads.map(({ id }) => id)).toEqual([1, 2, 3, 4]);
  });

  test("given an answer to an earlier round, when it arrives late, then it does not confirm reads that arrived after that round", () => {
    const cluster = aServes();
    cluster.heartbeat("a");
    cluster.read("a", 1);
    answerRound(cluster, "b", 1);
    answerRound(cluster, "c", 1);
    expect(cluster.board("a").reads).toEqual([]);
    answerRound(cluster, "c", 2);
    expect(cluster.board("a").reads).toHaveLength(1);
  });

  test("given the same read asked twice, when the round is answered, then it is answered twice", () => {
    const cluster = aServes();
    cluster.read("a", 5);
    cluster.read("a", 5);
    answerRound(cluster, "b", 1);
    answerRound(cluster, "b", 2);
    expect(cluster.board("a").reads.map(({ id }) => id)).toEqual([5, 5]);
  });

  test("given a new leader that has committed nothing yet, when it receives a read, then the read waits for its first entry", () => {
    const cluster = aLeads(three);
    cluster.read("a", 1);
    cluster.heartbeat("a");
    answerRound(cluster, "b", 1);
    expect(cluster.board("a").reads).toEqual([]);
    cluster.inject(accepted(cluster, "b", 1));
    expect(cluster.board("a").reads).toEqual([]);
    answerRound(cluster, "b", 2);
    expect(cluster.board("a").reads).toEqual([{ id: 1, ready: true, index: 1 }]);
  });

  test("given a lost round and a leader that keeps writing, when a heartbeat interval has passed, then it sends a new round to all", () => {
    const cluster = aServes();
    cluster.read("a", 1);
    cluster.drop();
    for (let each = 2; each < 5; each += 1) {
      cluster.advance("a", 25);
      cluster.propose("a", "x");
      cluster.inject(accepted(cluster, "b", each));
    }
    expect(heartbeatsTo(cluster, "b").map(({ round }) => round)).toEqual([2]);
    answerRound(cluster, "b", 2);
    expect(cluster.board("a").reads).toMatchObject([{ id: 1, ready: true }]);
  });

  test("given a heartbeat round that skips a follower, when a read waits, then it does not wait for that round", () => {
    const cluster = aServes();
    cluster.read("a", 1);
    cluster.advance("a", 40);
    cluster.propose("a", "x");
    cluster.read("a", 2);
    cluster.drop();
    answerRound(cluster, "b", 1);
    expect(cluster.board("a").reads).toMatchObject([{ id: 1 }]);
    expect(heartbeatsTo(cluster, "b")).toHaveLength(1);
    expect(heartbeatsTo(cluster, "c")).toHaveLength(1);
  });

  test("given one voter and a silent learner, when a read arrives, then it needs no reply", () => {
    const cluster = new Cluster({ initial: simpleConfiguration(["a"], ["l"]), boards: ["a"] });
    cluster.timeout("a");
    cluster.read("a", 1);
    expect(cluster.board("a").reads).toMatchObject([{ id: 1, ready: true }]);
  });

  test("given only a learner's answers, when a read waits for a majority, then they do not count", () => {
    const cluster = new Cluster({ initial: simpleConfiguration(["a", "b"], ["l"]) });
    cluster.elect("a");
    cluster.read("a", 1);
    cluster.settle({ to: "l" });
    cluster.settle({ from: "l" });
    expect(cluster.board("a").reads).toEqual([]);
    cluster.settle();
    expect(cluster.board("a").reads).toMatchObject([{ id: 1, ready: true }]);
  });

  test("given a leader that steps down, when reads wait, then each of them fails", () => {
    const cluster = aServes();
    cluster.read("a", 1);
    cluster.inject({ type: "readIndex", from: "b", to: "a", term: 1, read: 9 });
    cluster.drop();
    cluster.advance("a", 300);
    expect(cluster.board("a").reads).toEqual([{ id: 1, ready: false, reason: "this board is no longer the leader" }]);
    expect(cluster.messages({ to: "b" })).toMatchObject([{ type: "readIndexReply", read: 9, index: null }]);
  });

  test("given the maximum number of waiting reads, when one more arrives, then it is refused", () => {
    const cluster = aServes({ pendingReadsMax: 2 });
    cluster.read("a", 1);
    cluster.read("a", 2);
    expect(cluster.read("a", 3)).toBe("too many reads are waiting");
  });
});

describe("reads at a follower", () => {
  test("given a follower, when it receives a read, then it gets the read index from its leader after the leader's round", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.read("b", 3);
    cluster.settle();
    expect(cluster.board("b").reads).toEqual([{ id: 3, ready: true, index: 1 }]);
  });

  test("given a follower without a leader, when it receives a read, then it refuses", () => {
    const cluster = new Cluster({ initial });
    expect(cluster.read("b", 1)).toBe("no leader is known");
  });

  test("given a pending read, when the leader changes, then the read fails, and the late reply is ignored", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.read("b", 3);
    const [question] = cluster.messages({ type: "readIndex" });
    cluster.drop();
    cluster.inject({ type: "heartbeat", from: "c", to: "b", term: 2, commit: 0, match: 0, round: 1 });
    expect(cluster.board("b").reads).toEqual([{ id: 3, ready: false, reason: "the leader changed" }]);
    if (question?.type !== "readIndex") throw new Error("b asked");
    cluster.inject({ type: "readIndexReply", from: "a", to: "b", term: 2, read: question.read, index: 1 });
    expect(cluster.board("b").reads).toHaveLength(1);
  });

  test("given a lost reply, when heartbeats continue, then only overdue reads fail", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.read("b", 1);
    cluster.drop();
    cluster.advance("b", 300);
    cluster.inject({ type: "heartbeat", from: "a", to: "b", term: 1, commit: 0, match: 0, round: 8 });
    cluster.advance("b", 300);
    cluster.read("b", 2);
    cluster.inject({ type: "heartbeat", from: "a", to: "b", term: 1, commit: 0, match: 0, round: 9 });
    expect(cluster.board("b").reads).toEqual([{ id: 1, ready: false, reason: "the leader's reply was lost" }]);
    cluster.settle();
    expect(cluster.board("b").reads).toMatchObject([{ id: 1 }, { id: 2, ready: true }]);
  });

  test("given a follower whose request was lost, when appends replace all heartbeats, then its read still ends", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.read("b", 1);
    cluster.drop();
    for (let round = 0; round < 3; round += 1) {
      cluster.advance("b", 200);
      cluster.propose("a", `${round}`);
      cluster.settle();
    }
    expect(cluster.board("b").reads).toEqual([{ id: 1, ready: false, reason: "the leader's reply was lost" }]);
  });

  test("given a board that restarted, when a reply to a read from before the restart arrives, then it answers no later read", () => {
    const cluster = new Cluster({ initial, random: (id) => createRandom(id) });
    cluster.elect("a");
    cluster.read("b", 1);
    const [question] = cluster.messages({ type: "readIndex" });
    if (question?.type !== "readIndex") throw new Error("b asked");
    cluster.drop();
    cluster.crash("b");
    cluster.restart("b");
    cluster.inject({ type: "heartbeat", from: "a", to: "b", term: 1, commit: 0, match: 0, round: 9 });
    cluster.read("b", 2);
    cluster.inject({ type: "readIndexReply", from: "a", to: "b", term: 1, read: question.read, index: 1 });
    expect(cluster.board("b").reads).toEqual([]);
  });

  test("given a board that is no longer the leader, when a follower requests a read index, then it refuses", () => {
    const cluster = new Cluster({ initial });
    cluster.elect("a");
    cluster.inject({ type: "readIndex", from: "c", to: "b", term: 1, read: 4 });
    expect(cluster.messages({ to: "c" })).toMatchObject([{ type: "readIndexReply", read: 4, index: null }]);
  });
});

describe("lease reads", () => {
  test("given an answered round, when a read arrives within the lease, then the leader answers without a round, and after the lease it does not", () => {
    const cluster = aServes({ leaseReads: true, clockDriftMaxPpm: 0 });
    cluster.heartbeat("a");
    answerRound(cluster, "b", 1);
    cluster.drop();
    cluster.read("a", 1, true);
    expect(cluster.board("a").reads).toMatchObject([{ id: 1, ready: true }]);
    cluster.advance("a", 299);
    expect(holdsLease(cluster)).toBe(true);
    cluster.advance("a", 1);
    expect(holdsLease(cluster)).toBe(false);
  });

  test("given a minute of steady writes with one follower off, when a majority answers a round again, then the leader handles only recent rounds", () => {
    let roundsChecked = 0;
    const leaseUntil: typeof rules.leaseUntil = (...round) => {
      roundsChecked += 1;
      return rules.leaseUntil(...round);
    };
    const cluster = aLeads(three, { rules: { ...rules, leaseUntil }, recorded: false });
    // Appends serve as heartbeats for b, so only c is sent heartbeats, and no round gets a majority.
    for (let index = 2; index < 2_000; index += 1) {
      cluster.advance("a", 40);
      cluster.propose("a", "x");
      cluster.inject(accepted(cluster, "b", index));
      cluster.drop();
    }
    expect(cluster.raft("a").role).toBe("leader");
    answerRound(cluster, "b", heartbeatRoundOf(cluster));
    expect(roundsChecked).toBeGreaterThan(0);
    expect(roundsChecked).toBeLessThan(20);
  });

  test("given leases off, when a lease read is asked for, then it is confirmed by a majority like any other", () => {
    const cluster = aServes();
    cluster.heartbeat("a");
    answerRound(cluster, "b", 1);
    cluster.read("a", 1, true);
    expect(cluster.board("a").reads).toEqual([]);
  });

  test("given a follower that was asked to campaign, when later rounds are answered, then the leader has no lease for the rest of the term", () => {
    const cluster = aServes({ leaseReads: true });
    cluster.heartbeat("a");
    answerRound(cluster, "b", 1);
    expect(holdsLease(cluster)).toBe(true);
    cluster.transfer("a", "b");
    expect(holdsLease(cluster)).toBe(false);
    cluster.advance("a", 250);
    answerRound(cluster, "b", 2);
    cluster.advance("a", 250);
    answerRound(cluster, "b", 3);
    cluster.advance("a", 150);
    answerRound(cluster, "b", 4);
    expect(cluster.raft("a").role).toBe("leader");
    expect(holdsLease(cluster)).toBe(false);
  });
});
