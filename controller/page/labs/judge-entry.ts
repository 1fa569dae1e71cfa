/**
 * The entry point of the worker that runs learners' code. Its content security policy allows `eval` and blobs, which no
 * other script may use, and forbids the network. The page terminates the worker if the code hangs.
 */

import { answerTo } from "../../course/judge/answer.ts";
import type { Job } from "../../course/judge/jobs.ts";
import { watchPulse } from "../../course/judge/pulse.ts";
import { browserChecks } from "../../course/labs/browser-checks.ts";
import { useRealms } from "../../course/script/learner.ts";
import { stackFramesMax } from "../../course/script/places.ts";
import { canLoadBlobs, evaluateAsBlob } from "./blob-scripts.ts";
import type { FromJudge } from "./tab-judge.ts";
import { restrictWorker } from "./worker-realm.ts";

/** A longer time between two looks at the clock is a stall of the machine, or a tab in the background. */
const lookMsMax = 100;
const beatEveryMs = 200;

const send: (message: FromJudge) => void = postMessage.bind(globalThis);
// Chromium's ten frames may all be Adrift's, above the learner's call.
Object.assign(Error, { stackTraceLimit: stackFramesMax });
if (canLoadBlobs()) useRealms(() => evaluateAsBlob);

let spentMs = 0;
let lookedMs = 0;
let beatMs = 0;

/** Wall-clock time without stalls, since a worker cannot measure CPU time. */
function workedMs(): number {
  const nowMs = performance.now();
  spentMs += Math.min(nowMs - lookedMs, lookMsMax);
  lookedMs = nowMs;
  return spentMs;
}

watchPulse({
  workedMs,
  onPulse(isInCall) {
    if (isInCall || workedMs() - beatMs < beatEveryMs) return;
    beatMs = spentMs;
    send({ kind: "beat" });
  },
});

// Ignore rejections in the learner's code: a handler that returns a promise is reported as a mistake.
addEventListener("unhandledrejection", (event) => event.preventDefault());
addEventListener("message", ({ data }: MessageEvent<Job>) => {
  send({ kind: "beat" });
  const answer = answerTo(data, browserChecks);
  // The learner's promises run first, and may never end.
  setTimeout(() => send({ ...answer, isSpent: hasChangedBuiltIns() }));
});
// This comes last, since it removes `addEventListener` too.
const hasChangedBuiltIns = restrictWorker();
