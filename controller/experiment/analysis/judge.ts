/**
 * Judges a run against the experiment's expectations.
 *
 * There are four sources: the checker's verdict on the clients' history, the services, the times of answers and leaders
 * relative to faults and heals and, for simulated benches only, broken invariants of Raft and a cluster that did not recover.
 *
 * The verdict is `invalid` if any expectation is not met, `unknown` if any could not be decided, and `valid` otherwise. Only
 * the history decides the promises of safety, since an invariant may break without any client observing a wrong answer. A
 * broken invariant, or a cluster that does not recover, makes the run invalid by itself, unless the experiment expects such
 * a failure: then the broken invariant explains the wrong answer, and the missing recovery breaks the promises of service.
 *
 * Deadlines count from the moment at which a step took effect. If a device failed, only what happened before can break them.
 * If a fault did not happen, the run can break a deadline, but cannot show that one is kept or that an expected failure is absent.
 */

import type { LivenessFailure, Violation } from "../../../sim/checks/violation.ts";
import { formatDurationUs } from "../../../sim/kernel/duration.ts";
import type { Death } from "../../base/bench.ts";
import { invariantInWords } from "../../base/failure-explanation-words.ts";
import { seconds } from "../../base/words.ts";
import type { CheckResult, Verdict, VerdictName } from "../../check/check.ts";
import { type Expectation, expectsWrongAnswer, formatPromise, type Promised } from "../file/expectations.ts";
import type { HardwareFailure } from "../run-result.ts";
import type { Findings, Judged } from "../services/findings.ts";
import type { Availability } from "./availability.ts";
import type { Chronicle, NotedMoment } from "./chronicle.ts";
import { excusedUs } from "./hardware-times.ts";
import type { MachineStalls } from "./machine-stalls.ts";
import type { MissedFault } from "./missed-faults.ts";

/** The input of the judgement. */
export type Evidence = {
  readonly expect: readonly Expectation[];
  readonly chronicle: Chronicle;
  readonly availability: Availability;
  /** The checker's verdict on the history. */
  readonly history: Verdict;
  /** Whether all operations were writes, whose answers show nothing about the state. */
  readonly hasOnlyWrites?: boolean;
  readonly services: readonly Pick<Findings, "promises">[];
  /** For simulated runs: the first broken invariant, and the liveness demand that was not met at the end. */
  readonly violation: Violation | null;
  readonly liveness: LivenessFailure | null;
  /** The processes of a real bench that ended unexpectedly. */
  readonly deaths: readonly Death[];
  /** Whether the run was stopped before its end. */
  readonly interrupted: boolean;
  readonly missed: readonly MissedFault[];
  readonly machine: MachineStalls;
};

/** An expectation and its result. */
export type JudgedExpectation = {
  /** As in the experiment's file: `available within 3s of heal`, `fails: linearizable`. */
  readonly expects: string;
  readonly outcome: Judged["outcome"];
  /** Whether the outcome is the expected one; `null` if undecided. */
  readonly met: boolean | null;
  /** Whole sentences, for people. */
  readonly detail: string;
};

/** A failure that is independent of the expectations. */
export type RunFailure = { readonly by: string; readonly detail: string; readonly atUs: number | null };

/** The verdict on a run, and its reasons. */
export type Judgement = {
  readonly verdict: VerdictName;
  readonly expectations: readonly JudgedExpectation[];
  readonly findings: readonly RunFailure[];
  /** Only if a device ended the run: the verdict is then `unknown` at best. */
  readonly hardwareFailure?: HardwareFailure;
};

/** Precedes the demand in a failure of liveness. */
export const livenessMark = "liveness: ";

/** What every experiment expects. Listed only if a fault did not happen. */
export const allFaults = "all faults happen";

