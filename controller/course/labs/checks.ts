/** All lab checks. `lab.yaml` refers to them by name. */

import { gapCheck, secondBenchCheck } from "./03-cut-the-leaders-cable/checks.ts";
import { realServerChecks } from "./20-the-real-thing/checks.ts";
import { browserChecks } from "./browser-checks.ts";

/** The checks by name. */
export const allChecks = {
  ...browserChecks,
  gap: gapCheck,
  "second-bench": secondBenchCheck,
  ...realServerChecks,
};

/** The name of a check. */
export type CheckName = keyof typeof allChecks;

/** Their names. */
export const checkNames = Object.keys(allChecks) as [CheckName, ...CheckName[]];
