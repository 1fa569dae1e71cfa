/** Lab 23: the checks of its instructions. */

import { type Body, errorCodes, type Message } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck, Unreached } from "../../steps/finding.ts";
import { haveSameBodies, mentions } from "../../steps/short-run.ts";
import { type ClientRequest, cas, RaftRun, write, x, y, z } from "./raft-run.ts";

/** The task's limits: of the round trips until a follower has caught up, and of the committed entries after a snapshot. */
const roundTripsMax = 20;
const entriesAfterSnapshotMax = 50;
/** Too many entries for a leader that goes back by one, or sends two, in each round trip. */
const longLog = 2 * roundTripsMax + 5;

/** How a leader repairs the log of a follower. */
type Repair = {
  /** The follower's replies to the leader's first messages. */
  readonly refusal: readonly Message[];
  /** The round trips until the follower's log changes, and from then until it is the leader's. Both end above the limit. */
  readonly tripsToMatch: number;
  readonly tripsToFill: number;
};

/** The step checks by name. */
export const completionSteps: Record<string, StepCheck> = {
  "raft-remember-clients"(learner) {
    const run = RaftRun.withLeader(learner);
    const request = run.requestOf(write(x));
    run.call("n0", request);
    run.commit("n0", y);
    run.call("n0", request);
    if (run.read("n0") !== y) return missing("a repeated write takes effect again");
    run.elect("n1", ["n1", "n2"]);
    run.call("n1", request, ["n1", "n2"]);
    return run.read("n1", ["n1", "n2"]) === y
      ? null
      : flawed("a new leader executes a request that the old one has applied");
  },

  "raft-skip-old-copies"(learner) {
    const run = RaftRun.withLeader(learner);
    const request = run.requestOf(write(x));
    run.call("n0", request);
    run.call("n0", nextOf(request, write(y)));
    run.call("n0", request);
    if (run.read("n0") !== y) return missing("a late copy of a client's earlier write takes effect again");
    const early = run.requestOf(write(x));
    for (const each of [early, run.requestOf(write(z)), early]) run.submit("n0", each);
    run.replicate("n0");
    return run.read("n0") === z
      ? null
      : flawed("a copy that arrives before its first entry is committed takes effect again");
  },

  "raft-answer-again"(learner) {
    const run = RaftRun.withLeader(learner);
    run.commit("n0", x);
    const [failing, swap] = [run.requestOf(cas(y, z)), run.requestOf(cas(x, y))];
    for (const request of [failing, swap]) run.call("n0", request);
    const answer = run.call("n0", swap);
    if (answer === undefined) return missing("a repeated request gets no answer");
    if (answer.type !== "cas_ok") return flawed("a repeated cas does not get its first answer, cas_ok");
    const isSameError = run.call("n0", failing)?.["code"] === errorCodes.preconditionFailed;
    return isSameError ? null : flawed("a repeated cas does not get its first answer, error 22");
  },

  "raft-name-log-end"(learner) {
    const isUseful = refusesUsefully(learner, repairOfGap);
    return isUseful ? null : missing("a follower's refusal is the same wherever its log ends");
  },

  "raft-name-term-start"(learner) {
    const isUseful = refusesUsefully(learner, repairOfConflict);
    return isUseful ? null : missing("a follower's refusal is the same wherever its conflicting term begins");
  },

  "raft-jump-back"(learner) {
    const repairs = [repairOfGap(learner, 1), repairOfConflict(learner, 1)];
    if (repairs.every(({ tripsToMatch }) => tripsToMatch <= roundTripsMax)) return null;
    return missing(`the leader needs over ${roundTripsMax} round trips to find where a follower's log matches`);
  },

  "raft-send-many"(learner) {
    const { tripsToFill } = repairOfGap(learner, 1);
    return tripsToFill <= roundTripsMax
      ? null
      : missing(`the leader needs over ${roundTripsMax} round trips for ${longLog} entries`);
  },

  "raft-take-snapshots"(learner) {
    const run = RaftRun.withLeader(learner);
    outgrowLog(run, run.ids);
    if (run.stateOf("n0").snapshotIndex === 0)
      return missing(`the leader reports no snapshot of over ${entriesAfterSnapshotMax} entries`);
    if (run.stateOf("n1").snapshotIndex === 0) return flawed("a follower reports no snapshot");
    run.commit("n0", y);
    return run.hasSameLog("n1", "n0") && run.has("n1", y)
      ? null
      : flawed("an entry after a snapshot gets a wrong index");
  },

  "raft-save-snapshot"(learner) {
    const run = RaftRun.withLeader(learner);
    const first = forceSnapshot(run, run.ids);
    for (const id of run.ids) run.restart(id);
    if (run.stateOf("n0").snapshotIndex === 0) return missing("after a restart, a node does not report its snapshot");
    run.elect("n0");
    if (run.read("n0") !== x) return flawed("after a restart, the store lacks what the snapshot covers");
    run.commit("n0", y);
    run.call("n0", first);
    return run.read("n0") === y ? null : flawed("after a restart, the sessions lack what the snapshot covers");
  },

  "raft-send-snapshot"(learner) {
    const run = RaftRun.withLeader(learner);
    forceSnapshot(run, ["n0", "n1"]);
    return mentions(sentToLaggard(run), x)
      ? null
      : missing("a follower that needs removed entries does not get the leader's store");
  },

  "raft-install-snapshot"(learner) {
    const run = RaftRun.withLeader(learner);
    forceSnapshot(run, ["n0", "n1"]);
    const snapshot = sentToLaggard(run).filter((message) => mentions(message, x));
    run.replicate("n0");
    if (!run.hasSameLog("n2", "n0")) return missing("a follower does not install and report the leader's snapshot");
    run.call("n0", run.requestOf(cas(x, y)));
    run.deliver(snapshot, "n2");
    if (!run.hasSameLog("n2", "n0")) return flawed("a late copy of a snapshot changes the follower's log");
    run.elect("n2", ["n1", "n2"]);
    return run.read("n2", ["n1", "n2"]) === y
      ? null
      : flawed("a follower's store differs from the snapshot that it has installed");
  },

  "raft-use-short-log"(learner) {
    const run = RaftRun.withLeader(learner);
    const late = run.append("n0", z);
    run.replicate("n0");
    forceSnapshot(run, ["n0", "n1"]);
    run.deliver(late, "n1");
    if (!run.hasSameLog("n1", "n0")) return missing("a late message that begins inside the snapshot changes the log");
    if (run.getsVote("n2", "n1")) return missing("a node votes for a candidate that lacks what its snapshot covers");
    return run.getsVote("n1", "n2") ? null : missing("a candidate is refused just after a snapshot");
  },
};

