/** The frame of every step of the course: the learner's place above it, and the ways back and on below it. */

import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import {
  type CourseStep,
  mainSteps,
  optionalSteps,
  stepBeside,
  stepInstead,
  timeOf,
  titleOf,
} from "../../../course/syllabus/course.ts";
import { links, storyLink } from "../../links.ts";
import { course, coursePath, hrefOf, manualHref } from "../page-course.ts";
import { stateOf } from "../progress.ts";
import { addressToGoOn } from "./place.ts";

type FrameProps = {
  readonly step: CourseStep;
  /** The step's `<main>`. It gets all remaining height. */
  readonly children: ComponentChildren;
  readonly heading?: string;
  readonly besideTitle?: ComponentChildren;
  /** They stand between Back and Next. */
  readonly controls?: ComponentChildren;
  /** These replace the links to the neighbouring steps, for a step that has several parts. */
  readonly back?: ComponentChildren;
  readonly next?: ComponentChildren;
};

export function StepFrame({ step, children, heading = titleOf(step), besideTitle, controls, back, next }: FrameProps) {
  const following = wayFrom(step, 1);
  const instead = stateOf(step) === "passed" ? undefined : stepInstead(coursePath, step, stateOf);
  const adjacent = coursePath[coursePath.indexOf(step) + 1];
  const isAtEnd = !next || stateOf(step) === "passed";
  // In a story, the button at this place does what the text asks for. In an exercise, it leaves.
  const isOpenExercise = step.kind === "try" && stateOf(step) !== "passed";
  useEffect(() => {
    const before = document.title;
    document.title = `${heading}: Adrift`;
    return () => {
      document.title = before;
    };
  }, [heading]);
  return (
    <div class="step-frame" data-id={step.id}>
      <header>
        <a class="home" href={hrefOf(links.start)} title="To the course">
          Adrift
        </a>
        <ChapterMenu key={step.id} step={step} />
        <div class="step-title">
          <h1>{heading}</h1>
          {besideTitle}
        </div>
        <a href={manualHref(step)} title="The manual and its search">
          Manual
        </a>
      </header>
      {children}
      <nav aria-label="Go on">
        {back || <a href={wayFrom(step, -1).href}>Back</a>}
        <p>
          {controls}
          {instead && (
            <a href={hrefOf(addressToGoOn(instead))}>
              Leave this lab for later ({timeOf([step])}), and go to "{titleOf(instead)}"
            </a>
          )}
        </p>
        {isAtEnd && adjacent?.isOptional && (
          <p class="optional-step">
            <a href={hrefOf(adjacent.address)}>
              Optional · {titleOf(adjacent)} ({timeOf([adjacent])})
            </a>
          </p>
        )}
        {next || (
          <a class={stateOf(step) === "passed" ? "next due" : "next"} href={following.href}>
            {isOpenExercise ? "Skip to" : "Next"}: {following.title}
          </a>
        )}
      </nav>
    </div>
  );
}

/** The learner's place in the chapter. It unfolds to all steps of the chapter. */
function ChapterMenu({ step }: { readonly step: CourseStep }) {
  const at = course.findIndex(({ steps }) => steps.includes(step));
  const { title, steps = [] } = course[at] ?? {};
  const main = mainSteps(steps);
  const place = step.isOptional ? "optional" : `${main.indexOf(step) + 1}\u00a0of\u00a0${main.length}`;
  const itemOf = (each: CourseStep) => (
    <li key={each.id}>
      <a href={hrefOf(addressToGoOn(each))} aria-current={each === step && "step"}>
        {titleOf(each)} {stateOf(each) === "passed" && "✓"}
      </a>
    </li>
  );
  return (
    <Menu label={`Chapter ${at + 1}: ${title}, ${place}`}>
      <ol>{main.map(itemOf)}</ol>
      Optional
      <ul>{optionalSteps(steps).map(itemOf)}</ul>
      <a href={hrefOf(links.start)}>The whole course</a>
    </Menu>
  );
}

/** The step before or after this one. Both ends lead to the list of chapters, and Back to the end of a finished story. */
export function wayFrom(step: CourseStep, direction: -1 | 1): { readonly href: string; readonly title: string } {
  const other = stepBeside(coursePath, step, direction);
  if (!other) return { href: hrefOf(links.start), title: "The whole course" };
  const finishedStory = direction === -1 && stateOf(other) === "passed" ? other.story : undefined;
  return {
    href: hrefOf(finishedStory ? storyLink(finishedStory, "end") : addressToGoOn(other)),
    title: titleOf(other),
  };
}

/** Links that unfold over the step. */
export function Menu({ label, children }: { readonly label: string; readonly children: ComponentChildren }) {
  return (
    <details
      name="menu"
      onKeyDown={({ key, currentTarget }) => key === "Escape" && currentTarget.removeAttribute("open")}
    >
      <summary>{label}</summary>
      <div>{children}</div>
    </details>
  );
}
