/** Lab 19: the checks of the instructions of the stages `split`, `restart` and `figure-8`. */

import type { Body, Message } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck } from "../../steps/finding.ts";
import { mentions } from "../../steps/short-run.ts";
import { cas, RaftRun, write, x, y, z } from "./raft-run.ts";

/** The nodes that stay together when n0 is cut off. */
const majority = ["n1", "n2"];
/** Shorter than any election timeout that the task allows. */
const momentMs = 100;
/** No lease of a leader lasts for this many election timeouts. */
const leaseTimeouts = 3;

/** The step checks by name. */
export const faultSteps: Record<string, StepCheck> = {
  "raft-refuse-old-leader"(learner) {
    const run = RaftRun.withLeader(learner);
    const late = run.append("n0", x);
    run.elect("n1", majority);
    run.exchange(late, ["n0", "n2"]);
    if (run.has("n2", x)) return missing("a node stores an entry from a leader of an older term");
    return run.leads("n0") ? flawed("the reply to an old leader does not make it report stepping down") : null;
  },

  "raft-replace-conflicts"(learner) {
    const run = RaftRun.withLeader(learner);
    run.append("n0", x);
    replaceLeader(run, y);
    run.elect("n2", ["n0", "n2"]);
    run.call("n2", run.requestOf(write(z)), ["n0", "n2"]);
    if (run.has("n0", x))
      return missing("a follower's reported log keeps an entry that conflicts with the new leader's");
    return run.hasSameLog("n0", "n2") ? null : flawed("a former leader does not report the new leader's log");
  },

  "raft-terms-before-lengths"(learner) {
    const run = RaftRun.withLeader(learner);
    for (const value of [x, x, x]) run.append("n0", value);
    replaceLeader(run, y);
    run.exchange(run.fire("n0"), ["n0", "n2"]);
    if (run.getsVote("n0", "n2")) return missing("a node votes for a longer log that ends in an older term");
    return run.getsVote("n2", "n0") ? null : flawed("a node refuses a shorter log that ends in a newer term");
  },

  "raft-read-through-log"(learner) {
    const answers = answersOfOldLeader(learner, { type: "read", key: 1 });
    return answers.some(({ type }) => type === "read_ok") ? missing("a leader that is cut off answers a read") : null;
  },

  "raft-answer-right-client"(learner) {
    const run = RaftRun.withLeader(learner);
    const replaced = run.requestOf(write(x));
    run.submit("n0", replaced);
    replaceLeader(run, y);
    run.replicate("n1");
    const isConfirmed = run.answersTo(replaced).some(({ type }) => type === "write_ok");
    return isConfirmed ? missing("a client gets write_ok for a write whose entry was replaced") : null;
  },

  "raft-let-timer-run"(learner) {
    const ofOldLeader = (run: RaftRun) => {
      run.elect("n0");
      run.elect("n1", majority);
      return run.fire("n0");
    };
    const ofRival = (run: RaftRun) => {
      const requests = run.campaign("n1");
      run.elect("n0", ["n0", "n2"]);
      return requests;
    };
    const ofClient = (run: RaftRun) => [{ ...run.requestOf(write(x)), dest: "n2" }];
    const ofNewLeader = (run: RaftRun) => {
      run.elect("n0");
      run.commit("n0", x, ["n0", "n1"]);
      return run.win("n1", majority);
    };
    if (movesTimer(learner, ofOldLeader)) return missing("a message of an old leader restarts the election timer");
    if (movesTimer(learner, ofRival)) return missing("a refused request for a vote restarts the election timer");
    if (movesTimer(learner, ofClient)) return missing("a client's request restarts the election timer");
    return movesTimer(learner, ofNewLeader)
      ? null
      : flawed("a message of the current leader does not restart the election timer if the logs do not match");
  },

  "raft-save"(learner) {
    const savedAfter = (candidate: string, campaigns: number) => {
      const run = new RaftRun(learner);
      for (let campaign = 0; campaign < campaigns; campaign += 1) run.deliver(run.campaign(candidate), "n1");
      return JSON.stringify(run.savedBy("n1"));
    };
    const ofFirstVote = savedAfter("n0", 1);
    if (ofFirstVote === "null") return missing("a node saves nothing when it votes");
    if (ofFirstVote === savedAfter("n2", 1)) return flawed("a node does not save for which candidate it has voted");
    if (ofFirstVote === savedAfter("n0", 2)) return flawed("a node does not save its term");
    const run = RaftRun.withLeader(learner);
    run.commit("n0", x);
    return run.ids.every((id) => mentions(run.savedBy(id), x)) ? null : flawed("a node does not save a new entry");
  },

  "raft-load"(learner) {
    const run = RaftRun.withLeader(learner);
    run.commit("n0", x);
    const { term } = run.stateOf("n1");
    run.restart("n1");
    if (run.stateOf("n1").term !== term) return missing("after a restart, a node does not report the term that it had");
    if (run.stateOf("n1").vote?.for !== "n0") return flawed("after a restart, a node does not report its vote");
    return run.has("n1", x) ? null : flawed("after a restart, a node does not report its log");
  },

  "raft-restart-as-follower"(learner) {
    const run = RaftRun.withLeader(learner);
    run.commit("n0", x);
    run.call("n0", run.requestOf(cas(x, y)));
    run.restart("n0");
    if (run.stateOf("n0").role !== "follower") return missing("a leader that restarts is not a follower");
    for (const id of majority) run.restart(id);
    run.elect("n0");
    return run.read("n0") === y ? null : missing("after a restart, a node's store lacks what was committed");
  },

  "raft-commit-own-term"(learner) {
    const run = RaftRun.withLeader(learner);
    run.append("n0", x);
    run.restart("n0");
    run.elect("n0", ["n0", "n1"]);
    run.replicate("n0", ["n0", "n1"]);
    if (!run.has("n1", x)) return flawed("a leader does not replicate an entry of its earlier term");
    const { log, commitIndex, term } = run.stateOf("n0");
    if (run.hasCommitted("n0", x) && log[commitIndex - 1]?.term !== term)
      return missing("a leader commits an entry of an older term because a majority has it");
    run.commit("n0", y);
    return null;
  },
};

/** n1 takes over from n0, which is cut off and does not notice, and commits a write. */
export function replaceLeader(run: RaftRun, value: number): void {
  run.elect("n1", majority);
  run.commit("n1", value, majority);
}

/** What a leader that has long been cut off answers. Its store has `x`, and its successor has written `y`. */
export function answersOfOldLeader(learner: Learner, body: Body): readonly Body[] {
  const run = RaftRun.withLeader(learner);
  const timeoutMs = run.nowMsOf("n0");
  run.commit("n0", x);
  replaceLeader(run, y);
  run.pass(leaseTimeouts * timeoutMs, ["n0"]);
  const request = run.requestOf(body);
  run.submit("n0", request);
  run.pass(timeoutMs, ["n0"]);
  return run.answersTo(request);
}

/** Whether n2 times out at another moment if it gets the messages that `prepare` returns than if it does not. */
function movesTimer(learner: Learner, prepare: (run: RaftRun) => readonly Message[]): boolean {
  const timeoutMs = (isDelivered: boolean) => {
    const run = new RaftRun(learner);
    const messages = prepare(run);
    run.pass(momentMs, ["n2"]);
    if (isDelivered) run.deliver(messages, "n2");
    run.fire("n2");
    return run.nowMsOf("n2");
  };
  return timeoutMs(true) !== timeoutMs(false);
}
