/** How much a stored test has tried, for a comparison of two tests. */

import { grouped } from "../../base/words.ts";
import type { VerdictName } from "../../check/check.ts";
import type { Figure } from "../../experiment/services/findings.ts";
import type { NodeFault } from "../plan/faults/kinds.ts";
import type { RunEvidence } from "./evidence.ts";

/** A part of `verdict.json`. Earlier releases lack the optional fields. */
export type TestTotals = {
  readonly verdict?: VerdictName;
  readonly runs?: number;
  readonly figures?: { readonly requests: number };
  readonly evidence?: Pick<RunEvidence, "faults">;
  readonly faults: readonly NodeFault[];
};

/** A test that has failed stores only the figures of its failing run. */
export function testedFigures({ verdict, runs = 1, figures, evidence, faults }: TestTotals): readonly Figure[] {
  const scope = verdict === "invalid" ? " in the failing run" : "";
  const figure = (name: string, value: number, rest = ""): Figure => {
    return { name, label: name, value, text: `${grouped(value)}${rest}` };
  };
  const faultCount = evidence ? Object.values(evidence.faults).reduce((sum, each) => sum + each, 0) : faults.length;
  return [
    figure("runs", runs),
    ...(figures ? [figure("requests", figures.requests, scope)] : []),
    figure("faults", faultCount, scope),
  ];
}
