/** Whether tests of netns benches can run on this machine. */

import { spawnSync } from "node:child_process";
import { messageOf } from "../../../device/errors.ts";
import { checkRequirements } from "./requirements.ts";

/**
 * Returns `true` and prints what is missing if such tests must be skipped. In CI they run, and fail.
 *
 * @param programs what the tests need in addition to a netns bench
 */
export function lacksNamespaces(...programs: readonly string[]): boolean {
  if (process.env["CI"] !== undefined) return false;
  const reason = whyNoBench() ?? whyNoPrograms(programs);
  if (reason !== null) process.stderr.write(`Tests of netns benches are skipped. ${reason}\n`);
  return reason !== null;
}

function whyNoBench(): string | null {
  try {
    checkRequirements();
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

function whyNoPrograms(programs: readonly string[]): string | null {
  const missing = programs.filter((program) => spawnSync("which", [program]).status !== 0);
  return missing.length === 0 ? null : `They need ${missing.join(" and ")}.`;
}
