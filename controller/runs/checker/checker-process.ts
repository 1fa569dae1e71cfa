/** The process that reads and checks histories for `checker.ts`, one after another. */

import { on } from "node:events";
import { stackOf } from "../../../device/errors.ts";
import { joinParent } from "../../base/child/parent.mjs";
import { UserError } from "../../base/shell.ts";
import { type AnyVerdict, judgeAny } from "../../check/any-verdict.ts";
import { type AnyHistory, readAnyHistory } from "../../check/history/formats.ts";
import { HistoryError } from "../../check/history/history.ts";
import { ChoiceError } from "../../check/jepsen/choice.ts";
import type { SearchProgress } from "../../check/linearizability/budget.ts";
import type { CheckerMessage, Job, Piece } from "./checker.ts";

const inbox = on(process, "message");
const send = joinParent<CheckerMessage>();

const reportEveryMs = 200;
let reportedMs = 0;

for (;;) {
  const job = await receive<Job>();
  try {
    send({ kind: "verdict", verdict: await judge(job) });
  } catch (error) {
    send(explain(error));
  }
}

/** Workloads, services and the loader of models are slow to load, and most histories need none of them. */
async function judge(job: Job): Promise<AnyVerdict> {
  const { name, question, modelPath } = job;
  const judgeEvents =
    modelPath === undefined
      ? (read: AnyHistory) => judgeAny(read, name, question, readClock)
      : await (await import("./model-file.ts")).loadModelFile(modelPath, job, readClock);
  const history = await readAnyHistory(pieces(), name);
  return history.format === "calls" || job.run !== undefined || question.workload !== undefined
    ? (await import("./stored-history.ts")).judgeStored(history, job, judgeEvents)
    : judgeEvents(history);
}

function readClock(progress: SearchProgress): number {
  const nowMs = performance.now();
  if (nowMs - reportedMs >= reportEveryMs && progress.keysDone + progress.shareOfKey > 0) {
    reportedMs = nowMs;
    send({ kind: "progress", progress });
  }
  return nowMs;
}

async function* pieces(): AsyncGenerator<Uint8Array> {
  for (;;) {
    send({ kind: "more" });
    const { piece } = await receive<Piece>();
    if (piece === null) return;
    yield piece;
  }
}

function explain(error: unknown): CheckerMessage {
  if (error instanceof HistoryError || error instanceof ChoiceError || error instanceof UserError)
    return { kind: "refusal", message: error.message };
  // Maps, arrays and texts have largest sizes of their own.
  const isTooLarge = error instanceof RangeError && /maximum size|Invalid \w+ length|allocation/.test(error.message);
  return isTooLarge ? { kind: "full" } : { kind: "fault", stack: stackOf(error) };
}

async function receive<Order>(): Promise<Order> {
  return (await inbox.next()).value?.[0];
}
