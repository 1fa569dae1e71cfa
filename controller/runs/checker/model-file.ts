/** `--model FILE`: runs a user's model, and reports its faults. */

import { basename } from "node:path";
import { createContext, Script } from "node:vm";
import { stackOf } from "../../../device/errors.ts";
import { objectOr } from "../../../device/json.ts";
import type { Body } from "../../../device/node/message.ts";
import { cpuMs, hasUsedUp, starvation, timeoutsFor } from "../../base/limits/cpu-time.ts";
import { HeapFull } from "../../base/limits/heap.ts";
import { NoVerdict, UserError } from "../../base/shell.ts";
import { type AnyVerdict, judgeAny } from "../../check/any-verdict.ts";
import type { AnyHistory } from "../../check/history/formats.ts";
import { type CheckClock, checkLimits } from "../../check/linearizability/budget.ts";
import { type Call, ModelError } from "../../check/own-model/model.ts";
import { findMisfit } from "../../check/workloads/model-misfit.ts";
import { loadExports } from "../../tester/programs/modules/load-model.ts";
import type { Job } from "./checker.ts";
import { modelIn } from "./model-exports.ts";

/** Judges a history. `requests`: its calls, if `adrift test` made them. A model that does not fit those proves nothing. */
export type JudgeEvents = (read: AnyHistory, requests?: readonly Call<Body>[]) => AnyVerdict;

/** Time beside the search, for the largest history on a busy machine. */
const graceMs = 60_000;

/** Only a script can have a timeout. A test runs this one for each request. */
const script = new Script("run()");
const context = createContext();

/** Returns the function that judges a history by the default export of a file. Both throw UserError if the model is at fault. */
export async function loadModelFile(
  path: string,
  { name: historyName, question }: Job,
  nowMs: CheckClock,
): Promise<JudgeEvents> {
  const name = basename(path);
  const exported = await loadExports(path, name);
  return (read, requests) =>
    runModel(name, checkTimeoutMs(question.timeLimitMs), () => {
      const model = modelIn(exported);
      const judged = judgeAny(read, historyName, question, nowMs, model);
      if (requests === undefined || judged.verdict !== "invalid") return judged;
      const suspects = new Set(judged.operations.map((call) => objectOr(call)["input"]));
      const misfit = findMisfit(
        model,
        requests,
        requests.filter(({ input }) => suspects.has(input)),
      );
      return misfit === null ? judged : { ...judged, verdict: "unknown", reason: misfit, checks: [] };
    });
}

/** When a check with this time limit counts as endless. Equal times may need a second search. */
export function checkTimeoutMs(timeLimitMs = checkLimits.durationMsMax): number {
  return 2 * timeLimitMs + graceMs;
}

/**
 * Runs code of the model file `name`, which must be pure: after a pause or on a busy machine, it may start again.
 *
 * @throws UserError for a `ModelError`, and after `limitMs` of CPU time
 */
export function runModel<Result>(name: string, limitMs: number, run: () => Result, task = "the check"): Result {
  for (const timeout of timeoutsFor(limitMs)) {
    const sinceMs = cpuMs();
    context["run"] = run;
    try {
      return script.runInContext(context, { timeout, displayErrors: false });
    } catch (error) {
      // This error belongs to the other context, so it is no instance of `Error`.
      if (objectOr(error)["code"] !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw withPlace(error, name);
      if (hasUsedUp(limitMs, sinceMs))
        throw new UserError(`${name}: ${task} has run far past its time limit. Is there an endless loop in the model?`);
    }
  }
  throw starvation(`${task} of ${name}`);
}

function withPlace(error: unknown, name: string): unknown {
  if (!(error instanceof ModelError)) return error;
  if (error.cause instanceof HeapFull) return new NoVerdict(`There is no verdict. ${error.cause.message}`);
  const line = stackOf(error.cause).split(`${name}:`)[1]?.match(/^\d+/)?.[0];
  return new UserError(`${name}${line === undefined ? "" : `:${line}`}: ${error.message}`);
}
