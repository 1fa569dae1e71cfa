/** The only place where a broken promise becomes `unknown`: if trouble of the bench can have caused its witness. */

import { type Call, endOf, type Judged } from "../../check/workloads/calls.ts";
import { endOfWait, MachineStalls } from "../../experiment/analysis/machine-stalls.ts";
import type { Doubt } from "../programs/doubt.ts";
import type { RecordedRun } from "../run/result.ts";

/** What shows that a promise is broken. */
export type Witness =
  /** A `silence` has lasted to a deadline that does not count stalls. */
  | { readonly kind: "wrong answer" | "exit" | "silence"; readonly atUs: number }
  /** More than `allowed` of these calls have failed. */
  | { readonly kind: "errors"; readonly calls: readonly Call[]; readonly allowed?: number }
  /** All of these calls have failed, long after the nodes should have recovered. */
  | { readonly kind: "outage"; readonly calls: readonly Call[] }
  /** Something has not arrived in this time, or for `no progress`, the nodes have not found a leader in it. */
  | { readonly kind: "wait" | "no progress"; readonly fromUs: number; readonly toUs: number };

/** A judgement before the doubts. It needs all of its witnesses. Without any, its calls show a wrong answer. */
export type Finding = Judged & { readonly witnesses?: readonly Witness[] };

const stallReason = "The stalls of this machine may be the cause, so repeat the run when it is idle.";

/** The judgements that remain after the doubts of their run. */
export function applyDoubts(findings: readonly Finding[], run: RecordedRun): readonly Judged[] {
  // The earliest trouble may have caused the others.
  const doubts = (run.doubts ?? []).toSorted((one, other) => (one.fromUs ?? -1) - (other.fromUs ?? -1));
  const stalls = new MachineStalls(run);
  const judged = findings.map(({ witnesses, ...found }): Judged => {
    if (found.verdict !== "invalid") return found;
    const needed = witnesses ?? [wrongAnswerIn(found.calls)];
    const doubt = doubts.find((each) => needed.some((witness) => mayCause(each, witness)));
    const reason = doubt?.reason ?? (needed.some((witness) => mayStall(stalls, witness)) ? stallReason : null);
    if (reason === null) return found;
    return { name: found.name, verdict: "unknown", reason: `${found.reason} ${reason}`, calls: [] };
  });
  const fatal = doubts.find(({ voidsRun }) => voidsRun);
  if (fatal === undefined) return judged;
  const earlier = judged.filter(({ verdict }) => verdict === "invalid");
  return earlier.length > 0 ? earlier : [{ name: "bench", verdict: "unknown", reason: fatal.reason, calls: [] }];
}

/** A call without an answer may take effect at any time, so only the answered ones date the contradiction. */
export function wrongAnswerIn(calls: readonly Call[]): Witness {
  const endsUs = calls.map(endOf).filter(Number.isFinite);
  return { kind: "wrong answer", atUs: endsUs.length === 0 ? Infinity : Math.max(...endsUs) };
}

function mayCause({ causes, fromUs = 0 }: Doubt, witness: Witness): boolean {
  switch (witness.kind) {
    case "wrong answer":
      return causes === "wrong answers" && fromUs <= witness.atUs;
    case "exit":
    case "silence":
      return fromUs <= witness.atUs;
    case "errors":
      return witness.calls.filter((call) => endOfWait(call) < fromUs).length <= (witness.allowed ?? 0);
    case "outage":
      return witness.calls.every((call) => fromUs <= endOfWait(call));
    case "wait":
    case "no progress":
      return fromUs <= witness.toUs;
    default:
      return witness satisfies never;
  }
}

/** A stall makes things late, and timeouts fire. It never makes a correct program answer wrongly, or end. */
function mayStall(stalls: MachineStalls, witness: Witness): boolean {
  const isStruck = (call: Call): boolean => call.answer !== null && stalls.overlap(call);
  switch (witness.kind) {
    case "wrong answer":
    case "exit":
    case "silence":
      return false;
    case "errors":
      return witness.calls.filter((call) => !stalls.hinder(call) && !isStruck(call)).length <= (witness.allowed ?? 0);
    case "outage":
      return witness.calls.every(isStruck);
    case "wait":
      return stalls.shortenWait(witness.fromUs, witness.toUs);
    case "no progress":
      return stalls.explainWait(witness.fromUs, witness.toUs);
    default:
      return witness satisfies never;
  }
}
