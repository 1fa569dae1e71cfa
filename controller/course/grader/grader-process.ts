/** The process that reads, compiles and grades one submission. The learner's code runs in further processes. */

import { mkdtempSync } from "node:fs";
import { cp } from "node:fs/promises";
import { constants } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { TextFileError } from "../../../device/board/text-file.ts";
import { pythonNames, withPython3 } from "../../base/child/python-names.ts";
import { UserError } from "../../base/shell.ts";
import { preload } from "../../tester/programs/command.ts";
import { checkedWords, findCommand, goSourceIn, UnavailableProgram } from "../../tester/programs/find-program.ts";
import { BuildFailure } from "../../tester/programs/go-build.ts";
import { MissingGo } from "../../tester/programs/go-tool.ts";
import { sitecustomize, withPythonSettings } from "../../tester/programs/python.ts";
import {
  type Cases,
  compileMistake,
  gradeCommand,
  type LabCommand,
  usualCases,
} from "../any-language/command-session.ts";
import { confine, inside } from "../judge/confinement.ts";
import { Judge, type Launcher } from "../judge/judge.ts";
import { startRestricted } from "../judge/processes.ts";
import type { Lab } from "../lab.ts";
import type { CheckName } from "../labs/checks.ts";
import { gradeStages, isPassed, LabSession, type Result } from "../session.ts";
import { noProgress } from "../work/progress.ts";
import { Workspace } from "../workspace.ts";
import { buildSubmission } from "./go-submission.ts";
import { type GraderMessage, type GraderTask, type LabResult, longerRounds } from "./grader.ts";
import { machineFaultIn, notGradedAfter, whyUnavailable } from "./machine-faults.ts";

/** A run of processes takes up to a second, so a longer search gives a stage few random schedules. */
const longerCommandRuns = 4;
const follower = { onProgress: () => undefined, isCancelled: () => false };
/** How V8 ends a process whose code has exhausted the heap or the stack. */
const fatalSignals = ["SIGABRT", "SIGTRAP", "SIGILL", "SIGSEGV"] as const;

/** Ends a lab without a verdict. The message is the cause. This process then gets no further lab. */
class MachineFault extends Error {}

let judge: Judge | null = null;
for await (const line of createInterface({ input: process.stdin })) {
  const task: GraderTask = JSON.parse(line);
  send({ result: await gradeLab(task).catch((error) => resultAfter(error, task)) });
}
process.exit();

function send(message: GraderMessage): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function begin(step: "check" | "stage", { checks }: Lab, name: CheckName | undefined): void {
  send({ step, checksPassed: checks.findIndex(({ check }) => check === name) });
}

function resultAfter(error: unknown, { path }: GraderTask): LabResult {
  if (error instanceof MachineFault || error instanceof MissingGo) return { cause: error.message };
  if (error instanceof BuildFailure) return compileMistake(error);
  if (!(error instanceof UserError || error instanceof TextFileError)) return notGradedAfter(error);
  const cause = error instanceof UnavailableProgram ? whyUnavailable(error.program, path) : null;
  return cause === null ? { problem: error.message, place: null } : { cause };
}

async function gradeLab(task: GraderTask): Promise<LabResult> {
  const { lab, path, seed } = task;
  send({ step: "compiling", checksPassed: 0 });
  const workspace = new Workspace(lab, path);
  const words = workspace.command;
  if (words !== null) return gradeProgram(words, task);
  const { source } = workspace;
  if (source === null) return { problem: `${lab.file} is missing.`, place: null };
  const bundle = await workspace.bundle();
  if ("problem" in bundle) {
    if (/^E(?:ACCES|IO|[MN]FILE):|^Cannot read (?:file|directory)/.test(bundle.problem))
      throw new MachineFault(bundle.problem);
    return bundle;
  }
  const ask: Judge["ask"] = (job) => {
    begin("check", lab, job.kind === "grade" ? job.checks[0] : lab.checks.at(-1)?.check);
    judge ??= new Judge(false, launcherOf(task));
    return judge.ask(job);
  };
  // The learner's own session gives the verdict, but neither reads nor changes the learner's progress.
  const desk = {
    source,
    progress: noProgress,
    identify: () => ({ code: null }),
    bundle: () => Promise.resolve(bundle),
    bundleExample: () => workspace.bundleExample(),
  };
  const verdict = await new LabSession(lab, desk, { ask, interrupt: () => judge?.interrupt() }).grade(follower);
  if (seed === null || !isPassed(verdict)) return verdict;
  let longer: Result = verdict;
  for (let more = 0; more < longerRounds && isPassed(longer); more += 1)
    longer = await ask({ kind: "seeds", bundle, passed: verdict.results, round: seed + more });
  return { ...longer, isOfLongerSearch: true };
}

