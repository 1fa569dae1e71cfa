/** The jobs of a campaign's workers, and their answers. */

import type { Replication } from "../../../hardware/model.ts";
import type { Situation } from "../../../sim/checks/situations.ts";
import type { NetworkCounters } from "../../../sim/network/network-types.ts";
import type { FaultKind } from "../model.ts";
import type { MutantReport } from "./hunt.ts";
import type { Failure } from "./seed-run.ts";
import type { Shrunk } from "./shrink.ts";

/** A job for a worker. */
export type Job = Task & { readonly replication: Replication };

type Task =
  /** Runs one seed. */
  | { readonly kind: "seed"; readonly seed: number; readonly mutant: string | null }
  /** Shrinks the faults of a failing seed. */
  | { readonly kind: "shrink"; readonly seed: number; readonly failure: Failure; readonly mutant: string | null }
  /** Finds the first seed that catches a mutant. */
  | { readonly kind: "hunt"; readonly mutant: string; readonly fromSeed: number; readonly seedsMax: number }
  /** Tests whether any of these seeds catches a mutant. */
  | { readonly kind: "probe"; readonly mutant: string; readonly fromSeed: number; readonly seedsMax: number };

/** The answer to the job of the same kind. */
export type Answer = SeedSummary | ShrunkFailure | HuntResult | ProbeResult;

/** Sent before each run of a job, so that the pool can attribute a crash. `shrinks` is the failure that the run tries to shrink. */
export type Progress = { readonly kind: "progress"; readonly seed: number; readonly shrinks: Failure | null };

/** Sent instead of an answer by a worker that cannot go on. */
export type Crash = { readonly kind: "crash"; readonly failure: Failure };

/** The result of one seed. */
export type SeedSummary = {
  readonly kind: "seed";
  readonly seed: number;
  readonly failure: Failure | null;
  /** The simulation itself threw an error, crashed or did not end, so it is not safe to repeat. */
  readonly crashed: boolean;
  readonly undecided: boolean;
  readonly lostRecords: number;
  readonly fingerprint: string;
  readonly virtualUs: number;
  /** How long a core worked on it. */
  readonly busyMs: number;
  readonly events: number;
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly elections: number;
  readonly faults: Partial<Record<FaultKind, number>>;
  readonly network: NetworkCounters | null;
  readonly situations: readonly Situation[];
  /** Only for a hostile seed, whose other figures are 0 except `busyMs` and `elections`. */
  readonly hostile?: { readonly schedules: number; readonly steps: number };
};

/** The faults needed to reproduce a failure. */
export type ShrunkFailure = { readonly kind: "shrink" } & Shrunk;

/** The result of a hunt. `crashed` is as for a seed; the faults are then not shrunk. */
export type HuntResult = { readonly kind: "hunt"; readonly report: MutantReport; readonly crashed: boolean };

/** Whether a mutant was caught; `null` if the worker was stopped before the answer. */
export type ProbeResult = { readonly kind: "probe"; readonly mutant: string; readonly caught: boolean | null };

/** The initial data of a worker. `stop` is a flag in shared memory: non-zero asks it to stop. */
export type WorkerSetup = { readonly stop: Int32Array };
