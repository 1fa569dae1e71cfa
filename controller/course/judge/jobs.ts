/** The messages between the command and its judge. */

import type { CheckResult, EarlierFailure, Grade, LabFailure } from "../grade.ts";
import type { CheckName } from "../labs/checks.ts";
import type { Bundle, Mistake } from "../script/learner.ts";
import type { Findings } from "../steps/finding.ts";
import type { Play } from "../trace/play.ts";
import type { Trace } from "../trace/trace.ts";

/** What a judge does with a learner's script. */
export type Job = Task & { readonly bundle: Bundle };

type Task =
  /** Runs checks, up to the first that fails. */
  | { readonly kind: "grade"; readonly checks: readonly CheckName[]; readonly earlier: EarlierFailure | null }
  /** Tries a round of random cases, for the checks that have passed. */
  | { readonly kind: "seeds"; readonly passed: readonly CheckResult[]; readonly round: number }
  /** Records the run of a failure, or without one an ordinary run. */
  | { readonly kind: "trace"; readonly check: CheckName; readonly failure: LabFailure | null }
  /** Plays the moves of a run that was taken over. */
  | { readonly kind: "play"; readonly check: CheckName; readonly play: Play }
  /** Runs the checks of single instructions. */
  | { readonly kind: "steps"; readonly names: readonly string[] };

type Traced = { readonly trace: Trace | null };
type Answers = {
  grade: Grade;
  seeds: Grade;
  trace: Traced;
  play: Traced;
  steps: { readonly findings: Findings };
};

/** The answer to a job: its result, or the mistake that stopped the code early. */
export type AnswerTo<Given extends Job> = Answers[Given["kind"]] | Mistake;

/** What the judge's process sends. `fault` is an error in Adrift. */
export type JudgeMessage =
  | { readonly kind: "answer"; readonly answer: AnswerTo<Job> }
  | { readonly kind: "fault"; readonly message: string; readonly stack: string };

/** What the watchdog reports before it ends the process. Positions count from 1. */
export type WatchdogReport = {
  readonly reason: "memory" | "endless" | "check";
  readonly line: number | null;
  readonly column: number;
};
