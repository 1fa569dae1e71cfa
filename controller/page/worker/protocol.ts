/** The messages between the page and its worker, which runs the simulator. */

import type { Bench } from "../../../hardware/model.ts";
import type { BenchKind } from "../../base/bench.ts";
import type { FailureExplanation } from "../../base/failure-explanation.ts";
import type { Act } from "../../experiment/acts.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { Conditions } from "../../experiment/session.ts";
import type { FilmPart } from "../film/film.ts";

/** All that determines a simulated run. The same description gives the same run on every machine. */
export type RunDescription = {
  readonly bench: Bench;
  readonly experiment: Experiment;
  readonly seed: number;
  /** The rule that the boards break; `null` if none. */
  readonly mutant: string | null;
  /** What the user does during the run, in chronological order. */
  readonly acts: readonly Act[];
  /** The folder of the stored run that this one repeats; missing for a new run. */
  readonly name?: string;
  /**
   * The kind of bench whose records the page shows, or `program` for a learner's own nodes; missing for a run that the tab
   * simulates.
   */
  readonly recordedOn?: BenchKind | "program";
  /** Only for a campaign's run, which ends by checking that the healed bench serves its clients. */
  readonly conditions?: Conditions;
};

/** How a run with a broken rule fails. `no recovery`: the healed bench does not meet a demand of liveness. */
export type FailureKind = "wrong answer" | "broken invariant" | "no recovery";

/** A run of a survey, and the longest time in it during which clients waited and none got an answer. */
export type SurveyedRun = { readonly seed: number; readonly waitedUs: number };

/** Runs `count` seeds from `run.seed` on. A survey measures each; a search ends at the first that fails as `wanted`. */
export type SeedRequest = { readonly run: RunDescription; readonly count: number } & (
  | { readonly type: "survey" }
  | { readonly type: "search"; readonly wanted: FailureKind }
);

/** Explains how a run has failed by `untilUs`. */
export type ExplainRequest = { readonly type: "explain"; readonly run: RunDescription; readonly untilUs: number };

/** A request to the worker. `id` is chosen by the page and names the run from then on. */
export type ToWorker =
  /** Runs until `untilUs`. */
  | {
      readonly type: "run";
      readonly id: number;
      readonly run: RunDescription;
      /** The start of the film; the page has everything before it. `null`: the whole film of a read-only run. */
      readonly sinceUs: number | null;
      readonly untilUs: number;
    }
  /** Continues a run. */
  | { readonly type: "extend"; readonly id: number; readonly untilUs: number }
  | ((SeedRequest | ExplainRequest) & { readonly id: number })
  /** Frees the memory of a run, or ends a search or survey. */
  | { readonly type: "forget"; readonly id: number };

export type FromWorker =
  /** `isLast`: the run has ended and cannot be continued. */
  | {
      readonly type: "part";
      readonly id: number;
      readonly part: FilmPart;
      readonly fingerprint: string;
      readonly isLast: boolean;
    }
  /** A run of a search. */
  | { readonly type: "searched"; readonly id: number; readonly seed: number; readonly failure: FailureKind | null }
  | { readonly type: "surveyed"; readonly id: number; readonly result: SurveyedRun }
  /** Until `isFinal`, the cause is still being searched. */
  | {
      readonly type: "explained";
      readonly id: number;
      readonly explanation: FailureExplanation | null;
      readonly isFinal: boolean;
    }
  | { readonly type: "failed"; readonly id: number; readonly reason: string };
