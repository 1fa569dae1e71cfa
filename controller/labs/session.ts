/** One learner's lab: grades the code as it is now, and remembers what failed. */

import type { EarlierFailure, Grade, LabFailure, Trials } from "./grade.ts";
import { type Hint, hintsFor } from "./hint.ts";
import type { AnswerTo, Job } from "./jobs.ts";
import type { LabDescription } from "./lab.ts";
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
  async grade(): Promise<Result> {
    const code = await this.#desk.bundle();
    if ("problem" in code) return code;
    const { earlier } = this.#desk.progress;
    const result = await this.#judge.ask({ kind: "grade", bundle: code, checks: this.#checks, earlier });
    if ("results" in result) this.#remember(result.failure);
    return result;
  }

  /** Tries larger random cases of code that has passed. */
  async trySeeds(fromSeed: number, seedsMax: number, forMs: number): Promise<Trials | Mistake> {
    const code = await this.#desk.bundle();
    if ("problem" in code) return code;
    const job = { kind: "seeds", bundle: code, checks: this.#checks, fromSeed, seedsMax, forMs } as const;
    const trials = await this.#judge.ask(job);
    if ("seeds" in trials && trials.failure !== null) this.#remember(trials.failure);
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

  #remember(failure: LabFailure | null): void {
    const earlier = failure === null ? null : { check: failure.check, again: failure.again };
    this.#desk.progress = { isPassed: failure === null, earlier };
  }
}

/** The grade of code that has passed all checks, and then fails in a larger random case. */
export function gradeAfterTrials(lab: LabDescription, failure: LabFailure): Grade {
  const results = lab.checks.map(({ check }) => ({ check, isPassed: check !== failure.check, summary: "" }));
  return { results, failure };
}
