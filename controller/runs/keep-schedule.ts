/** Stores a failing schedule of the core alone in a folder under `runs/`, and reads it again. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { messageOf } from "../../device/errors.ts";
import { defaultRaftOptions } from "../../device/raft/index.ts";
import { type Schedule, trialNames } from "../../sim/hostile/steps.ts";
import type { Transcript } from "../../sim/hostile/transcript.ts";
import { type Shell, UserError } from "../base/shell.ts";
import { renderScheduleReport } from "../report/schedule-html.ts";
import { keepFolder, originOf } from "./keep.ts";
import { jsonText, readFrom, runFiles } from "./run-folder.ts";

/** The files that only these folders have. */
export const scheduleFiles = { schedule: "schedule.json", transcript: "transcript.txt" } as const;

/** A schedule, the seed that drew it, and the mutant that it runs. */
type FoundSchedule = { readonly seed: number; readonly mutant: string | null; readonly schedule: Schedule };

/** A schedule that was read from its folder. */
export type StoredSchedule = FoundSchedule & Readonly<Record<"path" | "fingerprint" | "transcript", string>>;

/** Stores a schedule. Returns its folder, or prints the reason and returns `null` if that fails. */
export function keepSchedule(
  { seed, mutant, schedule, startedAt }: FoundSchedule & { readonly startedAt: Date },
  transcript: Transcript,
  shell: Shell,
): string | null {
  const { fingerprint, violation } = transcript.outcome;
  const name = mutant === null ? `seed-${seed}` : `${mutant}-seed-${seed}`;
  const files = {
    [runFiles.record]: jsonText({
      format: 1,
      kind: "schedule",
      seed,
      mutant,
      fingerprint,
      ...originOf(startedAt, shell),
    }),
    [runFiles.verdict]: jsonText({ verdict: violation === null ? "valid" : "invalid", violation }),
    [runFiles.report]: renderScheduleReport(name, transcript),
    [scheduleFiles.schedule]: jsonText(schedule),
    [scheduleFiles.transcript]: `${transcript.lines.join("\n")}\n`,
  };
  return keepFolder(name, startedAt, shell, (folder) => {
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
  });
}

/** Reads a stored schedule; `null` if the folder has another kind of run. @throws {UserError} if a file is invalid */
export function readSchedule(path: string): StoredSchedule | null {
  if (!existsSync(join(path, scheduleFiles.schedule))) return null;
  const { seed, mutant, fingerprint } = parse(path, runFiles.record, recordSchema);
  // A missing option was added after the schedule was stored. The core checks the values of the others.
  const stored = parse(path, scheduleFiles.schedule, scheduleSchema);
  const schedule = {
    ...stored,
    setup: { ...stored.setup, options: { ...defaultRaftOptions, ...stored.setup.options } },
  };
  return { path, seed, mutant, fingerprint, schedule, transcript: readFrom(path, scheduleFiles.transcript) };
}

function parse<Value>(path: string, file: string, schema: z.ZodType<Value>): Value {
  const text = readFrom(path, file);
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
    throw new UserError(`${join(path, file)} is invalid. Was it changed, or written by a later version?\n${why}`);
  }
}

const recordSchema = z.object({
  format: z.literal(1),
  seed: z.int(),
  mutant: z.string().nullable(),
  fingerprint: z.string(),
});

const amount = z.int().min(0);
const board = z.string().regex(/^\w+$/);
const boards = z.array(board);
const step = z.object({ board, isBatched: z.boolean() });

const scheduleSchema = z.object({
  setup: z.object({
    seed: z.string(),
    boards,
    voters: boards.min(1),
    options: z.record(z.string(), z.union([amount, z.boolean(), z.literal(["push", "pull"])])),
    snapshotParts: amount.min(1),
    trial: z.literal(trialNames),
  }),
  steps: z.array(
    z.discriminatedUnion("kind", [
      step.extend({ kind: z.literal("deliver"), from: board, type: z.string(), back: amount }),
      step.extend({ kind: z.literal(["tick", "pause"]), us: amount }),
      step.extend({ kind: z.literal("flush"), saves: amount }),
      step.extend({ kind: z.literal("restart"), records: amount }),
      step.extend({ kind: z.literal("propose"), bytes: amount }),
      step.extend({ kind: z.literal(["transfer", "expedite"]), to: board }),
      step.extend({ kind: z.literal("changeMembers"), voters: boards, learners: boards, autoLeave: z.boolean() }),
      step.extend({ kind: z.literal("compact"), trailing: amount, stateBytes: amount }),
      step.extend({ kind: z.literal(["read", "leaveJoint", "storeSnapshot", "forgetLeader"]) }),
    ]),
  ),
});
