import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { Cluster } from "./scripted/cluster.ts";

const three = simpleConfiguration(["a", "b", "c"]);

function keepTranscript(cluster: Cluster, name: string): Promise<void> {
  return expect(cluster.transcript).toMatchFileSnapshot(`./transcripts/${name}.txt`);
}

test("given three boards that know no leader, when one's timer runs out, then it wins a pre-vote and an election, and appends an empty entry", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "The first election (§3.4). Board a first asks whether it would win (pre-vote, §9.6). It then votes for itself, saves that vote, and requests the others' votes. With one other vote it becomes leader and appends an empty entry, because it learns the commit index only from an entry of its own term (§6.4).",
  );
  cluster.timeout("a");
  cluster.settle();
  cluster.explain("The next heartbeat carries the new commit index to the followers.");
  cluster.heartbeat("a");
  cluster.settle();
  cluster.status();

  expect(cluster.raft("a").role).toBe("leader");
  expect([...cluster.boards.values()].map(({ raft }) => [raft.term, raft.leader, raft.commitIndex])).toEqual([
    [1, "a", 1],
    [1, "a", 1],
    [1, "a", 1],
  ]);
  await keepTranscript(cluster, "campaign");
});

test("given a learner whose promotion is not in its log yet, when a candidate requests its vote, then it votes", async () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b"], ["c"]) });
  cluster.explain(
    "Board a promotes the learner c, and crashes when only b has the new configuration. With three voters, b needs the vote of c, which is still a learner by its own log. c must vote nevertheless, because the candidate's configuration may be newer than its own (§4.2.1, §4.1).",
  );
  cluster.elect("a");
  cluster.changeMembers("a", { voters: ["a", "b", "c"], learners: [] });
  cluster.deliver({ to: "b" });
  cluster.crash("a");
  cluster.drop();
  expect(cluster.raft("b").configuration.voters).toEqual(["a", "b", "c"]);
  expect(cluster.raft("c").configuration.learners).toEqual(["c"]);

  cluster.explain("c has received nothing from a for an election timeout, so it no longer protects a. b campaigns.");
  cluster.advance("c", 300);
  cluster.timeout("b");
  cluster.settle();
  cluster.status();

  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.raft("c").configuration.voters).toEqual(["a", "b", "c"]);
  await keepTranscript(cluster, "campaign-learner-must-vote");
});

test("given a leader that gets no replies, when an election timeout has passed, then it steps down", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "Check-quorum (§6.2). The cable of the leader a is cut. A leader without replies from a majority for an election timeout steps down, so that its clients look for another leader.",
  );
  cluster.elect("a");
  cluster.isolate("a");
  for (let beat = 1; beat < 6; beat += 1) cluster.heartbeat("a");
  expect(cluster.raft("a").role).toBe("leader");
  cluster.heartbeat("a");
  expect(cluster.raft("a").role).toBe("follower");
  expect(cluster.raft("a").term).toBe(1);

  cluster.explain(
    "Meanwhile, b and c still protect a. b's timer runs out, but c received a message from a less than an election timeout ago and ignores the pre-vote (§4.2.3). Once c's election timeout has passed too, b is elected.",
  );
  cluster.timeout("b");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("preCandidate");
  cluster.advance("c", 300);
  cluster.timeout("b");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("leader");

  cluster.explain("The cable is healed. a receives the new leader's next heartbeat and follows.");
  cluster.heal();
  cluster.heartbeat("b");
  cluster.settle();
  expect(cluster.raft("a").leader).toBe("b");
  await keepTranscript(cluster, "checkquorum");
});

test("given followers with a hint that their leader is gone, when one campaigns, then it is elected without the usual wait", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "The host reports that the leader's process is gone. A follower that forgets its leader neither waits for it nor protects it (§4.2.3), but all rules of elections still apply. A hint about a board that is not the leader has no effect.",
  );
  cluster.elect("a");
  cluster.forgetLeader("b", "c");
  expect(cluster.raft("b").leader).toBe("a");
  cluster.crash("a");
  cluster.forgetLeader("b", "a");
  expect(cluster.raft("b").leader).toBe(null);
  expect(cluster.raft("b").nextDeadline() - cluster.board("b").now).toBeLessThanOrEqual(50_000);

  cluster.explain("b is not enough: c has no hint yet and still protects a.");
  cluster.timeout("b");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("preCandidate");

  cluster.explain("When c gets the hint too, it answers the deferred pre-vote, and b is elected immediately.");
  cluster.forgetLeader("c", "a");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.raft("b").term).toBe(2);
  await keepTranscript(cluster, "forget-leader");
});

