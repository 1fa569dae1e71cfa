import { expect, test } from "vitest";
import { simpleConfiguration } from "./configuration.ts";
import { type Rules, rules } from "./rules.ts";
import { Cluster } from "./scripted/cluster.ts";

/** An election, a write that c misses, a snapshot for c, a read, and a restart of the leader. */
function runWith(broken: Partial<Rules>): void {
  const cluster = new Cluster({ initial: simpleConfiguration(["a", "b", "c"]), rules: { ...rules, ...broken } });
  cluster.elect("a");
  cluster.isolate("c");
  cluster.propose("a", "x");
  cluster.settle();
  cluster.compact("a");
  cluster.heal();
  cluster.heartbeat("a");
  cluster.read("a", 1);
  cluster.settle();
  cluster.crash("a");
  cluster.restart("a");
}

test("given the correct rules, then no board stops", () => {
  expect(() => runWith({})).not.toThrow();
});

test.each<[string, Partial<Rules>]>([
  ["no follower agrees with entries that its leader lacks", { acknowledgedIndex: (index) => index + 1 }],
  ["the commit index moves forward within the log", { followerCommitIndex: (_commit, _verified, last) => last + 1 }],
  ["only a begun round is confirmed", { confirmedRound: (round) => round + 1 }],
  ["a new leader has no entry of its term", { leadsAfterRestart: (hasVoted) => hasVoted }],
  ["the term never falls", { isLaterTerm: (term, own) => term >= own }],
])('given a rule that violates "%s", then the board stops, and reports that and the values', (invariant, broken) => {
  const detail = expect.stringMatching(/\d/);
  const message = expect.stringContaining(invariant);
  expect(() => runWith(broken)).toThrow(expect.objectContaining({ invariant, detail, message }));
});
