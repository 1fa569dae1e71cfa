/** Lab 19: the checks of the instructions of the stage `elect`. */

import type { Message } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck } from "../../steps/finding.ts";
import { haveSameBodies } from "../../steps/short-run.ts";
import { RaftRun } from "./raft-run.ts";

/** A leader must stay for this many election timeouts. */
const calmTimeouts = 5;

/** The step checks by name. */
export const electionSteps: Record<string, StepCheck> = {
  "raft-campaign"(learner) {
    const run = new RaftRun(learner);
    const requests = run.tryCampaign("n0");
    if (requests === null) return missing("a node does not report that it is a candidate when its timer ends");
    const { term, vote } = run.stateOf("n0");
    if (vote?.for !== "n0" || vote.term !== term) return flawed("a candidate does not report a vote for itself");
    const asksAll = ["n1", "n2"].every((id) => requests.some(({ dest }) => dest === id));
    if (!asksAll) return flawed("a candidate does not ask all other nodes for their votes");
    if (run.tryCampaign("n0") === null)
      return flawed("a candidate that gets no votes does not report another election");
    const idle = new RaftRun(learner, 5);
    for (const id of idle.ids) idle.fire(id);
    const timeoutsMs = new Set(idle.ids.map((id) => idle.nowMsOf(id)));
    return timeoutsMs.size === 1 ? flawed("the timers of all nodes end at the same time") : null;
  },

  "raft-vote"(learner) {
    const run = new RaftRun(learner);
    const [ofFirst, ofSecond] = [run.campaign("n0"), run.campaign("n2", ["n1", "n2"])];
    const replies = run.deliver(ofFirst, "n1");
    if (run.stateOf("n1").vote?.for !== "n0")
      return missing("a node does not report a vote for the first candidate that asks");
    if (run.stateOf("n1").term !== run.stateOf("n0").term)
      return flawed("a voter does not report the candidate's term");
    if (!replies.some(({ dest }) => dest === "n0")) return flawed("a voter does not reply to the candidate");
    run.deliver(ofSecond, "n1");
    if (run.stateOf("n1").vote?.for !== "n0") return flawed("a node votes for two candidates in one term");
    if (haveSameBodies(replies, refusalOf(learner)))
      return flawed("a voter's reply is the same whether it grants its vote or refuses it");
    run.deliver(run.campaign("n2", ["n1", "n2"]), "n1");
    return run.stateOf("n1").vote?.for === "n2"
      ? null
      : flawed("a node that has voted reports no vote in a later term");
  },

  "raft-count-votes"(learner) {
    const run = new RaftRun(learner, 5);
    const firstVote = run.deliver(run.campaign("n0"), "n1");
    run.deliver(firstVote, "n0");
    if (run.leads("n0")) return flawed("a candidate becomes leader with 2 of 5 votes");
    run.deliver(firstVote, "n0");
    if (run.leads("n0")) return flawed("a candidate counts a repeated reply as another vote");
    const laterRequests = run.campaign("n0");
    run.deliver(run.deliver(laterRequests, "n2"), "n0");
    if (run.leads("n0")) return flawed("a candidate still counts a vote from its earlier election");
    run.deliver(run.deliver(laterRequests, "n3"), "n0");
    return run.leads("n0")
      ? null
      : missing("a candidate with 3 of 5 votes, its own included, does not report that it leads");
  },

  "raft-heartbeats"(learner) {
    const run = RaftRun.withLeader(learner);
    const { term } = run.stateOf("n0");
    run.pass(calmTimeouts * run.nowMsOf("n0"));
    const isCalm = run.leads("n0") && run.ids.every((id) => run.stateOf(id).term === term);
    return isCalm ? null : missing("another election begins, although the leader reaches all nodes");
  },

  "raft-step-down"(learner) {
    const run = RaftRun.withLeader(learner);
    run.elect("n1", ["n1", "n2"]);
    const heartbeats = run.fire("n0");
    if (run.stateOf("n0").role === "candidate") return flawed("a leader starts an election in place of a heartbeat");
    run.exchange(heartbeats, ["n0", "n2"]);
    if (run.leads("n0"))
      return missing("an old leader does not report stepping down after a heartbeat to a node of a newer term");
    if (run.stateOf("n0").term !== run.stateOf("n1").term)
      return flawed("an old leader does not report the newer term");
    return run.fire("n0").length > 0 ? null : flawed("a leader that has stepped down has no election timer");
  },
};

/** What n1 replies to the first request of n0 if it has already voted for n2. */
function refusalOf(learner: Learner): readonly Message[] {
  const run = new RaftRun(learner);
  const requests = run.campaign("n0");
  run.deliver(run.campaign("n2", ["n1", "n2"]), "n1");
  return run.deliver(requests, "n1");
}
