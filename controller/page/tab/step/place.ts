/** The learner's place in the course, and in a story. Only work moves it: a glance at another step does not. */

import { type CourseStep, nextStep, stepAfterWork } from "../../../course/syllabus/course.ts";
import { storyLink } from "../../links.ts";
import { type Bookmark, finishStep, keep, noteWork, readKept, stateOf } from "../progress.ts";

/** The step to which "Go on" leads. Loaded work and the records of earlier releases have no times. */
export function stepToGoOn(path: readonly CourseStep[]): CourseStep | undefined {
  const timeOf = ({ id }: CourseStep): number => readKept(id).workedAtMs ?? 0;
  const worked = path.filter((step) => timeOf(step) > 0).sort((one, other) => timeOf(one) - timeOf(other));
  return stepAfterWork(path, stateOf, worked) ?? nextStep(path, stateOf);
}

/** Whether the learner has worked on any of these steps. */
export function hasBegun(path: readonly CourseStep[]): boolean {
  return path.some((step) => stateOf(step) !== "new" || readKept(step.id).workedAtMs !== undefined);
}

/** The address at which the learner has left a step. */
export function addressToGoOn({ id, story, address }: CourseStep): string {
  return story === undefined ? address : storyLink(story, bookmarkOf(id).place + 1);
}

/** That of a finished story is at its start. */
export function bookmarkOf(id: string): Bookmark {
  return readKept(id).bookmark ?? { place: 0, read: [], guesses: [] };
}

/** Keeps a prediction for the reader's return. */
export function noteGuess(id: string, place: number, choice: number | null): void {
  changeBookmark(id, { guesses: [...new Map(bookmarkOf(id).guesses).set(place, choice)] });
}

/** Notes that the reader has got to the end of one of a story's `length` steps. The story is finished when all are read. */
export function noteRead(id: string, place: number, length: number): void {
  changeBookmark(id, { read: [...new Set(bookmarkOf(id).read).add(place)] });
  if (firstUnread(id, length) === undefined) finishStep(id);
  else if (place + 1 < length) {
    changeBookmark(id, { place: place + 1 });
    noteWork(id);
  }
}

/** The first step that keeps a story from being finished. */
export function firstUnread(id: string, length: number): number | undefined {
  if (stateOf({ id }) === "passed") return undefined;
  const { read } = bookmarkOf(id);
  return Array.from({ length }, (_, place) => place).find((place) => !read.includes(place));
}

function changeBookmark(id: string, change: Partial<Bookmark>): void {
  if (stateOf({ id }) !== "passed") keep(id, { bookmark: { ...bookmarkOf(id), ...change } });
}
