/** The course, as the page contains it. */

import { type Chapter, type CourseStep, pathOf } from "../../labs/course/course.ts";

export const course: readonly Chapter[] = JSON.parse(document.getElementById("course")?.textContent ?? "[]");

/** A page in a single file contains neither the editor nor the labs. */
export const isServed = document.getElementById("worker") === null;

/** Whether this page can open a step. */
export function isOffered({ address }: CourseStep): boolean {
  return address !== undefined && (isServed || address.startsWith("#"));
}

/** The stories and labs that it can open. */
export const coursePath = pathOf(course).filter(isOffered);
