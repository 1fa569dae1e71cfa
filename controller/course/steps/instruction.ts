/** One step of a lab, as a learner sees it. */

import type { Listing } from "./listing.ts";

/** The texts are plain, with `code` in backticks. */
export type Instruction = {
  /** The check towards which this step works. */
  readonly check: string;
  /** The name of its step check. Without one, the instruction holds when its check passes. */
  readonly tick: string | undefined;
  readonly title: string;
  /** What to do. */
  readonly text: string;
  /** What the failing run shows until that is done. */
  readonly lookFor: string | undefined;
  /** With `tick`: a regular expression for the problem of the run that `lookFor` describes. */
  readonly lookIf: string | undefined;
  /** Comes before the hints of the check. */
  readonly hint: string | undefined;
  /** The model's program with the changes of this step. If it has none, the function that already does the work. */
  readonly code: Listing;
};
