/** Lab 19: the checks of the instructions of the stage `hostile`. */

import { type Body, errorCodes } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck } from "../../steps/finding.ts";
import { answersOfOldLeader } from "./fault-steps.ts";
import { cas, RaftRun, write, x, y, z } from "./raft-run.ts";

/** More than a new leader and its successor append in `countsOldCopy`. */
const lostEntries = 4;

/** The step checks by name. */
export const hostileSteps: Record<string, StepCheck> = {
  "raft-ignore-old-replies"(learner) {
    const run = new RaftRun(learner);
    const oldVote = run.deliver(run.campaign("n0"), "n1");
    run.campaign("n0");
    run.deliver(oldVote, "n0");
    if (run.leads("n0")) return missing("a candidate counts a vote from its earlier election");
    return countsOldCopy(learner, "late") ? missing("a leader counts a reply from its earlier term") : null;
  },

  "raft-trust-confirmed"(learner) {
    const run = RaftRun.withLeader(learner);
    const confirmation = run.deliver(run.append("n0", x), "n1");
    run.append("n0", y);
    run.deliver(confirmation, "n0");
    if (run.hasCommitted("n0", y))
      return missing("a leader takes the reply to one entry as a confirmation of the next");
    return countsOldCopy(learner, "in time")
      ? missing("a leader counts what a follower confirmed in an earlier term")
      : null;
  },

  "raft-refuse-safely"(learner) {
    const run = RaftRun.withLeader(learner);
    const request = run.requestOf(write(x));
    run.deliver([...run.submit("n0", request), ...run.fire("n0")], "n1");
    run.elect("n1");
    run.commit("n1", y);
    const isRefused = run.answersTo(request).some((answer) => answer["code"] === errorCodes.temporarilyUnavailable);
    return isRefused && run.hasCommitted("n1", x) ? missing("a request gets error 11, and is committed later") : null;
  },

  "raft-commit-before-errors"(learner) {
    const codesOf = (answers: readonly Body[]) => answers.map((answer) => answer["code"]);
    if (codesOf(answersOfOldLeader(learner, cas(y, z))).includes(errorCodes.preconditionFailed))
      return missing("a leader that is cut off answers that a cas has failed");
    if (codesOf(answersOfOldLeader(learner, { type: "read", key: 2 })).includes(errorCodes.keyDoesNotExist))
      return missing("a leader that is cut off answers that a key has no value");
    return null;
  },

  "raft-apply-once"(learner) {
    const run = RaftRun.withLeader(learner);
    run.commit("n0", x);
    const late = run.fire("n0");
    // The first swap fails, but would succeed if both were applied again.
    for (const body of [cas(y, z), cas(x, y)]) run.call("n0", run.requestOf(body));
    run.deliver(late, "n1");
    run.replicate("n0");
    run.elect("n1", ["n1", "n2"]);
    const value = run.read("n1", ["n1", "n2"]);
    if (value === z) return missing("after a late message, a follower applies entries again");
    return value === y ? null : flawed("a former follower's store lacks what was committed");
  },

  "raft-compare-numbers"(learner) {
    const run = RaftRun.withLeader(learner);
    const fill = (length: number, among: readonly string[]) => {
      for (let index = run.stateOf("n0").log.length; index < length; index += 1) run.commit("n0", x, among);
    };
    fill(2, run.ids);
    fill(9, ["n0", "n1"]);
    run.call("n0", run.requestOf(write(y)), ["n0", "n1"]);
    run.append("n0", z);
    if (!run.hasCommitted("n0", y) || run.hasCommitted("n0", z))
      return missing("with logs of 2, 10 and 11 entries, the leader does not commit exactly 10");
    return run.getsVote("n2", "n1") ? missing("a node with 10 entries votes for one with 2") : null;
  },
};

/**
 * Of five nodes, n1 confirms entries that n0 then loses. When n0 leads again, only n3 gets its next entry. Returns whether
 * n0 commits that entry, which it can only do by counting n1.
 */
function countsOldCopy(learner: Learner, confirmations: "in time" | "late"): boolean {
  const run = RaftRun.withLeader(learner, 5);
  for (let entry = 0; entry < lostEntries; entry += 1) run.exchange(run.append("n0", x), ["n0", "n1"]);
  const replies = run.deliver(run.append("n0", x), "n1");
  if (confirmations === "in time") run.deliver(replies, "n0");
  run.elect("n2", ["n2", "n3", "n4"]);
  run.commit("n2", y, ["n0", "n2", "n3", "n4"]);
  run.elect("n0", ["n0", "n3", "n4"]);
  run.call("n0", run.requestOf(write(z)), ["n0", "n3"]);
  if (confirmations === "late") run.deliver(replies, "n0");
  return run.hasCommitted("n0", z);
}
