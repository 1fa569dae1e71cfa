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
  /** Whether the step `unsaved` would have crashed a node, had the schedule begun with it. */
  readonly hasUnsavedChange?: boolean;
};

/**
 * The steps of the stages beyond Figure 2.
 *
 * - `lose`: drops the responses to the next step's `write`, `read`, `cas` or `swaps`, until `retry`.
 * - `resend:A`, `retry`: resends those requests to `A`, or to the leader until they are answered.
 * - `stale:A`: sends `A` duplicates of requests that were answered after a `retry`.
 * - `tail:A`: sends `A` 60 writes without waiting for responses.
 * - `fill`, `grow`: completes 60 or 1,200 requests. A run with `grow` is not shrunk.
 * - `snap`: sends up to 51 requests, until the leader takes a snapshot.
 * - `rejoin:A`: like `agree`, and `A` must catch up within 20 round trips.
 * - `small`: like `agree`, and logs and saved states must be small within ten election timeouts.
 * - `rush`: sends overlapping writes without a pause, until each node has taken a snapshot. That is due as in `small`.
 */
const laterVerbs = {
  withNodes: ["resend", "stale", "tail", "rejoin"],
  alone: ["lose", "retry", "fill", "grow", "snap", "small", "rush"],
} as const;
/**
 * The steps that name nodes.
 *
 * - `elect:B`: waits for a leader, and calls it `B`.
 * - `write:A`, `read:A`, `cas:A`: sends `A` one such request.
 * - `cut:AB`: partitions `A` and `B` from the rest.
 * - `mute:A`, `deaf:A`: drops all messages from `A`, or to `A`.
 * - `crash:AB`, `start:AB`: crashes or restarts `A` and `B`.
 * - `writes:A`: sends `A` twelve writes.
 * - `swaps:A`: sends `A` compare-and-swaps that reveal skipped or repeated entries.
 * - `rewrite:A`: sends `A` a write of the value that the last `cas` has stored, which may seem to change nothing.
 * - `late:A`, `slow:A`: holds back the messages to `A`, or from `A`.
 * - `repeat:A`, `replay:A`: redelivers old messages to `A`. `replay` shuffles them, and includes lost ones.
 * - `audit:AB`: tries to make `A` and `B` each lead, and reads every key there.
 * - `echo:A`: keeps redelivering `A`'s last messages until the majority has a leader.
 */
const verbsWithNodes = [
  "elect",
  "write",
  "writes",
  "read",
  "cas",
  "swaps",
  "rewrite",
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
/**
 * The steps without nodes.
 *
 * - `calm`, `agree`: waits until the majority follows one leader, or commits a new write.
 * - `wait`: waits two election timeouts.
 * - `noise`: drops, delays or duplicates some messages.
 * - `drop`: drops the first message of each kind from each node to each other one.
 * - `busy`: delays goroutines until the schedule ends.
 * - `heal`: ends all network faults.
 * - `load`: sends twelve random requests to the cluster.
 * - `poll`: keeps sending reads until the majority has a leader.
 * - `release`: delivers the messages that were held back.
 * - `rivals`: holds back all messages until one term has two candidates.
 * - `twice`, `reorder`: duplicates all messages, or reorders them.
 * - `unsaved`: crashes the first node that grants a vote or accepts entries without saving them, and skips the remaining steps.
 */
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
  "drop",
  "twice",
  "reorder",
  "busy",
  "unsaved",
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
