/** Joins the runs of a series into one record, from which its summary and the judgement of all runs together are made. */

import { count } from "../../base/words.ts";
import { type Call, type Judged, kept } from "../../check/workloads/calls.ts";
import type { Recovery } from "../clients/ending/parts.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import { measureRun } from "../report/costs.ts";
import { faultEffects } from "../report/fault-effects.ts";
import { countMessages, type JoinedRuns } from "../report/figures.ts";
import type { RecordedRun } from "../run/result.ts";
import { judgeAnswers, judgeAvailability } from "../verdict/answers.ts";
import { applyDoubts } from "../verdict/doubts.ts";
import { allBypasses, allTouches } from "../verdict/fault-reach.ts";
import { judgeFaults } from "../verdict/faults.ts";
import { type JudgedRun, type RunDemands, worstOf } from "../verdict/judge.ts";
import { judgeRecovery } from "../verdict/recovery.ts";
import type { SeedRun } from "./seed-run.ts";

/** What a series keeps of each run. Its record has totals instead of events. */
export type RunDigest = JoinedRuns &
  Pick<SeedRun, "difference" | "repeats"> &
  Pick<JudgedRun, "verdict" | "hangingRequests"> & { readonly virtualUs: number };

/** Drops what only the report of this very run would need. */
export function condense({ result, judged, difference, repeats }: SeedRun, workload: Workload): RunDigest {
  const { events, logLines: _lines, writtenFiles: _files, script: _script, diskStops: _stops, ...rest } = result;
  const totals = { effects: faultEffects(result), messages: countMessages(result) };
  return {
    result: {
      ...rest,
      events: [],
      bypasses: allBypasses(result),
      totals,
      ...(result.touches && { touches: allTouches(result) }),
    },
    costs: measureRun(result, workload),
    difference,
    ...(repeats !== undefined && { repeats }),
    verdict: judged.verdict,
    hangingRequests: judged.hangingRequests,
    virtualUs: events.at(-1)?.atUs ?? 0,
  };
}

/** The runs as if each had followed the one before. */
export function joinRuns(last: RunDigest, digests: readonly RunDigest[]): JoinedRuns {
  // A fault proves nothing in a run in which the nodes have never served.
  const served = digests.filter(({ result }) =>
    result.calls.some(({ outcome, isFinal }) => outcome === "ok" && !isFinal),
  );
  const runs = served.length === 0 ? digests : served;
  let endUs = 0;
  const results = runs.map(({ result, virtualUs }) => {
    endUs += virtualUs + 1;
    return shifted(result, endUs - virtualUs - 1);
  });
  const totals = results.flatMap((each) => each.totals ?? []);
  const result: RecordedRun = {
    ...last.result,
    calls: results.flatMap(({ calls }) => calls),
    faults: results.flatMap(({ faults }) => faults),
    stalls: results.flatMap(({ stalls = [] }) => stalls),
    ...(last.result.touches && { touches: results.flatMap(({ touches = [] }) => touches) }),
    idleFaults: results.flatMap(({ idleFaults = [] }) => idleFaults),
    bypasses: results.flatMap(({ bypasses = [] }) => bypasses),
    remarks: [...new Set(results.flatMap(({ remarks = [] }) => remarks))],
    doubts: results.flatMap(({ doubts = [] }) => doubts),
    refused: [...new Set(digests.flatMap(({ result }) => result.refused ?? []))],
    unsentRequests: results.reduce((sum, { unsentRequests }) => sum + unsentRequests, 0),
    recovery: slowestRecovery(results.flatMap(({ recovery }) => recovery ?? [])),
    totals: {
      effects: sumOf(
        {},
        totals.map(({ effects }) => effects),
      ),
      messages: sumOf(
        { messagesBetweenNodes: 0, lostAtCuts: 0 },
        totals.map(({ messages }) => messages),
      ),
    },
  };
  const costs = runs.map(({ costs: { stable: _, ...counts } }) => counts);
  return { result, costs: { ...sumOf({ serverMessages: 0, allMessages: 0, operations: 0 }, costs), stable: [] } };
}

