/** The verdict of `adrift check` on a history of any format. */

import type { Json } from "../../device/json.ts";
import { type FailureExplanation, unknownCause } from "../base/failure-explanation.ts";
import { type CheckOptions, judge, type Verdict } from "./check.ts";
import { judgeEpochs } from "./epochs.ts";
import { withEvidence } from "./evidence.ts";
import { type Moves, momentsOfEnds, withEqualTimes } from "./history/equal-times.ts";
import type { AnyHistory } from "./history/formats.ts";
import { HistoryError } from "./history/history.ts";
import { isOnLog } from "./history/log-operations.ts";
import { countOutcomes, type History, historyOf, type Operation } from "./history/operations.ts";
import { withInitialValue } from "./initial-value.ts";
import { notesOnInitialValue, suspectedValues } from "./initial-value-note.ts";
import { ChoiceError, inferModel, modelNamed, requireConsistencyModels, requireRegisters } from "./jepsen/choice.ts";
import { type JepsenOperation, OperationError } from "./jepsen/event.ts";
import { mayBeValues, withKeys } from "./jepsen/keys.ts";
import type { CountedFinding, Figures, Finding, Model, ModelOptions } from "./jepsen/model.ts";
import type { JepsenHistory } from "./jepsen/pairing.ts";
import { checkKeys, diagramOfFinding } from "./jepsen/verdict.ts";
import { Budget, type CheckClock, limitsFor } from "./linearizability/budget.ts";
import { judgeWithLogs } from "./logs/logs.ts";
import { checkModel, type ModelVerdict } from "./own-model/check-model.ts";
import { callsOf, type FileCall } from "./own-model/file-calls.ts";
import type { Call, Model as UserModel } from "./own-model/model.ts";
import { fifoQueue, fifoQueueName } from "./queue/model.ts";
import { wrongAnswerOf } from "./wrong-answer/wrong-answer.ts";

/** The options of `adrift check` that affect the verdict. Plain JSON. */
export type Question = Omit<ModelOptions, "budget"> & {
  readonly model?: string;
  readonly equalTimes?: "ordered" | "concurrent";
  readonly timeLimitMs?: number;
};

/** The verdict on a file. Plain JSON. */
export type AnyVerdict = (Verdict | JepsenVerdict | UserVerdict) & Remarks;

type Remarks = {
  /** `null` for our own format, whose operations have one meaning, and if nothing was checked. */
  readonly model: string | null;
  /** What the user should know about the verdict, in whole sentences. */
  readonly notes: readonly string[];
  /** Only for a wrong answer in a history of our own format. */
  readonly explanation?: FailureExplanation;
};

type JepsenVerdict = Required<Omit<Finding, "name">> &
  Partial<Figures> & {
    readonly checks: readonly Required<Finding>[];
    readonly statistics: Omit<Verdict["statistics"], "durationUs" | "configurationsExplored" | "configurationsMax">;
  };

type UserVerdict = Omit<ModelVerdict, "order"> & {
  /** The numbers of operations, counted from 1 in the order of the file. */
  readonly order: readonly number[];
  readonly checks: readonly (Omit<ModelVerdict, "order" | "statistics"> & { readonly name: string })[];
};

/**
 * Checks a history.
 *
 * @param file The name of the file, for messages.
 * @param userModel The model in the file that `question.model` names.
 * @throws ChoiceError if the question does not suit the history; HistoryError if an operation does not suit the model.
 */
export function judgeAny(
  read: AnyHistory,
  file: string,
  question: Question,
  nowMs: CheckClock,
  userModel?: UserModel<unknown, unknown>,
): AnyVerdict {
  if (read.history.operations.length === 0) return undecided("The file has no operations, so nothing was checked.");
  if (userModel !== undefined) return judgeByUserModel(userModel, callsOf(read), question, nowMs);
  const isQueue = question.model === fifoQueueName;
  if (read.format === "list of calls") {
    if (isQueue) return judgeQueue(read, question, nowMs);
    throw new ChoiceError(`${file} is a list of calls, which needs a model of your own. Name its file with --model.`);
  }
  if (read.format === "history.jsonl") return withEvidence(judgeOwn(read.history, file, question, nowMs));
  try {
    return judgeWithKeys(read.history.operations, (operations) => {
      const history = { ...read.history, operations };
      if (isQueue) return judgeQueue({ ...read, history }, question, nowMs);
      return withEvidence(judgeJepsen(history, file, question, nowMs));
    });
  } catch (error) {
    if (!(error instanceof OperationError)) throw error;
    throw new HistoryError(`${file}, line`, error.operation.invokeLine, error.message);
  }
}

