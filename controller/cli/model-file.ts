/** `adrift check --model FILE`: loads a user's model into the checker's process, and reports its faults. */

import { basename } from "node:path";
import { runInNewContext } from "node:vm";
import { stackOf } from "../../device/errors.ts";
import { objectOr } from "../../device/json.ts";
import { UserError } from "../base/shell.ts";
import { type AnyVerdict, judgeAny } from "../check/any-verdict.ts";
import type { AnyHistory } from "../check/history/formats.ts";
import { type CheckClock, checkLimits } from "../check/linearizability/budget.ts";
import { requireModel } from "../check/own-model/guarded-model.ts";
import { ModelError } from "../check/own-model/model.ts";
import { loadDefaultExport } from "../runs/load-program.ts";
import type { Job } from "./checker.ts";

/** Time beside the search, for the largest history on a busy machine. */
const graceMs = 60_000;
const timerMsMax = 2 ** 31 - 1;

/** Returns the function that judges a history by the default export of a file. Both throw UserError if the model is at fault. */
export async function loadModelFile(
  path: string,
  { name: historyName, question }: Job,
  nowMs: CheckClock,
): Promise<(read: AnyHistory) => AnyVerdict> {
  const name = basename(path);
  const model = await loadDefaultExport(path, name);
  // Equal times may need a second search.
  const timeoutMs = Math.min(2 * (question.timeLimitMs ?? checkLimits.durationMsMax) + graceMs, timerMsMax);
  return (read) =>
    runModel(name, timeoutMs, () => {
      requireModel(model);
      return judgeAny(read, historyName, question, nowMs, model);
    });
}

function runModel(name: string, timeout: number, run: () => AnyVerdict): AnyVerdict {
  try {
    return runInNewContext("run()", { run }, { timeout, displayErrors: false });
  } catch (error) {
    // This error belongs to the other context, so it is no instance of `Error`.
    if (objectOr(error)["code"] === "ERR_SCRIPT_EXECUTION_TIMEOUT") {
      throw new UserError(`${name}: the check has run far past its time limit. Is there an endless loop in the model?`);
    }
    if (!(error instanceof ModelError)) throw error;
    const line = stackOf(error.cause).split(`${name}:`)[1]?.match(/^\d+/)?.[0];
    throw new UserError(`${name}${line === undefined ? "" : `:${line}`}: ${error.message}`);
  }
}
