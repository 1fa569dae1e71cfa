/** Labs 19 and 23 for a program in any language: runs their stages as `adrift test --stage` does. */

import { z } from "zod";
import { type Shell, UserError } from "../../base/shell.ts";
import { wordedFor } from "../../check/raft/wording.ts";
import { stageNames } from "../../tester/plan/stage-names.ts";
import type { ProgramCommand } from "../../tester/programs/command.ts";
import { findCommand } from "../../tester/programs/find-program.ts";
import { BuildFailure } from "../../tester/programs/go-build.ts";
import { Transcript } from "../../tester/programs/process/transcript.ts";
import type { ReportedRun } from "../../tester/report/figures.ts";
import { failureOf, stageSettings } from "../../tester/stages/in-process.ts";
import type { StagePlan } from "../../tester/stages/stage-runs.ts";
import { executeTest } from "../../tester/test.ts";
import type { EarlierFailure, LabFailure } from "../grade.ts";
import { hintsFor } from "../hint.ts";
import type { Lab } from "../lab.ts";
import { stageOf, stageOutcome } from "../labs/19-your-own-raft/checks.ts";
import { violationIn } from "../labs/19-your-own-raft/raft-rules.ts";
import type { CheckName } from "../labs/checks.ts";
import type { Mistake } from "../script/learner.ts";
import { type Follower, failureIn, gradeStages, type Result, type Session, storeVerdict } from "../session.ts";
import type { TracedRun } from "../terminal/terminal-run.ts";
import type { Workspace } from "../workspace.ts";
import { diagnoseRun, diagnoseStart, type LabPaths } from "./command-diagnosis.ts";
import { CommandRecording, traceOfRecorded, traceOfStart } from "./command-recording.ts";
import { historyOf } from "./command-steps.ts";
import { readProgramFiles } from "./program-files.ts";

/** A learner's program, and its folder. */
export type LabCommand = LabPaths & { readonly command: ProgramCommand };

/** The cases of a stage. Default: its own schedules. */
export type Cases = Pick<StagePlan, "firstSeed" | "runs" | "earlier" | "createWitness"> &
  Partial<Pick<StagePlan, "nodes" | "schedule">>;

/** The cases of a verdict, for the learner and for the teacher. */
export const usualCases: Cases = { firstSeed: 1, runs: 1 };

const caseSchema = z.object({
  stage: z.enum(stageNames),
  seed: z.int(),
  nodeCount: z.int().positive(),
  schedule: z.string(),
});

/** The runs behind the failures of programs with threads, which may never fail in this way again. */
const recordedRuns = new WeakMap<LabFailure, { readonly testRun: ReportedRun; readonly transcript: Transcript }>();

/** The session of a learner whose program is a command. @param example The session that runs the lab's own programs. */
export function commandSession(lab: Lab, workspace: Workspace, words: readonly string[], example: Session): Session {
  const folder = workspace.path;
  function build(follower: Follower): LabCommand {
    if (workspace.isInGo) follower.onProgress("that it builds (the first build takes a minute)");
    return { command: findCommand(undefined, words, folder), folder, path: folder };
  }
  async function grade(follower: Follower): Promise<Result> {
    // All stages share one build.
    let command: LabCommand | undefined;
    async function gradeStage(check: CheckName, earlier: EarlierFailure | null): Promise<Result> {
      const stored = caseSchema.safeParse(earlier?.again).data;
      const cases = { ...usualCases, earlier: stored?.stage === stageOf(check) ? stored : undefined };
      try {
        command ??= build(follower);
        const { result } = await gradeCommand(command, check, cases, follower);
        return stored === undefined || failureIn(result) === null ? result : { ...result, isRepeated: true };
      } catch (error) {
        if (error instanceof BuildFailure) return compileMistake(error);
        if (!(error instanceof UserError)) throw error;
        return { problem: `${error.message}\n\nThe command runs in ${folder}.`, place: null };
      }
    }
    const files = readProgramFiles(workspace).map(({ name }) => name);
    const subject = workspace.identify(workspace.source, files);
    const result = await gradeStages(lab, workspace.progress.earlier, gradeStage, follower);
    if (!follower.isCancelled()) storeVerdict(workspace, subject, result);
    return result;
  }
  return {
    grade,
    hintsFor(failure) {
      const sources = readProgramFiles(workspace).map(({ source }) => source);
      const hints = hintsFor(lab, failure, sources.join("\n"));
      return hints.map(({ name, text }) => ({ name, text: wordedFor(failure.facts?.library, text) }));
    },
    answerQuestion: () => example.answerQuestion(),
  };
}

/** The compiler's errors as the lab's message. */
export function compileMistake({ place, output }: BuildFailure): Mistake {
  return { problem: "Your program does not compile.", place, output };
}

/** Shows no progress, and cancels at Ctrl-C. */
export function silentFollower(shell: Shell): Follower {
  const interruption = shell.noteInterruption();
  return { onProgress: () => undefined, isCancelled: () => interruption.isRequested };
}

