/** The nodes' logs: as files, which each run replaces, and as lines with their times. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shortened } from "../../base/words.ts";
import type { LogLine } from "./result.ts";

/** The logs of one run. */
export type NodeLogs = readonly (readonly [name: string, content: Buffer])[];

/** The logs in a folder. */
export function readLogs(folder: string): NodeLogs {
  return logsIn(folder).map((name) => [name, readFileSync(join(folder, name))]);
}

/** Leaves only these logs in a folder. */
export function restoreLogs(folder: string, logs: NodeLogs): void {
  for (const name of logsIn(folder)) rmSync(join(folder, name));
  for (const [name, content] of logs) writeFileSync(join(folder, name), content);
}

const timed = { linesMax: 20_000, lengthMax: 1_000 } as const;

/** The latest lines of a run's logs. */
export class TimedLog {
  readonly #lines: LogLine[] = [];

  add(node: string, atUs: number, line: string): void {
    const length = this.#lines.push({ node, atUs, line: shortened(line, timed.lengthMax) });
    if (length === 2 * timed.linesMax) this.#lines.splice(0, timed.linesMax);
  }

  get lines(): readonly LogLine[] {
    return this.#lines.slice(-timed.linesMax);
  }
}

/** The names of the logs in a folder. */
export function logsIn(folder: string): readonly string[] {
  return readdirSync(folder).filter((name) => /\.log(?:\.before)?$/.test(name));
}
