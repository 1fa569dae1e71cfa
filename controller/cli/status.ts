/** The exit status for a verdict. */

import { type ExitStatus, exitStatus } from "../base/shell.ts";
import type { VerdictName } from "../check/index.ts";

/** Valid is 0, invalid 1, unknown 2. */
export function statusOf(verdict: VerdictName): ExitStatus {
  return { valid: exitStatus.done, invalid: exitStatus.failed, unknown: exitStatus.unknown }[verdict];
}
