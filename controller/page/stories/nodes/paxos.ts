/** The two phases of Paxos, and why a proposer adopts the value of the highest ballot. */

import { type NodeStep, step } from "./node-story.ts";
import { customers, Seat } from "./seat.ts";

export function* paxos(): Iterable<NodeStep> {
  const seat = new Seat();
  yield* firstBallot(seat);
  yield* secondBallot(seat);
  yield* twoReports(seat);
  yield* thirdBallot(seat);
  yield* wrongRule();
}

function* firstBallot(seat: Seat): Iterable<NodeStep> {
  yield step(seat, {
    title: "One seat",
    text: "Three nodes sell the last seat of a flight. They must agree on one customer, for good: that is consensus. Paxos reaches it without a leader. Each node has a vote, as an acceptor.",
  });
  seat.book("n1", "A");
  seat.deliver();
  yield step(seat, {
    title: "Prepare",
    text: "Customer A asks n1, which becomes a proposer. It numbers its attempt: ballot 1. Its “prepare” asks the acceptors to reject all lower ballots.",
    claims: { "n2 promises": seat.shows("n2", "promised 1") },
    focus: ["n1"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Promise",
    text: "They promise that, and report what they have accepted so far: nothing. Two promises of three are enough. So n1 proposes A, and accepts it itself.",
    claims: { "n1 accepts": seat.shows("n1", "3 promises", "accepted A in 1") },
    focus: ["n1"],
  });
  seat.cut(["n1"], ["n2", "n3"]);
  yield step(seat, {
    title: "Cut off",
    act: {
      prompt: "Next, n1 will ask the others to accept A. Cut it off first.",
      button: "Cut n1 off",
      target: "n1-n2",
    },
    text: "n1 is cut off, and has not noticed.",
  });
  seat.deliver();
  yield step(seat, {
    title: "Accept",
    text: "Its “accept” is lost. A value is chosen once a majority accepts it in the same ballot. Only n1 has accepted A, so A is not chosen.",
    claims: {
      "no other accepts": !["n2", "n3"].some((id) => seat.shows(id, "accepted A in 1")),
      "n1 counts only itself": seat.shows("n1", "1 accepts"),
    },
  });
}

function* secondBallot(seat: Seat): Iterable<NodeStep> {
  seat.book("n2", "B");
  seat.deliver();
  yield step(seat, {
    title: "A second proposer",
    text: "Customer B asks n2, which prepares ballot 2. No two nodes use the same number. 2 is higher than 1, so n3 promises again.",
    claims: { "n3 promises": seat.shows("n3", "promised 2") },
    focus: ["n2"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Nothing to report",
    text: "n2 has two promises, counting its own. Neither reports a value, so n2 is free to propose B.",
    claims: { "n2 proposes B": seat.shows("n2", "2 promises", "accepted B in 2") },
    focus: ["n2"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Chosen",
    text: "n3 accepts too. Two of three have accepted B in ballot 2, so B is chosen. n2 cannot see that yet.",
    claims: { "n3 accepts": seat.shows("n3", "accepted B in 2") && seat.shows("n2", "1 accepts") },
    focus: ["n2", "n3"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Decided",
    text: "The answer arrives. n2 counts two accepts, and decides: B gets the seat.",
    claims: { "n2 decides": seat.shows("n2", "2 accepts", "decided B") },
    focus: ["n2"],
  });
  seat.crash("n2");
  yield step(seat, {
    title: "The proposer crashes",
    act: { prompt: "Switch n2 off before it announces the result.", button: "Switch n2 off", target: "n2" },
    text: "B has a ticket, but the only node that has decided is down.",
  });
}

function* twoReports(seat: Seat): Iterable<NodeStep> {
  seat.heal();
  yield step(seat, {
    title: "Two values",
    text: "The cables are back. The two running nodes have accepted different values.",
    focus: ["n1", "n3"],
  });
  seat.book("n3", "C");
  seat.deliver();
  yield step(seat, {
    title: "A third proposer",
    text: "Customer C asks n3, which prepares ballot 3. Its own promise reports B, from ballot 2.",
    claims: { "n3 reports B": seat.shows("n3", "1 promises", "accepted B in 2") },
    focus: ["n3"],
  });
  seat.hold({ from: "n1" });
  yield step(seat, {
    title: "Another report",
    text: "n1 sends its promise, which reports A, from ballot 1.",
    claims: { "n1 reports A": seat.count({ label: "promise 3: A in 1" }) === 1 },
    focus: ["n1"],
  });
}

function* thirdBallot(seat: Seat): Iterable<NodeStep> {
  seat.deliver();
  yield step(seat, {
    title: "Which value?",
    predict: {
      question: "n3 wants C, and gets two reports: A in ballot 1, and B in ballot 2. Which value does it propose?",
      choices: customers.map((value) => [value, seat.shows("n3", `accepted ${value} in 3`)]),
    },
    text: "A proposer must adopt the report with the highest ballot: B. Had A been chosen, ballot 2 would have adopted A too. But B may be chosen, so n3 must keep it.",
    focus: ["n3"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Accept again",
    text: "n1 accepts B in place of A. An acceptor may change its value; a decision never changes.",
    claims: { "n1 accepts B": seat.shows("n1", "accepted B in 3") },
    focus: ["n1"],
  });
  seat.deliver();
  yield step(seat, {
    title: "A second decision",
    text: "n3 counts two accepts, and decides B, just as n2 did.",
    claims: { "n3 decides": seat.shows("n3", "2 accepts", "decided B") },
    focus: ["n3"],
  });
  seat.deliver();
  yield step(seat, {
    title: "Consensus",
    text: "n3 announces the result. The agreement was no luck: any two majorities share a node, here n3. So every later ballot finds the chosen value.",
    claims: { "n1 decides": seat.shows("n1", "decided B") },
  });
}

function* wrongRule(): Iterable<NodeStep> {
  const seat = new Seat((reports, own) => reports.at(-1)?.value ?? own);
  // Makes the same moves, and discards their steps.
  for (const part of [firstBallot, secondBallot, twoReports]) Array.from(part(seat));
  seat.deliver({ label: "promise" });
  seat.deliver({ label: "accept" });
  seat.takeClip();
  seat.deliver();
  yield step(seat, {
    title: "Without that rule",
    text: "Once more, but n3 has adopted the report that arrived last. It decides A, after n2 decided B: the seat is sold twice. In lab 21 you write the rules that prevent this.",
    claims: { "n3 decides A": seat.shows("n3", "decided A") },
    focus: ["n2", "n3"],
  });
}
