/** `adrift check` for a history that Adrift has stored: judges it with the checker and the options of its run. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { listed, seconds } from "../../base/words.ts";
import { type AnyVerdict, undecided } from "../../check/any-verdict.ts";
import { withEvidence } from "../../check/evidence.ts";
import type { CallLine } from "../../check/history/call-lines.ts";
import type { AnyHistory, CallHistory } from "../../check/history/formats.ts";
import { HistoryError } from "../../check/history/history.ts";
import { countOutcomes } from "../../check/history/operations.ts";
import { isConsistencyModel } from "../../check/isolation/levels.ts";
import type { Call, Judged } from "../../check/workloads/calls.ts";
import { modelCallOf } from "../../check/workloads/model-calls.ts";
import { withOneIntegerType } from "../../check/workloads/plain-numbers.ts";
import { parseProgramExperiment } from "../../experiment/programs/program-experiment.ts";
import { type WorkloadName, workloadNames } from "../../experiment/programs/workload-names.ts";
import { bodyText } from "../../tester/clients/body-text.ts";
import { workloads } from "../../tester/plan/workloads/index.ts";
import { answerProblem } from "../../tester/plan/workloads/workload.ts";
import { judgeWithLosses } from "../../tester/verdict/losses.ts";
import { runFiles } from "../run-files.ts";
import { testVerdictSchema } from "../schemas.ts";
import { Restorer } from "../secrets/restore.ts";
import { Secrets } from "../secrets/secrets.ts";
import { readFrom, readJson, readRecord } from "../stored-run.ts";
import { workloadSettingsOf } from "../tester/settings.ts";
import { projectOf } from "../tester/test-secrets.ts";
import type { Job } from "./checker.ts";
import type { JudgeEvents } from "./model-file.ts";

type ReadTestRun = ReturnType<typeof readTestRun>;

const stored = { isStored: true } as const;

/** @throws {UserError} if the question does not suit the history, or its run cannot be read; and as `judgeEvents` does */
export function judgeStored(read: AnyHistory | CallHistory, job: Job, judgeEvents: JudgeEvents): AnyVerdict {
  if (read.format !== "calls") return judgeWithRun(read, job, judgeEvents);
  const record = orElse(() => (job.run === undefined ? null : readRecord(job.run)), null);
  const { programFolder, words = [] } = record?.kind === "program" ? record : {};
  const project = projectOf(job.folder, programFolder, words);
  const restorer = new Restorer(project);
  const calls = restorer.restore(read.calls);
  const judged = judgeWithRun({ ...read, calls }, job, judgeEvents);
  const verdict = calls === read.calls ? judged : new Secrets(project).hideIn(judged);
  // A model may look into a secret, so a verdict on placeholders counts only where the run confirms it.
  if (restorer.isComplete || verdict.verdict === (verdictOfRun(job.run) ?? "valid")) return verdict;
  return undecided(`The model may need what the history lacks. ${restorer.advice()}`);
}

function verdictOfRun(path: string | undefined) {
  return path && readJson(path, runFiles.verdict, testVerdictSchema.pick({ verdict: true })).verdict;
}

function judgeWithRun(read: AnyHistory | CallHistory, job: Job, judgeEvents: JudgeEvents): AnyVerdict {
  const { run } = job;
  if (job.question.workload !== undefined && read.format !== "calls") {
    throw new UserError(`${job.name} is not a history of adrift test, so it has no workload. Leave out --workload.`);
  }
  // Events can be judged alone, and the run.json beside them may be another tool's.
  const ofRun = <Part>(get: (path: string) => Part) =>
    run === undefined ? undefined : read.format === "calls" ? get(run) : orElse(() => get(run), undefined);
  const testRun = ofRun(readTestRun);
  const judged = read.format === "calls" ? judgeCalls(read.calls, job, testRun, judgeEvents) : judgeEvents(read);
  const verdict = testRun?.mayLackCalls && judged.verdict === "invalid" ? { ...doubted(judged), checks: [] } : judged;
  const own = ofRun(verdictOfRun);
  if (own === undefined || own === verdict.verdict) return verdict;
  return { ...verdict, notes: [...verdict.notes, `The run itself is ${own}: its ${runFiles.verdict} has the reason.`] };
}

function readTestRun(path: string) {
  const record = readRecord(path);
  if (record.kind !== "program") throw new UserError(`${path} is not the run of this history. Move the history out.`);
  const { promises, interrupted, lostWrites } = readJson(path, runFiles.verdict, testVerdictSchema);
  const has = (file: string) => existsSync(join(path, file));
  const experiment = has(runFiles.experiment)
    ? parseProgramExperiment(readFrom(path, runFiles.experiment), join(path, runFiles.experiment), stored)
    : null;
  const { options, workload } = record;
  const unmet = new Map(promises.flatMap(({ name, verdict }) => (verdict === "valid" ? [] : [[name, verdict]])));
  // A failure leaves open calls unrecorded, but the journal of a killed run has them.
  const isKilled = interrupted && !has(runFiles.report);
  const isBrokenStage = "stage" in options && promises.every(({ name }) => name !== "linearizable");
  return {
    workload,
    settings: workloadSettingsOf(experiment?.recorded ?? options),
    hasLost:
      (experiment?.network ?? options["network"]) !== undefined && (lostWrites ?? 0) > 0 && !unmet.has("recovery"),
    allowsLosses: (experiment?.network?.allowsLostWrites ?? options["allowLostWrites"]) === true,
    mayLackCalls: unmet.has("program") || isBrokenStage || (unmet.has("bench") && !isKilled),
    /** Whether the final answers came too early to show anything. */
    isExcused: (promise: string) => interrupted || unmet.get(promise) === "unknown",
  };
}

