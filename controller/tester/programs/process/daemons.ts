/** Finds the processes of a program that have left its process group, so that a crash or a pause reaches them. Only on Linux. */

import { readFileSync } from "node:fs";
import { namesIn, orElse } from "../../../base/file-system.ts";
import { familyOf } from "./meter.ts";

/** Each start of a program gets a value of its own, which all its processes inherit. */
export const markVariable = "ADRIFT_START";

/** A process with its descendants, and all with this mark, since a daemon gets another parent. */
export function processesOf(pid: number | undefined, mark: string): readonly number[] {
  return [...new Set([...(pid === undefined ? [] : familyOf(pid)), ...processesWith(`${markVariable}=${mark}`)])];
}

/** The processes that were started with this `NAME=value` in their environment. */
export function processesWith(variable: string): readonly number[] {
  const hasVariable = (name: string): boolean =>
    /^\d+$/.test(name) && orElse(() => readFileSync(`/proc/${name}/environ`).includes(`${variable}\0`), false);
  return namesIn("/proc").filter(hasVariable).map(Number);
}
