/** A transfer between two shards: why it needs two phases, why those can block, and how consensus ends the wait. */

import * as algorithm from "../../../../device/algorithms/commit/index.ts";
import { Bank, shards } from "./bank.ts";
import { type NodeStep, step } from "./node-story.ts";

export function* commit(): Iterable<NodeStep> {
  const bank = new Bank(algorithm.onePhaseCommit);
  yield step(bank, {
    title: "A transaction",
    text: "A bank spreads its accounts over two nodes, its shards. A transfer must change both or neither: it is a transaction. n1, the coordinator, will move $150 from n2 to n3.",
  });
  bank.transfer(150);
  yield step(bank, {
    title: "Half a transfer",
    text: "n3 commits: it makes its change for good. But n2 lacks the money, and aborts. The bank has invented $150.",
    claims: { "only n3 changes": bank.has(100, 250) },
  });
  yield* blocking();
  yield* guessing();
  yield* agreeing();
}

function* blocking(): Iterable<NodeStep> {
  const bank = new Bank(algorithm.twoPhaseCommit(algorithm.byCoordinator));
  bank.transfer(30);
  yield step(bank, {
    title: "Ask first",
    text: "Once more, with $30, and n1 asks first. Each shard checks its account, and locks it against other transactions.",
    claims: { "both lock": bank.has("locked", "locked") },
    focus: shards,
  });
  bank.deliver({ label: "yes" });
  yield step(bank, {
    title: "The votes",
    text: "Both vote yes, so n1 decides to commit, and saves that on disk. A single no would mean abort. First votes, then a decision: this is two-phase commit.",
    claims: { "n1 decides to commit": bank.count({ label: "commit" }) === 2 },
    focus: ["n1"],
  });
  bank.crash("n1");
  yield step(bank, {
    title: "The coordinator crashes",
    act: { prompt: "Switch n1 off before it sends its decision.", button: "Switch n1 off", target: "n1" },
    text: "The decision is only on the disk of n1. A shard that has voted yes must follow it, whatever it is.",
  });
  bank.timeOut();
  bank.deliver();
  yield step(bank, {
    title: "Blocked",
    text: "After a timeout, n3 asks whether it may abort, and gets no answer. Asking n2 would not help. Both are blocked, and so are their customers.",
    claims: { "both wait": bank.has("locked", "locked") },
    focus: shards,
  });
  bank.restart("n1");
  yield step(bank, {
    title: "It returns",
    text: "n1 restarts, perhaps hours later, and finds the decision on its disk.",
    focus: ["n1"],
  });
  bank.timeOut();
  bank.deliver();
  yield step(bank, {
    title: "Ask again",
    text: "n3 has kept asking. This time its question arrives.",
  });
  bank.deliver({ label: "commit" });
  yield step(bank, {
    title: "The decision",
    text: "Both commit and unlock. The transaction was atomic: all or nothing. But see in the timeline how long the accounts were locked.",
    claims: { "both commit": bank.has(70, 130) },
  });
  yield step(bank, {
    title: "Why lock?",
    text: "Locks that last until the commit make transactions serializable: the results are as if they ran one at a time. Without locks, two transfers could spend the same $100.",
  });
}

function* guessing(): Iterable<NodeStep> {
  const bank = new Bank(algorithm.twoPhaseCommit(algorithm.byGuess("abort")));
  bank.transfer(30);
  bank.deliver({ label: "yes" });
  bank.takeClip();
  bank.deliver({ to: "n2" });
  yield step(bank, {
    title: "Why wait?",
    text: "Once more, with a tempting rule: after its timeout, a shard aborts on its own. Both have voted yes, and the decision reaches n2.",
    claims: { "only n2 commits": bank.has(70, "locked") },
    focus: ["n2"],
  });
  bank.crash("n1");
  yield step(bank, {
    title: "A later crash",
    text: "n1 crashes before it sends the decision to n3. To n3, this run looks just like the last one.",
    focus: ["n3"],
  });
  bank.wait(algorithm.timeoutMs);
  yield step(bank, {
    title: "The timeout",
    predict: {
      question: "The accounts began with $200 in all. How much do they have after the timeout of n3?",
      choices: [170, 200, 230].map((sum) => [`$${sum}`, bank.has(70, sum - 70)]),
    },
    text: "n3 aborts, and $30 are gone. Guessing commit is no better, since n2 might have voted no. Silence does not show what was decided.",
    focus: shards,
  });
}

function* agreeing(): Iterable<NodeStep> {
  const bank = new Bank(algorithm.twoPhaseCommit(algorithm.byConsensus));
  bank.transfer(30);
  for (const label of ["yes", "prepare", "promise"]) bank.deliver({ label });
  bank.takeClip();
  bank.deliver({ to: "n2", label: "accept commit" });
  yield step(bank, {
    title: "Decide together",
    text: "Once more, but all three decide by consensus, with Paxos. n1 has two yes votes and enough promises. It proposes commit, and n2 accepts.",
    focus: ["n2"],
  });
  bank.crash("n1");
  yield step(bank, {
    title: "The same crash",
    text: "n1 crashes, and both shards are still locked.",
    claims: { "both wait": bank.has("locked", "locked") },
  });
  bank.timeOut();
  bank.deliver({ label: "prepare" });
  yield step(bank, {
    title: "A shard takes over",
    text: "After its timeout, n3 wants to abort. Instead of guessing, it prepares a ballot of its own.",
    focus: ["n3"],
  });
  bank.deliver({ label: "promise" });
  const proposes = (outcome: string): boolean => bank.count({ from: "n3", label: `accept ${outcome}` }) > 0;
  yield step(bank, {
    title: "Two of three",
    predict: {
      question: "n3 wants to abort, and n1 stays down. What does n3 propose when the promise of n2 arrives?",
      choices: [
        ["Abort", proposes("abort")],
        ["Commit", proposes("commit")],
        ["Nothing, it needs n1", bank.count({ from: "n3" }) === 0],
      ],
    },
    text: "Two promises are a majority. n2 reports commit, so n3 must adopt it. Had neither accepted anything, n3 would propose abort.",
    focus: ["n3"],
  });
  bank.deliver({ from: "n3" });
  yield step(bank, {
    title: "Accept",
    text: "n2 accepts commit in the new ballot.",
  });
  bank.deliver({ to: "n3" });
  yield step(bank, {
    title: "Decided",
    text: "n3 counts two accepts, commits and unlocks.",
    claims: { "n3 commits": bank.has("locked", 130) },
    focus: ["n3"],
  });
  bank.deliver({ label: "chosen" });
  yield step(bank, {
    title: "Without the coordinator",
    text: "n2 gets the result, and commits too. With consensus, any majority can end the wait. In lab 22 you write the classic two-phase commit, without Paxos.",
    claims: { "both commit": bank.has(70, 130) },
  });
}
