/** The process that reads, compiles and grades one submission. The learner's code runs in further processes. */

import type { ChildProcess } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { cp } from "node:fs/promises";
import { constants } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { createInterface } from "node:readline";
import { FileTooLargeError } from "../../../device/board/text-file.ts";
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
import type { Grade } from "../grade.ts";
import { confine, inside } from "../judge/confinement.ts";
import { Judge } from "../judge/judge.ts";
import { startRestricted } from "../judge/processes.ts";
import type { Lab } from "../lab.ts";
import type { CheckName } from "../labs/checks.ts";
import { gradeStages, type Result } from "../session.ts";
import { Workspace } from "../workspace.ts";
import { buildSubmission } from "./go-submission.ts";
import { type GraderMessage, type GraderTask, type LabResult, longerRounds } from "./grader.ts";
import { machineFaultIn, notGradedAfter, whyUnavailable } from "./machine-faults.ts";

/** A run of processes takes up to a second, so a longer search gives a stage few random schedules. */
const longerCommandRuns = 4;
const follower = { onProgress: () => undefined, isCancelled: () => false };
/** How V8 ends a process whose code has exhausted the heap or the stack. */
const fatalSignals = ["SIGABRT", "SIGTRAP", "SIGILL", "SIGSEGV"] as const;

/** Ends a lab without a verdict. The message is the cause. */
class MachineFault extends Error {}

let judge: Judge | null = null;
/** Set once a judge has ended for a reason other than the learner's code. This process then gets no further lab. */
let judgeFault: MachineFault | null = null;
for await (const line of createInterface({ input: process.stdin })) {
  const task: GraderTask = JSON.parse(line);
  send({ result: await gradeLab(task).catch((error) => resultAfter(error, task)) });
}
process.exit();

function send(message: GraderMessage): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function resultAfter(error: unknown, { path }: GraderTask): LabResult {
  if (error instanceof MachineFault || error instanceof MissingGo) return { cause: error.message };
  if (error instanceof BuildFailure) return compileMistake(error);
  if (!(error instanceof UserError || error instanceof FileTooLargeError)) return notGradedAfter(error);
  const cause = error instanceof UnavailableProgram ? whyUnavailable(error.program, path) : null;
  return cause === null ? { problem: error.message, place: null } : { cause };
}

async function gradeLab(task: GraderTask): Promise<LabResult> {
  const { lab, path, seed } = task;
  send({ step: "compiling", checksPassed: 0 });
  const workspace = new Workspace(lab, path);
  const words = workspace.command;
  if (words !== null) return gradeProgram(words, task);
  if (workspace.source === null) return { problem: `${lab.file} is missing.`, place: null };
  const bundle = await workspace.bundle();
  if ("problem" in bundle) {
    if (/^E(?:ACCES|IO|[MN]FILE):|^Cannot read (?:file|directory)/.test(bundle.problem))
      throw new MachineFault(bundle.problem);
    return bundle;
  }
  const ask: Judge["ask"] = async (job) => {
    judge ??= new Judge(false, (options) => startJudge(task, options));
    const answer = await judge.ask(job);
    if (judgeFault !== null) throw judgeFault;
    return answer;
  };
  const result = await gradeChecks(lab, "check", (check) =>
    ask({ kind: "grade", bundle, checks: [check], earlier: null }),
  );
  if (!isPassed(result)) return result;
  const tryRound = (round: number) => {
    send({ step: "check", checksPassed: lab.checks.length - 1 });
    return ask({ kind: "seeds", bundle, passed: result.results, round });
  };
  let last = await tryRound(0);
  if (seed === null || !isPassed(last)) return last;
  for (let more = 0; more < longerRounds && isPassed(last); more += 1) last = await tryRound(seed + more);
  return { ...last, isOfLongerSearch: true };
}

function isPassed(result: Result): result is Grade {
  return "results" in result && result.failure === null;
}

function startJudge({ judgeFile, scratch, view }: GraderTask, nodeOptions: readonly string[]): ChildProcess {
  const child = startRestricted(judgeFile, mkdtempSync(join(scratch, "judge-")), view, nodeOptions);
  let hasWatchdogReported = false;
  child.stdio[3]?.once("data", () => {
    hasWatchdogReported = true;
  });
  child.once("error", ({ message }) => {
    judgeFault = new MachineFault(`The process for the checks could not be started: ${message}.`);
  });
  child.once("close", (status, signal) => {
    // The sandbox's shell reports a signal as a status.
    const isFatal = fatalSignals.some((each) => signal === each || status === 128 + constants.signals[each]);
    if (hasWatchdogReported || isFatal) return;
    judgeFault ??= new MachineFault(
      `The process for the checks ended with ${signal ?? `status ${status}`}. Is this machine out of memory?`,
    );
  });
  return child;
}

async function gradeProgram(words: readonly string[], task: GraderTask): Promise<LabResult> {
  const command = await prepareCommand(words, task);
  const result = await gradeStagesOf(command, words, task, usualCases);
  if (task.seed === null || !isPassed(result)) return result;
  const longer = await gradeStagesOf(command, words, task, { firstSeed: task.seed, runs: longerCommandRuns });
  return { ...longer, isOfLongerSearch: true };
}

function gradeStagesOf(command: LabCommand, words: readonly string[], task: GraderTask, cases: Cases): Promise<Result> {
  return gradeChecks(task.lab, "stage", async (check) => {
    const { result, testRun } = await gradeCommand(command, check, cases, follower);
    const { failure } = testRun.result;
    const cause = failure && machineFaultIn(failure, words[0] ?? "", task.path);
    if (cause !== null) throw new MachineFault(cause);
    if (testRun.judged.verdict === "unknown" && "problem" in result) throw new MachineFault(result.problem);
    return result;
  });
}

function gradeChecks(lab: Lab, step: "check" | "stage", grade: (check: CheckName) => Promise<Result>): Promise<Result> {
  const gradeOne = (check: CheckName) => {
    send({ step, checksPassed: lab.checks.findIndex((each) => each.check === check) });
    return grade(check);
  };
  return gradeStages(lab, null, gradeOne, follower);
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
