import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { Cluster } from "./scripted/cluster.ts";
import type { MemberId } from "./types.ts";

function keepTranscript(cluster: Cluster, name: string): Promise<void> {
  return expect(cluster.transcript).toMatchFileSnapshot(`./transcripts/${name}.txt`);
}

/** Creates a cluster that a leads. `others` exist but are not members yet. */
function clusterLedByA(voters: readonly MemberId[], others: readonly MemberId[] = []): Cluster {
  const cluster = new Cluster({ initial: simpleConfiguration(voters), boards: [...voters, ...others] });
  cluster.elect("a");
  return cluster;
}

/** Adds learners and lets them catch up. */
function addLearners(cluster: Cluster, voters: readonly MemberId[], learners: readonly MemberId[]): void {
  cluster.changeMembers("a", { voters, learners });
  cluster.settle();
  cluster.heartbeat("a");
  cluster.settle();
}

test("given a cluster of one, when a board is added, then it is first a learner and then a voter", async () => {
  const cluster = clusterLedByA(["a"], ["b"]);
  cluster.explain(
    "A new board is first a learner: it receives the log but does not count for majorities, so the cluster stays available while it catches up (§4.2.1). The leader refuses to make it a voter before that.",
  );
  const early = cluster.changeMembers("a", { voters: ["a", "b"], learners: [] });
  expect(early).toEqual({ ok: false, reason: "b must first be a learner and catch up" });
  addLearners(cluster, ["a"], ["b"]);
  expect(cluster.raft("b").lastIndex).toBe(2);

  cluster.explain(
    "Adding one voter takes one step, because every old and every new majority share a board (§4.1). The new configuration is in force as soon as it is in the log, so the leader alone can no longer commit it.",
  );
  cluster.changeMembers("a", { voters: ["a", "b"], learners: [] });
  expect(cluster.raft("a").commitIndex).toBe(2);
  cluster.settle();
  expect(cluster.raft("a").commitIndex).toBe(3);
  cluster.status();
  await keepTranscript(cluster, "confchange-add-one");
});

test("given a leader that removes itself, when the change is committed, then it hands over", async () => {
  const cluster = clusterLedByA(["a", "b", "c"]);
  cluster.explain(
    "A leader removes itself (§4.2.2). Until the change is committed, it leads a cluster of which it is not a member: it replicates, but does not count itself. One follower's acknowledgement was enough before, but is not a majority of b and c.",
  );
  cluster.changeMembers("a", { voters: ["b", "c"], learners: [] });
  cluster.propose("a", "x=1");
  cluster.deliver({ to: "b" });
  cluster.deliver({ from: "b" });
  expect(cluster.member("a")).toMatchObject({ role: "leader", commitIndex: 1 });
  cluster.explain("With both acknowledgements the change is committed, and so is the command proposed meanwhile.");
  cluster.settle({ to: "c" });
  cluster.deliver({ from: "c" });
  expect(cluster.raft("a").role).toBe("follower");
  expect(cluster.board("a").state).toEqual([]);
  cluster.settle();
  expect(cluster.raft("b").role).toBe("leader");
  cluster.heartbeat("b");
  cluster.settle();
  expect(cluster.board("c").state).toEqual(["x=1"]);
  cluster.explain("The removed board never requests votes.");
  cluster.timeout("a");
  expect(cluster.raft("a").role).toBe("follower");
  cluster.status();
  await keepTranscript(cluster, "confchange-remove-leader");
});

test("given a leader without a vote, when its change is committed, then it steps down and asks the most up-to-date follower to campaign", async () => {
  const cluster = clusterLedByA(["a", "b", "c"]);
  cluster.explain(
    "A leader without a vote steps down when the change is committed (§4.2.2). It asks the follower with the highest match index to campaign immediately, so that the cluster does not wait for an election timeout.",
  );
  cluster.changeMembers("a", { voters: ["b", "c"], learners: ["a"] });
  cluster.settle({ type: "append" });
  cluster.deliver({ type: "appendAccepted" });
  expect(cluster.raft("a").role).toBe("follower");
  expect(cluster.messages({ type: "timeoutNow" })).toHaveLength(1);
  cluster.settle();
  cluster.status();
  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.member("a")).toMatchObject({ role: "follower", leader: "b" });
  await keepTranscript(cluster, "confchange-leader-steps-down");
});

