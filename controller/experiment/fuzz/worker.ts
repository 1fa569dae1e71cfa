/** A worker thread of a campaign: runs one job after another. */

import { parentPort, workerData } from "node:worker_threads";
import { stackOf } from "../../../device/errors.ts";
import { runHostileSeed } from "../../../sim/hostile/run.ts";
import { type Laws, lawful, type Mutant } from "../../../sim/laws.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import type { SimulatedRun } from "../run-result.ts";
import { crashedSeed, emptySummary } from "./crash.ts";
import { failureOf } from "./hostile-seed.ts";
import { firstFailure, hunt } from "./hunt.ts";
import type { Answer, Job, Progress, SeedSummary, WorkerSetup } from "./jobs.ts";
import { isHostileSeed } from "./seed.ts";
import { runSeed } from "./seed-run.ts";
import { shrink } from "./shrink.ts";

const { stop } = workerData as WorkerSetup;
const supervision = { shouldContinue: () => Atomics.load(stop, 0) === 0, onRun };

parentPort?.on("message", (job: Job) => parentPort?.postMessage(answerTo(job)));

function answerTo(job: Job): Answer {
  switch (job.kind) {
    case "seed":
      return summaryOf(job);
    case "shrink":
      return { kind: "shrink", ...shrink(job.seed, job.failure, { ...job, laws: lawsOf(job.mutant), ...supervision }) };
    case "hunt":
      return { kind: "hunt", report: hunt(find(job.mutant), { ...job, ...supervision }), crashed: false };
    case "probe": {
      const { seeds, found } = firstFailure(find(job.mutant), { ...job, ...supervision });
      return { kind: "probe", mutant: job.mutant, caught: found !== null || (seeds < job.seedsMax ? null : false) };
    }
    default:
      return job satisfies never;
  }
}

function summaryOf({ seed, mutant, replication }: Extract<Job, { readonly kind: "seed" }>): SeedSummary {
  const startedMs = performance.now();
  onRun(seed, null);
  try {
    if (isHostileSeed(seed)) {
      const run = runHostileSeed(seed, lawsOf(mutant).rules, replication);
      const { fingerprint, elections, schedules, steps } = run;
      const figures = { fingerprint, elections, hostile: { schedules, steps } };
      return { ...emptySummary(seed, performance.now() - startedMs), ...figures, failure: failureOf(run) };
    }
    const { run, failure, undecided, lostRecords } = runSeed(seed, { laws: lawsOf(mutant), replication });
    return {
      kind: "seed",
      seed,
      failure,
      crashed: false,
      undecided,
      lostRecords,
      fingerprint: run.fingerprint,
      virtualUs: run.durationUs,
      busyMs: performance.now() - startedMs,
      events: run.events,
      operations: outcomesOf(run),
      elections: run.elections,
      faults: run.faults,
      network: run.network,
      situations: run.situations,
    };
  } catch (error) {
    const failure = { by: "an error in the simulation", detail: stackOf(error), atUs: null };
    return crashedSeed(seed, failure, performance.now() - startedMs);
  }
}

function outcomesOf({ history }: SimulatedRun): SeedSummary["operations"] {
  const outcomes = { invoke: 0, ok: 0, fail: 0, info: 0 };
  for (const { type } of history) outcomes[type] += 1;
  const { invoke, ok, fail } = outcomes;
  // Operations still open at the end have an unknown outcome too.
  return { ok, fail, info: invoke - ok - fail };
}

function onRun(seed: number, shrinks: Progress["shrinks"]): void {
  parentPort?.postMessage({ kind: "progress", seed, shrinks } satisfies Progress);
}

function lawsOf(mutant: string | null): Laws {
  return mutant === null ? lawful : find(mutant).laws;
}

function find(name: string): Mutant {
  const mutant = mutantNamed(name);
  if (mutant === undefined) throw new RangeError(`There is no mutant ${name}.`);
  return mutant;
}
