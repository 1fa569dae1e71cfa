/** Concludes a run: combines its records into the judgement and the data for reports. */

import type { Bench } from "../../../hardware/bench.ts";
import type { Mutant } from "../../../sim/laws.ts";
import type { Verdict } from "../../check/check.ts";
import { type History, historyOf, type Operation } from "../../check/history/operations.ts";
import { type Contradiction, firstContradiction } from "../../check/linearizability/contradiction.ts";
import type { Experiment } from "../model.ts";
import type { RunResult } from "../run-result.ts";
import { checkerOf } from "../services/check-history.ts";
import type { Findings } from "../services/findings.ts";
import { serviceOf } from "../services/service.ts";
import { Availability, type Stall } from "./availability.ts";
import type { Chronicle } from "./chronicle.ts";
import type { Chronicler } from "./chronicler.ts";
import { type CutTimes, cutTimes } from "./cut-times.ts";
import { type HardwareTimes, hardwareTimes } from "./hardware-times.ts";
import { type Judgement, judgeRun } from "./judge.ts";
import { MachineStalls } from "./machine-stalls.ts";
import { missedFaults, type UnnoticedCut, unnoticedCuts } from "./missed-faults.ts";
import { type Recovery, recoveriesOf } from "./recovery.ts";

/** A finished run and its judgement. */
export type ConcludedRun<Run extends RunResult = RunResult> = {
  readonly experiment: Experiment;
  readonly bench: Bench;
  readonly run: Run;
  readonly chronicle: Chronicle;
  readonly history: History;
  readonly check: Verdict;
  /** The first wrong answer that a client observed, if any. */
  readonly contradiction: Contradiction | null;
  readonly services: readonly ServiceFindings[];
  readonly judgement: Judgement;
  /** The stalls long enough for a person to notice, and the longest stall of any length. */
  readonly stalls: readonly Stall[];
  readonly longestStall: Stall | null;
  readonly cuts: readonly CutTimes[];
  readonly unnoticed: readonly UnnoticedCut[];
  readonly machine: MachineStalls;
  readonly waits: readonly HardwareTimes[];
  readonly recoveries: readonly Recovery[];
  /** Only after `traceRule`, for a failed run with a mutant. */
  readonly brokenRule?: BrokenRule;
};

/** The mutant of a run, and its decision that led to the failure; `null` if none was found. */
export type BrokenRule = Pick<Mutant, "name" | "consequence"> & {
  /** `board` is `null` for the resource that a lock protects. `text` completes "pi-1 ...". */
  readonly decision: { readonly atUs: number; readonly board: string | null; readonly text: string } | null;
};

/** What the service of this name has found. */
export type ServiceFindings = Findings & { readonly name: string };

/** How many heartbeats a stall must last to be reported. */
const stallHeartbeats = 4;

/** How long a stall must last on this bench to be reported. */
export function stallUsOf({ timing }: Bench): number {
  return stallHeartbeats * timing.heartbeatMs * 1_000;
}

/** Judges a run whose events `chronicler` received. */
export function concludeRun<Run extends RunResult>(
  experiment: Experiment,
  bench: Bench,
  recorded: Run,
  chronicler: Chronicler,
): ConcludedRun<Run> {
  const chronicle = chronicler.finish(recorded.durationUs);
  const run = withTerms(recorded, experiment, chronicle);
  const history = historyOf(run.history);
  const checker = checkerOf([...chronicle.serviceEvents.keys()], { experiment, bench });
  const whole = checker(history);
  const first = firstContradiction(run.history, whole, checker);
  const check = first?.verdict ?? whole;
  const services = analyseServices(chronicle, {
    experiment,
    bench,
    history,
    check,
    isSimulated: run.kind === "simulated",
  });
  const availability = new Availability(history.operations, run.durationUs);
  const { violation, liveness, interrupted } = run;
  const cuts = cutTimes(chronicle, run.kind === "simulated");
  const unnoticed = run.kind === "simulated" ? [] : unnoticedCuts(cuts, chronicle);
  const machine = new MachineStalls({ stalls: run.kind === "simulated" ? [] : (run.stalls ?? []), beganAtUs: 0 });
  const evidence = {
    expect: experiment.expect,
    chronicle,
    availability,
    history: check,
    hasOnlyWrites: history.operations.every(({ op }) => op === "write"),
    services,
    violation,
    liveness,
    deaths: run.kind === "simulated" ? [] : run.deaths,
    interrupted,
    missed: missedFaults(chronicle, unnoticed),
    machine,
  };
  return {
    experiment,
    bench,
    run,
    chronicle,
    history,
    check,
    contradiction: first?.contradiction ?? null,
    services,
    judgement: judgeRun(evidence),
    stalls: availability.stalls(stallUsOf(bench)),
    longestStall: availability.longestStall(),
    cuts,
    unnoticed,
    machine,
    waits: hardwareTimes(chronicle, availability),
    recoveries: recoveriesOf(chronicle, availability),
  };
}

/** The answers whose changes are gone. */
export function lostAnswersOf({ services }: Pick<ConcludedRun, "services">): readonly Operation[] {
  return services.flatMap(({ losses = [] }) => losses.flatMap(({ answers }) => answers));
}

/** Adds the terms of the workload's service to the last event of the history. */
function withTerms<Run extends RunResult>(run: Run, experiment: Experiment, chronicle: Chronicle): Run {
  const { bench, faults, leaderSpans: leaders, endUs, serviceEvents } = chronicle;
  const service = serviceOf([...serviceEvents.keys()], experiment.workload);
  const faulty = { experiment, bench, faults, leaders, endUs, isSimulated: run.kind === "simulated" };
  const terms = service?.termsOf?.(serviceEvents.get(service) ?? [], faulty);
  const last = run.history.at(-1);
  if (terms === undefined || last === undefined) return run;
  return { ...run, history: [...run.history.slice(0, -1), { ...last, terms }] };
}

type Checked = Pick<ConcludedRun, "experiment" | "bench" | "history" | "check"> & { readonly isSimulated: boolean };

function analyseServices(chronicle: Chronicle, checked: Checked): readonly ServiceFindings[] {
  const { fromUs, endUs, waits, targetWaits, serviceEvents, faults, leaderSpans: leaders } = chronicle;
  const { experiment } = checked;
  const delaysUs = [
    ...waits.map(({ atUs, commandedUs }) => atUs - commandedUs),
    ...targetWaits.map(({ waitedUs }) => waitedUs),
  ];
  const scheduleEndUs = delaysUs.reduce((sumUs, us) => sumUs + us, experiment.durationUs);
  return [...serviceEvents].map(([service, events]) => {
    const workload = serviceOf([service], experiment.workload) === undefined ? null : experiment.workload;
    const run = { ...checked, workload, faults, leaders, fromUs, scheduleEndUs, endUs };
    return { name: service.name, ...service.analyse(events, run) };
  });
}
