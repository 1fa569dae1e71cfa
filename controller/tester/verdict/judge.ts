/** Judges a run of a learner's nodes. */

import { capitalized, count, seconds } from "../../base/words.ts";
import type { VerdictName } from "../../check/check.ts";
import { slackOf } from "../../check/raft/boots.ts";
import { type CheckedReports, checkReports } from "../../check/raft/check-reports.ts";
import type { RaftViolation } from "../../check/raft/violation.ts";
import { wordedFor } from "../../check/raft/wording.ts";
import { broken, type Call, type Judged, kept } from "../../check/workloads/calls.ts";
import type { Losses } from "../../check/workloads/losses.ts";
import type { ServerSettings } from "../../experiment/programs/server-settings.ts";
import { demandsAnswers, findHanging } from "../clients/unanswered.ts";
import { isLaterStage, stageNames } from "../plan/stage-names.ts";
import { linearizableStore } from "../plan/workloads/registers.ts";
import { settleUs, type Workload, type WorkloadSettings } from "../plan/workloads/workload.ts";
import type { ProgramFailure } from "../programs/failures.ts";
import { isVoid, type RecordedRun, withDoubts } from "../run/result.ts";
import { judgeAnswers, judgeAvailability, spanOf } from "./answers.ts";
import { applyDoubts, type Finding, type Witness, wrongAnswerIn } from "./doubts.ts";
import { judgeErrors } from "./errors.ts";
import { type AskedFaults, judgeFaults } from "./faults.ts";
import { judgeHangs } from "./hangs.ts";
import { lateDoubts } from "./late-doubts.ts";
import { judgeWithLosses } from "./losses.ts";
import { judgeRecovery, withWait } from "./recovery.ts";

/** The requirements that a run must meet. */
export type RunDemands = AskedFaults & {
  readonly workload: Workload;
  readonly workloadSettings: WorkloadSettings;
  /** The fraction of requests that must succeed; `null` for any. */
  readonly availability: number | null;
  readonly allowsErrors?: boolean;
  readonly network?: ServerSettings | undefined;
  /** One of several runs need not have each kind of request and of fault. The test judges those for all its runs together. */
  readonly isOfSeries?: boolean;
};

/** The judgement of a run. */
export type JudgedRun = {
  readonly verdict: VerdictName;
  readonly promises: readonly Judged[];
  /** How many acknowledged writes no final read shows. Missing unless a node has answered all final reads. */
  readonly lostWrites?: number | undefined;
  /** For a model file: how many requests had no answer at the end, although their node had stayed up. */
  readonly hangingRequests?: number | undefined;
  /** The first property that a learner's Raft has broken. */
  readonly violation: RaftViolation | null;
};

/** A stage waits at least this long for progress. */
const progressUs = 20_000_000;

/** Judges all calls and reports of a run. */
export function judgeRun(result: RecordedRun, demands: RunDemands): JudgedRun {
  const { failure, calls, interrupted, stage } = result;
  const { workload, workloadSettings } = demands;
  const unended = result.unendedFaults?.join(" ") ?? "";
  const isWhole = failure === null && !interrupted && unended === "" && stage?.stall == null && !isVoid(result);
  const checked = checkRaft(result, isWhole && workload === linearizableStore);
  const isRead = calls.some(({ isFinal, node }) => isFinal && result.recovery?.answering.includes(node));
  const losses = isRead && !isVoid(result) ? workload.losses?.(calls) : undefined;
  const hanging = isWhole && workload.demands !== undefined ? findHanging(result.events, workload) : undefined;
  const hang = hanging !== undefined && demandsAnswers(result, workload) ? judgeHangs(hanging, result) : null;
  const findings = [...judgeRaft(checked, result), ...judgeCalls(result, demands, { isWhole, losses, hang })];
  if (isWhole && demands.isOfSeries !== true) findings.push(...judgeFaults(demands, result));
  if (unended !== "") findings.push({ name: "faults", verdict: "unknown", reason: unended, calls: [] });
  if (result.stuckLock !== undefined && failure === null)
    findings.push({ name: "locks", verdict: "unknown", reason: result.stuckLock, calls: [] });
  const judge = (some: readonly Call[]): Judged => workload.judge(some, workloadSettings);
  const late = worstOf(findings) === "invalid" ? lateDoubts(result, workload, judge) : [];
  const promises = applyDoubts(findings, withDoubts(result, ...late));
  const isRaftBroken = promises.some(({ name, verdict }) => name === "raft" && verdict === "invalid");
  const violation = isRaftBroken ? (checked?.violation ?? stage?.stall ?? null) : null;
  return {
    verdict: worstOf(promises) ?? (interrupted ? "unknown" : "valid"),
    promises,
    lostWrites: losses?.count,
    hangingRequests: hanging?.filter(({ hasBegun }) => !hasBegun).length,
    violation: violation && { ...violation, rule: wordedFor(result.library, violation.rule) },
  };
}

/** `undefined` if all promises are kept. */
export function worstOf(promises: readonly Judged[]): VerdictName | undefined {
  return (["invalid", "unknown"] as const).find((name) => promises.some(({ verdict }) => verdict === name));
}

