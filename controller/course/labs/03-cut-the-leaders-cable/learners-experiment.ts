/** A learner's experiment, and its run on a real bench. */

import type { Bench } from "../../../../hardware/model.ts";
import type { RealKind } from "../../../base/bench.ts";
import type { Experiment } from "../../../experiment/model.ts";
import type { Gap } from "./gap.ts";

/** The experiment as the judge receives it: the exports of a script. */
export type LearnersExperiment = {
  /** The name of the learner's file. */
  readonly file: string;
  readonly experiment: Experiment;
  readonly bench: Bench;
  /** The latest run of exactly this file on a real bench, if there was one. */
  readonly secondRun: SecondRun | null;
};

/** A run of the learner's experiment on a real bench, stored in a file next to the experiment. */
export type SecondRun = {
  /** The text of the experiment. */
  readonly text: string;
  readonly kind: RealKind;
  readonly gap: Gap;
};
