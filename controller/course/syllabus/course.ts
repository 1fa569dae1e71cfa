/** A learner's way through the course. The main steps lead on to each other, and count as progress. */

/** Something to do in a chapter. */
export type CourseStep = {
  /** Such as `story election`. Progress is stored under it, so it never changes. */
  readonly id: string;
  readonly kind: "watch" | "try" | "write" | "read";
  readonly title: string;
  readonly minutes: number;
  /** Relative to the page's first screen. */
  readonly address: string;
  /** Relative to `docs/guide`. */
  readonly guide?: string;
  /** What to do in a terminal. */
  readonly task?: string;
  readonly commands?: readonly string[];
  readonly paper?: Reading;
  /** Further reading, which `minutes` does not count. */
  readonly companions?: readonly Reading[];
  /** Offered at the end of its chapter. It is never proposed as the next step, and no total counts it. */
  readonly isOptional?: true;
  /** All later chapters rest on the basic steps. So passing one does not skip those before it. */
  readonly isBasic?: true;
  /** The lab whose code this step continues. Until that is passed, this step is not proposed. */
  readonly needs?: number;
  /** Marks a lab that may be left for later. */
  readonly canWait?: true;
  /** If it was left, it is proposed again before this lab, and not only after the last step. */
  readonly returnsBefore?: number;
  readonly story?: string;
  readonly lab?: { readonly number: number; readonly name: string };
};

/** A part of an outside source, and the question to read it with. */
export type Reading = Readonly<Record<"citation" | "link" | "sections" | "question", string>>;

/** A chapter. They are numbered from 1. */
export type Chapter = { readonly title: string; readonly question: string; readonly steps: readonly CourseStep[] };

/** How far a learner is with a step. */
export type StepState = "new" | "begun" | "passed";

/** A learner's progress. */
export type StateOf = (step: CourseStep) => StepState;

/** All steps, in their order. */
export function pathOf(chapters: readonly Chapter[]): readonly CourseStep[] {
  return chapters.flatMap(({ steps }) => steps);
}

/** The steps that are not optional. */
export function mainSteps(steps: readonly CourseStep[]): readonly CourseStep[] {
  return steps.filter(({ isOptional }) => !isOptional);
}

/** The steps that are only offered. */
export function optionalSteps(steps: readonly CourseStep[]): readonly CourseStep[] {
  return steps.filter(({ isOptional }) => isOptional);
}

/** Where Back and Next lead. Next never enters an optional step, and Back does so only from another one. */
export function stepBeside(path: readonly CourseStep[], step: CourseStep, direction: -1 | 1): CourseStep | undefined {
  const at = path.indexOf(step);
  if (direction === 1) return mainSteps(path.slice(at + 1)).at(0);
  return step.isOptional ? path[at - 1] : mainSteps(path.slice(0, at)).at(-1);
}

/** The labs in the order of the course, which is not that of their numbers. */
export function labsOf(chapters: readonly Chapter[]): readonly CourseStep[] {
  return pathOf(chapters).filter(({ lab }) => lab);
}

/**
 * The first open main step from an index on, by default from the furthest one that the learner has reached. After the
 * last step, one that was left out.
 */
export function nextStep(
  path: readonly CourseStep[],
  stateOf: StateOf,
  from = path.findLastIndex((step) => marksPlace(step, stateOf(step))),
): CourseStep | undefined {
  const open = mainSteps([...path.slice(Math.max(0, from)), ...path]).filter((step) => stateOf(step) !== "passed");
  const ready = open.filter(({ needs }) => !open.some(({ lab }) => lab && lab.number === needs));
  const [first] = ready;
  if (first?.lab === undefined || stateOf(first) !== "new") return first;
  return ready.find(({ returnsBefore }) => returnsBefore === first.lab?.number) ?? first;
}

/**
 * The step on which the learner worked last or, if that is passed, the first open one after it.
 *
 * @param worked The steps on which they have worked, the latest last.
 */
export function stepAfterWork(
  path: readonly CourseStep[],
  stateOf: StateOf,
  worked: readonly CourseStep[],
): CourseStep | undefined {
  const last = mainSteps(worked).findLast((step) => stateOf(step) !== "passed" || step.needs === undefined);
  return last && nextStep(path, stateOf, last.isBasic && stateOf(last) === "passed" ? 0 : path.indexOf(last));
}

/** Whether a step in this state shows that the learner has left the earlier ones behind. */
function marksPlace({ needs, isOptional, isBasic }: CourseStep, state: StepState): boolean {
  if (isOptional) return false;
  // A learner may finish a lab's sequel early, without meaning to skip the steps between the two.
  return state === "begun" || (state === "passed" && needs === undefined && !isBasic);
}

/** Where a learner goes on who leaves this step for later, if it can wait. */
export function stepInstead(path: readonly CourseStep[], left: CourseStep, stateOf: StateOf): CourseStep | undefined {
  if (!left.canWait) return undefined;
  const independent = path.filter(({ needs }) => needs !== left.lab?.number);
  return nextStep(independent, (step) => (step === left ? "passed" : stateOf(step)));
}

/** Such as `Lab 5: Votes`. */
export function titleOf({ title, lab }: CourseStep): string {
  return lab === undefined ? title : `Lab ${lab.number}: ${title}`;
}

/** The time for these steps: `25 min`, or from an hour and a half on `2.5 h`. */
export function timeOf(steps: readonly Pick<CourseStep, "minutes">[]): string {
  const minutes = steps.reduce((sum, step) => sum + step.minutes, 0);
  return minutes < 90 ? `${minutes} min` : `${Math.round(minutes / 30) / 2} h`;
}

/** What a step takes, such as `25 min` or `8 h, can wait`. */
export function effortOf(step: CourseStep): string {
  return [
    timeOf([step]),
    step.needs && `after lab ${step.needs}`,
    step.canWait && "can wait",
    step.isOptional && "optional",
  ]
    .filter(Boolean)
    .join(", ");
}

/** The file of a step's guide, from the root of a checkout. */
export function fileOf(guide: string): string {
  return `docs/guide/${guide}`.replace("guide/../", "").replace(/#.*/, "");
}
