/** The nodes' log files. Each run replaces those of the one before. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The logs of one run. */
export type NodeLogs = readonly (readonly [path: string, content: Buffer])[];

/** The logs in a folder. */
export function readLogs(folder: string): NodeLogs {
  return logsIn(folder).map((path) => [path, readFileSync(path)]);
}

/** Leaves only these logs in a folder. */
export function restoreLogs(folder: string, logs: NodeLogs): void {
  for (const path of logsIn(folder)) rmSync(path);
  for (const [path, content] of logs) writeFileSync(path, content);
}

function logsIn(folder: string): readonly string[] {
  return readdirSync(folder).flatMap((file) => (/\.log(?:\.before)?$/.test(file) ? [join(folder, file)] : []));
}
