/** `adrift lab`: predict, change the code, find out. */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { adrift } from "../../invocation.ts";
import { Judge } from "../../labs/judge.ts";
import type { Lab } from "../../labs/lab.ts";
import { findLab, readLabs } from "../../labs/lab-folders.ts";
import { gradeText, mistakeText, type Page, questionText } from "../../labs/lab-text.ts";
import { runLoop } from "../../labs/loop.ts";
import { LabSession, type Result } from "../../labs/session.ts";
import { labsFolderName, Workspace } from "../../labs/workspace.ts";
import { painter } from "../../report/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../shell.ts";
import { openBrowser } from "../browser.ts";
import { gradeClass } from "./class.ts";
import { openKeyboard } from "./keyboard.ts";
import { createRunWatch } from "./second-run.ts";

/** The options of `adrift lab`. */
export type LabOptions = {
  readonly once?: true;
  readonly json?: true;
  readonly grade?: readonly string[];
  readonly seed: number;
};

/** Lists the labs, runs one, or grades the folders of a class. */
export async function lab(shell: Shell, given: string | undefined, options: LabOptions): Promise<ExitStatus> {
  if (options.grade !== undefined) return await gradeClass(shell, options.grade, options);
  if (given === undefined) return list(shell, options);
  const found = findLab(given);
  const workspace = new Workspace(found, join(shell.folder, labsFolderName, found.name));
  workspace.prepare();
  const isOnce = options.once === true || options.json === true || !shell.out.isTerminal || !process.stdin.isTTY;
  const noteRuns = createRunWatch(workspace, shell.folder);
  noteRuns();
  const judge = new Judge(!isOnce);
  try {
    const session = new LabSession(found, workspace, judge);
    const page = pageOf(shell, workspace);
    if (isOnce) return await gradeOnce(shell, found, session, page, options);
    const keyboard = openKeyboard(process.stdin);
    const setting = { lab: found, workspace, session, page, keyboard, folder: shell.folder, noteRuns, showFile };
    try {
      const isPassed = await runLoop({ ...setting, screen: shell.out, interruption: shell.noteInterruption() });
      return isPassed ? exitStatus.done : exitStatus.failed;
    } finally {
      keyboard.close();
    }
  } finally {
    judge.close();
  }
}

function showFile(path: string): void {
  openBrowser(pathToFileURL(path).href);
}

async function gradeOnce(
  { out }: Shell,
  found: Lab,
  session: LabSession,
  page: Page,
  { json }: LabOptions,
): Promise<ExitStatus> {
  const result = await session.grade();
  if (json === true) out.write(`${JSON.stringify(documentOf(found, result), null, 2)}\n`);
  else {
    const text = "problem" in result ? mistakeText(result, page) : gradeText(found, result, page);
    out.write(`${questionText(found, page)}\n${text}`);
  }
  return isPassed(result) ? exitStatus.done : exitStatus.failed;
}

/** What `--json` prints. */
function documentOf({ number, title }: Lab, result: Result) {
  const { results, failure } = "problem" in result ? { results: [], failure: null } : result;
  const mistake = "problem" in result ? result : null;
  return { lab: number, title, isPassed: isPassed(result), checks: results, failure, mistake };
}

function isPassed(result: Result): boolean {
  return "results" in result && result.failure === null;
}

function pageOf({ out }: Shell, workspace: Workspace): Page {
  return {
    columns: out.columns,
    paint: painter(out.isColoured),
    lineAt: (place) => workspace.lineAt(place),
  };
}

/** Lists all labs with their state. */
function list({ out, folder }: Shell, { once, json }: LabOptions): ExitStatus {
  if (once === true) throw new UserError(`Which lab? Write its number, such as: ${adrift} lab 14 --once`);
  const paint = painter(out.isColoured);
  const rows = readLabs().map((each) => {
    const workspace = new Workspace(each, join(folder, labsFolderName, each.name));
    const state = !workspace.exists ? "new" : workspace.progress.isPassed ? "passed" : "begun";
    return { lab: each.number, title: each.title, minutes: each.minutes, state };
  });
  if (json === true) {
    out.write(`${JSON.stringify({ labs: rows }, null, 2)}\n`);
    return exitStatus.done;
  }
  const width = Math.max(...rows.map(({ title }) => title.length));
  for (const { lab: number, title, minutes, state } of rows) {
    const mark = { new: " ", begun: paint("yellow", "…"), passed: paint("green", "✓") }[state];
    out.write(`${mark} ${String(number).padStart(2)}  ${title.padEnd(width)}  ${String(minutes).padStart(2)} min\n`);
  }
  const next = rows.find(({ state }) => state === "begun") ?? rows.find(({ state }) => state === "new");
  if (next !== undefined) out.write(`\n${adrift} lab ${next.lab}   ${next.state === "new" ? "begin" : "go on"}\n`);
  return exitStatus.done;
}
