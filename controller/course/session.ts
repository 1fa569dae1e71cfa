/** One learner's lab: grades the code as it is now, and remembers what failed. */

import type { CheckResult, EarlierFailure, Grade, LabFailure } from "./grade.ts";
import { type Hint, hintsFor } from "./hint.ts";
import type { AnswerTo, Job } from "./judge/jobs.ts";
import type { LabDescription } from "./lab.ts";
import type { CheckName } from "./labs/checks.ts";
import type { Bundle, Mistake } from "./script/learner.ts";
import type { Instruction } from "./steps/instruction.ts";
import type { Progress, Subject } from "./work/progress.ts";

/** Where the learner works: a folder, or a browser tab. */
export type Desk = {
  /** The learner's code, or `null` if the file is missing. */
  readonly source: string | null;
  progress: Progress;
  /** What a verdict on `source` is about, if the program consists of these files. */
  identify(source: string | null, files: readonly string[]): Subject;
  /** Compiles the learner's file. */
  bundle(): Promise<Bundle | Mistake>;
  /** Compiles the program that answers the lab's question. */
  bundleExample(): Promise<Bundle | Mistake>;
};

/** Runs learners' code where it can hang or crash without harm. */
export type Judge = {
  ask<Given extends Job>(job: Given): Promise<AnswerTo<Given>>;
  /** Call this only while a job runs. Stops the job, whose answer is then meaningless. */
  interrupt(): void;
};

/** The result of the learner's code, or the mistake that prevents it from running. */
export type Result = Grade | Mistake;

/** Follows a grading, which can take seconds or minutes. */
export type Follower = {
  /** Example: `split, run 4`. */
  onProgress(text: string): void;
  /** Whether the result is no longer wanted. */
  isCancelled(): boolean;
  /**
   * The check that failed last time runs first. If it still fails, this receives that failure while the others are running.
   * The final result has the ticks before it, or replaces it.
   */
  readonly onEarlyFailure?: (grade: Grade) => void;
};

/** Grades a learner's program. Only a script in a judge needs `interrupt`. */
export type Session = Pick<LabSession, "grade" | "hintsFor" | "answerQuestion"> &
  Partial<Pick<LabSession, "interrupt">>;

/** The result of a grading that was cancelled. */
export const interrupted: Mistake = { problem: "The checks were interrupted.", place: null };

/** An early failure is not shown if the final result follows within this time, so that the screen does not flicker. */
const earlyFailureDelayMs = 150;

/** The learner's code and its judge. */
export class LabSession {
  readonly #lab: LabDescription;
  readonly #desk: Desk;
  readonly #judge: Judge;
  readonly #instructions: readonly Instruction[];

  /** @param instructions If given, each failure also has the findings of their step checks. */
  constructor(lab: LabDescription, desk: Desk, judge: Judge, instructions: readonly Instruction[] = []) {
    this.#lab = lab;
    this.#desk = desk;
    this.#judge = judge;
    this.#instructions = instructions;
  }

  /** Grades the learner's code, and stores the verdict. What failed last time runs first. */
  async grade(follower: Follower): Promise<Result> {
    const desk = this.#desk;
    const { source } = desk;
    const code = await desk.bundle();
    const subject = desk.identify(source, "problem" in code ? [] : JSON.parse(code.map).sources);
    const result = "problem" in code ? code : await this.#gradeBundle(code, follower);
    // The page has no verdict on a program in several files.
    if (!follower.isCancelled() && !("needsOtherFiles" in result)) storeVerdict(desk, subject, result);
    return result;
  }

