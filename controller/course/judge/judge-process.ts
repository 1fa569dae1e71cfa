/** The process that runs learners' code: it can be ended at any time. */

import { Worker } from "node:worker_threads";
import { joinParent } from "../../base/child/parent.mjs";
import { allChecks } from "../labs/checks.ts";
import { useRealms } from "../script/learner.ts";
import { scriptName } from "../script/places.ts";
import { answerTo } from "./answer.ts";
import type { Job, JudgeMessage } from "./jobs.ts";
import { watchPulse } from "./pulse.ts";
import { createRealm } from "./realm.ts";

/** `Limits` ends loops and runs earlier. These are for what it cannot interrupt, such as a regular expression. */
const limits = { callMsMax: 3_000, checkMsMax: 20_000, memoryMax: 700 * 1_024 * 1_024 };

/** A counter that is 0 while nothing runs, and whether the learner's code runs. Shared with the watchdog's thread. */
const pulse = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
/** In CPU time, a busy machine reaches the same verdicts as an idle one. */
const workedMs = (): number => process.cpuUsage().user / 1_000;
watchPulse({
  workedMs,
  onPulse(isInCall) {
    Atomics.add(pulse, 0, 1);
    Atomics.store(pulse, 1, Number(isInCall));
  },
});
new Worker(new URL("./watchdog.mjs", import.meta.url), { workerData: { pulse, scriptName, ...limits } }).unref();
useRealms(createRealm);

const send = joinParent<JudgeMessage>();
// Ignore rejections in the learner's code: a handler that returns a promise is reported as a mistake.
process.on("unhandledRejection", () => undefined);
process.on("message", (job: Job) => {
  const answer = answerTo(job, allChecks);
  // The watchdog must also see the learner's promises, which run after this function and may never end.
  setImmediate(() => {
    Atomics.store(pulse, 0, 0);
    send(answer);
  });
});