test("given two boards to add at once, when the change is requested, then the cluster enters a joint configuration and leaves it automatically", async () => {
  const cluster = clusterLedByA(["a"], ["b", "c"]);
  cluster.explain(
    "Two voters are added at once. The old majority (a alone) and a new one (b and c) could decide independently, so decisions temporarily need both (§4.3, joint consensus). Once the joint configuration is committed, the leader appends the new one.",
  );
  addLearners(cluster, ["a"], ["b", "c"]);
  cluster.changeMembers("a", { voters: ["a", "b", "c"], learners: [] });
  expect(cluster.raft("a").configuration.votersOutgoing).toEqual(["a"]);
  expect(cluster.changeMembers("a", { voters: ["a"], learners: [] }).ok).toBe(false);
  cluster.settle();
  expect(cluster.raft("a").configuration).toEqual(simpleConfiguration(["a", "b", "c"]));
  expect(cluster.raft("a").commitIndex).toBe(cluster.raft("a").configurationIndex);
  cluster.status();
  await keepTranscript(cluster, "confchange-add-two-automatic");
});

test("given two boards to add at once without automatic leave, when the joint configuration is committed, then it stays until the leader is asked to leave it", async () => {
  const cluster = clusterLedByA(["a"], ["b", "c"]);
  cluster.explain(
    "The same with explicit leave (§4.3). The cluster commits proposals in the joint configuration until it is asked to leave it. The leader refuses to leave before the joint configuration is committed.",
  );
  addLearners(cluster, ["a"], ["b", "c"]);
  cluster.changeMembers("a", { voters: ["a", "b", "c"], learners: [] }, false);
  expect(cluster.leaveJoint("a")).toEqual({ ok: false, reason: "the joint configuration is not committed yet" });
  cluster.settle();
  cluster.propose("a", "x=1");
  cluster.settle();
  expect(cluster.raft("a").configuration.votersOutgoing).toEqual(["a"]);
  expect(cluster.board("a").state).toEqual(["x=1"]);
  cluster.leaveJoint("a");
  cluster.settle();
  expect(cluster.raft("a").configuration).toEqual(simpleConfiguration(["a", "b", "c"]));
  expect(cluster.leaveJoint("a")).toEqual({ ok: false, reason: "the configuration in force is not joint" });
  cluster.status();
  await keepTranscript(cluster, "confchange-add-two-explicit");
});

test("given a leader to be replaced by a new board, when the change is requested, then both happen in one joint change and another board becomes leader", async () => {
  const cluster = clusterLedByA(["a", "b", "c"], ["d"]);
  cluster.explain(
    "The leader a is replaced by d in one change (§4.3). In the joint configuration, decisions need two of a, b, c and two of b, c, d. When the new configuration is committed, a has no vote, steps down, and asks another board to campaign.",
  );
  addLearners(cluster, ["a", "b", "c"], ["d"]);
  cluster.changeMembers("a", { voters: ["b", "c", "d"], learners: [] });
  cluster.explain(
    "The old majority alone does not commit the joint configuration: a and b have it, c and d do not answer.",
  );
  cluster.deliver({ to: "b" });
  cluster.deliver({ from: "b" });
  const joint = cluster.raft("a").configurationIndex;
  expect(cluster.raft("a").commitIndex).toBeLessThan(joint);
  cluster.explain("With d, two of the new three have it as well.");
  cluster.deliver({ to: "d" });
  cluster.deliver({ from: "d" });
  expect(cluster.raft("a").commitIndex).toBe(joint);
  cluster.settle();
  cluster.heartbeat("b");
  cluster.settle();
  cluster.status();
  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.raft("d").configuration).toEqual(simpleConfiguration(["b", "c", "d"]));
  await keepTranscript(cluster, "confchange-replace-leader");
});

test("given a leader that removed itself and crashed, when only its log has the change, then it campaigns although it has no vote", async () => {
  const cluster = clusterLedByA(["a", "b"]);
  cluster.explain(
    "Board a of two removes itself and crashes before it sends the change to b. After its restart, b cannot win, because a's log is ahead, and a has no vote in its own latest configuration. a must still campaign until that configuration is committed (§4.2.2). It does not count its own vote, replicates the change to b, and steps down.",
  );
  cluster.changeMembers("a", { voters: ["b"], learners: [] });
  cluster.crash("a");
  cluster.drop();
  cluster.restart("a");
  cluster.explain("b cannot win: it needs the vote of a, which has the longer log.");
  cluster.advance("a", 300);
  cluster.timeout("b");
  cluster.settle();
  expect(cluster.raft("b").role).not.toBe("leader");
  cluster.explain("a can win.");
  cluster.advance("b", 300);
  cluster.timeout("a");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.raft("b").configuration).toEqual(simpleConfiguration(["b"]));
  cluster.status();
  await keepTranscript(cluster, "confchange-voted-out-but-needed");
});
