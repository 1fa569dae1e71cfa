/** A task in the cluster view: its present goal, and only the controls for that. */

import { useEffect, useMemo, useRef } from "preact/hooks";
import type { CourseStep } from "../../../../course/syllabus/course.ts";
import { formatAddress } from "../../address.ts";
import { BenchView } from "../../bench/bench-view.tsx";
import { shownAddress } from "../../frame/copy-link.tsx";
import { useFrames } from "../../frames.ts";
import { finishStep, noteWork } from "../../progress.ts";
import { serviceAt } from "../../services/shown-service.ts";
import type { ScreenProps } from "../../start/screen.tsx";
import { StepFrame } from "../../step/frame.tsx";
import { ExerciseRun } from "./exercise-run.ts";
import { Overlaps } from "./overlaps.tsx";
import type { ExercisePlan } from "./plans.ts";

export function GoalExercise({
  step,
  plan,
  ...page
}: ScreenProps & { readonly step: CourseStep; readonly plan: ExercisePlan }) {
  const run = useMemo(() => new ExerciseRun(plan, page.player.engine, page.embedded), [plan]);
  const { player } = run;
  const { place, text, choices } = run.shown.value;
  const isDone = place === plan.goals.length;
  const [branch, isPlaying] = [player.branch.value, player.isPlaying.value];
  const words = useRef<HTMLElement>(null);
  // Subscribe to `revision`: the film is mutated in place as it grows.
  void player.revision.value;
  useFrames(run);
  useEffect(() => () => player.leave(), [player]);
  useEffect(() => {
    if (isDone) finishStep(step.id);
    else if (place > 0) noteWork(step.id);
    // A button that had the focus is gone after its use.
    if (document.activeElement === document.body) words.current?.focus();
  }, [place]);
  const controls = (
    <>
      <button type="button" class="quiet" onClick={() => run.start()}>
        start again
      </button>
      {isDone && !plan.hasBars && (
        <a href={formatAddress(shownAddress(player, page.embedded))}>go on in the playground</a>
      )}
    </>
  );
  return (
    <StepFrame
      step={step}
      controls={controls}
      besideTitle={isDone ? <b>✓ Done</b> : `task ${place + 1} of ${plan.goals.length}`}
    >
      <main class="page told tried">
        <section class="step-words" aria-label="The task" aria-live="polite" tabIndex={-1} ref={words}>
          <p class="step-text">{page.player.failure.value ?? text}</p>
          <p class="guesses">
            {!isPlaying &&
              choices.map((choice) => (
                <button key={choice.label} type="button" class="choice" onClick={() => run.choose(choice)}>
                  {choice.label}
                </button>
              ))}
            {run.note.value} {isPlaying && "Time runs …"}
          </p>
        </section>
        {branch !== null &&
          (plan.hasBars ? (
            <Overlaps {...{ player, branch }} startUs={plan.atUs} />
          ) : (
            <BenchView
              supply={serviceAt}
              {...{ player, branch }}
              parts={plan.parts ?? ["roles"]}
              allows={isDone || choices.length > 0 ? "nothing" : "cables"}
            />
          ))}
      </main>
    </StepFrame>
  );
}
