/** Lab 19: the checks of the instructions of the stage `replicate`. */

import type { Message } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck, Unreached } from "../../steps/finding.ts";
import { haveSameBodies, mentions } from "../../steps/short-run.ts";
import { RaftRun, write, x, y } from "./raft-run.ts";
import type { Reported } from "./reported-state.ts";

/** Beyond the end of any log of a short run. */
const farIndex = 1_000;
/** A message with entries has no more fields that are 0. */
const zerosMax = 6;

/** The step checks by name. */
export const replicationSteps: Record<string, StepCheck> = {
  "raft-append"(learner) {
    const run = RaftRun.withLeader(learner);
    const request = run.requestOf(write(x));
    run.submit("n0", request);
    if (!run.has("n0", x)) return missing("the leader does not report a client's write in its log");
    if (run.answersTo(request).length > 0) return flawed("the leader answers a write that no follower has");
    run.submit("n1", run.requestOf(write(y)));
    return run.has("n1", y) ? flawed("a follower appends a client's write by itself") : null;
  },

  "raft-send-entries"(learner) {
    const run = RaftRun.withLeader(learner);
    const sent = run.append("n0", x);
    const receivers = sent.filter((message) => mentions(message, x)).map(({ dest }) => dest);
    if (receivers.length === 0) return missing("the leader's messages do not carry its new entry");
    return receivers.includes("n1") && receivers.includes("n2")
      ? null
      : flawed("the entry is not sent to every follower");
  },

  "raft-store-entries"(learner) {
    const run = RaftRun.withLeader(learner);
    const first = run.append("n0", x);
    run.exchange(first, ["n0", "n1"]);
    if (!run.has("n1", x)) return missing("a follower does not report the leader's first entry in its log");
    run.call("n0", run.requestOf(write(y)), ["n0", "n1"]);
    if (!run.hasSameLog("n1", "n0"))
      return flawed("after a second entry, the follower's reported log differs from the leader's");
    run.deliver(first, "n1");
    if (!run.hasSameLog("n1", "n0")) return flawed("a late copy of an earlier message changes the follower's log");
    run.elect("n1", ["n1", "n2"]);
    run.call("n1", run.requestOf(write(x)), ["n1", "n2"]);
    if (!run.isPrefix("n2", "n1")) return flawed("a follower stores an entry although it lacks the one before it");
    return repliesAlike(learner) ? flawed("a follower's reply is the same whether it accepts or refuses") : null;
  },

  "raft-follow-commits"(learner) {
    const run = RaftRun.withLeader(learner);
    run.call("n0", run.requestOf(write(x)));
    const committed = run.hasCommitted("n0", x) ? [run.stateOf("n1")] : followersOfForgedCommit(learner);
    if (committed.every(({ commitIndex }) => commitIndex === 0))
      return missing("a follower reports no commit when the leader's message has one");
    const isBeyondLog = committed.some(({ commitIndex, log }) => commitIndex > log.length);
    return isBeyondLog ? flawed("a follower commits beyond the last entry of the leader's message") : null;
  },

  "raft-handle-replies"(learner) {
    const run = RaftRun.withLeader(learner);
    run.call("n0", run.requestOf(write(x)), ["n0", "n1"]);
    const heartbeat = run.fire("n0").filter(({ dest }) => dest === "n1");
    if (!run.has("n1", x)) return flawed("a follower does not report the leader's first entry in its log");
    if (mentions(heartbeat, x)) return missing("the leader keeps sending an entry that the follower has confirmed");
    run.elect("n1", ["n1", "n2"]);
    run.replicate("n1", ["n1", "n2"]);
    return run.has("n2", x)
      ? null
      : flawed("after a refusal, a new leader does not go back to the entries that are missing");
  },

  "raft-commit"(learner) {
    const run = RaftRun.withLeader(learner, 5);
    const request = run.requestOf(write(x));
    run.call("n0", request, ["n0", "n1"]);
    if (run.hasCommitted("n0", x)) return flawed("the leader commits an entry that only 2 of 5 nodes have");
    run.replicate("n0", ["n0", "n1", "n2"]);
    if (!run.hasCommitted("n0", x)) return missing("the leader reports no commit of an entry that 3 of 5 nodes have");
    if (run.answersTo(request)[0]?.type !== "write_ok")
      return flawed("the client of a committed write gets no write_ok");
    return run.read("n0") === x ? null : flawed("a read does not return the committed value");
  },

  "raft-compare-logs"(learner) {
    const run = RaftRun.withLeader(learner);
    run.append("n0", x);
    if (run.getsVote("n2", "n0")) return missing("a node votes for a candidate that lacks its last entry");
    // With a pre-vote, n0 has never lost its lead.
    const isElectable = run.leads("n0") || run.getsVote("n0", "n2");
    return isElectable ? null : flawed("a node refuses a candidate whose log is longer");
  },
};

/** Whether a new leader gets the same reply from a follower that has its last entry as from one that lacks it. */
function repliesAlike(learner: Learner): boolean {
  const run = RaftRun.withLeader(learner);
  run.exchange(run.append("n0", x), ["n0", "n1"]);
  const sent = run.win("n1", ["n1", "n2"]);
  const replyOf = (id: string) => run.deliver(sent.filter(({ dest }) => dest === id).slice(-1), id);
  const [accepted, refused] = [replyOf("n0"), replyOf("n2")];
  return !run.has("n2", x) && haveSameBodies(accepted, refused);
}

/**
 * The leader begins to commit only in a later step, so until then its messages must be forged. Its commit index is one of
 * their fields that are 0. This raises each of them in turn, and returns the states of the followers that got them.
 */
function followersOfForgedCommit(learner: Learner): readonly Reported[] {
  return Array.from({ length: zerosMax }).flatMap((_, zero) => {
    const run = RaftRun.withLeader(learner);
    const forged = run.append("n0", x).map((message) => withRaisedZero(message, zero));
    try {
      run.deliver(forged, "n1");
      return [run.stateOf("n1")];
    } catch (error) {
      // Raising another field may make a message that no leader would send.
      if (error instanceof Unreached) return [];
      throw error;
    }
  });
}

/** @param place Counts the fields that are 0, at any depth. */
function withRaisedZero(message: Message, place: number): Message {
  let zeros = 0;
  return JSON.parse(JSON.stringify(message), (_name, value) => (value === 0 && zeros++ === place ? farIndex : value));
}
