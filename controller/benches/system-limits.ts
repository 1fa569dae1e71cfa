/** Faults that a kind of bench supports, but not on every operating system. */

import { type Platform, platform } from "../../device/board/platform.ts";
import type { BenchKind } from "../bench.ts";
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
