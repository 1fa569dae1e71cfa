/** What the verdict on a run rests on: its faults, the answers during and after them, and the final reads. */

import { count, grouped, listed } from "../../base/words.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { hasBackingLinks } from "../../experiment/programs/backing.ts";
import type { ModelRecovery } from "../clients/ending/parts.ts";
import { backingFaultKinds, nodeFaultKinds } from "../plan/faults/kinds.ts";
import type { FaultEffects, RecordedRun } from "../run/result.ts";
import { reachedFaults } from "../verdict/fault-reach.ts";
import { kindsTried } from "../verdict/faults.ts";
import { effectTexts, faultEffects } from "./fault-effects.ts";

/** How many requests were sent, and how many of them succeeded. */
type Answers = { readonly sent: number; readonly ok: number };

/** The field `evidence` of the result. */
export type RunEvidence = {
  /** How often each kind happened. */
  readonly faults: { readonly [kind: string]: number };
  /** The kinds of `--nemesis` that did not happen, or did not reach the program. */
  readonly untried: readonly string[];
  readonly effects: FaultEffects;
  /** By the start of each request: before the first fault, during any, and in the calm times after one. */
  readonly answers: Readonly<Record<"before" | "during" | "after", Answers>>;
  /** The successful final requests, and the nodes that answered all of theirs; `null` if none was sent. */
  readonly finalReads: { readonly ok: number; readonly nodes: readonly string[] } | null;
  /** For a model file: how long the nodes took to serve each kind of request again, and to give the right final reads. */
  readonly recovery: Pick<ModelRecovery, "servedUs" | "agreedUs"> | null;
};

/** Counts the evidence of a run. */
export function evidenceOf(result: RecordedRun): RunEvidence {
  const { calls, recovery } = result;
  const ofModel = recovery?.ofModel;
  const faults = reachedFaults(result);
  const tried = kindsTried({ faults });
  const lacking: readonly string[] = hasBackingLinks(result.backing) ? [] : backingFaultKinds;
  const kinds = [...nodeFaultKinds.filter((kind) => !lacking.includes(kind)), ...(result.offeredFaults ?? [])];
  const counts: { [kind: string]: number } = {};
  for (const { kind } of faults) counts[kind] = (counts[kind] ?? 0) + 1;
  const phaseOf = ({ invokedAtUs, isFinal }: Call): string => {
    if (isFinal) return "final";
    if (faults.some(({ fromUs, toUs }) => fromUs <= invokedAtUs && invokedAtUs < toUs)) return "during";
    return faults.some(({ fromUs }) => fromUs <= invokedAtUs) ? "after" : "before";
  };
  const phases = Map.groupBy(calls, phaseOf);
  const answersIn = (phase: string): Answers => {
    const sent = phases.get(phase) ?? [];
    return { sent: sent.length, ok: sent.filter(({ outcome }) => outcome === "ok").length };
  };
  return {
    faults: counts,
    // A server's packets cannot be falsified.
    untried: kinds.filter((kind) => !tried.has(kind) && !(kind === "lie" && result.hasNetwork === true)),
    effects: faultEffects(result),
    answers: { before: answersIn("before"), during: answersIn("during"), after: answersIn("after") },
    finalReads: recovery ? { ok: ofModel?.answers ?? answersIn("final").ok, nodes: recovery.answering } : null,
    recovery: ofModel ? { servedUs: ofModel.servedUs, agreedUs: ofModel.agreedUs } : null,
  };
}

/** The same as labelled lines. None for a stage, which has its own faults, or if the clients did not begin. */
export function evidenceRows(result: RecordedRun): readonly (readonly [label: string, text: string])[] {
  if (result.stage !== undefined || result.calls.length === 0) return [];
  const { faults, untried, effects, answers, finalReads } = evidenceOf(result);
  const share = ({ sent, ok }: Answers): string => `${grouped(ok)} of ${grouped(sent)}`;
  const reads = ["final reads", finalReadsText(result, finalReads?.ok ?? 0)] as const;
  const none = result.idleFaults?.length ? "none has happened" : "none was tried; --nemesis adds them";
  if (result.faults.length === 0) return [["faults", none], reads];
  const effectsText = effectTexts(effects).join(", ");
  return [
    [
      "faults",
      Object.entries(faults)
        .map(([kind, times]) => `${times} ${kind}`)
        .join(", ") || "none has reached the program",
    ],
    ...(effectsText === "" ? [] : [["their effect", effectsText] as const]),
    ["not tried", untried.join(", ") || "none"],
    ["succeeded", `${share(answers.during)} requests during faults, ${share(answers.after)} after them`],
    reads,
  ];
}

function finalReadsText({ recovery, nodes }: RecordedRun, ok: number): string {
  if (recovery === undefined) return "none";
  const { reads, answering, ofModel } = recovery;
  if (answering.length === 0 && ofModel?.agreedUs != null) return `every key at some node: ${count(ok, "answer")}`;
  if (answering.length === 0 && ofModel !== undefined && reads === "probe") return "none";
  if (answering.length === 0) return "no node answered all of them";
  const others = (ofModel?.nodes ?? nodes).filter((node) => !answering.includes(node));
  const each = answering.length < nodes.length ? "each node with clients" : "each node";
  const where = others.length === 0 ? each : `${listed(answering)}, but not ${listed(others)}`;
  if (reads === "probe") return `none, but a last request succeeded at ${where}`;
  return `${reads === "every key" ? "every key" : "the whole state"} at ${where}: ${count(ok, "answer")}`;
}
