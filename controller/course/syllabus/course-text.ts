/** The course in a terminal. */

import { adrift } from "../../base/invocation.ts";
import type { Paint } from "../../base/paint.ts";
import { listed } from "../../base/words.ts";
import { wrapped } from "../../experiment/report/text.ts";
import {
  type Chapter,
  type CourseStep,
  effortOf,
  fileOf,
  labsOf,
  mainSteps,
  nextStep,
  pathOf,
  type StateOf,
  stepInstead,
  timeOf,
  titleOf,
} from "./course.ts";

type Screen = { readonly paint: Paint; readonly columns: number };

/** All chapters with their labs, the other steps of the learner's present chapter, and the next step. */
export function courseText(course: readonly Chapter[], stateOf: StateOf, screen: Screen): string {
  const { paint, columns } = screen;
  const next = nextStep(labsOf(course), stateOf);
  const lineOf = (step: CourseStep): string => {
    const mark = { new: " ", begun: paint("yellow", "…"), passed: paint("green", "✓") }[stateOf(step)];
    const place = step.lab ? "" : step.guide ? `, in ${fileOf(step.guide)}` : ", on the page";
    const lines = wrapped(`${titleOf(step)} (${effortOf(step)}${place})`, columns - 10);
    return ` ${mark} ${paint("dim", step.kind.padEnd(5))} ${lines.join(`\n${" ".repeat(9)}`)}\n`;
  };
  const texts = course.map(({ title, question, steps }, at) => {
    const isPresent = steps.some((step) => step === next);
    const heading = `${paint("bold", `${at + 1}. ${title}`)} (${timeOf(mainSteps(steps))})\n   ${question}\n`;
    return heading + steps.flatMap((step) => (isPresent || step.lab ? [lineOf(step)] : [])).join("");
  });
  const way = wayIn(mainSteps(pathOf(course)), columns, stateOf) ?? wayTo(course, next, columns, stateOf);
  return `${texts.join("")}\n${paint("dim", `The page has all steps of each chapter: ${adrift} open`)}\n${way}`;
}

/** Leads on from a lab that the learner has just passed. After one that is optional or could wait, leads back to their place. */
export function textAfterLab(course: readonly Chapter[], number: number, stateOf: StateOf, columns: number): string {
  const labs = labsOf(course);
  const at = labs.findIndex(({ lab }) => lab?.number === number);
  const stateNow: StateOf = (step) => (step === labs[at] ? "passed" : stateOf(step));
  const isDetour = labs[at]?.canWait || labs[at]?.isOptional;
  return wayTo(course, nextStep(labs, stateNow, isDetour ? undefined : at), columns, stateNow);
}

/** Sends a learner who has begun no lab to the unfinished stories and exercises before the first; otherwise `null`. */
function wayIn(path: readonly CourseStep[], columns: number, stateOf: StateOf): string | null {
  const first = path.find(({ lab }) => lab);
  if (first?.lab === undefined || path.some((step) => step.lab && stateOf(step) !== "new")) return null;
  const open = path
    .slice(0, path.indexOf(first))
    .filter((step) => step.address.startsWith("#") && stateOf(step) !== "passed");
  if (open.length === 0) return null;
  const begin = wrapped(`Begin on the page, with ${listed(open.map(({ title }) => `"${title}"`))}:`, columns);
  return `${begin.join("\n")}\n\n  ${adrift} open\n\nThen comes ${titleOf(first)}.\n\n  ${adrift} lab ${first.lab.number}\n`;
}

/** The command of a lab, the unfinished steps that come just before it, and the way around it if it can wait. */
function wayTo(course: readonly Chapter[], next: CourseStep | undefined, columns: number, stateOf: StateOf): string {
  if (next === undefined) return "That is the end of the course.\n";
  const path = mainSteps(pathOf(course));
  const before = path.slice(0, path.indexOf(next));
  const steps = before
    .slice(before.findLastIndex(({ lab }) => lab) + 1)
    .filter((step) => stateOf(step) !== "passed" && step.needs === undefined)
    .map(({ title }) => `"${title}"`);
  const offer = (lead: string, step: CourseStep, rest = ""): string => {
    const lines = wrapped(`${lead} ${titleOf(step).replace(/(?<!\?)$/, ".")}${rest}`, columns);
    return `${lines.join("\n")}\n\n  ${adrift} lab ${step.lab?.number}\n`;
  };
  const way = offer("Next is", next, steps.length === 0 ? "" : ` Before it, the page has ${listed(steps)}.`);
  const other = stepInstead(labsOf(course), next, stateOf);
  const lead = `It takes about ${timeOf([next])}. You can leave it for later, and go on with`;
  return other === undefined ? way : `${way}\n${offer(lead, other)}`;
}
