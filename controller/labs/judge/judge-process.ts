/** The process that runs learners' code: it can be ended at any time. */

import { Worker } from "node:worker_threads";
import { joinParent } from "../../base/child/parent.mjs";
import { allChecks } from "../checks.ts";
import { useRealms } from "../learner.ts";
import { scriptName } from "../places.ts";
import { answerTo } from "./answer.ts";
import type { Job, JudgeMessage } from "./jobs.ts";
import { watchPulse } from "./pulse.ts";
import { createRealm } from "./realm.ts";

const limits = { cpuMsMax: 1_000, memoryMax: 700 * 1_024 * 1_024 };

/** Increases with each run, and is 0 while nothing runs. Shared with the watchdog's thread. */
const pulse = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
watchPulse(() => Atomics.add(pulse, 0, 1));
new Worker(new URL("./watchdog.mjs", import.meta.url), { workerData: { pulse, scriptName, ...limits } }).unref();
useRealms(createRealm);

const send = joinParent<JudgeMessage>();
// Ignore rejections in the learner's code: a handler that returns a promise is reported as a mistake.
process.on("unhandledRejection", () => undefined);
process.on("message", (job: Job) => {
  // In processor time, a busy machine tries as many seeds as an idle one.
  const answer = answerTo(job, allChecks, () => process.cpuUsage().user / 1_000);
  // The watchdog must also see the learner's promises, which run after this function and may never end.
  setImmediate(() => {
    Atomics.store(pulse, 0, 0);
    send(answer);
  });
});
