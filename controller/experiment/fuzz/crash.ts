/** The answer to a job whose run threw an error, ended its worker, or never ended. */

import { mutantNamed } from "../../../sim/mutants.ts";
import type { Answer, Job, Progress, SeedSummary } from "./jobs.ts";
import type { Failure } from "./seed-run.ts";

/**
 * A crash is a failure of the seed that was running, which reproduces it. A crash during shrinking leaves the failure that
 * was found before; a job that only shrinks then has no answer.
 */
export function answerAfterCrash(job: Job, progress: Progress, crash: Failure, busyMs: number): Answer | null {
  const { seed } = progress;
  switch (job.kind) {
    case "seed":
      return crashedSeed(seed, crash, busyMs);
    case "shrink":
      return null;
    case "probe":
      return { kind: "probe", mutant: job.mutant, caught: true };
    case "hunt": {
      const { section = "", consequence = "" } = mutantNamed(job.mutant) ?? {};
      const { by, detail } = progress.shrinks ?? crash;
      const about = {
        name: job.mutant,
        section,
        consequence,
        replication: job.replication,
        seeds: seed - job.fromSeed + 1,
      };
      const report = { ...about, caught: true, seed, by, detail, faultNumbers: [], faults: [] };
      return { kind: "hunt", report, crashed: true };
    }
    default:
      return job satisfies never;
  }
}

/** The summary of a seed that has no result except its failure. */
export function crashedSeed(seed: number, failure: Failure, busyMs: number): SeedSummary {
  return { ...emptySummary(seed, busyMs), failure, crashed: true };
}

/** The summary of a seed that has simulated no bench. */
export function emptySummary(seed: number, busyMs: number): SeedSummary {
  return {
    kind: "seed",
    seed,
    failure: null,
    crashed: false,
    undecided: false,
    lostRecords: 0,
    fingerprint: "",
    virtualUs: 0,
    busyMs,
    events: 0,
    operations: { ok: 0, fail: 0, info: 0 },
    elections: 0,
    faults: {},
    network: null,
    situations: [],
  };
}
