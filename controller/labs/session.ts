/** One learner's lab: grades the code as it is now, and remembers what failed. */

import type { CheckName } from "./checks.ts";
import type { CheckResult, EarlierFailure, Grade, LabFailure, Trials } from "./grade.ts";
import { type Hint, hintsFor } from "./hint.ts";
import type { AnswerTo, Job } from "./judge/jobs.ts";
import type { LabCheck, LabDescription } from "./lab.ts";
import type { Bundle, Mistake } from "./learner.ts";

/** Where the learner works: a folder, or a browser tab. */
export type Desk = {
  /** The learner's code, or `null` if the file is missing. */
  readonly source: string | null;
  progress: Progress;
  /** Compiles the learner's file. */
  bundle(): Promise<Bundle | Mistake>;
  /** Compiles the program that answers the lab's question. */
  bundleExample(): Promise<Bundle | Mistake>;
};

/** What is kept about a lab between two sessions. */
export type Progress = { readonly isPassed: boolean; readonly earlier: EarlierFailure | null };

/** Runs learners' code where it can hang or crash without harm. */
export type Judge = { ask<Given extends Job>(job: Given): Promise<AnswerTo<Given>> };

/** The result of the learner's code, or the mistake that prevents it from running. */
export type Result = Grade | Mistake;

/** Follows the grading of a lab with stages, which takes seconds or minutes. */
export type Follower = {
  /** Example: `split, run 4`. */
  onProgress(text: string): void;
  /** Whether the result is no longer wanted. */
  isCancelled(): boolean;
  /** Whether the stage that failed last time runs first, so that a learner sees sooner whether it still does. */
  readonly isImpatient: boolean;
};

/** Grades a learner's program. Only some kinds of program are quick enough for `trySeeds`. */
export type Session = Pick<LabSession, "grade" | "hintsFor" | "answerQuestion"> & Partial<Pick<LabSession, "trySeeds">>;

/** The learner's code and its judge. */
export class LabSession {
  readonly #lab: LabDescription;
  readonly #desk: Desk;
  readonly #judge: Judge;

  constructor(lab: LabDescription, desk: Desk, judge: Judge) {
    this.#lab = lab;
    this.#desk = desk;
    this.#judge = judge;
  }

  /** Grades the learner's code. What failed last time runs first. */
  async grade(follower: Follower): Promise<Result> {
    const code = await this.#desk.bundle();
    if ("problem" in code) return code;
    const { earlier } = this.#desk.progress;
    const ask = (checks: readonly CheckName[]) => this.#judge.ask({ kind: "grade", bundle: code, checks, earlier });
    const isInStages = this.#lab.checks.some(({ stage }) => stage !== undefined);
    const result = await (isInStages
      ? gradeStages(this.#lab, earlier, (check) => ask([check]), follower)
      : ask(this.#checks));
    if ("results" in result) this.#desk.progress = progressAfter(result.failure);
    return result;
  }

  /** Tries larger random cases of code that has passed. */
  async trySeeds(fromSeed: number, seedsMax: number, forMs: number): Promise<Trials | Mistake> {
    const code = await this.#desk.bundle();
    if ("problem" in code) return code;
    const job = { kind: "seeds", bundle: code, checks: this.#checks, fromSeed, seedsMax, forMs } as const;
    const trials = await this.#judge.ask(job);
    if ("seeds" in trials && trials.failure !== null) this.#desk.progress = progressAfter(trials.failure);
    return trials;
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

  get #checks() {
    return this.#lab.checks.map(({ check }) => check);
  }
}

/** What to keep of a grade. */
export function progressAfter(failure: LabFailure | null): Progress {
  return { isPassed: failure === null, earlier: failure && { check: failure.check, again: failure.again } };
}

/** Grades one stage after the other, up to the first that fails. */
export async function gradeStages(
  lab: LabDescription,
  earlier: EarlierFailure | null,
  gradeStage: (check: CheckName) => Promise<Result>,
  follower: Follower,
): Promise<Result> {
  const isFirst = ({ check }: LabCheck) => Number(follower.isImpatient && check === earlier?.check);
  const ran: CheckResult[] = [];
  const results = () => lab.checks.flatMap(({ check }) => ran.filter((result) => result.check === check));
  for (const { check, name } of lab.checks.toSorted((one, other) => isFirst(other) - isFirst(one))) {
    follower.onProgress(name);
    const result = await gradeStage(check);
    if (follower.isCancelled()) return { problem: "The checks were interrupted.", place: null };
    if ("problem" in result) return result;
    ran.push(...result.results);
    if (result.failure !== null) return { results: results(), failure: result.failure };
  }
  return { results: results(), failure: null };
}

/** The grade of code that has passed all checks, and then fails in a larger random case. */
export function gradeAfterTrials(lab: LabDescription, failure: LabFailure): Grade {
  const results = lab.checks.map(({ check }) => ({ check, isPassed: check !== failure.check, summary: "" }));
  return { results, failure };
}
