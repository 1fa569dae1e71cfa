/** All lab checks. `lab.yaml` refers to them by name. */

import { browserChecks } from "./browser-checks.ts";
import { gapCheck, secondBenchCheck } from "./checks/experiment.ts";
import { realServerChecks } from "./checks/real-servers.ts";

/** The checks by name. */
export const allChecks = {
  ...browserChecks,
  gap: gapCheck,
  "second-bench": secondBenchCheck,
  ...realServerChecks,
};

/** Whether any of these checks can also generate larger random cases. */
export function haveLargerCases(names: readonly CheckName[]): boolean {
  return names.some((name) => allChecks[name].trySeed !== undefined);
}

/** The name of a check. */
export type CheckName = keyof typeof allChecks;

/** Their names. */
export const checkNames = Object.keys(allChecks) as [CheckName, ...CheckName[]];
