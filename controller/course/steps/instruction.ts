/** One step of a lab, as a learner sees it. */

import type { Listing } from "./listing.ts";

/** The texts are plain, with `code` in backticks. */
export type Instruction = {
  /** The check towards which this step works. */
  readonly check: string;
  readonly title: string;
  /** What to do. */
  readonly text: string;
  /** What the picture of a run shows once that is done. */
  readonly lookFor: string | undefined;
  /** A regular expression for the problem that remains after this step, because a later one solves it. */
  readonly expected: string | undefined;
  /** Comes before the hints of the check. */
  readonly hint: string | undefined;
  /** The model's program with the changes of this step. If it has none, the function that already does the work. */
  readonly code: Listing;
};
