/** Failures with findings, for tests that run no code. */

import type { LabFailure } from "../grade.ts";
import type { CheckName } from "../labs/checks.ts";
import { type Findings, missing } from "./finding.ts";
import type { Instruction } from "./instruction.ts";

/** A failure of code in which all steps from `open` on are missing, except as `others` says. */
export function failureAt(
  instructions: readonly Instruction[],
  check: CheckName,
  open: string,
  problem = "",
  others: Findings = {},
): LabFailure {
  const ticks = instructions.flatMap(({ tick }) => tick ?? []);
  const usual = Object.fromEntries(ticks.map((tick, at) => [tick, at < ticks.indexOf(open) ? null : missing(tick)]));
  const findings = { ...usual, ...others };
  return { check, problem, found: "", picture: [], story: [], prints: [], again: null, findings };
}
