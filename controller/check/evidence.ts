/** A history without any success contradicts nothing, so it would be valid for every model. */

import type { VerdictName } from "./check.ts";

type Judgement = { readonly verdict: VerdictName; readonly reason: string };

const reason = "No operation completed with ok, so the history shows nothing about the system.";

/** Turns `valid` into `unknown` if clients invoked operations, and none succeeded. */
export function withEvidence<
  Whole extends Judgement & {
    readonly checks: readonly Judgement[];
    readonly statistics: { readonly operations: number; readonly ok: number };
  },
>(whole: Whole): Whole {
  if (whole.statistics.ok > 0 || whole.statistics.operations === 0) return whole;
  const doubted = <Part extends Judgement>(part: Part): Part =>
    part.verdict === "valid" ? { ...part, verdict: "unknown", reason } : part;
  return { ...doubted(whole), checks: whole.checks.map(doubted) };
}