/** The verdict `unknown` without any check. */
export function undecided(reason: string): AnyVerdict {
  return { ...judge(historyOf([])), verdict: "unknown", reason, checks: [], model: null, notes: [] };
}

/** Where pairs may be `[key value]` or plain values, a verdict must hold for both readings. */
function judgeWithKeys(
  operations: readonly JepsenOperation[],
  judgeReading: (operations: readonly JepsenOperation[]) => AnyVerdict,
): AnyVerdict {
  const keyed = judgeReading(withKeys(operations));
  if (keyed.verdict === "unknown" || !mayBeValues(operations)) return keyed;
  let plain: AnyVerdict;
  try {
    plain = judgeReading(operations);
  } catch (error) {
    // No model accepts the pairs as values.
    if (error instanceof OperationError || error instanceof ChoiceError) return keyed;
    throw error;
  }
  if (plain.verdict === keyed.verdict) return keyed;
  const reason =
    `The history is ${keyed.verdict} if its pairs are [key value], and ${plain.verdict} if they are plain values. ` +
    "Invoke each read or dequeue with [key nil] for the former, or with nil for the latter.";
  return undecided(reason);
}

function judgeOwn(history: History, file: string, question: Question, nowMs: CheckClock): Verdict & Remarks {
  if (question.model !== undefined && question.model !== "cas-register" && question.model !== "kv") {
    throw new ChoiceError(
      `${file} has the fields of a history.jsonl, which is checked for linearizability. ` +
        `The model ${question.model} needs Jepsen's fields: process, type, f and value.`,
    );
  }
  requireConsistencyModels([], question.consistencyModels);
  const { initialValue = null } = question;
  const options = { initialValue, nowMs, limits: limitsFor(question.timeLimitMs) };
  const { result, notes } = withEqualTimes<Operation, Verdict>(history.operations, question, {
    momentsOf: ({ process, invokeLine, completeLine, invokedAtUs, completedAtUs }) =>
      momentsOfEnds(process, [invokeLine, invokedAtUs, invokeLine], [completeLine, completedAtUs, completeLine]),
    check(moved) {
      if (moved.size === 0) return judgeWithLogs(history, options);
      const operations = history.operations.map((each) => movedLines(each, moved));
      operations.sort((a, b) => a.invokeLine - b.invokeLine);
      const byKey = new Map([...history.byKey.keys()].map((key): [string, Operation[]] => [key, []]));
      for (const operation of operations) byKey.get(operation.key)?.push(operation);
      const verdict = judgeWithLogs({ ...history, operations, byKey }, options);
      const back = new Map([...moved].map(([from, to]) => [to, from]));
      const restored = <Part extends Pick<Verdict, "operations">>(part: Part): Part => ({
        ...part,
        operations: part.operations.map((each) => movedLines(each, back)),
      });
      return { ...restored(verdict), checks: verdict.checks.map(restored) };
    },
  });
  const ofKey = history.byKey.get(result.operations[0]?.key ?? "") ?? [];
  const suspects = question.initialValue === undefined ? suspectedValues(ofKey, result.operations) : [];
  const ofStart = notesOnInitialValue(result, suspects, (value) =>
    judgeOwn(history, file, { ...question, initialValue: value }, nowMs),
  );
  const ofEpochs = result.verdict === "invalid" && initialValue === null ? notesOnEpochs(history, options) : [];
  const allNotes = [...notes, ...ofStart, ...ofEpochs];
  const verdict = { ...result, model: null, notes: allNotes };
  const answer = wrongAnswerOf(withInitialValue(history, initialValue), result);
  if (answer === null) return verdict;
  const cause = unknownCause(
    "The cause is not known: a history shows what clients saw, but not what the servers decided.",
  );
  return {
    ...verdict,
    explanation: { kind: "wrong answer", observed: answer.observed, impossible: answer.impossible, cause },
  };
}

/** Explains why a run can be valid although its history is not linearizable. */
function notesOnEpochs(history: History, options: CheckOptions): readonly string[] {
  if (history.operations.every((each) => each.epoch === undefined || isOnLog(each))) return [];
  const { verdict, reason } = judgeEpochs(history, options);
  if (verdict === "invalid") return [`Changes of the leader do not explain this history either. ${reason}`];
  if (verdict === "unknown") return [];
  return [
    `${reason} A service that answers before it replicates may allow that. This depends on its settings and on the ` +
      "faults, which a history does not contain: see the verdict of the run.",
  ];
}

