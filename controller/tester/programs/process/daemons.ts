/** Finds the processes of a program that have left its process group, so that a crash or a pause reaches them. Only on Linux. */

import { readFileSync } from "node:fs";
import { namesIn, orElse } from "../../../base/file-system.ts";
import { familyOf } from "./meter.ts";

/** Each start of a program gets a value of its own, which all its processes inherit. */
export const markVariable = "ADRIFT_START";

/** A process with its descendants, and all with this mark, since a daemon gets another parent. */
export function processesOf(pid: number | undefined, mark: string): readonly number[] {
  const hasMark = (name: string): boolean =>
    /^\d+$/.test(name) &&
    orElse(() => readFileSync(`/proc/${name}/environ`).includes(`${markVariable}=${mark}\0`), false);
  return [...new Set([...(pid === undefined ? [] : familyOf(pid)), ...namesIn("/proc").filter(hasMark).map(Number)])];
}