/** Judges a run. */
export function judgeRun(given: Evidence): Judgement {
  const { liveness, machine, missed, chronicle } = given;
  const isExcused = liveness !== null && machine.explainWait(chronicle.endUs - liveness.withinUs, chronicle.endUs);
  const evidence = isExcused ? { ...given, liveness: null } : given;
  const expectations = [
    ...evidence.expect.map((expectation) => judgeExpectation(expectation, evidence)),
    ...(missed.length > 0 ? [undecidedDemand(allFaults, missed.map(({ sentence }) => sentence).join(" "))] : []),
    ...(isExcused ? [undecidedDemand(liveness.demand, `Not decided: ${stalled}.`)] : []),
  ];
  const findings = failuresOf(evidence);
  const isWrong = expectations.some(({ met }) => met === false) || findings.length > 0;
  const { failure } = chronicle;
  const isOpen = expectations.some(({ met }) => met === null) || evidence.interrupted || failure !== null;
  const judgement = { verdict: isWrong ? "invalid" : isOpen ? "unknown" : "valid", expectations, findings } as const;
  if (failure === null) return judgement;
  const { device, commandedUs, detail } = failure;
  return { ...judgement, hardwareFailure: { device, commandedUs, detail } };
}

const stalled = "this machine stalled or was overloaded";

/** A demand that applies to every run, although no experiment lists it. */
function undecidedDemand(expects: string, detail: string): JudgedExpectation {
  return { expects, outcome: "undecided", met: null, detail };
}

function judgeExpectation({ promise, outcome: expected }: Expectation, evidence: Evidence): JudgedExpectation {
  const { outcome, detail } = judgePromise(promise, evidence);
  // The rest of a stopped run, or a fault that did not happen, might have shown the expected failure.
  const isPartial = evidence.interrupted || evidence.missed.length > 0;
  const isOpen = outcome === "undecided" || (isPartial && expected === "broken" && outcome === "kept");
  return {
    expects: expected === "broken" ? `fails: ${formatPromise(promise)}` : formatPromise(promise),
    outcome,
    met: isOpen ? null : outcome === expected,
    detail,
  };
}

function judgePromise(promise: Promised, evidence: Evidence): Judged {
  const [byService] = evidence.services.flatMap(({ promises }) => promises[promise.kind] ?? []);
  if (byService !== undefined) return byService;
  switch (promise.kind) {
    case "linearizable":
    case "exactly-once":
    case "no-late-writes":
      return judgeSafety(promise.kind, evidence);
    case "available":
      return judgeMoments(promise, evidence, availabilityAfter);
    case "leader":
      return judgeMoments(promise, evidence, leadershipAfter);
    default:
      throw new RangeError(`No service has checked the guarantee "${promise.kind}".`);
  }
}

function judgeSafety(kind: CheckResult["name"], { history, violation, expect, hasOnlyWrites }: Evidence): Judged {
  const check = history.checks.find(({ name }) => name === kind);
  if (check?.verdict === "invalid") {
    const before = violation === null || kind !== "linearizable" ? "" : ` ${rule(violation)}`;
    return { outcome: "broken", detail: `${check.reason}${before}` };
  }
  if (history.statistics.ok === 0) return { outcome: "undecided", detail: "Not decided: no client was answered." };
  if (hasOnlyWrites === true) {
    return { outcome: "undecided", detail: 'Not decided: clients only wrote. Add "read" to the mix.' };
  }
  const outcome = check?.verdict === "valid" ? "kept" : "undecided";
  const detail = check?.reason ?? "It was not checked.";
  if (!expectsWrongAnswer(expect)) return { outcome, detail };
  return {
    outcome,
    detail: `${detail} ${violation === null ? "" : `${rule(violation)} No client noticed. `}${tryMore}`,
  };
}

/** Advice if a wrong answer was expected but none was observed. */
const tryMore = "Try other seeds, more operations, or worse faults.";

function rule({ invariant, board, atUs }: Violation): string {
  return `At ${seconds(atUs)} ${board} broke the invariant "${invariantInWords(invariant)}".`;
}

