/** The chapters of the course, with the learner's progress. */

import {
  type CourseStep,
  effortOf,
  fileOf,
  mainSteps,
  optionalSteps,
  timeOf,
  titleOf,
} from "../../../course/syllabus/course.ts";
import { course, isOffered } from "../page-course.ts";
import { stateOf } from "../progress.ts";
import { addressToGoOn } from "../step/place.ts";

export function Chapters({ next }: { readonly next: CourseStep | undefined }) {
  return (
    <ol class="chapters">
      {course.map(({ title, question, steps }, at) => {
        const main = mainSteps(steps);
        const path = main.filter(isOffered);
        const done = path.filter((step) => stateOf(step) === "passed").length;
        return (
          <li key={title}>
            <details open={steps.some((step) => step === next)}>
              <summary>
                <h3>
                  {at + 1}. {title}
                </h3>
                <span>{question}</span>
                <small>
                  {timeOf(main)}
                  {done > 0 && `, ${done} of ${path.length} done`}
                </small>
              </summary>
              <ul>
                {main.map((step) => (
                  <Step step={step} isNext={step === next} />
                ))}
              </ul>
              <h4>If you want more</h4>
              <ul>
                {optionalSteps(steps).map((step) => (
                  <Step step={step} isNext={false} />
                ))}
              </ul>
            </details>
          </li>
        );
      })}
    </ol>
  );
}

function Step({ step, isNext }: { readonly step: CourseStep; readonly isNext: boolean }) {
  const { kind, guide, lab } = step;
  const place = guide === undefined ? lab && `adrift lab ${lab.number}` : fileOf(guide);
  return (
    <li aria-current={isNext && "step"}>
      <small>{kind}</small>
      <span>
        {isOffered(step) ? (
          <a href={addressToGoOn(step)}>{titleOf(step)}</a>
        ) : (
          [titleOf(step), " ", <code>{place}</code>]
        )}{" "}
        <b>{stateOf(step) === "passed" ? "✓ done" : isNext && "← next"}</b>
      </span>
      <small>{effortOf(step)}</small>
    </li>
  );
}
