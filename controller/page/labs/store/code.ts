/** Reads a lab's code from the browser's storage. */

import { isEarlierStart } from "../../../course/work/starting-code.ts";
import { readKept } from "../../tab/progress.ts";
import type { TabLab } from "../tab-lab.ts";

/** The code with which the learner starts a lab, or starts it again. */
export function startOf({ continues, start }: TabLab): string {
  return (continues && readKept(`lab ${continues.lab}`).source) ?? start;
}

/** The learner's code for a lab. */
export function sourceOf(lab: TabLab): string {
  return readKept(`lab ${lab.name}`).source ?? startOf(lab);
}

/** Whether the learner has not changed the code, which may be from an earlier release. */
export function isStartOf(lab: TabLab, source: string): boolean {
  return source === startOf(lab) || isEarlierStart(lab, source);
}