function doubted<Part extends Pick<Judged, "verdict" | "reason">>(part: Part): Part {
  return {
    ...part,
    verdict: "unknown",
    reason: `The run ended early or was disturbed, so this proves nothing: ${part.reason}`,
  };
}

function judgeCalls(
  calls: readonly CallLine[],
  job: Job,
  testRun: ReadTestRun | undefined,
  judgeEvents: JudgeEvents,
): AnyVerdict {
  const name = testRun?.workload ?? namedWorkload(calls, job);
  if (name === null) return undecided(adviceOnWorkload(calls));
  if ((job.question.workload ?? name) !== name)
    throw new UserError(`The run of ${job.name} has the workload ${name}. Leave out --workload.`);
  // The run may be a stranger's, so the model file that it names is never loaded: the user must name one.
  if (name === "model") {
    const operations = withOneIntegerType(calls.map(modelCallOf));
    return judgeEvents({ format: "list of calls", history: { operations } }, operations);
  }
  const misfit = calls.find((call) => !fits(call, name));
  if (misfit)
    throw new HistoryError(`${job.name}, line`, misfit.line, `the workload ${name} has no such request or answer.`);
  const { model, initialValue, consistencyModels: asked } = job.question;
  if ((model ?? initialValue) !== undefined || (asked && !name.startsWith("txn-"))) {
    throw new UserError(
      `${job.name} has the workload ${name}, which has its own checker. Leave out --model and --initial-value, and use --consistency-models only for transactions.`,
    );
  }
  const settings = {
    ...(testRun?.settings ?? workloadSettingsOf()),
    ...(asked && { consistencyModels: asked.filter(isConsistencyModel) }),
  };
  const judge = (some: readonly Call[]) => workloads[name].judge(some, settings);
  const losses = testRun?.hasLost ? workloads[name].losses?.(calls) : undefined;
  const promises = losses?.count
    ? judgeWithLosses(calls, judge, losses, testRun?.allowsLosses === true)
    : [judge(calls)];
  const fair = promises.map((each) => (each.isOverdue && testRun?.isExcused(each.name) ? doubted(each) : each));
  const note = `Without its ${runFiles.record}, the history was judged as one of the workload ${name}, not with the run's options.`;
  return verdictOf(fair, calls, testRun === undefined ? [note] : []);
}

/** The workload that the options name. The calls alone do not show it, since a user's model may have the same requests. */
function namedWorkload(calls: readonly Call[], { modelPath, question }: Job): WorkloadName | "model" | null {
  const { workload, consistencyModels } = question;
  if (modelPath !== undefined) return "model";
  if (workload !== undefined || consistencyModels === undefined) return workload ?? null;
  return fittingWorkloads(calls).find((name) => name.startsWith("txn-")) ?? null;
}

function adviceOnWorkload(calls: readonly Call[]): string {
  const fitting = fittingWorkloads(calls);
  const problem = `Without its ${runFiles.record}, the history does not show what the answers must guarantee.`;
  if (fitting.length === 0) return `${problem} No workload fits all its calls. Name its model's file with --model.`;
  return `${problem} Name its workload with --workload, or its model's file with --model. Its calls fit ${listed(fitting)}.`;
}

function fittingWorkloads(calls: readonly Call[]): readonly WorkloadName[] {
  return workloadNames.filter((name) => calls.every((call) => fits(call, name)));
}

function fits({ request, answer, outcome }: Call, name: WorkloadName): boolean {
  const [, fields] = Object.entries(workloads[name].answers).find(([type]) => type === request.type) ?? [];
  if (fields === undefined || (outcome === "ok" && answerProblem(answer ?? {}, fields) !== null)) return false;
  if (request.type !== "txn") return true;
  const write = name === "txn-list-append" ? "append" : "w";
  return (
    answerProblem(request, fields) === null &&
    request["txn"].every(([kind]: unknown[]) => kind === "r" || kind === write)
  );
}

function verdictOf(promises: readonly Judged[], calls: readonly CallLine[], notes: readonly string[]): AnyVerdict {
  const worst = promises.reduce((one, other) => (other.verdict === "valid" ? one : other));
  const partOf = ({ verdict, reason, calls: shown }: Judged) => ({
    verdict,
    reason,
    operations: [],
    diagram: shown.map(callText).join("\n"),
  });
  const processes = new Set(calls.map(({ client }) => client)).size;
  const statistics = { events: calls.length, operations: calls.length, ...countOutcomes(calls), processes, keys: 0 };
  const checks = promises.map((each) => ({ name: each.name, ...partOf(each) }));
  return withEvidence({ ...partOf(worst), checks, statistics, model: null, notes });
}

function callText({ client, node, request, answer, invokedAtUs, completedAtUs }: Call): string {
  const sent = `${seconds(invokedAtUs)}  ${client} → ${node}  ${bodyText(request, 100)}`;
  return answer === null
    ? sent
    : `${sent}\n${seconds(completedAtUs ?? invokedAtUs)}  ${node} → ${client}  ${bodyText(answer, 100)}`;
}
