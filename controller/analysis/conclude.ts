/** Concludes a run: combines its records into the judgement and the data for reports. */

import type { Bench } from "../../hardware/bench.ts";
import { judge, type Verdict } from "../check/check.ts";
import { type History, historyOf } from "../check/history/operations.ts";
import { type Contradiction, firstContradiction } from "../check/linearizability/contradiction.ts";
import type { Experiment } from "../experiment/model.ts";
import type { RunResult } from "../experiment/run-result.ts";
import type { Findings } from "../services/findings.ts";
import { serviceOf } from "../services/service.ts";
import { Availability, type Stall } from "./availability.ts";
import type { Chronicle } from "./chronicle.ts";
import type { Chronicler } from "./chronicler.ts";
import { type CutTimes, cutTimes } from "./cut-times.ts";
import { type HardwareTimes, hardwareTimes } from "./hardware-times.ts";
import { type Judgement, judgeRun } from "./judge.ts";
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
  readonly waits: readonly HardwareTimes[];
  readonly recoveries: readonly Recovery[];
};

/** What the service of this name has found. */
export type ServiceFindings = Findings & { readonly name: string };

/** How many heartbeats a stall must last to be reported. */
const stallHeartbeats = 4;

/** Judges a run whose events `chronicler` received. */
export function concludeRun<Run extends RunResult>(
  experiment: Experiment,
  bench: Bench,
  run: Run,
  chronicler: Chronicler,
): ConcludedRun<Run> {
  const chronicle = chronicler.finish(run.durationUs);
  const history = historyOf(run.history);
  const services = analyseServices(experiment, chronicle, history);
  const whole = judge(history);
  const first = firstContradiction(run.history, whole);
  const check = first?.verdict ?? whole;
  const availability = new Availability(history.operations, run.durationUs);
  const { violation, liveness, interrupted } = run;
  const evidence = {
    expect: experiment.expect,
    chronicle,
    availability,
    history: check,
    services,
    violation,
    liveness,
    deaths: run.kind === "simulated" ? [] : run.deaths,
    interrupted,
  };
  const stallUs = stallHeartbeats * bench.timing.heartbeatMs * 1_000;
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
    stalls: availability.stalls(stallUs),
    longestStall: availability.longestStall(),
    cuts: cutTimes(chronicle, run.kind === "simulated"),
    waits: hardwareTimes(chronicle, availability),
    recoveries: recoveriesOf(chronicle, availability),
  };
}

function analyseServices(experiment: Experiment, chronicle: Chronicle, history: History): readonly ServiceFindings[] {
  const { fromUs, endUs, waits, serviceEvents } = chronicle;
  const scheduleEndUs = waits.reduce((us, { atUs, commandedUs }) => us + atUs - commandedUs, experiment.durationUs);
  return [...serviceEvents].map(([service, events]) => {
    const workload = serviceOf([service], experiment.workload) === undefined ? null : experiment.workload;
    return { name: service.name, ...service.analyse(events, { workload, history, fromUs, scheduleEndUs, endUs }) };
  });
}
