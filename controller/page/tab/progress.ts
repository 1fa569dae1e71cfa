/** What the browser keeps of a learner's steps. `labs/store` adds versions, and shares it with `my-labs`. */

import { type Signal, signal } from "@preact/signals-core";
import type { CourseStep, StepState } from "../../course/syllabus/course.ts";
import { hasPassedWith } from "../../course/work/progress.ts";
import type { Code, Version } from "../../course/work/versions.ts";
import { finished, type StepWork } from "../labs/store/step-work.ts";
import { withStorage } from "./access/browser-storage.ts";

/** One record for each step, so that new code and the version of the old code are stored together or not at all. */
export type Kept = StepWork &
  Code & {
    /** Grows with each change of the code. */
    readonly serial?: number;
    /** Oldest first. A settled one need not be sent to `my-labs`. */
    readonly versions?: readonly (Version & { readonly isSettled?: boolean })[];
    /** What `my-labs` had at the last exchange. Whatever differs from it has yet to be sent. */
    readonly shared?: StepWork;
    /** Whether its code has given way to other code in `my-labs`. Reset when the learner closes the notice. */
    readonly hasConflict?: boolean;
    /** In a lab: the index of the instruction that the learner chose last. */
    readonly instruction?: number;
    /** When the learner last worked on the step in this browser. Looking at it is no work. */
    readonly workedAtMs?: number;
    /** Only in the record `learner`: the name for saved work. */
    readonly name?: string;
    /** Only in a story that is not finished. */
    readonly bookmark?: Bookmark | undefined;
  };

/** How far a story has been read. Its steps count from 0. */
export type Bookmark = {
  /** The step to which Next has last led. */
  readonly place: number;
  readonly read: readonly number[];
  /** Each predicted step with the reader's choice, or `null` if they skipped the question. */
  readonly guesses: readonly (readonly [number, number | null])[];
};

declare global {
  /** Global, because several scripts of one page contain this module. */
  var adriftKept: {
    /** Changes with any record. Reading a record subscribes to it. */
    readonly revision: Signal<number>;
    /** The records that `localStorage` has refused, each with the stored text that it is meant to replace. */
    readonly unstored: Map<string, { readonly text: string; readonly replaces: string }>;
  };
}
globalThis.adriftKept ??= { revision: signal(0), unstored: new Map() };
export const { revision, unstored } = adriftKept;

export function readKept(id: string): Kept {
  void revision.value;
  try {
    return { ...JSON.parse(unstored.get(id)?.text ?? storedText(id)) };
  } catch {
    return {};
  }
}

/** Changes a record, and retries those that were refused. Change code only with `changeCode`, which leaves a version. */
export function keep(id: string, change: Kept): void {
  const before = readKept(id);
  const text = JSON.stringify({ ...before, ...change });
  if (text === JSON.stringify(before)) return;
  unstored.set(id, { text, replaces: unstored.get(id)?.replaces ?? storedText(id) });
  for (const [each, record] of unstored) {
    // Do not overwrite what another tab has stored meanwhile.
    if (storedText(each) === record.replaces && store(each, record.text)) unstored.delete(each);
  }
  revision.value += 1;
}

/** Notes that a step is finished, such as `story election`. */
export function finishStep(id: string): void {
  if (stateOfStep(id) !== "passed") keep(id, { ...finished, workedAtMs: Date.now(), bookmark: undefined });
}

/** Notes that the learner has got further in a step, unless they only repeat it. */
export function noteWork(id: string): void {
  if (stateOfStep(id) !== "passed") keep(id, { workedAtMs: Date.now() });
}

export function stateOfStep(id: string): StepState {
  const { source, prediction, progress } = readKept(id);
  return hasPassedWith(source, progress) ? "passed" : (prediction ?? source) === undefined ? "new" : "begun";
}

/** Only its checks pass a lab. A tick for a lab in a terminal has a record of its own, which no grading reads. */
export function stateOf({ id }: Pick<CourseStep, "id">): StepState {
  return stateOfStep(`ticked ${id}`) === "passed" ? "passed" : stateOfStep(id);
}

/** The ids of all records. */
export function keptIds(): readonly string[] {
  const stored = withStorage(Object.keys, []).flatMap((key) => /^adrift (.+)/.exec(key)?.[1] ?? []);
  return [...new Set([...stored, ...unstored.keys()])];
}

/** Whether the browser allows storage, and has room for a small lab. */
export function canStore(): boolean {
  const hasRoom = store("", " ".repeat(2_000));
  withStorage((storage) => storage.removeItem("adrift "), undefined);
  return hasRoom;
}

function storedText(id: string): string {
  return withStorage((storage) => storage.getItem(`adrift ${id}`), null) ?? "{}";
}

function store(id: string, text: string): boolean {
  return withStorage((storage) => {
    storage.setItem(`adrift ${id}`, text);
    return true;
  }, false);
}
