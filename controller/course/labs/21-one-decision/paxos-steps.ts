/**
 * Lab 21: the checks of its instructions.
 *
 * A check cannot read a ballot, so it cannot know which of two proposers has the higher one. It plays both orders, and
 * asks what holds in one of them. A node has refused a request if its reply differs from that of a node without a promise.
 */

import type { Message } from "../../../../device/node/index.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck, Unreached } from "../../steps/finding.ts";
import { haveSameBodies, mentions, ShortRun } from "../../steps/short-run.ts";
import { decisionProgram } from "./decision-rules.ts";

const [seat, otherSeat] = ["seat 17A", "seat 23C"];
/** The two proposers, in both orders. Both talk only to n2. */
const rivals = [
  ["n1", "n3"],
  ["n3", "n1"],
] as const;
/** Ballots that differ only in their node rise or fall with its name. */
const proposerOrders = [
  ["n1", "n2", "n3"],
  ["n3", "n2", "n1"],
] as const;
const lostAttempts = 3;

/** The step checks by name. */
export const paxosSteps: Record<string, StepCheck> = {
  "paxos-prepare"(learner) {
    const run = new PaxosRun(learner);
    const ofFirst = run.propose("n1", seat).filter(({ dest }) => dest === "n2");
    const ofSecond = run.propose("n3", seat).filter(({ dest }) => dest === "n2");
    if (ofFirst.length === 0) return flawed("a proposer does not send to all other nodes");
    const lacksBallot = mentions(ofFirst, seat) && haveSameBodies(ofFirst, ofSecond);
    return lacksBallot ? missing("a proposer sends its value at once, without a ballot of its own") : null;
  },

  "paxos-promise"(learner) {
    const replyTo = (proposer: string, earlier?: string) => {
      const run = new PaxosRun(learner);
      const prepare = run.propose(proposer, seat);
      if (earlier !== undefined) run.deliver(run.propose(earlier, otherSeat), "n2");
      return run.deliver(prepare, "n2");
    };
    if (replyTo("n1").length === 0) return missing("a node does not answer a proposer's first message");
    const refuses = rivals.some(([one, other]) => !haveSameBodies(replyTo(one), replyTo(one, other)));
    return refuses ? null : flawed("a node refuses neither of two proposers, though one ballot must be lower");
  },

  "paxos-choose"(learner) {
    const run = new PaxosRun(learner, 5);
    const prepare = run.propose("n1", seat);
    if (mentions(run.ask(prepare, "n2"), seat)) return flawed("a proposer sends its value after 2 of 5 answers");
    const accept = [...run.ask(prepare, "n3"), ...run.ask(prepare, "n4")];
    if (!mentions(accept, seat)) return missing("a proposer does not send its value when a majority has answered");
    return takesOlderValue(learner)
      ? flawed("of two reported values, a proposer takes the one with the lower ballot")
      : null;
  },

  "paxos-accept"(learner) {
    if (!adoptsAcceptedValue(learner))
      return missing("a later proposer does not learn the value that a node has accepted");
    return keepsPromise(learner) ? null : flawed("a node accepts a ballot below the one that it has answered");
  },

  "paxos-decide"(learner) {
    const run = new PaxosRun(learner, 5);
    const accept = run.prepare("n1", seat, ["n2", "n3", "n4"]);
    run.ask(accept, "n2");
    if (run.decisions.length > 0) return flawed("a proposer decides when only 2 of 5 nodes have accepted");
    for (const id of ["n3", "n4"]) run.ask(accept, id);
    if (!run.decisions.includes(seat))
      return missing("a proposer does not decide the value that a majority has accepted");
    const decisions = rivals.flatMap(([first, second]) => {
      const contest = new PaxosRun(learner);
      contest.exchange(contest.propose(first, seat), [first, "n2"]);
      contest.exchange(contest.propose(second, otherSeat), [second, "n2"]);
      return contest.decisions;
    });
    return decisions.every((value) => value === seat) ? null : flawed("a later proposer decides another value");
  },

  "paxos-count-nodes"(learner) {
    const run = new PaxosRun(learner, 5);
    const prepare = run.propose("n1", seat);
    const promise = run.deliver(prepare, "n2");
    if (mentions(run.deliver([...promise, ...promise, ...promise], "n1"), seat))
      return missing("in the first phase, a proposer counts a repeated answer again");
    const accept = [...run.ask(prepare, "n3"), ...run.ask(prepare, "n4")];
    if (!mentions(accept, seat)) return flawed("a proposer does not send its value when a majority has answered");
    const accepted = run.deliver(accept, "n2");
    run.deliver([...accepted, ...accepted, ...accepted], "n1");
    if (run.decisions.length === 0) return null;
    return flawed("in the second phase, a proposer counts a repeated answer again");
  },

  "paxos-restart"(learner) {
    const restart = (run: PaxosRun) => run.restart("n2");
    if (!adoptsAcceptedValue(learner, restart)) return missing("a node forgets the value that it has accepted");
    if (!keepsPromise(learner, restart))
      return flawed("after a restart, a node accepts a ballot below one that it has answered");
    const run = new PaxosRun(learner);
    // Otherwise the proposer could find its ballot in what it has saved as an acceptor.
    run.losesOwnMessages = true;
    const before = run.propose("n1", seat);
    run.restart("n1");
    return haveSameBodies(before, run.propose("n1", seat))
      ? flawed("after a restart, a proposer uses the same ballot again")
      : null;
  },

  "paxos-retry"(learner) {
    const run = new PaxosRun(learner);
    run.propose("n1", seat);
    if (run.fire("n1").length === 0) return missing("a proposer does not try again when its messages are lost");
    for (let attempt = 1; attempt < lostAttempts; attempt += 1) run.fire("n1");
    run.exchange(run.fire("n1"));
    return run.decisions.includes(seat) ? null : flawed("after several lost attempts, a proposer no longer decides");
  },
};

