/**
 * The end of a run, which begins when the last fault has ended. With a model file it has four steps, each with `recoveryMs`:
 *
 * 1. The run waits for the answers that are still missing.
 * 2. The final reads are repeated until the model accepts them. They precede any further write, which could repair a loss or hide it.
 * 3. Probes show whether each node serves requests again.
 * 4. What the probes have written is read back, which shows a replica that has never reconnected.
 */

import type { Call } from "../../../check/workloads/calls.ts";
import type { RunSettings } from "../../plan/settings.ts";
import { type EndDecisions, settleUs } from "../../plan/workloads/workload.ts";
import { demandsAnswers, findHanging } from "../unanswered.ts";
import { withoutFault } from "../without-fault.ts";
import { endBuiltIn } from "./built-in.ts";
import { FinalReads, type ReadResult } from "./final-reads.ts";
import type { EndingParts, Recovery } from "./parts.ts";
import { probe } from "./probes.ts";
import type { Routine } from "./routine.ts";
import { Service } from "./service.ts";
import { Wait } from "./wait.ts";

/** The pause between two checks whether a request still hangs is this share of the time so far. */
const hangPoll = { share: 1 / 4, usMin: 100_000 } as const;

/** Returns `undefined` if no final request was needed. */
export function* endRun(settings: RunSettings, parts: EndingParts): Routine<Recovery | undefined> {
  const { workload, skipsEnding } = settings;
  const { calls, records, requests } = parts;
  if (workload.demands === undefined || requests.ending === undefined) return yield* endBuiltIn(settings, parts);
  if (calls.length === 0 || skipsEnding === true) return undefined;
  const service = new Service(settings, workload.demands, parts);
  const { sinceFault } = service;
  const hangs = (): boolean =>
    demandsAnswers(records(), workload) && findHanging(records().events, workload).length > 0;
  while (!sinceFault.isOver && hangs())
    yield* sinceFault.pause(Math.max(hangPoll.usMin, hangPoll.share * sinceFault.waitedUs));
  // In real time, a stall of the machine may excuse such an error, but not what the probes find.
  const hasErrors =
    !settings.isRealTime &&
    settings.allowsErrors !== true &&
    withoutFault("error", { ...records(), calls, isVirtualTime: true }, workload).length > 0;
  const hasServedAll = records().faults.length === 0 && calls.every(({ outcome }) => outcome === "ok");
  const needsProbes = !hasServedAll && !hasErrors && !hangs();
  return yield* readAndProbe(settings, parts, { service, decisions: requests.ending, needsProbes });
}

/** `needsProbes` is not set if they could show nothing, or the run has failed already. */
type Steps = { readonly service: Service; readonly decisions: EndDecisions; readonly needsProbes: boolean };

function* readAndProbe(settings: RunSettings, parts: EndingParts, steps: Steps): Routine<Recovery | undefined> {
  const { calls, records, requests, world } = parts;
  const { service, decisions, needsProbes } = steps;
  const { nodes, limitUs, sinceFault } = service;
  const [fromUs, hadFaults] = [world.nowUs, records().faults.length > 0];
  const reads = requests.readBack?.() ?? [];
  const results: ReadResult[] = [];
  const isFine = (): boolean => service.outage === null && results.every(({ end }) => end === "agreed");
  if (reads.length > 0) {
    // Data can also be lost a while after a fault, as when a deposed leader truncates its log.
    while (!sinceFault.isOver && sinceFault.waitedUs < settleUs)
      yield* sinceFault.pause(settleUs - sinceFault.waitedUs);
    results.push(yield* new FinalReads(parts, service, decisions).read(reads, sinceFault));
  }
  let probes: readonly Call[] = [];
  // Without final reads, nothing has checked the history yet.
  if (needsProbes && isFine() && (reads.length > 0 || decisions.findDoubts(calls, [], null, true) !== null))
    probes = yield* probe(settings, parts, service, decisions);
  const servedUs = isFine() && hadFaults && probes.length > 0 ? sinceFault.waitedUs : null;
  const changes = probes.flatMap(({ request, outcome }) => (outcome === "fail" ? [] : request));
  const laterReads = isFine() && changes.length > 0 ? decisions.readAgain(changes) : [];
  if (laterReads.length > 0)
    results.push(yield* new FinalReads(parts, service, decisions).read(laterReads, new Wait(parts, limitUs)));
  if (results.length === 0 && probes.length === 0) return undefined;
  const hasServed = (node: string): boolean => probes.some((call) => call.node === node && call.outcome === "ok");
  const hasAgreed = results.length > 0 && results.every(({ end }) => end === "agreed");
  return {
    reads: results.length === 0 ? "probe" : "every key",
    answering: results[0]?.answering ?? nodes.filter(hasServed),
    lacking: [],
    fromUs,
    toUs: world.nowUs,
    ofModel: {
      nodes,
      agreedUs: hasAgreed ? Math.max(...results.map(({ waitedUs }) => waitedUs)) : null,
      servedUs,
      hasProbed: probes.length > 0,
      answers: results.reduce((sum, { answers }) => sum + answers, 0),
      isOverdue: results.some(({ end }) => end === "overdue"),
      outage: service.outage,
    },
  };
}
