/** The workers of a campaign. */

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { answerAfterCrash } from "./crash.ts";
import type { Answer, Crash, Job, Progress } from "./jobs.ts";
import type { Failure } from "./seed-run.ts";

export type PoolSettings = {
  /** The module that answers jobs. */
  readonly entry: URL;
  /** The processor time after which one run counts as endless. A run usually takes a fraction of a second. */
  readonly runMsMax: number;
};

const defaults: PoolSettings = { entry: new URL("./worker-entry.mjs", import.meta.url), runMsMax: 60_000 };

/** A pool with one worker per core. Workers share nothing, so a crash fails only its own job. */
export class WorkerPool {
  readonly #workers: readonly CampaignWorker[];

  /** Creates one worker per core, but no more than there are jobs. */
  constructor(jobsMax: number, settings = defaults) {
    const size = Math.max(1, Math.min(availableParallelism(), jobsMax));
    this.#workers = Array.from({ length: size }, () => new CampaignWorker(settings));
  }

  get size(): number {
    return this.#workers.length;
  }

  /**
   * Assigns jobs to free workers until `next` returns `null`.
   *
   * @param take Receives each answer as it arrives.
   */
  async work<Given extends Job>(next: () => Given | null, take: (answer: AnswerTo<Given>, job: Given) => void) {
    await Promise.all(
      this.#workers.map(async (worker) => {
        for (let job = next(); job !== null; job = next()) {
          const answer = await worker.ask(job);
          if (answer !== null && isAnswerTo(answer, job)) take(answer, job);
        }
      }),
    );
  }

  /** Asks workers to stop long jobs early. */
  stop(): void {
    for (const worker of this.#workers) worker.stop();
  }

  /** Terminates all workers immediately. */
  async close(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.end()));
  }
}

/** The type of answer to a job. */
export type AnswerTo<Given extends Job> = Extract<Answer, { readonly kind: Given["kind"] }>;

function isAnswerTo<Given extends Job>(answer: Answer, job: Given): answer is AnswerTo<Given> {
  return answer.kind === job.kind;
}

type Task = {
  readonly job: Job;
  readonly resolve: (answer: Answer | null) => void;
  readonly reject: (error: Error) => void;
  readonly startedMs: number;
  /** The current run; `null` until the first one begins. */
  progress: Progress | null;
};

/** One process at a time: after a crash, the next job starts a new one. */
class CampaignWorker {
  readonly #settings: PoolSettings;
  #process: ChildProcess | null = null;
  /** The job that awaits its answer; `null` between jobs. */
  #task: Task | null = null;
  #isStopped = false;

  constructor(settings: PoolSettings) {
    this.#settings = settings;
  }

  /** Runs one job. Call it again only after the answer. Rejects if the process fails before it runs a seed. */
  ask(job: Job): Promise<Answer | null> {
    return new Promise((resolve, reject) => {
      this.#task = { job, resolve, reject, startedMs: performance.now(), progress: null };
      this.#process ??= this.#start();
      if (this.#isStopped) this.#process.send("stop");
      this.#process.send(job);
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#process?.send("stop");
  }

  async end(): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child?.connected !== true) return;
    child.disconnect();
    await once(child, "exit");
  }

  #start(): ChildProcess {
    const { entry, runMsMax } = this.#settings;
    const program = new URL("./worker-process.mjs", import.meta.url);
    const child = fork(program, [entry.href, String(runMsMax)], { serialization: "advanced" });
    // A process that was replaced still emits events until it has ended.
    const receive = (message: Answer | Progress | Crash): void => {
      if (child === this.#process) this.#receive(message);
    };
    const crash = (detail: string): void =>
      receive({ kind: "crash", failure: { by: "a crash of the simulation", detail, atUs: null } });
    child.on("message", receive);
    child.on("error", (error) => crash(error.message));
    child.on("close", (status, signal) =>
      crash(`Its process ended with ${signal ?? `status ${status}`}. It may have run out of memory.`),
    );
    return child;
  }

  #receive(message: Answer | Progress | Crash): void {
    if (message.kind === "crash") {
      this.#process?.kill("SIGKILL");
      this.#process = null;
    }
    const task = this.#task;
    if (task === null) return;
    if (message.kind === "progress") {
      task.progress = message;
      return;
    }
    this.#task = null;
    if (message.kind === "crash") settleAfterCrash(task, message.failure);
    else task.resolve(message);
  }
}

function settleAfterCrash({ job, progress, startedMs, resolve, reject }: Task, crash: Failure): void {
  if (progress === null) reject(new Error(`A worker of the campaign failed before it ran a seed. ${crash.detail}`));
  else resolve(answerAfterCrash(job, progress, crash, performance.now() - startedMs));
}
