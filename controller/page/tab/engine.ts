/** The page's side of the worker that runs the simulator. */

import type { FilmPart } from "../film/film.ts";
import type { ExplainRequest, FromWorker, RunDescription, SeedRequest, ToWorker } from "../worker/protocol.ts";

/** Called with each part of a run's film. */
export type OnPart = (part: FilmPart) => void;

/** A run in the worker. */
export type EngineRun = {
  /** Continues the run. Does nothing while an earlier request is being processed, or after the end. */
  extend(untilUs: number): void;
  forget(): void;
};

/** The worker scripts. `whole-worker.js` adds the parts that few runs need. */
export type WorkerScript = "worker.js" | "whole-worker.js";

export class Engine {
  readonly #start: (script: WorkerScript) => Worker;
  readonly #workers = new Map<WorkerScript, Worker>();
  /** By the number of a run or search. */
  readonly #workerOf = new Map<number, Worker>();
  readonly #listeners = new Map<number, (message: FromWorker) => void>();
  readonly #onFailure: (reason: string) => void;
  readonly #afterPaint: (callback: () => void) => void;
  #runs = 0;

  /**
   * Starts the default worker.
   *
   * @param onFailure Called with the reason if a run fails, or if a worker cannot start.
   * @param afterPaint Calls a function after the next paint. Runs are extended only then: otherwise, on a busy machine,
   *   the simulator would delay the first paint.
   */
  constructor(
    start: (script: WorkerScript) => Worker,
    onFailure: (reason: string) => void,
    afterPaint: (callback: () => void) => void,
  ) {
    this.#start = start;
    this.#onFailure = onFailure;
    this.#afterPaint = afterPaint;
    this.#workerFor("worker.js");
  }

  /** @param sinceUs When the film begins, for a run in which the user can act. */
  run(run: RunDescription, untilUs: number, onPart: OnPart, sinceUs: number | null = null): EngineRun {
    let isBusy = true;
    const id = this.#listen((message) => {
      if (message.type !== "part") return;
      isBusy = message.isLast;
      onPart(message.part);
    });
    this.#send({ type: "run", id, run, sinceUs, untilUs });
    return {
      extend: (until) => {
        if (isBusy) return;
        isBusy = true;
        this.#afterPaint(() => this.#send({ type: "extend", id, untilUs: until }));
      },
      forget: () => this.#forget(id),
    };
  }

  /** Runs many seeds, or explains a failure. Returns a function that ends the work. */
  request(request: SeedRequest | ExplainRequest, onResult: (message: FromWorker) => void): () => void {
    const id = this.#listen(onResult);
    this.#send({ ...request, id });
    return () => this.#forget(id);
  }

  /** Allocates an ID, and forwards all messages with that ID to `listener`, except failures. */
  #listen(listener: (message: FromWorker) => void): number {
    this.#runs += 1;
    this.#listeners.set(this.#runs, (message) => {
      if (message.type === "failed") this.#onFailure(message.reason);
      else listener(message);
    });
    return this.#runs;
  }

  #forget(id: number): void {
    this.#listeners.delete(id);
    this.#send({ type: "forget", id });
    this.#workerOf.delete(id);
  }

  #send(message: ToWorker): void {
    if ("run" in message) {
      const script = message.type === "run" ? scriptOf(message.run) : "whole-worker.js";
      this.#workerOf.set(message.id, this.#workerFor(script));
    }
    this.#workerOf.get(message.id)?.postMessage(message);
  }

  /** The worker with this script, which is started when it is first needed. */
  #workerFor(script: WorkerScript): Worker {
    const started = this.#workers.get(script);
    if (started !== undefined) return started;
    const worker = this.#start(script);
    worker.addEventListener("message", ({ data }: MessageEvent<FromWorker>) => this.#listeners.get(data.id)?.(data));
    worker.addEventListener("error", ({ message }) => this.#onFailure(message || "the simulator could not be loaded"));
    this.#workers.set(script, worker);
    return worker;
  }
}

const commonPromises: readonly string[] = ["linearizable", "exactly-once", "available", "leader"];

function scriptOf({ bench, experiment, mutant, conditions }: RunDescription): WorkerScript {
  const { workload, expect, faults } = experiment;
  // Acts make brokers withhold messages without the planner.
  const plainDrivers = faults.length === 0 ? ["virtual", "broker"] : ["virtual"];
  const hasRealCutters = bench.cutters.some(({ driver }) => !plainDrivers.includes(driver));
  const needsService =
    workload.kind !== undefined || expect.some(({ promise }) => !commonPromises.includes(promise.kind));
  const isUsual =
    mutant === null && conditions === undefined && !hasRealCutters && !needsService && bench.delays === undefined;
  return isUsual ? "worker.js" : "whole-worker.js";
}