/** The result for one moment: how soon the promise was kept, `late`, or `undecided` if the run ended first. */
type Followed = { readonly afterUs: number } | "late" | "undecided";
type Timed = Extract<Promised, { readonly withinUs: number }>;

function judgeMoments(
  promise: Timed,
  evidence: Evidence,
  follow: (moment: NotedMoment, withinUs: number, evidence: Evidence) => Followed,
): Judged {
  const moments = evidence.chronicle.moments.filter(({ kind }) => kind === promise.of);
  const what = promise.of;
  if (evidence.liveness !== null && promise.of === "heal") {
    return {
      outcome: "broken",
      detail: `After the last heal, this demand was not met: ${evidence.liveness.demand}.`,
    };
  }
  let longestUs = 0;
  let undecided = 0;
  for (const moment of moments) {
    const followed = follow(moment, promise.withinUs, evidence);
    if (followed === "late") {
      const after = `after the ${what} at ${seconds(moment.atUs)}`;
      const excuse = excuseFor(moment, promise, evidence);
      if (excuse !== null) return { outcome: "undecided", detail: `Not decided ${after}: ${excuse}.` };
      return { outcome: "broken", detail: `Not kept ${after} within ${formatDurationUs(promise.withinUs)}.` };
    }
    if (followed === "undecided") undecided += 1;
    else longestUs = Math.max(longestUs, followed.afterUs);
  }
  const { failure, refusals } = evidence.chronicle;
  if (failure !== null)
    return { outcome: "undecided", detail: `Not decided: the run ended because of ${failure.device}.` };
  if (evidence.missed.length > 0) return { outcome: "undecided", detail: "Not decided: a fault did not happen." };
  if (what === "fault" && moments.length > 0 && refusals.length >= moments.length) {
    return { outcome: "undecided", detail: "Not decided: the leader carried out none of the requests." };
  }
  if (moments.length === 0) return { outcome: "kept", detail: `There was no ${what}.` };
  if (undecided > 0) {
    return {
      outcome: "undecided",
      detail: `The run ended before ${undecided === 1 ? "a deadline" : `${undecided} deadlines`}.`,
    };
  }
  const isOne = moments.length === 1;
  const took = longestUs === 0 ? "Immediately" : `${isOne ? "" : "At most "}${seconds(longestUs)}`;
  return { outcome: "kept", detail: `${took} after ${isOne ? `the ${what}` : `each of ${moments.length} ${what}s`}.` };
}

/** Why the cluster is not to blame for a missed deadline; `null` if it is. */
function excuseFor(moment: NotedMoment, promise: Timed, { chronicle, missed, machine }: Evidence): string | null {
  if (machine.disturb(moment.atUs, (moment.observedUs ?? moment.atUs) + promise.withinUs)) return stalled;
  if (promise.kind === "leader" && missed.some(({ isInChronicle }) => isInChronicle)) return "a cut had no effect";
  if (isMajorityLostByHand(moment, promise.withinUs, chronicle)) {
    return "a person had pulled a cable without being asked, and no majority was connected";
  }
  const outage = outageNear(moment, promise, chronicle);
  if (outage !== undefined) return `the broker ${outage.broker} did not answer`;
  return isDisturbedByPanel(moment, promise.withinUs, chronicle) ? "the panel cut a cable before the deadline" : null;
}

/**
 * Finds the first successful operation after a moment. After a fault, the operation must also begin afterwards, since
 * an earlier request may have been answered before the fault took effect.
 */
function availabilityAfter(moment: NotedMoment, withinUs: number, { availability, chronicle }: Evidence): Followed {
  const firstUs = availability.firstAnswerUs(moment.atUs, moment.kind === "fault");
  return followedAt(firstUs, moment, withinUs, chronicle);
}

/**
 * Finds when a majority had a leader after a moment: immediately if it kept its leader, otherwise with the next one.
 * A leader lost after a later fault counts for that fault.
 */
