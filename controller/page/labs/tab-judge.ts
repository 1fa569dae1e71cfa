/** The page's side of the worker that runs learners' code. */

import type { AnswerTo, Job, JudgeMessage } from "../../course/judge/jobs.ts";
import type { Mistake } from "../../course/script/learner.ts";
import { interrupted, type Judge } from "../../course/session.ts";

/**
 * What the worker sends. It beats when it begins a job, and then while the job makes progress. It is spent if the code has
 * changed a built-in, as in `Array.prototype.last = …`, which the next version of the code must not inherit.
 */
export type FromJudge = (JudgeMessage & { readonly isSpent: boolean }) | { readonly kind: "beat" };

/**
 * The worker ends endless loops itself. These limits are for all other code that does not end, and for a worker that does not
 * load. They count ticks, so that a stall of the machine counts as one.
 */
const silence = { tickMs: 500, ticksMax: 20, ticksToBeginMax: 120 } as const;

const hang: Mistake = {
  problem:
    "The program was stopped, because one step did not end in time. Does a recursion never end, or has a value grown very large?",
  place: null,
};
const workerFile = "labs-judge.js";
const retryEveryMs = 1_000;

/** The worker's script could not be fetched, or did not start. */
export class WorkerNotLoaded extends Error {
  constructor() {
    super(`${workerFile} could not be loaded. Check that the page's server still runs.`);
  }
}

/** Resolves when the server sends the worker's script again, or when that is no longer wanted. */
export async function untilWorkerIsServed(isWanted: () => boolean): Promise<void> {
  do await new Promise((resolve) => setTimeout(resolve, retryEveryMs));
  while (isWanted() && !(await fetch(workerFile, { method: "HEAD" }).catch(() => null))?.ok);
}

/** Judges code in a worker, one job at a time. Starts another worker when code has hung. */
export class TabJudge implements Judge {
  #worker: Worker | null = null;
  /** Ends the wait for the latest job. Has no effect once that is answered. */
  #cancel: (() => void) | null = null;

  close(): void {
    this.#worker?.terminate();
    this.#worker = null;
    this.#cancel?.();
  }

  interrupt(): void {
    this.close();
  }

  /** Rejects with a plain message if the worker itself fails. */
  ask<Given extends Job>(job: Given): Promise<AnswerTo<Given>> {
    const worker = this.#worker ?? new Worker(workerFile);
    this.#worker = worker;
    let timer = 0;
    return new Promise<AnswerTo<Given>>((resolve, reject) => {
      let hasBegun = false;
      let ticks = 0;
      const fail = (error: Error): void => {
        reject(error);
        this.close();
      };
      timer = setInterval(() => {
        ticks += 1;
        if (ticks > silence.ticksToBeginMax) fail(new WorkerNotLoaded());
        if (!hasBegun || ticks <= silence.ticksMax) return;
        resolve(hang);
        this.close();
      }, silence.tickMs);
      worker.onmessage = ({ data }: MessageEvent<FromJudge>) => {
        hasBegun = true;
        ticks = 0;
        if (data.kind === "fault") fail(new Error(data.message));
        if (data.kind !== "answer") return;
        resolve(data.answer as AnswerTo<Given>);
        if (data.isSpent) this.close();
      };
      worker.onerror = ({ message }) => {
        // A worker that is ended while it loads may still report that.
        if (worker === this.#worker) fail(message ? new Error(message) : new WorkerNotLoaded());
      };
      this.#cancel = () => resolve(interrupted);
      worker.postMessage(job);
    }).finally(() => clearInterval(timer));
  }
}
