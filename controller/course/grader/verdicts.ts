/** Judges the labs of a class, with the same checks that learners see. */

import { mkdtempSync, realpathSync } from "node:fs";
import { availableParallelism, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { orElse, removePath } from "../../base/file-system.ts";
import { createProgressBar } from "../../base/progress.ts";
import type { Shell } from "../../base/shell.ts";
import { limits } from "../judge/confinement.ts";
import type { Lab } from "../lab.ts";
import { Grader, type Judged } from "./grader.ts";
import { type GradingOptions, prepareGrading } from "./grader-setup.ts";
import type { Submission } from "./submissions.ts";

/** One learner's result in one lab. */
export type Verdict = {
  readonly lab: number;
  readonly isPassed: boolean;
  readonly result: "passed" | "failed" | "not graded";
  /** The line for the terminal. */
  readonly text: string;
  /** Checks run in their order, up to the first that fails. */
  readonly checksPassed: number;
  readonly checks: number;
  /** Why it failed or was not graded, in one line; `null` if it passed. */
  readonly reason: string | null;
};

/** A verdict for each of a submission's labs. `isConfined` is false if they were graded without the sandbox. */
export type JudgedSubmission = {
  readonly submission: Submission;
  readonly verdicts: readonly Verdict[];
  readonly isConfined: boolean;
};

const reasonLengthMax = 1_000;

/** Yields each submission with a verdict for each of its labs, in the given order. Ends early at Ctrl-C. */
export async function* judgeSubmissions(
  shell: Shell,
  submissions: readonly Submission[],
  options: GradingOptions,
): AsyncGenerator<JudgedSubmission> {
  const interruption = shell.noteInterruption();
  const bar = createProgressBar(shell.err, "Grading");
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), "adrift-grading-")));
  const cleanup = new CleanupProcess();
  cleanup.remove(scratch);
  const isCancelled = () => interruption.isRequested || cleanup.isReleased;
  const labs = submissions.flatMap((each) => each.labs);
  let done = 0;
  let ticker: NodeJS.Timeout | undefined;
  try {
    const setup = await prepareGrading(shell, labs, options, scratch);
    const isConfined = "cause" in setup || setup.view !== null;
    ticker = setInterval(() => bar.show(done / Math.max(1, labs.length), `${done} of ${labs.length} labs`), 250);
    const judged = severalAtATime(submissions, async (submission, at) => {
      const verdicts: Verdict[] = [];
      const grader = new Grader(cleanup);
      const own = join(scratch, `submission-${at}`);
      for (const { lab, path, notGraded } of submission.labs) {
        if (isCancelled()) break;
        const task = notGraded ?? { ...setup, lab, path, scratch: own };
        const outcome = "cause" in task ? { result: task, checksPassed: 0 } : await grader.grade(task, isCancelled);
        verdicts.push(verdictOf(lab, outcome));
        done += 1;
      }
      grader.close();
      // A program may leave files that cannot be removed, which must not end the grading.
      orElse(() => removePath(own), undefined);
      return { submission, verdicts, isConfined };
    });
    for await (const each of judged) {
      bar.clear();
      if (isCancelled()) return;
      yield each;
    }
  } finally {
    clearInterval(ticker);
    await cleanup.release();
  }
}

/** Starts the work in order, for as many items at a time as there are processors and memory. */
function severalAtATime<Item, Done>(
  items: readonly Item[],
  work: (item: Item, at: number) => Promise<Done>,
): readonly Promise<Done>[] {
  const atOnce = Math.max(1, Math.min(availableParallelism(), Math.floor(totalmem() / 2 ** 20 / limits.memoryMib)));
  const waiting: (() => void)[] = [];
  return items.map(async (item, at) => {
    if (at >= atOnce) await new Promise<void>((start) => waiting.push(start));
    return work(item, at).finally(() => waiting.shift()?.());
  });
}

function verdictOf({ number, title, checks }: Lab, { result, checksPassed }: Judged): Verdict {
  const total = checks.length;
  const passed: Verdict = {
    lab: number,
    isPassed: true,
    result: "passed",
    text: title,
    checksPassed: total,
    checks: total,
    reason: null,
  };
  const failed = (heading: string, why: string): Verdict => {
    const reason = why.trim().slice(0, reasonLengthMax);
    return {
      ...passed,
      isPassed: false,
      result: "failed",
      text: heading + reason,
      checksPassed,
      reason: reason.replaceAll(/\s+/g, " "),
    };
  };
  if ("cause" in result) return { ...failed("", result.cause), result: "not graded" };
  const search = result.isOfLongerSearch ? "Only in the longer search: " : "";
  if ("problem" in result)
    return failed("", `${search}${result.place ?? ""} ${result.problem} ${result.output?.at(-1) ?? ""}`);
  const { failure } = result;
  if (failure === null)
    return result.isOfLongerSearch ? { ...passed, text: `${title} (also in the longer search)` } : passed;
  const at = checks.findIndex(({ check }) => check === failure.check);
  const name = checks[at]?.name;
  const where = failure.place ? `${name}, ${failure.place}` : name;
  // The random cases of an earlier check run after the last check.
  const verdict = {
    ...failed(`${title}: `, `${search}${where}: ${failure.problem} (${failure.found})`),
    checksPassed: at,
  };
  return failure.isUnexplained === true ? { ...verdict, result: "not graded" } : verdict;
}
