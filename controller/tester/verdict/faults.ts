/** Whether a run of a learner's nodes had the faults that it was asked for. */

import { listed } from "../../base/words.ts";
import { type Judged, kept } from "../../check/workloads/calls.ts";
import type { IdleFault, NodeFaultKind } from "../plan/faults/kinds.ts";
import { drawnKinds } from "../plan/faults/nemesis.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { RecordedRun } from "../run/result.ts";
import { nemesisKind, unreachedKinds } from "./fault-reach.ts";

/** The faults of `--nemesis`. */
export type AskedFaults = {
  /** The kinds that were named. Those that only `all` adds may be impossible. */
  readonly faults: readonly NodeFaultKind[];
  readonly hasAllFaults?: boolean;
  readonly workload: Workload;
  /** Set if the test goes on until each kind has had its turn. */
  readonly hasFurtherRuns?: boolean;
};

/** The kinds that have happened, by their names in `--nemesis` where they have one. */
export function kindsTried({ faults }: { readonly faults: readonly { readonly kind: string }[] }): ReadonlySet<string> {
  return new Set(faults.map(({ kind }) => nemesisKind(kind)));
}

/** The kinds that a test asks for, without those that this run has found impossible. */
export function applicableKinds(
  { faults, hasAllFaults = false }: AskedFaults,
  run: RecordedRun,
): readonly NodeFaultKind[] {
  const { nodes, backing, isVirtualTime, idleFaults = [], offeredFaults = [] } = run;
  const setup = { bench: { boards: nodes }, backing, isRealTime: isVirtualTime !== true };
  return drawnKinds({ ...setup, faults, hasAllFaults, offeredFaults }).filter((kind) =>
    idleFaults.every((idle) => idle.kind !== kind),
  );
}

/** The sentence for a fault that affected nothing. */
export function idleSentence({ kind, line, why }: IdleFault): string {
  return `The fault "${kind}"${line === undefined ? "" : ` of line ${line}`} did not happen: ${why}.`;
}

/** The sentence for a kind of fault that the program has escaped. */
export function unreachedSentence({ kind, why }: IdleFault): string {
  return `The fault "${kind}" did not reach the program: ${why}.`;
}

/**
 * An undecided promise if a fault did not happen or did not reach the program. With a built-in workload, a run that is too short
 * for all kinds only gets a remark.
 */
export function judgeFaults(asked: AskedFaults, result: RecordedRun): readonly Judged[] {
  const { faults: kinds, hasAllFaults } = asked;
  const tried = kindsTried(result);
  const untried: readonly string[] = kinds.filter((kind) => !tried.has(kind));
  const missed = (result.idleFaults ?? []).filter(({ kind, line }) => line !== undefined || untried.includes(kind));
  const moreTurns = "Raise --time-limit, or lower --nemesis-interval.";
  const undecided = (reason: string): readonly Judged[] => [{ name: "faults", verdict: "unknown", reason, calls: [] }];
  const isNamed = ({ kind }: IdleFault): boolean => hasAllFaults !== true || kinds.some((each) => each === kind);
  const sentences = [...missed.map(idleSentence), ...unreachedKinds(result).filter(isNamed).map(unreachedSentence)];
  if (sentences.length > 0) return undecided([...new Set(sentences)].join(" "));
  if (asked.hasFurtherRuns === true) return [];
  const isAsked = kinds.length > 0 || hasAllFaults === true;
  if (isAsked && tried.size === 0) return undecided(`The run ended before its first fault. ${moreTurns}`);
  const missing =
    asked.workload.isUserDefined === true ? applicableKinds(asked, result).filter((kind) => !tried.has(kind)) : [];
  if (missing.length > 0) return undecided(`The test has not tried ${listed(missing)}. ${moreTurns}`);
  if (untried.length === 0) return [];
  const share = `${kinds.length - untried.length} of the ${kinds.length}`;
  return [kept("faults", `A run has time for only ${share} kinds of faults. ${moreTurns}`)];
}
