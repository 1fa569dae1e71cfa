/** The course, as the page contains it. */

import { type Chapter, type CourseStep, pathOf } from "../../course/syllabus/course.ts";

export const course: readonly Chapter[] = JSON.parse(document.getElementById("course")?.textContent ?? "[]");

/** A page in a single file contains neither the editor nor the labs. */
export const isServed = document.getElementById("worker") === null;

/** Whether this page can open a step. */
export function isOffered({ address }: CourseStep): boolean {
  return isServed || address.startsWith("#");
}

/** The steps that it can open. */
export const coursePath = pathOf(course).filter(isOffered);

/** The file of the first screen, if this is the page of the labs. */
const home = document.querySelector("link[rel=home]")?.getAttribute("href") ?? "";

/** The link from this page to an address of the course. */
export function hrefOf(address: string): string {
  return address.startsWith("#") ? home + address : address;
}

/** The site around the page if there is one, or else the page's own copy of the manual. */
export function manualHref({ id }: Pick<CourseStep, "id">): string {
  return document.querySelector("link[rel=help]")?.getAttribute("href") ?? `labs.html?from=${encodeURI(id)}#manual`;
}
