/** A learner's experiment with a real Redis, its counterpart on our cache, and the learner's runs of real servers. */

import type { Bench } from "../../hardware/model.ts";
import type { VerdictName } from "../check/check.ts";
import type { Experiment } from "../experiment/model.ts";

/** The name of the file with a list of `RealRun`, next to the experiment. */
export const realRunsFile = "real-runs.json";

/** The experiment as the judge receives it: the exports of a script. */
export type ServerExperiment = {
  /** The learner's file. */
  readonly text: string;
  /** The same faults on our cache. */
  readonly imitation: Experiment;
  readonly bench: Bench;
  /** The oldest first. */
  readonly realRuns: readonly RealRun[];
};

/** A finished run of an adapter. */
export type RealRun = {
  /** The adapter's file and its arguments, such as `zookeeper.py local`. */
  readonly adapter: string;
  /** The experiment's file; `null` for `adrift test`. */
  readonly text: string | null;
  readonly verdict: VerdictName;
  /** The first promise that is not kept; without one, the workload's. */
  readonly promise: string;
  readonly reason: string;
};
