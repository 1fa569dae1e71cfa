/** The results of a campaign. */

import type { Replication } from "../../../hardware/model.ts";
import type { Failure } from "../../experiment/fuzz/seed-run.ts";
import type { Strength } from "../../experiment/fuzz/strength.ts";
import type { Totals } from "../../experiment/fuzz/totals.ts";

/** What running the seeds has given, on one machine or on several. */
export type SeedResults = {
  readonly totals: Totals;
  readonly failed: readonly FailedSeed[];
  /** Whether Ctrl-C ended it. */
  readonly interrupted: boolean;
  readonly wallSeconds: number;
  readonly cores: number;
};

/** A seed as it has failed, before any shrinking. */
export type FailedSeed = { readonly seed: number; readonly failure: Failure; readonly crashed: boolean };

/** The result of a campaign. */
export type Campaign = SeedResults & {
  readonly from: number;
  readonly replication: Replication | "both";
  /** By seed; the first one shrunk. */
  readonly failures: readonly FailureReport[];
  /** The mutants that the same seeds catch; `null` if not measured. */
  readonly strength: Strength | null;
};

/** A seed that failed, and how to reproduce it. */
export type FailureReport = Failure & {
  readonly seed: number;
  readonly replication: Replication;
  /** The faults that the failure needs; `null` if it was not shrunk. */
  readonly faults: readonly string[] | null;
  /** Reproduces the failure. */
  readonly command: string;
  /** The folder of the shrunk run. */
  readonly run: string | null;
};
