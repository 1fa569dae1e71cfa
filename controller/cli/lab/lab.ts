/** `adrift lab`: predict, change the code, find out. */

import { join } from "node:path";
import { untilInterrupted } from "../../base/interruption.ts";
import { adrift } from "../../base/invocation.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell, UserError } from "../../base/shell.ts";
import { commandSession, silentFollower } from "../../course/any-language/command-session.ts";
import { Judge } from "../../course/judge/judge.ts";
import type { Lab } from "../../course/lab.ts";
import { findLab, readLabs } from "../../course/lab-folders.ts";
import { commandIn, type Language } from "../../course/lab-programs.ts";
import { isExperiment } from "../../course/script/experiment-bundle.ts";
import { failureIn, isPassed, LabSession, type Result, type Session } from "../../course/session.ts";
import { readInstructions } from "../../course/steps/read-instructions.ts";
import { courseText, textAfterLab } from "../../course/syllabus/course-text.ts";
import { readCourse } from "../../course/syllabus/read-course.ts";
import { readLabState, readProgress } from "../../course/syllabus/read-progress.ts";
import { gradeText, mistakeText, type Page, paragraphs, questionText } from "../../course/terminal/lab-text.ts";
import { runLoop } from "../../course/terminal/loop.ts";
import { labsFolderName, Workspace } from "../../course/workspace.ts";
import { LabPage, type PageOptions } from "../../runs/lab/lab-page.ts";
import { createRunWatch } from "../../runs/lab/second-run.ts";
import { goFilesIn } from "../../tester/programs/go-build.ts";
import { findGo, MissingGo } from "../../tester/programs/go-tool.ts";
import { type Execute, runOnBench } from "./bench-run.ts";
import { gradeClass } from "./class.ts";
import { openKeyboard } from "./keyboard.ts";
import { listVersions, restoreVersion } from "./versions.ts";

/** The options of `adrift lab`. */
export type LabOptions = PageOptions & {
  readonly open?: true;
  readonly once?: true;
  readonly versions?: true;
  readonly restore?: number;
  readonly json?: true;
  readonly grade?: readonly string[];
  readonly csv?: string;
  readonly yes?: true;
  readonly bench?: string;
  readonly language?: Language;
  readonly seed?: number;
};

/** The arguments of `adrift lab`. */
export type LabArguments = { readonly lab: string | undefined; readonly command: readonly string[] };

/** Lists the labs, runs one, or grades the folders of a class. */
export async function lab(
  shell: Shell,
  { lab: given, command }: LabArguments,
  options: LabOptions,
  execute: Execute,
): Promise<ExitStatus> {
  const found = given === undefined || options.grade !== undefined ? null : findLab(given);
  if (found?.anyLanguage === undefined) refuseProgram(command, options);
  if (options.language !== undefined && command.length > 0)
    throw new UserError("Give either --language or a command after --, not both.");
  if (options.grade !== undefined) return await gradeClass(shell, options.grade, options);
  if (options.csv !== undefined)
    throw new UserError(`--csv needs --grade, as in: ${adrift} lab --grade class --csv grades.csv`);
  if (found === null) return list(shell, options);
  if (options.open === true && isExperiment(found.file))
    throw new UserError(`Lab ${found.number} has no code to step through: leave out --open.`);
  const workspace = new Workspace(found, join(shell.folder, labsFolderName, found.name));
  workspace.upgradeProgress();
  if (options.versions === true) return listVersions(shell, workspace.editedFile);
  if (options.restore !== undefined) return restoreVersion(shell, workspace.editedFile, options.restore);
  workspace.prepare();
  const chosen = options.language === undefined ? command : commandIn(options.language, found);
  if (chosen.length > 0) workspace.command = chosen.join(" ") === found.file ? null : chosen;
  workspace.prepareGo();
  // The document has it as its `mistake`.
  if (options.json !== true) requireGo(workspace);
  workspace.editedFile.noteChange();
  const { bench, json = false } = options;
  if (bench === undefined) return await check(shell, found, workspace, options);
  const program = workspace.command ?? [found.file];
  return await runOnBench(shell, execute, { program, path: workspace.path, bench, json });
}

