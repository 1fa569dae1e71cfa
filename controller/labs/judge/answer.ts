/** Runs the judge's jobs, in a child process or in a web worker. */

import { stackOf } from "../../../device/errors.ts";
import { type Checks, grade, request } from "../grade.ts";
import type { Job, JudgeMessage } from "./jobs.ts";

/** Never throws: an internal error in Adrift is returned as a `fault` message. */
export function answerTo(job: Job, checks: Checks): JudgeMessage {
  try {
    return { kind: "answer", answer: run(job, checks) };
  } catch (error) {
    return { kind: "fault", stack: stackOf(error) };
  }
}

function run(job: Job, checks: Checks) {
  switch (job.kind) {
    case "grade":
      return grade(checks, job.bundle, job.checks, job.earlier);
    case "seeds": {
      const endMs = performance.now() + job.forMs;
      const shouldContinue = (seeds: number) => seeds < job.seedsMax && performance.now() < endMs;
      return request(checks, job.bundle, job.checks, job.fromSeed, shouldContinue);
    }
    default:
      return job satisfies never;
  }
}