function movedLines(operation: Operation, moved: Moves): Operation {
  const { invokeLine, completeLine } = operation;
  return {
    ...operation,
    invokeLine: moved.get(invokeLine) ?? invokeLine,
    completeLine: moved.get(completeLine ?? 0) ?? completeLine,
  };
}

function judgeJepsen(
  history: JepsenHistory,
  file: string,
  question: Question,
  nowMs: CheckClock,
): JepsenVerdict & Remarks {
  const { operations } = history;
  const model = question.model === undefined ? inferModel(operations, file) : modelNamed(question.model);
  requireConsistencyModels([model], question.consistencyModels);
  requireRegisters(model, question.initialValue);
  const { result, notes } = withEqualTimes<JepsenOperation, CountedFinding>(operations, question, {
    momentsOf: (each) =>
      momentsOfEnds(
        each.process,
        [each.invokePosition, each.invokedAtNs, each.invokeLine],
        [each.completePosition, each.completedAtNs, each.completeLine],
      ),
    check(moved) {
      const ordered = moved.size === 0 ? operations : movedPositions(operations, moved);
      return checkKeys(ordered, model, { ...question, budget: new Budget(limitsFor(question.timeLimitMs), nowMs) });
    },
  });
  const ofStart = notesOnInitialValue(
    result,
    question.initialValue === undefined ? suspectsOf(model, operations, result) : [],
    (initialValue) => judgeJepsen(history, file, { ...question, initialValue }, nowMs),
  );
  const statistics = {
    events: history.events,
    operations: operations.length,
    ...countOutcomes(operations),
    processes: new Set(operations.map(({ process }) => process)).size,
    keys: new Set(operations.map(({ key }) => key).filter((key) => key !== null)).size,
  };
  const { figures, ...finding } = result;
  const check = { ...finding, diagram: diagramOfFinding(result) };
  return {
    verdict: check.verdict,
    reason: check.reason,
    operations: check.operations,
    diagram: check.diagram,
    checks: [check],
    ...figures,
    statistics,
    model: model.name,
    notes: [...history.notes, ...notes, ...ofStart],
  };
}

/** The initial values that may explain a finding. */
function suspectsOf({ asOwn }: Model, all: readonly JepsenOperation[], { operations }: Finding): readonly Json[] {
  const [first] = operations;
  if (asOwn === undefined || first === undefined) return [];
  return suspectedValues(asOwn(all.filter(({ key }) => key === first.key)), asOwn(operations));
}

function movedPositions(operations: readonly JepsenOperation[], moved: Moves): readonly JepsenOperation[] {
  return operations
    .map((operation) => ({
      ...operation,
      invokePosition: moved.get(operation.invokePosition) ?? operation.invokePosition,
      completePosition: moved.get(operation.completePosition ?? 0) ?? operation.completePosition,
    }))
    .sort((a, b) => a.invokePosition - b.invokePosition);
}

function judgeQueue(read: AnyHistory, question: Question, nowMs: CheckClock): AnyVerdict {
  // The check refuses inputs that are not those of a queue.
  return judgeByUserModel(fifoQueue as UserModel<unknown, unknown>, callsOf(read), question, nowMs);
}

function judgeByUserModel(
  model: UserModel<unknown, unknown>,
  calls: readonly FileCall[],
  question: Question,
  nowMs: CheckClock,
): AnyVerdict {
  const lines = calls.flatMap(({ line }) => line ?? []);
  const options = { nowMs, timeLimitMs: question.timeLimitMs, lines: new Set(lines).size < calls.length ? [] : lines };
  const { result, notes } = withEqualTimes<FileCall, Omit<UserVerdict, "checks">>(calls, question, {
    momentsOf: ({ process, start, end = null, line = null, endLine = null, times }) =>
      times === undefined ? [] : momentsOfEnds(String(process), [start, times[0], line], [end, times[1], endLine]),
    check(moved) {
      const numbers = new Map<Call, number>(
        calls.map((call, index) => [
          { ...call, start: moved.get(call.start) ?? call.start, end: moved.get(call.end ?? 0) ?? call.end },
          index + 1,
        ]),
      );
      const verdict = checkModel(model, [...numbers.keys()], options);
      return { ...verdict, order: verdict.order.flatMap((call) => numbers.get(call) ?? []) };
    },
  });
  const { order, statistics, ...finding } = result;
  const checks = [{ name: "linearizable", ...finding }];
  return { ...finding, checks, statistics, model: question.model ?? null, notes, order };
}
