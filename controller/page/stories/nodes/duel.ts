/** Two proposers that interrupt each other, and the theorem of Fischer, Lynch and Paterson. */

import { type NodeStep, step } from "./node-story.ts";
import { Seat } from "./seat.ts";

export function* duel(): Iterable<NodeStep> {
  const seat = new Seat();
  yield* rivals(seat);
  yield* retries(seat);
  yield* theorem(seat);
}

function* rivals(seat: Seat): Iterable<NodeStep> {
  seat.book("n1", "A");
  seat.ask("n1", "n2", "prepare");
  seat.takeClip();
  seat.hold({ from: "n1", to: "n2" });
  yield step(seat, {
    title: "A slow network",
    text: "The last seat again. Nothing fails, but messages between n1 and n3 are so slow that we leave them out. n1 has two promises for ballot 1, and sends “accept”.",
    claims: { "n1 has a majority": seat.shows("n1", "2 promises") },
  });
  seat.book("n3", "B");
  seat.deliver({ from: "n3", to: "n2" });
  yield step(seat, {
    title: "A rival",
    text: "A “prepare” from n3 gets there first. Its ballot 3 is higher, so n2 promises.",
    claims: { "n2 promises 3": seat.shows("n2", "promised 3") },
    focus: ["n2"],
  });
  seat.deliver({ label: "promise" });
  yield step(seat, {
    title: "A second majority",
    text: "Now n3 has two promises too. Neither reports a value, so it proposes B.",
    claims: { "n3 proposes B": seat.shows("n3", "2 promises", "accepted B in 3") },
    focus: ["n3"],
  });
  seat.hold({ from: "n3", to: "n2" });
  yield step(seat, { title: "Two accepts", text: "Its “accept” is slow too. Two are now on their way to n2." });
  seat.deliver({ from: "n1", to: "n2" });
  const isAccepted = seat.shows("n2", "accepted A in 1");
  yield step(seat, {
    title: "The accept arrives",
    predict: {
      question: "At last, “accept A in 1” reaches n2. What does n2 do?",
      choices: [
        ["It accepts A", isAccepted],
        ["It rejects A", !isAccepted],
      ],
    },
    text: "n2 keeps its promise to reject all ballots below 3. n3 relies on that, because n2 has reported no value to it.",
    focus: ["n2"],
  });
  seat.deliver({ label: "rejected" });
  yield step(seat, {
    title: "The answer",
    text: "n1 gets the rejection. It cannot simply leave the decision to n3, which may have crashed.",
    focus: ["n1"],
  });
}

function* retries(seat: Seat): Iterable<NodeStep> {
  seat.retry("n1", "n3");
  seat.deliver({ to: "n2", label: "prepare" });
  yield step(seat, {
    title: "Another try",
    text: "After a timeout, n1 prepares the next of its own numbers 1, 4, 7 and so on. n2 promises ballot 4.",
    claims: { "n2 promises 4": seat.shows("n2", "promised 4") },
  });
  seat.deliver({ label: "promise" });
  yield step(seat, {
    title: "A third majority",
    text: "n1 has two promises again, and proposes A.",
    claims: { "n1 proposes A": seat.shows("n1", "2 promises", "accepted A in 4") },
    focus: ["n1"],
  });
  seat.hold({ from: "n1", to: "n2" });
  yield step(seat, {
    title: "Two accepts again",
    text: "Its new “accept” sets out. That of n3 has still not arrived.",
  });
  seat.deliver({ from: "n3", to: "n2" });
  yield step(seat, {
    title: "Too late",
    text: "Only now does “accept B in 3” arrive. n2 must reject this one too.",
    claims: { "n2 rejects": seat.count({ label: "rejected" }) === 1 },
    focus: ["n2"],
  });
  seat.deliver({ label: "rejected" });
  seat.retry("n3", "n1");
  seat.ask("n3", "n2", "prepare");
  seat.ask("n1", "n2", "accept");
  seat.hold({ from: "n3", to: "n2" });
  seat.takeClip();
  yield step(seat, {
    title: "And so on",
    text: "We skip ahead: ballot 6 has spoiled ballot 4 in the same way. In the timeline, each “prepare” overtakes the rival's “accept”. This can go on forever.",
    claims: { "no decision": seat.shows("n1", "wants A") && seat.shows("n3", "wants B", "accepted B in 6") },
  });
}

function* theorem(seat: Seat): Iterable<NodeStep> {
  yield step(seat, {
    title: "Safety and liveness",
    text: "Paxos never decides two values, whatever the timing. That is safety: nothing bad happens. What this run lacks is liveness: something good happens in the end.",
  });
  yield step(seat, {
    title: "A better algorithm?",
    text: "Could other rules guarantee both? Suppose that all messages arrive, but delays have no limit: the system is asynchronous. And the rules use no randomness: they are deterministic.",
  });
  yield step(seat, {
    title: "FLP",
    text: "Fischer, Lynch and Paterson (FLP) proved that they cannot. If even one node may crash in such a system, every safe, deterministic consensus algorithm has a run that never decides.",
  });
  seat.deliver({ from: "n3", to: "n2" });
  yield step(seat, {
    title: "The way out",
    text: "Such a run is possible, but unlikely: real delays are mostly short, and proposers wait for random times. Here n1 waits a little longer, and n2 accepts B.",
    claims: { "n2 accepts": seat.shows("n2", "accepted B in 6") },
    focus: ["n2"],
  });
  seat.deliver({ label: "accepted" });
  yield step(seat, {
    title: "A decision",
    text: "n3 counts two accepts, and decides. Like Raft, Paxos is always safe, and makes progress when the timing is good enough.",
    claims: { "n3 decides": seat.shows("n3", "2 accepts", "decided B") },
    focus: ["n3"],
  });
}
