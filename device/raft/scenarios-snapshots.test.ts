import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { Cluster } from "./scripted/cluster.ts";

const three = simpleConfiguration(["a", "b", "c"]);

function keepTranscript(cluster: Cluster, name: string): Promise<void> {
  return expect(cluster.transcript).toMatchFileSnapshot(`./transcripts/${name}.txt`);
}

function followerC(cluster: Cluster): unknown {
  return cluster.raft("a").followers()[1];
}

test("given a follower that needs compacted entries, when it is reachable again, then it gets the snapshot and then the log", async () => {
  const cluster = new Cluster({ initial: three, partBytes: 8 });
  cluster.explain(
    "c was cut off while the leader compacted its log. The entries that c lacks exist only in the snapshot now, so the leader sends it in parts (§5.1, Figure 5.3), and then the entries after it. One part is lost: c reports how many parts it holds, and the leader continues from there.",
  );
  cluster.elect("a");
  cluster.isolate("c");
  cluster.withoutTranscript(() => {
    for (const command of ["x=1", "x=2", "x=3", "x=4"]) {
      cluster.propose("a", command);
      cluster.settle();
    }
  });
  cluster.compact("a");
  cluster.propose("a", "x=5");
  cluster.settle();
  cluster.heal();
  cluster.heartbeat("a");
  cluster.deliver();
  cluster.deliver({ from: "c" });
  cluster.deliver({ to: "c", type: "append" });
  cluster.deliver({ from: "c", type: "appendRejected" });
  expect(followerC(cluster)).toMatchObject({ sending: "snapshot", matchIndex: 1 });
  cluster.deliver({ type: "snapshot" });
  cluster.deliver({ type: "snapshotReply" });
  cluster.explain("The second part is lost.");
  cluster.drop({ type: "snapshot" });
  cluster.heartbeat("a");
  cluster.settle();
  cluster.status();
  expect(followerC(cluster)).toMatchObject({ sending: "replicate", matchIndex: 6 });
  cluster.withoutTranscript(() => {
    cluster.heartbeat("a");
    cluster.settle();
  });
  expect(cluster.board("c").state).toEqual(["x=1", "x=2", "x=3", "x=4", "x=5"]);
  await keepTranscript(cluster, "slow-follower-after-compaction");
});

test("given a snapshot that reaches the end of the log, when it is installed, then the leader replicates immediately", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "The snapshot covers the leader's whole log, so no entry follows it. The follower acknowledges the last part like an append. The leader must replicate after that acknowledgement alone, without waiting for the next proposal (§5.1, Figure 5.3).",
  );
  cluster.withoutTranscript(() => {
    cluster.isolate("c");
  });
  cluster.elect("a");
  cluster.withoutTranscript(() => {
    cluster.propose("a", "x=1");
    cluster.settle();
  });
  cluster.compact("a");
  cluster.heal();
  cluster.heartbeat("a");
  cluster.settle();
  expect(followerC(cluster)).toMatchObject({ sending: "replicate", matchIndex: 2 });
  expect(cluster.member("c")).toMatchObject({ lastIndex: 2, commitIndex: 2, snapshotIndex: 2 });
  cluster.status();
  await keepTranscript(cluster, "snapshot-succeed-via-app-resp");
});

test("given a snapshot transfer, when late appends bring the follower far enough, then the leader ends the transfer", async () => {
  const cluster = new Cluster({ initial: three, partBytes: 4 });
  cluster.explain(
    "The leader starts to send c a snapshot as of 5. Then late appends bring c to 4, and the leader's log still has the entries after that. c's acknowledgement ends the transfer, and the leader replicates the rest of the log (§5.1, Figure 5.3).",
  );
  cluster.elect("a");
  cluster.withoutTranscript(() => {
    for (const command of ["x=1", "x=2", "x=3"]) cluster.propose("a", command);
  });
  const late = cluster.messages({ to: "c", type: "append" });
  cluster.withoutTranscript(() => {
    cluster.drop({ to: "c" });
    cluster.settle();
    cluster.propose("a", "x=4");
    cluster.drop({ to: "c" });
    cluster.settle();
  });
  cluster.compact("a", 1);
  cluster.heartbeat("a");
  cluster.heartbeat("a");
  cluster.deliver({ type: "heartbeat" });
  cluster.deliver({ type: "heartbeatReply" });
  expect(followerC(cluster)).toMatchObject({ sending: "snapshot", matchIndex: 1 });
  cluster.explain("The first part is lost, and the late appends arrive.");
  cluster.drop({ type: "snapshot" });
  for (const message of late) cluster.inject(message);
  cluster.settle();
  cluster.status();
  expect(followerC(cluster)).toMatchObject({ sending: "replicate", matchIndex: 5 });
  expect(cluster.raft("c").snapshotIndex).toBe(0);
  await keepTranscript(cluster, "snapshot-succeed-via-app-resp-behind");
});
