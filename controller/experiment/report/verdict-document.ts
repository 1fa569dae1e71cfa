/** The verdict as JSON: `verdict.json`, and most of the output of `adrift run --json`. */

import type { ConcludedRun } from "../analysis/conclude.ts";
import { caveats } from "./caveats.ts";
import { explanationOf } from "./explanation/explanation.ts";
import { hardwareUs } from "./hardware-table.ts";

/**
 * The verdict with its reasons and figures. If the history is invalid, `contradiction` contains the first wrong
 * answer, with its time, board and client, and the operations that contradict each other.
 */
export function verdictDocument(concluded: ConcludedRun) {
  const { judgement, check, contradiction, run, stalls, longestStall, cuts, waits } = concluded;
  const isInvalid = check.verdict === "invalid";
  const failure = judgement.hardwareFailure ?? null;
  const hasHardware = waits.length > 0 || failure !== null;
  return {
    verdict: judgement.verdict,
    kind: run.kind,
    caveats: caveats(concluded),
    expectations: judgement.expectations,
    findings: judgement.findings,
    history: { verdict: check.verdict, reason: check.reason, ...check.statistics },
    ...(isInvalid ? { contradiction, operations: check.operations, diagram: check.diagram } : {}),
    explanation: explanationOf(concluded),
    ...figuresOf(concluded),
    stalls,
    longestStall,
    elections: run.elections,
    faults: run.faults,
    cuts,
    ...(hasHardware ? { hardware: { tookUs: hardwareUs(waits), waits, failure } } : {}),
    network: run.kind === "simulated" ? run.network : null,
    interrupted: run.interrupted,
  };
}

/** The figures and losses of each service that has some. */
function figuresOf({ services }: ConcludedRun) {
  const entries = services.flatMap(({ name, figures = [], losses = [] }) => {
    const values = Object.fromEntries(figures.map((figure) => [figure.name, figure.value]));
    const counted = losses.map(({ board, fromUs, toUs, cause, answers }) => {
      return { board, fromUs, toUs, cause, changes: answers.length };
    });
    return figures.length + losses.length === 0 ? [] : [[name, { ...values, losses: counted }] as const];
  });
  return entries.length === 0 ? {} : { services: Object.fromEntries(entries) };
}
