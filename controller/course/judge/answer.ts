/** Runs the judge's jobs, in a child process or in a web worker. */

import { messageOf, stackOf } from "../../../device/errors.ts";
import { type Checks, checkOf, grade, trySeeds } from "../grade.ts";
import { checkSteps } from "../labs/step-checks.ts";
import { traceOf, traceOfPlay } from "../scenes/tracing.ts";
import type { Job, JudgeMessage } from "./jobs.ts";

/** Never throws: an internal error in Adrift is returned as a `fault` message. */
export function answerTo(job: Job, checks: Checks): JudgeMessage {
  try {
    return { kind: "answer", answer: run(job, checks) };
  } catch (error) {
    return { kind: "fault", message: messageOf(error), stack: stackOf(error) };
  }
}

function run(job: Job, checks: Checks) {
  switch (job.kind) {
    case "grade":
      return grade(checks, job.bundle, job.checks, job.earlier);
    case "seeds":
      return trySeeds(checks, job.bundle, job.passed, job.round);
    case "trace":
      return { trace: traceOf(checkOf(checks, job.check), job.bundle, job.failure) };
    case "play":
      return { trace: traceOfPlay(checkOf(checks, job.check), job.bundle, job.play) };
    case "steps":
      return { findings: checkSteps(job.bundle, job.names) };
    default:
      return job satisfies never;
  }
}
