/** Finds what allowed a failure: a broken rule, a weak setting, or a fault that Raft does not promise to survive. */

import { type Cause, unknownCause } from "../../../base/failure-explanation.ts";
import { invariantInWords } from "../../../base/failure-explanation-words.ts";
import { listed, seconds } from "../../../base/words.ts";
import { endUsOf } from "../../../check/wrong-answer/words.ts";
import type { WrongAnswer } from "../../../check/wrong-answer/wrong-answer.ts";
import type { Chronicle, FaultSpan } from "../../analysis/chronicle.ts";
import type { ConcludedRun } from "../../analysis/conclude.ts";
import { hasTrait } from "../../fault-kinds.ts";

/** @param answer `null` for a failure that no client has noticed. */
export function causeOf(run: ConcludedRun, failedUs: number, answer: WrongAnswer | null): Cause {
  const bySetting =
    answer && (noTokens(run, answer) ?? staleRead(run, answer) ?? lease(run, answer) ?? earlyAnswer(run));
  return brokenRule(run, failedUs) ?? bySetting ?? lostDisks(run, failedUs) ?? unknown(run, failedUs, answer);
}

function brokenRule({ brokenRule: rule, chronicle }: ConcludedRun, failedUs: number): Cause | null {
  if (rule?.decision == null) return null;
  const { atUs, board, text: did } = rule.decision;
  const around =
    board === null ? "" : situationOf(board, atUs, chronicle) + downAfter(board, atUs, failedUs, chronicle);
  const text = `At ${seconds(atUs)} the broken rule “${rule.name}” allowed it: ${board ?? "the protected resource"} ${did}${around}.`;
  return { kind: "rule", name: rule.name, board, atUs, text };
}

function noTokens({ experiment, chronicle }: ConcludedRun, { wrong, isLateWrite }: WrongAnswer): Cause | null {
  if (!isLateWrite || experiment.workload.application?.tokens !== false) return null;
  const atUs = endUsOf(wrong);
  const pause = lastFault(
    chronicle,
    atUs,
    ({ fault, toUs }) => fault.kind === "pause" && toUs <= atUs && toUs + 1_000_000 > atUs,
  );
  const after = pause
    ? `; ${listed(pause.targets)} had stood still from ${seconds(pause.fromUs)} to ${seconds(pause.toUs)}`
    : "";
  return bySetting("tokens: false", wrong.board, atUs, `accepted the write without checking who held the lock${after}`);
}

function staleRead({ experiment, chronicle }: ConcludedRun, { wrong }: WrongAnswer): Cause | null {
  const { op, board } = wrong;
  if (op !== "read" || board === null || experiment.workload.readMode !== "stale") return null;
  const atUs = endUsOf(wrong);
  const did = `answered from its own copy, without asking a majority whether that was up to date${situationOf(board, atUs, chronicle)}`;
  return bySetting("readMode: stale", board, atUs, did);
}

/** A lease outlasts the election of a successor only if a clock drifts. */
function lease({ experiment, chronicle }: ConcludedRun, { wrong }: WrongAnswer): Cause | null {
  const { op, board, invokedAtUs } = wrong;
  if (op !== "read" || board === null || !experiment.raft.leaseReads || experiment.workload.readMode !== "lease")
    return null;
  const atUs = endUsOf(wrong);
  const successor = successorOf(board, atUs, chronicle) ?? successorOf(board, invokedAtUs, chronicle);
  const drift = lastFault(chronicle, atUs, ({ fault, targets, toUs }) => {
    if (fault.kind !== "clock-drift" || successor === null) return false;
    const isRecent = toUs + 1_000 * chronicle.bench.timing.electionMaxMs > successor.fromUs;
    return isRecent && targets.some((target) => (target === board ? fault.driftPpm < 0 : fault.driftPpm > 0));
  });
  if (successor === null || drift?.fault.kind !== "clock-drift") return null;
  const { driftPpm } = drift.fault;
  const clock = `the clock of ${listed(drift.targets)} ran ${Math.abs(driftPpm) / 10_000} % too ${driftPpm < 0 ? "slow" : "fast"}`;
  const did = `trusted its lease and answered alone, but ${clock} from ${seconds(drift.fromUs)}, and ${successor.board} had led since ${seconds(successor.fromUs)}`;
  return bySetting("readMode: lease", board, atUs, did);
}

