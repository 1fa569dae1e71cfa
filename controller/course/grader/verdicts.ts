/** Judges the labs of a class, with the same checks that learners see. */

import { mkdtempSync, realpathSync } from "node:fs";
import { availableParallelism, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { orElse, removePath } from "../../base/file-system.ts";
import { createProgressBar } from "../../base/progress.ts";
import type { Shell } from "../../base/shell.ts";
import { limits } from "../judge/confinement.ts";
import { Grader, type Judged } from "./grader.ts";
import { type GradingOptions, prepareGrading } from "./grader-setup.ts";
import { type Graded, gradedOf, type Verdict } from "./grades.ts";
import type { Submission, Version } from "./submissions.ts";

const reasonLengthMax = 1_000;

/** Yields the results of each submission, in the given order. Ends early at Ctrl-C. */
export async function* judgeSubmissions(
  shell: Shell,
  submissions: readonly Submission[],
  options: GradingOptions,
): AsyncGenerator<Graded> {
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
      for (const version of submission.labs) {
        if (isCancelled()) break;
        const task = version.notGraded ?? { ...setup, lab: version.lab, path: version.path, scratch: own };
        const outcome = "cause" in task ? { result: task, checksPassed: 0 } : await grader.grade(task, isCancelled);
        verdicts.push(verdictOf(version, outcome));
        done += 1;
      }
      grader.close();
      // A program may leave files that cannot be removed, which must not end the grading.
      orElse(() => removePath(own), undefined);
      return gradedOf(submission, verdicts, isConfined);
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

function verdictOf({ lab, source, isUntouched }: Version, { result: found, checksPassed }: Judged): Verdict {
  const { number, title, checks } = lab;
  function verdict(result: Verdict["result"], heading: string, why: string, passed = checksPassed): Verdict {
    const isPassed = result === "passed";
    const words = why.trim().slice(0, reasonLengthMax);
    const row = { lab: number, isPassed, result, text: heading + words, checksPassed: passed, checks: checks.length };
    if (isPassed) return { ...row, reason: null, source };
    if (isUntouched) return { ...row, result: "not handed in", reason: "The starting file is unchanged.", source };
    return { ...row, reason: words.replaceAll(/\s+/g, " "), source };
  }
  if ("cause" in found) return verdict("not graded", "", found.cause);
  const search = found.isOfLongerSearch ? "Only in the longer search: " : "";
  if ("problem" in found)
    return verdict("failed", "", `${search}${found.place ?? ""} ${found.problem} ${found.output?.at(-1) ?? ""}`);
  const { failure } = found;
  const remark = found.isOfLongerSearch ? " (also in the longer search)" : "";
  if (failure === null) return verdict("passed", title + remark, "", checks.length);
  // The random cases of an earlier check run after the last check.
  const at = checks.findIndex(({ check }) => check === failure.check);
  const where = failure.place ? `${checks[at]?.name}, ${failure.place}` : checks[at]?.name;
  const why = `${search}${where}: ${failure.problem} (${failure.found})`;
  return verdict(failure.isUnexplained === true ? "not graded" : "failed", `${title}: `, why, at);
}