/** Judges a series in which each run was valid. Whether requests succeed and faults happen shows only in all of them together. */
export function judgeSeries(
  last: JudgedRun,
  { result }: JoinedRuns,
  digests: readonly RunDigest[],
  demands: RunDemands,
): JudgedRun {
  const answers = result.calls.filter(({ outcome }) => outcome === "ok").length;
  const reason = `In each run, one order of the calls agrees with real time and with the model: ${count(answers, "answer")} in all.`;
  const { workload } = demands;
  const findings = [
    judgeAnswers(result, workload),
    judgeRecovery(result, workload, false),
    judgeAvailability(result, demands),
  ];
  const promises: readonly Judged[] = [
    ...last.promises.filter(({ name }) => name === "raft"),
    ...(answers === 0 ? [] : [kept("linearizable", reason)]),
    ...applyDoubts(
      findings.filter((each) => each !== null),
      result,
    ).map((each) => ({ ...each, calls: [] })),
    ...judgeFaults(demands, result),
  ];
  const hangingRequests = digests.reduce((sum, each) => sum + (each.hangingRequests ?? 0), 0);
  return { ...last, verdict: worstOf(promises) ?? "valid", promises, hangingRequests };
}

function shifted(result: RecordedRun, byUs: number): RecordedRun {
  const shift = (call: Call): Call => ({
    ...call,
    invokedAtUs: call.invokedAtUs + byUs,
    completedAtUs: call.completedAtUs === null ? null : call.completedAtUs + byUs,
    ...(call.gaveUpAtUs !== undefined && { gaveUpAtUs: call.gaveUpAtUs + byUs }),
  });
  const shiftPeriod = <Period extends { readonly fromUs: number; readonly toUs: number }>(period: Period): Period => ({
    ...period,
    fromUs: period.fromUs + byUs,
    toUs: period.toUs + byUs,
  });
  const { calls, faults, doubts = [], stalls = [], touches = [] } = result;
  return {
    ...result,
    calls: calls.map(shift),
    faults: faults.map(shiftPeriod),
    doubts: doubts.map((doubt) => ({ ...doubt, fromUs: (doubt.fromUs ?? 0) + byUs })),
    stalls: stalls.map(shiftPeriod),
    touches: touches.map((touch) => ({ ...touch, atUs: touch.atUs + byUs })),
  };
}

/** The longest times of any run, and the answers of all. */
function slowestRecovery(recoveries: readonly Recovery[]): Recovery | undefined {
  const withReads = recoveries.filter(({ reads }) => reads !== "probe");
  const [first] = [...withReads, ...recoveries];
  if (first?.ofModel === undefined) return first;
  const found = recoveries.flatMap(({ ofModel }) => ofModel ?? []);
  const longest = (time: "servedUs" | "agreedUs"): number | null => {
    const times = found.flatMap((each) => each[time] ?? []);
    return times.length === 0 ? null : Math.max(...times);
  };
  const compared = withReads.length === 0 ? recoveries : withReads;
  return {
    ...first,
    answering: first.answering.filter((node) => compared.every(({ answering }) => answering.includes(node))),
    ofModel: {
      ...first.ofModel,
      servedUs: longest("servedUs"),
      agreedUs: longest("agreedUs"),
      answers: found.reduce((sum, { answers }) => sum + answers, 0),
    },
  };
}

/** Adds the fields of the same name. */
function sumOf<Counts extends { readonly [name: string]: number }>(zero: Counts, all: readonly Counts[]): Counts {
  const sums: { [name: string]: number } = {};
  for (const [name, value] of all.flatMap((each) => Object.entries(each))) sums[name] = (sums[name] ?? 0) + value;
  return { ...zero, ...sums };
}