/** @param hasAllCalls Whether the reports can be compared with the clients' answers. */
function checkRaft(result: RecordedRun, hasAllCalls: boolean): CheckedReports | null {
  const { nodes, events, calls, stage } = result;
  return checkReports({
    nodes,
    events,
    calls: hasAllCalls ? calls : null,
    slack: slackOf(result.isVirtualTime === true, result.lagUs),
    awaits: result.awaits,
    // In real time, only its library shows that a program has threads.
    isSampled: result.hasThreads === true || result.library !== undefined,
    // Learners meet this rule in the stage `figure-8`.
    allowsCounting: stage !== undefined && stageNames.indexOf(stage.stageCase.stage) < stageNames.indexOf("figure-8"),
    hasRetries: stage !== undefined && isLaterStage(stage.stageCase.stage),
  });
}

/** No promise if the nodes report nothing, and none that is kept if the program failed. */
function judgeRaft(checked: CheckedReports | null, result: RecordedRun): readonly Finding[] {
  const violation = checked?.violation ?? result.stage?.stall;
  if (violation != null) {
    const { property, atUs, problem } = violation;
    const witness: Witness =
      violation === checked?.violation
        ? { kind: "wrong answer", atUs }
        : { kind: "no progress", fromUs: atUs - progressUs, toUs: atUs };
    const reason = `"${capitalized(property)}" is broken at ${seconds(atUs)}: ${problem}`;
    return [{ ...broken("raft", reason, []), witnesses: [witness] }];
  }
  if (checked === null || result.failure !== null) return [];
  const shown = `${count(checked.leaderCount, "leader")} and ${count(checked.committedCount, "committed entry", "committed entries")}`;
  const limit = checked.isPartial
    ? " They were checked only up to a snapshot of entries that the node had not reported."
    : "";
  return [kept("raft", `The reports show ${shown}, and break none of Raft's invariants.${limit}`)];
}

/** `isWhole`: whether the run has reached its end. */
type Found = { readonly isWhole: boolean; readonly losses: Losses | undefined; readonly hang: Finding | null };

/** If the program failed, nothing is said about its answers, since all else follows from that. */
function judgeCalls(result: RecordedRun, demands: RunDemands, { isWhole, losses, hang }: Found): readonly Finding[] {
  const { failure, calls, stage, recovery } = result;
  if (failure !== null) return [judgeFailure(failure, result)];
  const { workload, workloadSettings, network } = demands;
  const judge = (some: readonly Call[]): Judged => workload.judge(some, workloadSettings);
  // A stage demands answers itself, when no fault prevents them.
  if (stage !== undefined) return isWhole && calls.length > 0 ? [judge(calls)] : [];
  const hasAnswers = calls.length === 0 || calls.some(({ outcome }) => outcome === "ok");
  // A server that was not read may have the missing writes.
  const hasLost = network !== undefined && losses !== undefined && losses.count > 0 && recovery?.lacking.length === 0;
  const judgeData = () =>
    hasLost
      ? judgeWithLosses(calls, judge, losses, network.allowsLostWrites === true)
      : [withWait(judge(calls), result, workload)];
  const errors = workload.demands === undefined || demands.allowsErrors === true ? null : judgeErrors(result, workload);
  const isSilent = hang !== null && recovery?.ofModel?.outage?.calls.at(-1)?.answer === null;
  const recovered = isSilent ? null : judgeRecovery(result, workload, (demands.availability ?? 0) > 0);
  const isAlone = demands.isOfSeries !== true;
  return [
    ...(hasAnswers ? judgeData().map((each) => withFinalWitnesses(each, result)) : []),
    hang,
    errors ?? (isAlone ? judgeAnswers(result, workload) : null),
    recovered,
    isAlone ? judgeAvailability(result, demands) : null,
  ].filter((each) => each !== null);
}

function judgeFailure({ message }: ProgramFailure, { events, library, isFlooded }: RecordedRun): Finding {
  const atUs = events.at(-1)?.atUs ?? 0;
  // Messages that piled up during a stall look like a flood.
  const witness: Witness = isFlooded ? { kind: "no progress", fromUs: atUs - 1, toUs: atUs } : { kind: "exit", atUs };
  return { ...broken("program", wordedFor(library, message), []), witnesses: [witness] };
}

/** Final answers that more time might have put right need the quiet time before them, and an answer from each node. */
function withFinalWitnesses(judged: Judged, { calls, recovery }: RecordedRun): Finding {
  if (judged.isOverdue !== true) return judged;
  const finals = calls.filter(({ isFinal }) => isFinal);
  const { fromUs } = spanOf(finals);
  const witnesses: readonly Witness[] = [
    wrongAnswerIn(finals),
    ...(recovery?.hasSettled === true ? [] : [{ kind: "wait", fromUs: fromUs - settleUs, toUs: fromUs } as const]),
    ...finals.flatMap((call): Witness[] => (call.outcome === "ok" ? [] : [{ kind: "errors", calls: [call] }])),
  ];
  return { ...judged, witnesses };
}
