/** Judges a run that its program has ended: by an error, by its exit, or by exceeding a limit. */

import { wordedFor } from "../../check/raft/wording.ts";
import { broken, type Judged } from "../../check/workloads/calls.ts";
import type { MachineStalls } from "../../experiment/analysis/machine-stalls.ts";
import type { Workload } from "../plan/workloads/workload.ts";
import type { ProgramFailure } from "../programs/failures.ts";
import type { RecordedRun } from "../run/result.ts";

const name = "program";

/** How Node.js, Python, Go and Java report `EADDRINUSE`. */
const takenPort = /address already in use/i;

/** The failure is `invalid`, unless the bench may be at fault. */
export function judgeFailure(
  failure: ProgramFailure,
  result: RecordedRun,
  workload: Workload,
  stalls: MachineStalls,
): Judged {
  const doubt = doubtAbout(failure, result, workload);
  if (doubt !== null) return { name, verdict: "unknown", reason: `${failure.message} ${doubt}`, calls: [] };
  const judged = broken(name, wordedFor(result.library, failure.message), []);
  const endUs = result.events.at(-1)?.atUs ?? 0;
  // Messages that piled up during a stall look like a flood.
  return result.isFlooded === true && stalls.explainWait(endUs - 1, endUs) ? stalls.excuse(judged) : judged;
}

function doubtAbout(
  { isOverLimit, lastErrors }: ProgramFailure,
  result: RecordedRun,
  workload: Workload,
): string | null {
  // The limits are among the rules of a built-in workload, whose work is known. A user's service may need more.
  if (isOverLimit === true && workload.isUserDefined === true) {
    return "That is a limit of Adrift, which a correct service may also exceed, so the run has no verdict.";
  }
  if (result.isVirtualTime !== true && lastErrors.some((line) => takenPort.test(line))) {
    return (
      "A port was taken. In real time, the nodes may share this machine's ports with each other and with other programs, so a fixed " +
      "port does not work. Take the port from the environment variable PORT and derive further ones from it, or give each node its own network with --bench netns."
    );
  }
  return null;
}