/** A service has answered one of the contradicting operations before it was replicated, and has lost it. */
function earlyAnswer({ services, check }: ConcludedRun): Cause | null {
  for (const { weakSetting, losses = [] } of services) {
    for (const { board, cause, answers } of losses) {
      const lost = answers.find((each) => check.operations.some(({ invokeLine }) => invokeLine === each.invokeLine));
      if (weakSetting === undefined || lost === undefined) continue;
      const did = `answered ${lost.process} without waiting for the other boards${cause === null ? "" : `, ${cause}`}, and the next leader lacked that change`;
      return bySetting(weakSetting, board, endUsOf(lost), did);
    }
  }
  return null;
}

function lostDisks({ chronicle }: ConcludedRun, failedUs: number): Cause | null {
  const losses = chronicle.faults.filter(({ fault, fromUs }) => hasTrait(fault.kind, "erases") && fromUs <= failedUs);
  const boards = [...new Set(losses.flatMap(({ targets }) => targets))];
  const last = losses.at(-1);
  if (last === undefined || 2 * boards.length < chronicle.bench.boards.length) return null;
  const { kind: name } = last.fault;
  const text = `By ${seconds(last.fromUs)} ${listed(boards)} had lost data that their disks had confirmed, last by the fault “${name}”; Raft keeps an entry only while a majority keeps its disks.`;
  return { kind: "fault", name, board: last.targets[0] ?? null, atUs: last.fromUs, text };
}

function unknown(
  { run, chronicle, brokenRule: rule }: ConcludedRun,
  failedUs: number,
  answer: WrongAnswer | null,
): Cause {
  const why =
    rule !== undefined
      ? `it could not be traced to one decision of the broken rule “${rule.name}”`
      : run.kind === "simulated"
        ? "no weak setting or lost disk explains it"
        : "a run in real time cannot be repeated to trace it";
  const known = (atUs: number, fact: string) =>
    unknownCause(`The cause is not known: ${why}. Before it, at ${seconds(atUs)}, ${fact}.`, atUs);
  const { violation } = run;
  if (answer !== null && violation !== null && violation.atUs <= failedUs) {
    return known(violation.atUs, `${violation.board} broke the invariant “${invariantInWords(violation.invariant)}”`);
  }
  const last = lastFault(chronicle, failedUs, () => true);
  if (last === undefined) return unknownCause(`The cause is not known: ${why}. There was no fault before it.`);
  return known(
    last.fromUs,
    `the fault “${last.fault.kind}” ${last.targets.length === 0 ? "began" : `hit ${listed(last.targets)}`}`,
  );
}

function bySetting(name: string, board: string | null, atUs: number, did: string): Cause {
  const text = `At ${seconds(atUs)} the setting “${name}” allowed it: ${board ?? "the cluster"} ${did}.`;
  return { kind: "setting", name, board, atUs, text };
}

function lastFault({ faults }: Chronicle, atUs: number, matches: (span: FaultSpan) => boolean): FaultSpan | undefined {
  return faults.findLast((span) => span.fromUs <= atUs && matches(span));
}

/** A clause about a board that was replaced as the leader, or cut off; otherwise empty. */
function situationOf(board: string, atUs: number, chronicle: Chronicle): string {
  const successor = successorOf(board, atUs, chronicle);
  if (successor !== null) return `; ${successor.board} had led since ${seconds(successor.fromUs)}`;
  return spanOf(board, atUs, chronicle)?.isCutOff === true ? "; it was cut off from the majority" : "";
}

/** A clause about a board that went down between two moments; otherwise empty. */
function downAfter(board: string, atUs: number, untilUs: number, { lanes }: Chronicle): string {
  const down = lanes.get(board)?.find(({ state, fromUs }) => state === "down" && fromUs > atUs && fromUs <= untilUs);
  return down === undefined ? "" : `; it went down at ${seconds(down.fromUs)}`;
}

/** The leader of a later term, if the board still believes that it leads. */
function successorOf(board: string, atUs: number, chronicle: Chronicle): { board: string; fromUs: number } | null {
  const own = spanOf(board, atUs, chronicle);
  if (own?.state !== "leader") return null;
  for (const [other, lane] of chronicle.lanes) {
    const now = spanOf(other, atUs, chronicle);
    const first = lane.find(({ state, term }) => state === "leader" && term === now?.term && term > own.term);
    if (now?.state === "leader" && first !== undefined) return { board: other, fromUs: first.fromUs };
  }
  return null;
}

function spanOf(board: string, atUs: number, { lanes }: Chronicle) {
  return lanes.get(board)?.findLast(({ fromUs }) => fromUs <= atUs);
}
