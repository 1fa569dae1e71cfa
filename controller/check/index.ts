/** The history checker. All of it except the readers of files also runs in a browser. */

export { type CheckOptions, type CheckResult, judge, type Verdict, type VerdictName } from "./check.ts";
export { checkHistory } from "./check-events.ts";
export { findMiscounts, type Miscount } from "./exactly-once.ts";
export { describe, describeTogether, diagramOf, momentsOf } from "./explain.ts";
export { checkHistoryFile, readHistory } from "./history/file.ts";
export { type EventType, HistoryError, type HistoryEvent, type OperationName, parseEvent } from "./history/history.ts";
export { type History, HistoryBuilder, historyOf, type Operation } from "./history/operations.ts";
export { type CheckLimits, checkLimits } from "./linearizability/budget.ts";
export { type Contradiction, firstContradiction, isContradictory } from "./linearizability/contradiction.ts";
export {
  type AssertionOptions,
  assertLinearizable,
  checkModel,
  type ModelCheckOptions,
  type ModelVerdict,
} from "./own-model/check-model.ts";
export {
  type Call,
  type Growth,
  type GrowthDeclaration,
  type Model,
  ModelError,
  type Transition,
} from "./own-model/model.ts";
export { createRecorder, type Recorder, type RecorderOptions } from "./own-model/recorder.ts";
export { type Progress, progressOf, type Recovery, recoveryAfter } from "./progress.ts";
export { fifoQueue, type QueueInput } from "./queue/model.ts";
export type { FinalReads, Generate, MayWait, NodesWithClients, ReadinessRequest } from "./workloads/generator.ts";
export type {
  HttpEnding,
  HttpHeaders,
  HttpRequest,
  HttpResponse,
  OutcomeOf,
  ServerSentEvent,
} from "./workloads/http-calls.ts";
