/** Shows the end of a long case that calls the learner's functions directly, and records nothing itself. */

import { count } from "../../base/words.ts";
import { plainStory } from "../check.ts";
import type { Step } from "../diagnosis/journal.ts";
import type { Learner } from "../script/learner.ts";
import { lined, type Recording } from "../trace/recording.ts";
import type { Stop } from "./caller.ts";
import type { Finding } from "./cases.ts";
import { recordingOf } from "./tracing.ts";

/** A stop, after the last calls that returned. */
export function findingOfStop(learner: Learner, stop: Stop): Finding {
  const { latest, step } = learner.journal;
  const returned = latest.slice(0, -1);
  const story = [...plainStory([beginningOf(latest), ...returned.map(textOf)])];
  const recording = recordCalls(learner, returned);
  const problem = stop.end({ story, recording });
  addPrints(learner, recording, step);
  return { problem, story, recording };
}

/** Adds a replay of the last calls to a finding that has none of its own. */
export function withReplay(learner: Learner, finding: Finding): Finding {
  if ("recording" in finding) return finding;
  return { ...finding, recording: recordCalls(learner, learner.journal.latest) };
}

function recordCalls(learner: Learner, steps: readonly Step[]): Recording | undefined {
  const { latest } = learner.journal;
  const recording = recordingOf(learner, [...new Set(latest.map(({ node }) => node))].sort());
  recording?.tell(beginningOf(latest));
  for (const step of steps) {
    recording?.set(step.node, lined(step.describe()));
    recording?.tell(textOf(step));
    addPrints(learner, recording, step);
  }
  return recording;
}

function addPrints({ journal }: Learner, recording: Recording | undefined, { number }: Step): void {
  for (const print of journal.printed.prints) if (print.stepNumber === number) recording?.print(print);
}

function beginningOf([first]: readonly Step[]): string {
  const leftOut = (first?.number ?? 1) - 1;
  return leftOut === 0 ? "The run begins." : `The run begins with ${count(leftOut, "other call")} of your code.`;
}

function textOf({ node, describe }: Step): string {
  return `${node} ${describe()}.`;
}
