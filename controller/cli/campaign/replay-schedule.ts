/** `adrift replay` for a schedule of the core alone: executes its stored steps, and compares the transcripts. */

import { transcribe } from "../../../sim/hostile/transcript.ts";
import { lawful } from "../../../sim/laws.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import { Comparison } from "../../runs/comparison.ts";
import { findMutant } from "../../runs/mutant.ts";
import { isOfOtherRelease, needsItsRelease } from "../../runs/other-release.ts";
import { runFiles } from "../../runs/run-files.ts";
import type { StoredSchedule } from "../../runs/stored-run.ts";
import { comparisonWord, differenceText } from "../replay-text.ts";

/** Repeats a schedule. Prints whether it is identical, and whether it still fails. */
export function replaySchedule({ out }: Shell, stored: StoredSchedule, options: { readonly json?: true }): ExitStatus {
  const { seed, mutant, schedule, path } = stored;
  const { outcome, lines } = transcribe(schedule, (mutant === null ? lawful : findMutant(mutant).laws).rules);
  const comparison = new Comparison(runFiles.transcript, stored.transcript);
  for (const line of lines) comparison.add(line);
  const differences = comparison.finish();
  const { fingerprint, violation } = outcome;
  const same = differences.length === 0 && fingerprint === stored.fingerprint;
  if (!same && isOfOtherRelease(stored)) throw needsItsRelease(path, stored);
  if (options.json === true) {
    const fingerprints = { kept: stored.fingerprint, now: fingerprint };
    out.write(`${JSON.stringify({ same, seed, fingerprints, differences, run: path }, null, 2)}\n`);
  } else {
    const title = `${comparisonWord(same, out)}  the core alone, seed ${seed}, ${count(schedule.steps.length, "step")}`;
    const end = violation === null ? "No check fails now." : `It fails: ${violation.invariant}. ${violation.detail}`;
    out.write(`${title}\n\n${differences.map(differenceText).join("")}${end}\n`);
  }
  return same ? exitStatus.done : exitStatus.failed;
}
