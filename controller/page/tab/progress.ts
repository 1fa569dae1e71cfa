/** What the browser keeps of a learner's stories and labs. */

import type { CourseStep, StepState } from "../../labs/course/course.ts";
import type { Progress } from "../../labs/session.ts";

/** What is kept of a lab. A story has only `progress`. */
export type Kept = {
  readonly source?: string;
  readonly prediction?: string | undefined;
  readonly progress?: Progress;
};

/** A lab by its folder's name, or a story by its id. */
export type Subject = `${"lab" | "story"} ${string}`;

/** The fallback if `localStorage` is unavailable: the work then lasts only until the page is closed. */
const unkept = new Map<Subject, string>();

export function readKept(subject: Subject): Kept {
  try {
    return { ...JSON.parse(unkept.get(subject) ?? localStorage.getItem(`adrift ${subject}`) ?? "{}") };
  } catch {
    return {};
  }
}

export function keep(subject: Subject, change: Kept): void {
  const text = JSON.stringify({ ...readKept(subject), ...change });
  try {
    localStorage.setItem(`adrift ${subject}`, text);
    unkept.delete(subject);
  } catch {
    unkept.set(subject, text);
  }
}

/** Notes that a story was read to its end. */
export function finishStory(id: string): void {
  keep(`story ${id}`, { progress: { isPassed: true, earlier: null } });
}

export function stateOf({ lab, story }: Pick<CourseStep, "lab" | "story">): StepState {
  const { prediction, progress } = readKept(lab === undefined ? `story ${story}` : `lab ${lab.name}`);
  return progress?.isPassed === true ? "passed" : prediction === undefined ? "new" : "begun";
}