/** Whether the last of three proposers sends the first one's value, although n5 has accepted the second one's since. */
function takesOlderValue(learner: Learner): boolean {
  const sentByLast = (first: string, second: string, last: string, acceptors: readonly string[]) => {
    const run = new PaxosRun(learner, 5);
    run.deliver(run.tryPrepare(first, seat, ["n4", "n5"]), "n4");
    const accept = run.tryPrepare(second, otherSeat, ["n5", last]);
    // In the other order, the second ballot is too low.
    if (!mentions(accept, otherSeat)) return [];
    run.deliver(accept, "n5");
    return run.tryPrepare(last, "no seat", acceptors);
  };
  return proposerOrders.some(([first, second, last]) =>
    mentions([sentByLast(first, second, last, ["n4", "n5"]), sentByLast(first, second, last, ["n5", "n4"])], seat),
  );
}

/** Whether a later proposer sends the value that n2 has accepted, and never its own. `meanwhile` runs between the two. */
function adoptsAcceptedValue(learner: Learner, meanwhile?: (run: PaxosRun) => void): boolean {
  const sent = rivals.flatMap(([first, second]) => {
    const run = new PaxosRun(learner);
    run.deliver(run.prepare(first, seat, ["n2"]), "n2");
    meanwhile?.(run);
    return run.ask(run.propose(second, otherSeat), "n2");
  });
  return mentions(sent, seat) && !mentions(sent, otherSeat);
}

/** Whether n2 refuses a value once it has answered a higher ballot. `meanwhile` runs just before that value arrives. */
function keepsPromise(learner: Learner, meanwhile?: (run: PaxosRun) => void): boolean {
  const replyTo = (proposer: string, rival?: string) => {
    const run = new PaxosRun(learner);
    const accept = run.prepare(proposer, seat, ["n2"]);
    if (rival !== undefined) run.deliver(run.propose(rival, otherSeat), "n2");
    meanwhile?.(run);
    return run.deliver(accept, "n2");
  };
  return rivals.some(([one, other]) => !haveSameBodies(replyTo(one), replyTo(one, other)));
}

/** A short run with the moves of Paxos. */
class PaxosRun extends ShortRun {
  /** The values of all calls of `decide`. */
  readonly decisions: readonly unknown[];

  constructor(learner: Learner, size = 3) {
    const decisions: unknown[] = [];
    super(
      decisionProgram(learner, (_id, value) => decisions.push(value)),
      boardsOf(size),
    );
    this.decisions = decisions;
  }

  /** Returns the first messages of a proposer, which may wait for a timer. */
  propose(id: string, value: string): readonly Message[] {
    const sent = this.deliver([{ src: "client", dest: id, body: { type: "propose", value } }], id);
    return sent.length > 0 ? sent : this.fire(id);
  }

  /** Gives a proposer's request to one node, and the reply to the proposer. Returns what the proposer sends then. */
  ask(request: readonly Message[], id: string): readonly Message[] {
    const [first] = request;
    return first === undefined ? [] : this.deliver(this.deliver(request, id), first.src);
  }

  /** Runs the first phase with these nodes, and returns what the proposer sends then. */
  tryPrepare(proposer: string, value: string, ids: readonly string[]): readonly Message[] {
    const prepare = this.propose(proposer, value);
    return ids.flatMap((id) => this.ask(prepare, id));
  }

  /** The same. @throws {Unreached} unless the proposer sends its value */
  prepare(proposer: string, value: string, ids: readonly string[]): readonly Message[] {
    const accept = this.tryPrepare(proposer, value, ids);
    if (!mentions(accept, value))
      throw new Unreached("a proposer does not send its value when a majority has answered");
    return accept;
  }
}
