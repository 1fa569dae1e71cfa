/** Stores a failing schedule of the core alone in a folder under `runs/`. */

import type { Schedule } from "../../sim/hostile/steps.ts";
import type { Transcript } from "../../sim/hostile/transcript.ts";
import type { Shell } from "../base/shell.ts";
import { renderScheduleReport } from "../experiment/report/schedule-html.ts";
import { runFiles } from "./run-files.ts";
import { jsonText } from "./run-folder.ts";
import { finishFolder, openFolder, originOf } from "./store.ts";

/** A schedule, the seed that drew it, and the mutant that it runs. */
type FoundSchedule = { readonly seed: number; readonly mutant: string | null; readonly schedule: Schedule };

/** Stores a schedule. Returns its folder, or prints the reason and returns `null` if that fails. */
export function storeSchedule(
  { seed, mutant, schedule, startedAt }: FoundSchedule & { readonly startedAt: Date },
  transcript: Transcript,
  shell: Shell,
): string | null {
  const { fingerprint, violation } = transcript.outcome;
  const name = mutant === null ? `seed-${seed}` : `${mutant}-seed-${seed}`;
  return finishFolder(openFolder({ name, startedAt }, shell), shell, {
    record: { format: 1, kind: "schedule", seed, mutant, fingerprint, ...originOf(startedAt, shell) },
    verdict: { verdict: violation === null ? "valid" : "invalid", violation },
    report: renderScheduleReport(name, transcript),
    others: { [runFiles.schedule]: jsonText(schedule), [runFiles.transcript]: `${transcript.lines.join("\n")}\n` },
  });
}
