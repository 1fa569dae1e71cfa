/** The workers of a campaign. */

import { availableParallelism } from "node:os";
import { Child, forkModule } from "../../base/child/child.ts";
import { answerAfterCrash } from "./crash.ts";
import type { Answer, Crash, Job, Progress } from "./jobs.ts";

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
  #isClosed = false;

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
          if (this.#isClosed) return;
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
    this.#isClosed = true;
    await Promise.all(this.#workers.map((worker) => worker.end()));
  }
}

/** The type of answer to a job. */
export type AnswerTo<Given extends Job> = Extract<Answer, { readonly kind: Given["kind"] }>;

function isAnswerTo<Given extends Job>(answer: Answer, job: Given): answer is AnswerTo<Given> {
  return answer.kind === job.kind;
}

/** One process at a time: after a crash, the next job starts a new one. */
class CampaignWorker {
  readonly #settings: PoolSettings;
  #child: Child<Job | "stop", Answer | Progress | Crash> | null = null;
  #isStopped = false;

  constructor(settings: PoolSettings) {
    this.#settings = settings;
  }

  /** Runs one job. Call it again only after the answer. Rejects if the process fails before it runs a seed. */
  async ask(job: Job): Promise<Answer | null> {
    const startedMs = performance.now();
    if (this.#child === null || this.#child.endedWith !== null) {
      const { entry, runMsMax } = this.#settings;
      const program = new URL("./worker-process.mjs", import.meta.url);
      this.#child = new Child(forkModule(program, { serialization: "advanced" }, [entry.href, String(runMsMax)]));
    }
    const child = this.#child;
    if (this.#isStopped) child.send("stop");
    child.send(job);
    let progress: Progress | null = null;
    let message = await child.receive();
    for (; message?.kind === "progress"; message = await child.receive()) progress = message;
    if (message !== null && message.kind !== "crash") return message;
    await child.end();
    const detail = `Its process ended with ${child.endedWith}. It may have run out of memory.`;
    const crash = message?.failure ?? { by: "a crash of the simulation", detail, atUs: null };
    if (progress === null) throw new Error(`A worker of the campaign failed before it ran a seed. ${crash.detail}`);
    return answerAfterCrash(job, progress, crash, performance.now() - startedMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#child?.send("stop");
  }

  async end(): Promise<void> {
    await this.#child?.end();
  }
}
