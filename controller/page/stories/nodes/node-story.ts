/** A story that runs an algorithm of `device/algorithms`: it makes moves in a script, and ends each step with its words. */

import { assertClaims, predictionOf, type StepWords } from "../step-words.ts";
import type { Clip, Frame } from "./frames.ts";
import { emphasizeSince, type Past } from "./past.ts";
import type { Script } from "./script.ts";

export type NodeStory = () => Iterable<NodeStep>;

export type NodeStep = StepWords & { readonly clip: Clip };

type WrittenStep = {
  /** A few words for the list of steps. They must not give a prediction's answer away. */
  readonly title: string;
  readonly text: string;
  /** What the text states and does not read from the run. All must be true. */
  readonly claims?: Readonly<Record<string, boolean>>;
  readonly focus?: readonly string[];
  /** Asked before the step plays. Each choice comes with whether it has happened. */
  readonly predict?: { readonly question: string; readonly choices: readonly (readonly [string, boolean])[] };
  readonly act?: NonNullable<StepWords["act"]>;
};

/** The step that plays the script's moves since its last one. Throws if the run does not bear it out. */
export function step(script: Script, { title, text, claims = {}, focus = [], predict, act }: WrittenStep): NodeStep {
  assertClaims(claims, `in “${title}”`);
  const prediction = predict === undefined ? null : predictionOf(predict.question, predict.choices);
  return { title, text, focus, predict: prediction, act: act ?? null, clip: script.takeClip() };
}

/** The diagram of a frame of a step, if it has one. `end` is the last moment that the story shows of the same run. */
export function diagramOf(
  steps: readonly NodeStep[],
  { clip }: NodeStep,
  { past }: Frame,
): { readonly data: Past; readonly now: number; readonly end: number } | null {
  if (past === undefined) return null;
  const last = steps.map((each) => each.clip.at(-1)?.past).findLast((each) => each?.rows === past.rows) ?? past;
  return { data: emphasizeSince(clip[0].past ?? past, past), now: past.now, end: last.now };
}
