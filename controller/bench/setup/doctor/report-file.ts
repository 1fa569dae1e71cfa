/** Writes the file of `adrift doctor --report`. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { skimTextFile } from "../../../../device/board/text-file.ts";
import { messageOf } from "../../../../device/errors.ts";
import { type Shell, UserError } from "../../../base/shell.ts";
import { leaveToOwner, replaceFile } from "../../../base/whole-file.ts";
import { readUpFile } from "../../local/up-file.ts";
import { type Problem, problemReport, reportTitle } from "./problem-report.ts";

/** Call it before the checks, which take time. @throws {UserError} if the report would replace anything but an older report */
export function checkReportFile({ folder }: Shell, name: string): void {
  const path = resolve(folder, name);
  if (!existsSync(dirname(path))) throw new UserError(`The folder of ${name} is missing. Give --report another name.`);
  if (!existsSync(path)) return;
  const text = statSync(path).isFile() ? skimTextFile(path) : null;
  if (text === "" || text?.startsWith(reportTitle)) return;
  throw new UserError(`${name} exists, and is not a report. Give --report another name, such as report.md.`);
}

/** @throws {UserError} if the file cannot be written */
export function writeReportFile({ folder }: Shell, name: string, problem: Omit<Problem, "localLogs">): void {
  const path = resolve(folder, name);
  const text = problemReport({ ...problem, localLogs: logsOfUp(folder) });
  try {
    replaceFile(path, text);
    leaveToOwner(dirname(path), [path]);
  } catch (error) {
    throw new UserError(`${name} cannot be written (${messageOf(error)}). Give --report another name.`);
  }
}

function logsOfUp(folder: string): ReadonlyMap<string, string> {
  const logs = readUpFile(folder)?.logs;
  if (logs === undefined || !existsSync(logs)) return new Map();
  const names = readdirSync(logs).filter((name) => name.endsWith(".log"));
  return new Map(names.map((name) => [name, skimTextFile(join(logs, name))]));
}