/** Checks the learner's code once, or after each save. */
async function check(shell: Shell, found: Lab, workspace: Workspace, options: LabOptions): Promise<ExitStatus> {
  const isOnce =
    (options.once ?? options.json ?? options.open) === true || !shell.out.isTerminal || !process.stdin.isTTY;
  const labPage = new LabPage(shell, found, workspace, options);
  const noteRuns = createRunWatch(workspace, shell.folder);
  noteRuns();
  const judge = new Judge(!isOnce && workspace.command === null);
  try {
    const words = workspace.command;
    const ofScript = new LabSession(found, workspace, judge, isOnce ? [] : readInstructions(found));
    const session = words === null ? ofScript : commandSession(found, workspace, words, ofScript);
    const page = pageOf(shell, workspace);
    if (isOnce && workspace.earlyNote !== undefined) shell.err.write(paragraphs(workspace.earlyNote, page.columns));
    if (isOnce) {
      const result = await gradeOnce(shell, found, session, page, options);
      if (options.open === true) await showUntilInterrupted(shell, labPage, result);
      return isPassed(result) ? exitStatus.done : exitStatus.failed;
    }
    const keyboard = openKeyboard(process.stdin);
    const showRun = labPage.show.bind(labPage);
    const setting = { lab: found, workspace, session, page, keyboard, folder: shell.folder, noteRuns, showRun };
    try {
      const hasPassed = await runLoop({ ...setting, screen: shell.out, interruption: shell.noteInterruption() });
      return hasPassed ? exitStatus.done : exitStatus.failed;
    } finally {
      keyboard.close();
    }
  } finally {
    judge.close();
    await labPage.close();
  }
}

/** Refuses a missing or old Go before the lab's question, and so before the learner has written anything. */
function requireGo({ goFolder }: Workspace): void {
  try {
    if (goFolder !== null) findGo(goFolder, goFilesIn(goFolder), {});
  } catch (error) {
    throw error instanceof MissingGo ? new MissingGo(`${error.message} Or choose another --language.`) : error;
  }
}

function refuseProgram(command: readonly string[], { bench, language }: LabOptions): void {
  const example = `${adrift} lab 19`;
  if (command.length > 0)
    throw new UserError(`Only labs 19 and 23 take a command, as in: ${example} -- python3 raft.py`);
  if (language !== undefined)
    throw new UserError(`Only labs 19 and 23 take a language, as in: ${example} --language go`);
  if (bench !== undefined) throw new UserError(`Only labs 19 and 23 take a bench, as in: ${example} --bench local`);
}

async function showUntilInterrupted(shell: Shell, labPage: LabPage, result: Result): Promise<void> {
  const failure = failureIn(result);
  if (failure === null) {
    shell.out.write("\nThere is no failing run to open.\n");
    return;
  }
  shell.out.write(`\nThe run is at ${await labPage.show(failure)} until Ctrl-C.\n`);
  await untilInterrupted(shell.noteInterruption());
}

async function gradeOnce(
  shell: Shell,
  found: Lab,
  session: Session,
  page: Page,
  { json, open }: LabOptions,
): Promise<Result> {
  const { out } = shell;
  const result = await session.grade(silentFollower(shell));
  if (json === true)
    out.write(`${JSON.stringify(documentOf(found, result, !(session instanceof LabSession)), null, 2)}\n`);
  else {
    const text = "problem" in result ? mistakeText(result, page) : gradeText(found, result, page);
    out.write(`${questionText(found, page)}\n${text}`);
    if (isPassed(result))
      out.write(`\n${textAfterLab(readCourse(), found.number, readProgress(shell.folder), page.columns)}`);
    if (failureIn(result) !== null && open !== true && !isExperiment(found.file))
      out.write(`\nStep through this run in your browser:\n  ${adrift} lab ${found.number} --open\n`);
  }
  return result;
}

/** What `--json` prints. */
function documentOf({ number, title }: Lab, result: Result, isCommand: boolean) {
  const { results, failure } = "problem" in result ? { results: [], failure: null } : result;
  const mistake = "problem" in result ? result : null;
  const prints = failure?.prints.map(({ node, text }) => (isCommand ? `${node} | ${text}` : text));
  const { facts: _facts, ...fields } = failure ?? {};
  const shown = failure && { ...fields, prints, printedLines: failure.prints };
  return { lab: number, title, isPassed: isPassed(result), checks: results, failure: shown, mistake };
}

function pageOf({ out }: Shell, workspace: Workspace): Page {
  return {
    columns: out.columns,
    paint: painter(out.isColoured),
    lineAt: (place) => workspace.lineAt(place),
  };
}

/** Shows the course, with the state of its labs. */
function list({ out, folder }: Shell, { once, open, json, versions, restore }: LabOptions): ExitStatus {
  if ((versions ?? restore ?? open) !== undefined)
    throw new UserError("Which lab? Write its number before the option.");
  if (once === true) throw new UserError(`Which lab? Write its number, such as: ${adrift} lab 14 --once`);
  const paint = painter(out.isColoured);
  const chapters = readCourse();
  const rowOf = (each: Lab) => ({
    lab: each.number,
    title: each.title,
    minutes: each.minutes,
    state: readLabState(folder, each),
  });
  if (json === true) out.write(`${JSON.stringify({ labs: readLabs().map(rowOf), chapters }, null, 2)}\n`);
  else out.write(courseText(chapters, readProgress(folder), { paint, columns: out.columns }));
  return exitStatus.done;
}
