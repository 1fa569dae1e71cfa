/** Changes a lab's code in the browser's storage. */

import { isEarlierStart } from "../../../course/work/starting-code.ts";
import { type Reason, versionsAfter } from "../../../course/work/versions.ts";
import { keep, readKept } from "../../tab/progress.ts";
import type { TabLab } from "../tab-lab.ts";

const author = `tab ${crypto.getRandomValues(new Uint32Array(2)).join("")}`;

/** The code with which the learner starts a lab, or starts it again. */
export function startOf({ continues, start }: TabLab): string {
  return (continues && readKept(`lab ${continues.lab}`).source) ?? start;
}

/** Whether the learner has not changed the code, which may be from an earlier release. */
export function isStartOf(lab: TabLab, source: string): boolean {
  return source === startOf(lab) || isEarlierStart(lab, source);
}

/** Replaces the stored code, which may be newer than this tab's, and leaves a version of it. */
export function changeCode(id: string, source: string, reason: Reason): void {
  const kept = readKept(id);
  const atMs = Date.now();
  const versions = versionsAfter(kept.versions ?? [], kept, { source, author, reason, atMs });
  keep(id, {
    source,
    author,
    serial: (kept.serial ?? 0) + 1,
    versions,
    ...(reason !== "load" && { workedAtMs: atMs }),
  });
}