/** Runs one stage. A program that cannot be loaded, or whose runs cannot be repeated, is a `Mistake`. */
export async function gradeCommand(
  { command, ...paths }: LabCommand,
  check: CheckName,
  cases: Cases,
  follower: Follower,
): Promise<{ readonly result: Result; readonly testRun: ReportedRun; readonly transcript: Transcript }> {
  const { firstSeed, runs, earlier } = cases;
  const stage = stageOf(check);
  const calmCase = { stage, seed: firstSeed, nodeCount: 3, schedule: "none" };
  const settings = stageSettings(calmCase, false);
  let transcript = new Transcript();
  const onTranscript = (last: Transcript) => {
    transcript = last;
  };
  const plan = {
    firstSeed,
    runs,
    settings,
    demands: { ...settings, availability: null },
    program: { kind: "command", command },
    isReal: false,
    stage: { name: stage, nodes: undefined, schedule: undefined, ...cases, onTranscript },
  } as const;
  let inRealTime = "";
  const testRun = await executeTest(plan, {
    onRealTime: (why) => {
      inRealTime = `, in real time because ${why}`;
    },
    onRun: (run, of) => follower.onProgress(`${stage}, run ${run} of ${of}${inRealTime}`),
    onProgress: () => undefined,
    isInterrupted: () => follower.isCancelled(),
  });
  const { failure, stage: record } = testRun.result;
  if (failure === null || record !== undefined) {
    const result = resultOf(check, testRun, transcript, paths);
    const found = failureIn(result);
    if (found !== null && testRun.result.hasThreads === true) recordedRuns.set(found, { testRun, transcript });
    return { testRun, transcript, result };
  }
  const start = diagnoseStart(failure, earlier ?? calmCase, paths);
  if (!("again" in start)) return { testRun, transcript, result: start };
  const results = [{ check, isPassed: false, summary: start.found }];
  return { testRun, transcript, result: { results, failure: { ...start, check } } };
}

/**
 * Repeats the run of a failure, and records it. In real time, it may fail in another way, or not at all. A program with threads
 * does not run again.
 */
export async function recordCommand(
  findLabCommand: () => LabCommand,
  shown: LabFailure,
  follower: Follower,
): Promise<TracedRun> {
  const stageCase = caseSchema.parse(shown.again);
  const recorded = recordedRuns.get(shown);
  if (recorded !== undefined)
    return { failure: shown, trace: await traceOfRecorded(shown, stageCase, recorded.testRun, recorded.transcript) };
  const { seed, nodeCount, schedule } = stageCase;
  const nodes = Array.from({ length: nodeCount }, (_, at) => `n${at}`);
  let recording: CommandRecording | undefined;
  const createWitness: Cases["createWitness"] = (isRealTime, repeated) => {
    recording = new CommandRecording(nodes, isRealTime);
    if (repeated !== undefined) recording.violation = violationIn({ ...repeated.judged, result: repeated.result });
    return recording;
  };
  const cases = { firstSeed: seed, runs: 1, nodes, schedule, createWitness };
  const { result, testRun, transcript } = await gradeCommand(findLabCommand(), shown.check, cases, follower);
  const failure = failureIn(result);
  if (failure === null || testRun.difference !== null) return { failure: shown, trace: null };
  if (recording === undefined) return { failure, trace: traceOfStart(failure) };
  recording.violation ??= violationIn({ ...testRun.judged, result: testRun.result });
  const trace = recording.endWith(failure, historyOf(transcript, testRun.result));
  return { failure, trace: { ...trace, processes: testRun.realTime === null ? "virtual time" : "real time" } };
}

function resultOf(check: CheckName, testRun: ReportedRun, transcript: Transcript, paths: LabPaths): Result {
  const { result, judged, runs, difference } = testRun;
  if (difference !== null && result.failure === null && result.hasThreads !== true) return unrepeatable(difference);
  const stageCase = result.stage?.stageCase;
  const found = stageCase === undefined ? null : failureOf({ stageCase, result, judged });
  if (found === null && judged.verdict !== "valid") {
    const reason = judged.promises.find(({ verdict }) => verdict !== "valid")?.reason ?? "";
    return { problem: `The stage has no verdict. ${reason}`, place: null };
  }
  const { summary, failure } = stageOutcome(runs, found);
  const results = [{ check, isPassed: failure === null, summary: [summary, ...remarksOn(testRun)].join(", ") }];
  if (failure === null) return { results, failure };
  const diagnosis = diagnoseRun(failure, result, transcript, paths);
  return { results, failure: { ...diagnosis, facts: { ...diagnosis.facts, library: result.library }, check } };
}

/** What limits a stage's result. Other programs with turns must repeat, so that goes without saying. */
function remarksOn({ result, realTime, repeats }: ReportedRun): readonly string[] {
  // Only the library for Go gives a reason that names a line to change.
  if (realTime !== null) return [/\.go:\d/.test(realTime) ? `in real time, because ${realTime}` : "in real time"];
  if (result.hasThreads !== true) return [];
  return [
    ...(repeats === undefined ? [] : [repeats ? "repeats exactly" : "does not repeat exactly"]),
    ...(result.remarks?.some((remark) => remark.includes("race detector")) ? ["without the race detector"] : []),
  ];
}

function unrepeatable({ first, second }: NonNullable<ReportedRun["difference"]>): Mistake {
  return {
    problem:
      "Two runs with the same seed differ, so a failure could not be repeated. Does the program use a clock, randomness " +
      "of its own, a thread, or the order of a map? These are the first events that differ:",
    place: null,
    output: [first, second].map((event) => event ?? "(the run has ended)"),
  };
}
