/** Spreads the runs of a series over the lanes. The result is that of one run after the other, however many lanes there are. */

import type { RunWatcher } from "../run/driver.ts";
import { isVoid } from "../run/result.ts";
import type { Job, JobResult, RunJob } from "./lane.ts";
import type { WorkerLane } from "./worker-lane.ts";

/** How far a series is. */
export type SeriesProgress = {
  readonly runs: number;
  readonly of: number;
  /** Those of the runs that have ended. */
  readonly faults: number;
  readonly virtualUs: number;
};

/** Follows and stops a series. */
export type SeriesWatcher = Pick<RunWatcher, "isInterrupted"> & { onSeries?(progress: SeriesProgress): void };

/** The lanes of a test. */
export type Lanes = { readonly own: RunJob; readonly workers: readonly WorkerLane[] };

/** A job with what it has found. */
export type EndedJob = JobResult & { readonly job: Job; readonly isFromWorker: boolean };

/** A later run may still find a violation. But what leaves one run undecided often costs as much time in each other. */
const undecidedMax = 3;

/** One pass through the jobs. */
export class Dispatch {
  /** All results so far, also of jobs that have turned out to be needless. By the place of their job. */
  readonly ended = new Map<number, EndedJob>();
  readonly #jobs: readonly Job[];
  readonly #watcher: SeriesWatcher;
  readonly #errors = new Map<number, unknown>();
  /** The virtual time of the jobs that run. */
  readonly #runningUs = new Map<number, number>();
  /** The places of the jobs that no lane has begun, in order. */
  #waiting: readonly number[];
  /** The jobs from this place on are needless. It only falls. */
  #end: number;

  constructor(jobs: readonly Job[], watcher: SeriesWatcher) {
    this.#jobs = jobs;
    this.#watcher = watcher;
    this.#waiting = [...jobs.keys()];
    this.#end = jobs.length;
  }

  /** Returns the jobs up to the first that ends the series. Rejects if that one has thrown an error. */
  async run({ own, workers }: Lanes): Promise<readonly EndedJob[]> {
    const runHere = async (job: Job, watcher: RunWatcher) => ({
      ...(await own(job, watcher)),
      job,
      isFromWorker: false,
    });
    // The last run is usually the one that is stored, so it must have the paths that a replay will have. This lane begins it
    // while the workers still have work.
    const isLast = (place: number): boolean => this.#jobs[place]?.isLast === true;
    const ownWork = this.#work(runHere, (places) => places.slice(0, 1 + 2 * workers.length).find(isLast) ?? places[0]);
    const useWorker = async (worker: WorkerLane): Promise<void> => {
      let isUsable = await Promise.race([worker.ready, ownWork.then(() => false)]);
      const runThere = async (job: Job, watcher: RunWatcher): Promise<EndedJob> => {
        const result = await worker.run(job, watcher);
        isUsable = result !== null;
        return result === null ? runHere(job, watcher) : { ...result, job, isFromWorker: true };
      };
      await this.#work(runThere, (places) => places.find((place) => isUsable && !isLast(place)));
    };
    await Promise.all([ownWork, ...workers.map(useWorker)]);
    const places = Array.from({ length: this.#end }, (_, place) => place);
    for (const place of places) if (this.#errors.has(place)) throw this.#errors.get(place);
    return places.flatMap((place) => this.ended.get(place) ?? []);
  }

  /** @param choose Gets the places of the waiting jobs that are still needed. */
  async #work(
    run: (job: Job, watcher: RunWatcher) => Promise<EndedJob>,
    choose: (places: readonly number[]) => number | undefined,
  ): Promise<void> {
    for (;;) {
      const place = choose(this.#waiting.filter((each) => each < this.#end));
      const job = place === undefined ? undefined : this.#jobs[place];
      if (place === undefined || job === undefined) return;
      this.#waiting = this.#waiting.filter((each) => each !== place);
      try {
        this.ended.set(place, await run(job, this.#watcherOf(place)));
      } catch (error) {
        this.#errors.set(place, error);
      }
      this.#runningUs.delete(place);
      this.#end = Math.min(this.#end, this.#findEnd());
      this.#report();
    }
  }

  #watcherOf(place: number): RunWatcher {
    return {
      isInterrupted: () => place >= this.#end || this.#watcher.isInterrupted(),
      onProgress: (doneUs, finishingUs = 0) => {
        this.#runningUs.set(place, Math.max(this.#runningUs.get(place) ?? 0, doneUs + finishingUs));
        this.#report();
      },
    };
  }

  /** The place after the first job that ends the series, as far as the results so far show that. */
  #findEnd(): number {
    let undecided = 0;
    const last = this.#jobs.findIndex((_, place) => {
      const { verdict, result } = this.ended.get(place)?.digest ?? {};
      if (verdict === "unknown") undecided += 1;
      const isCutShort = result !== undefined && (result.interrupted || isVoid(result));
      return this.#errors.has(place) || verdict === "invalid" || isCutShort || undecided === undecidedMax;
    });
    return last === -1 ? this.#jobs.length : last + 1;
  }

  #report(): void {
    const digests = [...this.ended.values()].map(({ digest }) => digest);
    const times = [...digests.map(({ virtualUs }) => virtualUs), ...this.#runningUs.values()];
    this.#watcher.onSeries?.({
      runs: digests.length,
      of: this.#jobs.length,
      faults: digests.reduce((sum, { result }) => sum + result.faults.length, 0),
      virtualUs: times.reduce((sum, each) => sum + each, 0),
    });
  }
}
