/** What a kind of bench needs of this machine: programs, and for some faults a certain operating system. */

import { type Platform, platform } from "../../device/board/platform.ts";
import type { BenchKind } from "../base/bench.ts";
import { installCommands } from "../base/packages.ts";
import { UserError } from "../base/shell.ts";
import type { Fault } from "../experiment/model.ts";

/** Why this machine cannot inject the fault. Empty if it can. */
export function systemProblems(
  fault: Pick<Fault, "kind">,
  kind: BenchKind,
  { whyNoPause }: Pick<Platform, "whyNoPause"> = platform,
): readonly string[] {
  if (fault.kind !== "pause" || kind !== "local" || whyNoPause === null) return [];
  return [`A local bench does not support the fault "pause" on this machine: ${whyNoPause}`];
}

/** @param packages Debian's package of each program. @throws {UserError} with what is missing, and how to install it */
export function requirePrograms(
  kind: BenchKind,
  packages: Readonly<Record<string, string>>,
  isInstalled = (program: string) => platform.findProgram(program) !== null,
): void {
  const missing = Object.entries(packages).filter(([program]) => !isInstalled(program));
  if (missing.length === 0) return;
  const programs = missing.map(([program]) => program).join(" and ");
  const commands = installCommands(...missing.map(([, name]) => name));
  throw new UserError(`A ${kind} bench needs ${programs}. Run ${commands}.`);
}
