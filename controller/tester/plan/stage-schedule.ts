/** The schedule of one run of a stage: steps such as `cut:A`, whose letters stand for nodes. `A` is the first leader. */

import type { RaftViolation } from "../../check/raft/violation.ts";
import type { StageName } from "./stage-names.ts";

/** One run of a stage. Plain JSON, which determines a run in virtual time. */
export type StageCase = {
  readonly stage: StageName;
  readonly seed: number;
  readonly nodeCount: number;
  /** Steps with commas between them, or `none`. */
  readonly schedule: string;
  /** When the last delay of a goroutine may begin. Set only in the search for the one that matters. */
  readonly lastDelayUs?: number;
};

/** What a run of a stage recorded, besides its events. */
export type StageRecord = {
  readonly stageCase: StageCase;
  /** The steps, the leaders and the answers, in the order of time. */
  readonly moments: readonly { readonly atUs: number; readonly text: string; readonly isRequest?: true }[];
  /** The progress that the nodes did not make, which ended the run. */
  readonly stall: RaftViolation | null;
};

/** The steps of the stages beyond Figure 2. */
const laterVerbs = {
  withNodes: ["resend", "stale", "tail", "rejoin"],
  alone: ["lose", "retry", "fill", "grow", "snap", "small"],
} as const;
const verbsWithNodes = [
  "elect",
  "write",
  "writes",
  "read",
  "cas",
  "swaps",
  "cut",
  "mute",
  "deaf",
  "late",
  "slow",
  "repeat",
  "replay",
  "audit",
  "echo",
  "crash",
  "start",
  ...laterVerbs.withNodes,
] as const;
const verbsAlone = [
  "calm",
  "agree",
  "load",
  "poll",
  "wait",
  "heal",
  "release",
  "rivals",
  "noise",
  "twice",
  "reorder",
  "busy",
  ...laterVerbs.alone,
] as const;
const stepsMax = 200;

/** A step. `places` are its letters as numbers from 0. */
export type ScheduleStep = {
  readonly verb: (typeof verbsWithNodes)[number] | (typeof verbsAlone)[number];
  readonly places: readonly number[];
};

/** A step that only the stages beyond Figure 2 need. */
export type LaterVerb = (typeof laterVerbs)[keyof typeof laterVerbs][number];

/** The letters that stand for nodes. */
export function lettersOf(nodeCount: number): readonly string[] {
  return [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ".slice(0, nodeCount)];
}

/** The steps of a schedule as texts. */
export function wordsOf(schedule: string): readonly string[] {
  return schedule === "none" ? [] : schedule.split(",").map((word) => word.trim());
}

/** The inverse of `wordsOf`. */
export function scheduleOf(words: readonly string[]): string {
  return words.length === 0 ? "none" : words.join(",");
}

/** @throws {RangeError} with the step that is wrong */
export function parseSchedule(schedule: string): readonly ScheduleStep[] {
  const words = wordsOf(schedule);
  if (words.length > stepsMax) throw new RangeError(`It must not have more than ${stepsMax} steps.`);
  return words.map((word) => {
    const [, name, letters = ""] = /^([a-z]+)(?::([A-Z]+))?$/.exec(word) ?? [];
    const verb = (letters === "" ? verbsAlone : verbsWithNodes).find((each) => each === name);
    if (verb !== undefined) return { verb, places: [...new Set(letters)].map((letter) => letter.charCodeAt(0) - 65) };
    const steps = [...verbsWithNodes.map((each) => `${each}:A`), ...verbsAlone];
    throw new RangeError(`${JSON.stringify(word.slice(0, 40))} is not a step. The steps are ${steps.join(", ")}.`);
  });
}