function launcherOf({ judgeFile, scratch, view }: GraderTask): Launcher {
  return {
    start: (nodeOptions) => startRestricted(judgeFile, mkdtempSync(join(scratch, "judge-")), view, nodeOptions),
    onCrash({ process: { pid }, endedWith, status }) {
      if (pid === undefined) throw new MachineFault(`The process for the checks could not be started: ${endedWith}.`);
      // The sandbox's shell reports a signal as a status.
      if (fatalSignals.some((each) => endedWith === each || status === 128 + constants.signals[each])) return;
      throw new MachineFault(`The process for the checks ended with ${endedWith}. Is this machine out of memory?`);
    },
  };
}

async function gradeProgram(words: readonly string[], task: GraderTask): Promise<LabResult> {
  const { lab, path, seed } = task;
  const command = await prepareCommand(words, task);
  async function gradeStage(check: CheckName, cases: Cases): Promise<Result> {
    begin("stage", lab, check);
    const { result, testRun } = await gradeCommand(command, check, cases, follower);
    const { failure } = testRun.result;
    const cause = failure && machineFaultIn(failure, words[0] ?? "", path);
    if (cause !== null) throw new MachineFault(cause);
    if (testRun.judged.verdict === "unknown" && "problem" in result) throw new MachineFault(result.problem);
    return result;
  }
  const gradeAll = (cases: Cases) => gradeStages(lab, null, (check) => gradeStage(check, cases), follower);
  const verdict = await gradeAll(usualCases);
  if (seed === null || !isPassed(verdict)) return verdict;
  return { ...(await gradeAll({ firstSeed: seed, runs: longerCommandRuns })), isOfLongerSearch: true };
}

/** A confined program runs in a copy of its folder. */
async function prepareCommand(words: readonly string[], task: GraderTask): Promise<LabCommand> {
  const { path, scratch, view, python } = task;
  const source = goSourceIn(undefined, words, path);
  if (source !== null) return prepareGo(source.paths, source.args, task);
  if (view === null) return { command: findCommand(undefined, words, path), folder: path, path };
  const copy = mkdtempSync(join(scratch, "lab-"));
  await cp(path, copy, { recursive: true, verbatimSymlinks: true, filter: (each) => each !== join(path, "runs") });
  // A new name, which no link of the learner can have.
  const support = mkdtempSync(join(copy, ".adrift-"));
  await cp(dirname(preload), support, { recursive: true });
  await cp(sitecustomize, join(support, basename(sitecustomize)));
  const copyOf = (file: string) => join(inside, basename(support), basename(file));
  const [name = "", ...args] = withPython3(checkedWords(undefined, words, path)).map((word) =>
    word.replace(path, inside),
  );
  const command = confine([pythonNames.includes(name) ? python : name, ...args], copy, view);
  const environment = withPythonSettings(command.environment, copyOf(sitecustomize));
  return { command: { ...command, environment, preload: copyOf(preload) }, folder: inside, path };
}

function prepareGo(
  sources: readonly string[],
  args: readonly string[],
  { path, scratch, view }: GraderTask,
): LabCommand {
  // The first build on a machine compiles Go's own library, which takes longer than the limit for compiling.
  send({ step: "stage", checksPassed: 0 });
  const copy = mkdtempSync(join(scratch, "lab-"));
  const { file, environment } = buildSubmission(path, copy, sources);
  const command =
    view === null
      ? { file, args, folder: copy, environment: process.env }
      : confine([join(inside, relative(copy, file)), ...args], copy, view);
  return { command: { ...command, environment: { ...command.environment, ...environment } }, folder: copy, path };
}