function leadershipAfter(moment: NotedMoment, withinUs: number, { chronicle }: Evidence): Followed {
  const { leaderSpans, endUs, moments } = chronicle;
  const { atUs } = moment;
  const laterFaultsUs = moments.flatMap((other) => (other.kind === "fault" && other.atUs > atUs ? [other.atUs] : []));
  const untilUs = Math.min(atUs + withinUs, endUs, ...laterFaultsUs);
  if (leaderSpans.some(({ fromUs, toUs }) => fromUs <= atUs && toUs >= untilUs)) return { afterUs: 0 };
  const next = leaderSpans.find(({ fromUs }) => fromUs >= atUs);
  return followedAt(next?.fromUs ?? null, moment, withinUs, chronicle);
}

/**
 * Whether cables that a person pulled without being asked left no connected majority. Then no board can answer, and
 * the cluster is not to blame.
 */
function isMajorityLostByHand({ atUs }: NotedMoment, withinUs: number, { faults, lanes }: Chronicle): boolean {
  const untilUs = atUs + withinUs;
  return faults
    .filter(({ fault, fromUs, toUs }) => fault.kind === "hand" && fromUs < untilUs && toUs > atUs)
    .some((pull) => {
      const away = [...lanes.values()].filter((spans) =>
        spans.some(
          ({ fromUs, toUs, isCutOff, state }) =>
            (isCutOff || state === "down") &&
            fromUs < Math.min(untilUs, pull.toUs) &&
            toUs > Math.max(atUs, pull.fromUs),
        ),
      );
      return away.length * 2 >= lanes.size;
    });
}

/**
 * An outage of a broker that explains a missed deadline. After its return, boards need an election. Without it, the records of
 * a leader may be missing.
 */
function outageNear(
  { atUs, observedUs = atUs }: NotedMoment,
  { kind, withinUs }: Timed,
  { outages, bench }: Chronicle,
) {
  const electionUs = 2_000 * bench.timing.electionMaxMs;
  return outages.find(({ atUs: fromUs, toUs }) =>
    toUs === null && kind === "leader" ? true : fromUs < observedUs + withinUs && (toUs ?? atUs) + electionUs > atUs,
  );
}

/** Whether a button cut a cable while the cluster was recovering. Each press can depose the newest leader. */
function isDisturbedByPanel({ atUs, observedUs = atUs }: NotedMoment, withinUs: number, chronicle: Chronicle): boolean {
  const deadlineUs = observedUs + withinUs + excusedUs(observedUs, withinUs, chronicle);
  return chronicle.faults.some(
    ({ fault, fromUs }) => fault.kind === "hand" && fault.byPanel && fromUs > atUs && fromUs < deadlineUs,
  );
}

function followedAt(firstUs: number | null, moment: NotedMoment, withinUs: number, chronicle: Chronicle): Followed {
  const { atUs, observedUs = atUs } = moment;
  const hardwareUs = excusedUs(observedUs, withinUs, chronicle);
  const deadlineUs = observedUs + withinUs + hardwareUs;
  if (firstUs !== null && firstUs <= deadlineUs) return { afterUs: Math.max(0, firstUs - atUs - hardwareUs) };
  return (chronicle.failure?.commandedUs ?? chronicle.endUs) < deadlineUs ? "undecided" : "late";
}

function failuresOf({ expect, violation, liveness, deaths }: Evidence): readonly RunFailure[] {
  const mayNotRecover = expect.some(({ promise, outcome }) => outcome === "broken" && "withinUs" in promise);
  const findings: RunFailure[] = [];
  if (violation !== null && !expectsWrongAnswer(expect)) {
    const { invariant, board, detail, atUs } = violation;
    findings.push({ by: invariant, detail: `${board}: ${detail}`, atUs });
  }
  if (liveness !== null && !mayNotRecover) {
    findings.push({ by: livenessMark + liveness.demand, detail: liveness.detail, atUs: null });
  }
  for (const { name, reason, atUs } of deaths) {
    findings.push({ by: "only the experiment stops processes", detail: `${name}: ${reason}`, atUs });
  }
  return findings;
}