/** The same client's next request. */
function nextOf({ src, body }: ClientRequest, next: Body): ClientRequest {
  return { src, body: { ...next, msg_id: (body.msg_id ?? 0) + 1 } };
}

/** Fills a leader's log to this length with writes of another key. No message arrives. */
function fillLog(run: RaftRun, leader: string, length: number): void {
  for (let index = run.stateOf(leader).log.length; index < length; index += 1)
    run.submit(leader, run.requestOf({ type: "write", key: 2, value: index }));
}

/** n1 has only the first `common` entries of the leader's log. */
function repairOfGap(learner: Learner, common: number): Repair {
  const run = RaftRun.withLeader(learner);
  fillLog(run, "n0", common);
  run.replicate("n0");
  return repairOf(run, "n0", "n1");
}

/** After the first `common` entries, n0 has a long row of a term that the leader's log lacks. */
function repairOfConflict(learner: Learner, common: number): Repair {
  const run = RaftRun.withLeader(learner);
  fillLog(run, "n0", common);
  run.replicate("n0");
  run.restart("n0");
  run.elect("n0");
  fillLog(run, "n0", longLog);
  run.elect("n1", ["n1", "n2"]);
  return repairOf(run, "n1", "n0");
}

/**
 * The leader fills its log and is elected anew, so that it begins at the end of that log. The new entries are not
 * committed, so no snapshot cuts the repair short.
 */
function repairOf(run: RaftRun, leader: string, follower: string): Repair {
  fillLog(run, leader, longLog);
  run.restart(leader);
  let requests = run.win(leader, [leader, "n2"]);
  const replies: (readonly Message[])[] = [];
  const tripsUntil = (isDone: () => boolean) => {
    let trips = 0;
    for (; trips <= roundTripsMax && !isDone(); trips += 1) {
      if (!requests.some(({ dest }) => dest === follower)) requests = run.fire(leader);
      const reply = run.deliver(requests, follower);
      replies.push(reply);
      requests = run.deliver(reply, leader);
    }
    return trips;
  };
  const { log } = run.stateOf(follower);
  const tripsToMatch = tripsUntil(() => run.stateOf(follower).log !== log);
  const tripsToFill = tripsUntil(() => run.hasSameLog(follower, leader));
  return { refusal: replies[0] ?? [], tripsToMatch, tripsToFill };
}

function refusesUsefully(learner: Learner, repairWith: typeof repairOfGap): boolean {
  const { tripsToMatch, refusal } = repairWith(learner, 1);
  return tripsToMatch <= roundTripsMax || !haveSameBodies(refusal, repairWith(learner, 3).refusal);
}

/** Commits `x`, and then more entries than a log may keep. Returns the request that wrote `x`. */
function outgrowLog(run: RaftRun, among: readonly string[]): ClientRequest {
  const timeoutMs = run.nowMsOf("n0");
  const first = run.requestOf(write(x));
  run.submit("n0", first);
  fillLog(run, "n0", entriesAfterSnapshotMax + 5);
  run.replicate("n0", among);
  // A timer may take the snapshots.
  run.pass(timeoutMs, among);
  return first;
}

/** Does the same as `outgrowLog`. @throws {Unreached} if the leader takes no snapshot */
function forceSnapshot(run: RaftRun, among: readonly string[]): ClientRequest {
  const first = outgrowLog(run, among);
  if (run.stateOf("n0").snapshotIndex === 0) throw new Unreached("the leader takes no snapshot");
  return first;
}

/** Connects n2 again, and returns the leader's messages to it in two rounds. The first may only find what n2 lacks. */
function sentToLaggard(run: RaftRun): readonly Message[] {
  const first = run.fire("n0");
  const second = [...run.deliver(run.deliver(first, "n2"), "n0"), ...run.fire("n0")];
  return [...first, ...second].filter(({ dest }) => dest === "n2");
}