test("given a wrong hint, when the leader's next heartbeat arrives, then the follower follows and protects it as before", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "A wrong hint does little harm: b forgets an active leader, but follows it again after the next heartbeat. The other boards are not affected (§4.2.3).",
  );
  cluster.elect("a");
  cluster.forgetLeader("b", "a");
  cluster.heartbeat("a");
  cluster.settle();
  expect(cluster.raft("b").leader).toBe("a");

  cluster.explain("b protects a again and ignores a pre-vote from c.");
  cluster.timeout("c");
  cluster.settle();
  expect(cluster.raft("a").role).toBe("leader");
  expect(cluster.raft("c").role).toBe("preCandidate");
  await keepTranscript(cluster, "forget-leader-by-mistake");
});

test("given a board with a short log, when it requests pre-votes, then it is refused and no term changes", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "Pre-vote (§9.6). Board c was cut off and lacks an entry. When its timer runs out, it requests pre-votes. They are refused because its log is behind (§3.6.1), so c never increments its term. Board b, whose log is complete, is then elected.",
  );
  cluster.elect("a");
  cluster.isolate("c");
  cluster.propose("a", "x=1");
  cluster.settle();
  cluster.crash("a");
  cluster.heal();
  cluster.advance("b", 300);
  cluster.timeout("c");
  cluster.settle();
  expect(cluster.raft("c").role).not.toBe("leader");
  expect([cluster.raft("b").term, cluster.raft("c").term]).toEqual([1, 1]);

  cluster.explain("b's log is up to date.");
  cluster.timeout("b");
  cluster.settle();
  expect(cluster.raft("b").role).toBe("leader");
  expect(cluster.raft("c").lastIndex).toBe(3);
  await keepTranscript(cluster, "prevote");
});

test("given a board that was cut off for long, when it returns and requests pre-votes, then boards with a leader ignore them", async () => {
  const cluster = new Cluster({ initial: three });
  cluster.explain(
    "Pre-vote and check-quorum together (§4.2.3, §9.6). Board c was cut off. Its timer ran out repeatedly, but its term did not grow. When c returns, a and b ignore its pre-votes, because they have a leader. With the next heartbeat c follows that leader again.",
  );
  cluster.elect("a");
  cluster.isolate("c");
  cluster.timeout("c");
  cluster.timeout("c");
  cluster.timeout("c");
  cluster.heal();
  cluster.timeout("c");
  cluster.settle();
  expect([...cluster.boards.values()].map(({ raft }) => raft.term)).toEqual([1, 1, 1]);
  cluster.heartbeat("a");
  cluster.settle();
  expect(cluster.raft("c").leader).toBe("a");

  cluster.explain("When the leader is really gone and b's election timeout has passed too, b answers c's pre-vote.");
  cluster.crash("a");
  cluster.advance("b", 300);
  cluster.timeout("c");
  cluster.settle();
  expect(cluster.raft("c").role).toBe("leader");
  await keepTranscript(cluster, "prevote-checkquorum");
});

test("given a single board, when its timer runs out, then it leads and commits alone, but only what is on its disk", async () => {
  const cluster = new Cluster({ initial: simpleConfiguration(["a"]), slowDisks: ["a"] });
  cluster.explain(
    "A cluster of one (§3.4). Its own vote is a majority, but counts only once it is durable. The same holds for its entries.",
  );
  cluster.timeout("a");
  expect(cluster.raft("a").role).toBe("candidate");
  cluster.saved("a");
  expect(cluster.raft("a").role).toBe("leader");
  expect(cluster.raft("a").commitIndex).toBe(0);
  cluster.saved("a");
  expect(cluster.raft("a").commitIndex).toBe(1);
  cluster.propose("a", "x=1");
  cluster.read("a", 1);
  cluster.saved("a");
  expect(cluster.raft("a").appliedIndex).toBe(2);

  cluster.explain("The board loses power while it saves a proposal. That proposal is lost; the earlier ones are not.");
  cluster.propose("a", "x=2");
  cluster.crash("a");
  cluster.restart("a");
  expect(cluster.raft("a").lastIndex).toBe(2);
  expect(cluster.board("a").reads).toEqual([{ id: 1, ready: true, index: 1 }]);
  await keepTranscript(cluster, "single-node");
});
