/** An exercise in which the learner chooses settings, and then watches their run in the cluster view. */

import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { CourseStep } from "../../../course/syllabus/course.ts";
import { ClusterView } from "../../cluster-view/cluster-view.tsx";
import { frameAt } from "../../stories/nodes/frames.ts";
import { finishStep, stateOf } from "../progress.ts";
import { reducedMotion } from "../reduced-motion.ts";
import { StepFrame } from "../step/frame.tsx";
import type { Playback } from "./playback.ts";

type RunFrameProps = {
  readonly step: CourseStep;
  readonly playback: Playback;
  readonly text: string;
  /** What the learner has yet to do; `null` finishes the step. */
  readonly goal: string | null;
  /** The controls for the settings. */
  readonly children: ComponentChildren;
};

export function RunFrame({ step, playback, text, goal, children }: RunFrameProps) {
  useEffect(() => {
    if (goal === null) finishStep(step.id);
  }, [goal]);
  const { run, playedMs, isOver, start, finish } = playback;
  // Unlike a story's step, the end shows no earlier messages: their sender has died since.
  const end = isOver ? run.clip.at(-1) : undefined;
  const controls = playedMs !== null && !reducedMotion.matches && (
    <button type="button" class="quiet" onClick={isOver ? start : finish}>
      {isOver ? "play again" : "skip to the end"}
    </button>
  );
  return (
    <StepFrame step={step} controls={controls} besideTitle={stateOf(step) === "passed" ? <b>✓ Done</b> : goal}>
      <main class="page told chosen-run">
        <section class="step-words" aria-label="The task">
          <p class="step-text" aria-live="polite">
            {text}
          </p>
          {children}
        </section>
        <div class="step-picture">
          <ClusterView data={end ?? frameAt(run.clip, playedMs ?? 0)} marked={end ? run.focus : []} />
        </div>
      </main>
    </StepFrame>
  );
}
