/** The messages between the command and its judge. */

import type { CheckName } from "../checks.ts";
import type { EarlierFailure, Grade, Trials } from "../grade.ts";
import type { Bundle, Mistake } from "../learner.ts";

/** Runs all checks, up to the first that fails. */
export type GradeJob = {
  readonly kind: "grade";
  readonly bundle: Bundle;
  readonly checks: readonly CheckName[];
  readonly earlier: EarlierFailure | null;
};

/** Tries larger random cases, until a limit is reached. */
export type SeedsJob = {
  readonly kind: "seeds";
  readonly bundle: Bundle;
  readonly checks: readonly CheckName[];
  readonly fromSeed: number;
  readonly seedsMax: number;
  readonly forMs: number;
};

export type Job = GradeJob | SeedsJob;

/** The answer to a job: its result, or the mistake that stopped the code early. */
export type AnswerTo<Given extends Job> = (Given extends GradeJob ? Grade : Trials) | Mistake;

/** What the judge's process sends. `fault` is an error in Adrift. */
export type JudgeMessage =
  | { readonly kind: "ready" }
  | { readonly kind: "answer"; readonly answer: Grade | Trials | Mistake }
  | { readonly kind: "fault"; readonly stack: string };

/** What the watchdog reports before it ends the process. Positions count from 1. */
export type WatchdogReport = {
  readonly reason: "memory" | "endless";
  readonly line: number | null;
  readonly column: number;
};
