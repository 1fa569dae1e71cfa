/** The results of a class. */

import type { Submission } from "./submissions.ts";

/** One learner's result in one lab. */
export type Verdict = {
  readonly lab: number;
  readonly isPassed: boolean;
  readonly result: "passed" | "failed" | "not graded" | "not handed in";
  /** The line for the terminal. */
  readonly text: string;
  /** Checks run in their order, up to the first that fails. */
  readonly checksPassed: number;
  readonly checks: number;
  /** Why it failed or was not graded, in one line; `null` if it passed. */
  readonly reason: string | null;
  /** The version that was graded. */
  readonly source: string;
};

/** One learner's results. `isConfined` is false if they were graded without the sandbox. */
export type Graded = Omit<Submission, "labs"> & { readonly labs: readonly Verdict[]; readonly isConfined: boolean };

/** The best version of a lab counts, because exports lose the files' dates. */
export function gradedOf(submission: Submission, verdicts: readonly Verdict[], isConfined: boolean): Graded {
  // A version that was not graded may be better than any that failed.
  const rankOf = ({ result, checksPassed, checks }: Verdict) =>
    ({ passed: Infinity, "not graded": checks, failed: checksPassed, "not handed in": -1 })[result];
  const notes = [...submission.notes];
  const labs = Array.from(Map.groupBy(verdicts, ({ lab }) => lab).values(), (own) => {
    const best = own.reduce((a, b) => (rankOf(b) > rankOf(a) ? b : a));
    if (own.length > 1) notes.push(`Lab ${best.lab} is there ${own.length} times. The best counts: ${best.source}.`);
    return best;
  });
  if (!isConfined && labs.length > 0) notes.push("Graded without confinement.");
  const ungraded = labs.filter(({ result }) => result === "not graded");
  const causes = Array.from(
    Map.groupBy(ungraded, ({ reason }) => reason),
    ([reason, own]) => `Not graded (lab ${own.map(({ lab }) => lab).join(", ")}): ${reason}`,
  );
  const problem = [submission.problem ?? [], causes].flat().join(" ") || null;
  return { ...submission, problem, labs, notes, isConfined };
}