  #gradeBundle(bundle: Bundle, follower: Follower): Promise<Result> {
    const ask = async (job: Job & { readonly kind: "grade" | "seeds" }) =>
      await this.#withFindings(await this.#judge.ask(job), bundle);
    return gradeStages(
      this.#lab,
      this.#desk.progress.earlier,
      (check, earlier) => ask({ kind: "grade", bundle, checks: [check], earlier }),
      follower,
      (passed) => ask({ kind: "seeds", bundle, passed, round: 0 }),
    );
  }

  /** Ends a grading that its follower has cancelled, without waiting for the running check. */
  interrupt(): void {
    this.#judge.interrupt();
  }

  /** The hints for a failure. */
  hintsFor(failure: LabFailure): readonly Hint[] {
    return hintsFor(this.#lab, failure, this.#desk.source ?? "");
  }

  /** Runs the program that answers the lab's question. */
  async answerQuestion(): Promise<LabFailure> {
    const { check } = this.#lab.question.run;
    const code = await this.#desk.bundleExample();
    const result =
      "code" in code && (await this.#judge.ask({ kind: "grade", bundle: code, checks: [check], earlier: null }));
    if (result === false || "problem" in result || result.failure === null) {
      throw new Error(`${this.#lab.title}: the run that answers the question does not fail.`);
    }
    return result.failure;
  }

  /** The verdict stands whatever happens to the step checks: if they hang or throw, the failure has no findings. */
  async #withFindings(found: Result, bundle: Bundle): Promise<Result> {
    if ("problem" in found || found.failure === null) return found;
    const { failure } = found;
    const first = this.#instructions.findIndex(({ check }) => check === failure.check);
    const names = this.#instructions.slice(first).flatMap(({ tick }) => tick ?? []);
    if (names.length === 0) return found;
    const answer = await this.#judge.ask({ kind: "steps", bundle, names }).catch(() => null);
    if (answer === null || "problem" in answer) return found;
    return { ...found, failure: { ...failure, findings: answer.findings } };
  }
}

/**
 * Grades one check at a time. The result ends with the first check that fails, whichever has run first. Which one that is
 * depends on the code alone: the case of the `earlier` failure is only shown sooner, and in place of another failure of its check.
 *
 * @param gradeLate Runs when all checks have passed.
 */
export async function gradeStages(
  lab: LabDescription,
  earlier: EarlierFailure | null,
  gradeStage: (check: CheckName, earlier: EarlierFailure | null) => Promise<Result>,
  follower: Follower,
  gradeLate?: (passed: readonly CheckResult[]) => Promise<Result>,
): Promise<Result> {
  const run = async (name: string, job: () => Promise<Result>): Promise<Result> => {
    if (follower.isCancelled()) return interrupted;
    follower.onProgress(name);
    const result = await job();
    return follower.isCancelled() ? interrupted : result;
  };
  const suspect = lab.checks.find(({ check }) => check === earlier?.check);
  const first = suspect && (await run(suspect.name, () => gradeStage(suspect.check, earlier)));
  const early = first === undefined || "problem" in first ? null : first;

  async function verdict(): Promise<Result> {
    const results: CheckResult[] = [];
    for (const { check, name } of lab.checks) {
      const isKnown = early !== null && check === suspect?.check && early.isRepeated !== true;
      const result = isKnown ? early : await run(name, () => gradeStage(check, null));
      if ("problem" in result) return result;
      results.push(...result.results);
      if (result.failure !== null) return { results, failure: result.failure };
    }
    return gradeLate === undefined ? { results, failure: null } : run("random runs", () => gradeLate(results));
  }

  const showEarly = () => early?.failure && !follower.isCancelled() && follower.onEarlyFailure?.(early);
  // No ticks are missing before the first check.
  const timer = setTimeout(showEarly, suspect === lab.checks[0] ? 0 : earlyFailureDelayMs);
  const result = await verdict().finally(() => clearTimeout(timer));
  if ("problem" in result) return result;
  const isSameCheck = early?.failure && early.failure.check === result.failure?.check;
  if (!isSameCheck) return { results: result.results, failure: result.failure };
  return { results: [...result.results.slice(0, -1), ...early.results], failure: early.failure };
}

/** Call this unless the grading was cancelled. Code that does not run leaves the earlier failure for the next version. */
export function storeVerdict(desk: Pick<Desk, "progress">, subject: Subject, result: Result): void {
  const failure = "problem" in result ? desk.progress.earlier : result.failure;
  const earlier = failure && { check: failure.check, again: failure.again };
  desk.progress = { isPassed: isPassed(result), earlier, ...subject };
}

/** Whether the code runs, and has passed all checks. */
export function isPassed(result: Result | null): result is Grade & { readonly failure: null } {
  return result !== null && "results" in result && result.failure === null;
}

/** The failure of a result; `null` if the code has passed or does not run. */
export function failureIn(result: Result | null): LabFailure | null {
  return result === null || "problem" in result ? null : result.failure;
}
