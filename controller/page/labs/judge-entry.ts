/**
 * The entry point of the worker that runs learners' code. Its content security policy allows `eval`, which no other
 * script may use, and forbids loading anything. The page terminates the worker if the code hangs.
 */

import { browserChecks } from "../../labs/browser-checks.ts";
import { answerTo } from "../../labs/judge/answer.ts";
import type { Job } from "../../labs/judge/jobs.ts";
import { watchPulse } from "../../labs/judge/pulse.ts";
import { createPlaceFinder, placeOfError } from "../../labs/places.ts";
import { loopGuard } from "./loop-guard.ts";
import type { FromJudge } from "./tab-judge.ts";

/** Wall-clock time, since a worker cannot measure CPU time. A normal run takes at most a twentieth of this. */
const loopMsMax = 1_000;
/** A longer time between two looks at the clock is a stall of the machine, or a tab in the background. */
const lookMsMax = 100;
const beatEveryMs = 200;
/** Reading the clock takes longer than a loop iteration. */
const turnsPerLook = 16;

let map = "";
/** The time that this run has taken, and when it was last updated. */
let spentMs = 0;
let lookedMs = 0;
let beatMs = 0;
let turns = 0;

watchPulse(() => {
  spentMs = 0;
  lookedMs = performance.now();
  if (lookedMs - beatMs < beatEveryMs) return;
  beatMs = lookedMs;
  send({ kind: "beat" });
});

Object.assign(globalThis, {
  [loopGuard]() {
    turns += 1;
    if (turns % turnsPerLook !== 0) return;
    const nowMs = performance.now();
    spentMs += Math.min(nowMs - lookedMs, lookMsMax);
    lookedMs = nowMs;
    if (spentMs < loopMsMax) return;
    const loop = new Error("This loop does not end.");
    send({ kind: "endless", place: placeOfError(loop, createPlaceFinder(map)) });
    throw loop;
  },
});

// Ignore rejections in the learner's code: a handler that returns a promise is reported as a mistake.
addEventListener("unhandledrejection", (event) => event.preventDefault());
addEventListener("message", ({ data }: MessageEvent<Job>) => {
  ({ map } = data.bundle);
  const answer = answerTo(data, browserChecks);
  // The learner's promises run first, and may never end.
  setTimeout(() => send(answer));
});

function send(message: FromJudge): void {
  postMessage(message);
}
