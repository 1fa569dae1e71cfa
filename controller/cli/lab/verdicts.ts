/** Judges the labs of a class, with the same checks that learners see, plus new seeds. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync } from "node:fs";
import { availableParallelism, homedir, tmpdir, totalmem } from "node:os";
import { dirname, join } from "node:path";
import { orElse, removePath } from "../../base/file-system.ts";
import { createProgressBar } from "../../base/progress.ts";
import type { Shell } from "../../base/shell.ts";
import { CleanupProcess } from "../../benches/local/cleanup-process.ts";
import { limits, whyUnconfined } from "../../labs/judge/confinement.ts";
import { bundleJudge } from "../../labs/judge/processes.ts";
import type { Lab } from "../../labs/lab.ts";
import { Grader, type GraderSetup, type Judged } from "./grader.ts";

/** One learner's result in one lab. */
export type Verdict = {
  readonly lab: number;
  readonly isPassed: boolean;
  /** The line for the terminal. */
  readonly text: string;
  /** Checks run in their order, up to the first that fails. */
  readonly checksPassed: number;
  readonly checks: number;
  /** Why it failed, in one line; `null` if it passed. */
  readonly reason: string | null;
};

/** The folders of one learner's labs. */
type Work = { readonly name: string; readonly labs: readonly { readonly lab: Lab; readonly path: string }[] };

const reasonLengthMax = 1_000;

/** Yields each submission with a verdict for each of its labs, in the given order. Ends early at Ctrl-C. */
export async function* judgeSubmissions<Given extends Work>(
  shell: Shell,
  submissions: readonly Given[],
  seed: number,
): AsyncGenerator<{ readonly submission: Given; readonly verdicts: readonly Verdict[] }> {
  const interruption = shell.noteInterruption();
  const bar = createProgressBar(shell.err, "Grading");
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), "adrift-grading-")));
  const cleanup = new CleanupProcess();
  cleanup.remove(scratch);
  const isCancelled = () => interruption.isRequested || cleanup.isReleased;
  const total = submissions.flatMap(({ labs }) => labs).length;
  let done = 0;
  const ticker = setInterval(() => bar.show(done / Math.max(1, total), `${done} of ${total} labs`), 250);
  try {
    const setup = await prepare(shell, submissions, seed, scratch);
    const judged = severalAtATime(submissions, async (submission) => {
      const verdicts: Verdict[] = [];
      if (isCancelled()) return { submission, verdicts };
      const grader = new Grader(cleanup);
      const own = mkdtempSync(join(scratch, "submission-"));
      for (const { lab, path } of submission.labs) {
        if (isCancelled()) break;
        verdicts.push(verdictOf(lab, await grader.grade({ ...setup, lab, path, scratch: own }, isCancelled)));
        done += 1;
      }
      grader.close();
      // A program may leave files that cannot be removed, which must not end the grading.
      orElse(() => removePath(own), undefined);
      return { submission, verdicts };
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

/** Bundles the judge, and warns if this system cannot confine processes. */
async function prepare(
  { err, folder }: Shell,
  submissions: readonly Work[],
  seed: number,
  scratch: string,
): Promise<GraderSetup> {
  const labs = submissions.flatMap((each) => each.labs);
  const secrets = [folder, homedir(), tmpdir(), ...labs.flatMap(({ lab, path }) => [dirname(lab.path), dirname(path)])];
  const hidden = [...new Set(secrets.flatMap((path) => orElse(() => [realpathSync(path)], [])))];
  const [python = "python3", ...shown] = labs.some(({ lab }) => lab.anyLanguage !== undefined) ? pythonPaths() : [];
  const reason = whyUnconfined(scratch, { shown, hidden });
  if (reason !== null) {
    err.write(
      `Submissions cannot be confined here (${reason}). Only Node.js keeps TypeScript away from your files, and labs 19 and 23 in another language run with all your rights.\n`,
    );
  }
  const judgeFile = join(scratch, "judge.mjs");
  await bundleJudge(judgeFile);
  return { seed, judgeFile, python, view: reason === null ? { shown, hidden } : null };
}

/** Python's program, its folder and that of its libraries, which are often in the user's home. Empty without Python. */
function pythonPaths(): readonly string[] {
  const script =
    "import os, sys\nfor p in sys.executable, sys.base_prefix + '/bin', sys.base_prefix + '/lib': print(os.path.realpath(p))";
  const { status, stdout } = spawnSync("python3", ["-I", "-c", script], { cwd: "/", encoding: "utf8" });
  return status === 0 ? stdout.trim().split("\n") : [];
}

/** Starts the work in order, for as many items at a time as there are processors and memory. */
function severalAtATime<Item, Done>(
  items: readonly Item[],
  work: (item: Item) => Promise<Done>,
): readonly Promise<Done>[] {
  const atOnce = Math.max(1, Math.min(availableParallelism(), Math.floor(totalmem() / 2 ** 20 / limits.memoryMib)));
  const waiting: (() => void)[] = [];
  return items.map(async (item, at) => {
    if (at >= atOnce) await new Promise<void>((start) => waiting.push(start));
    return work(item).finally(() => waiting.shift()?.());
  });
}

function verdictOf({ number, title, checks }: Lab, { result, checksPassed }: Judged): Verdict {
  const total = checks.length;
  const passed = { lab: number, isPassed: true, text: title, checksPassed: total, checks: total, reason: null };
  const failed = (heading: string, why: string): Verdict => {
    const reason = why.trim().slice(0, reasonLengthMax);
    return { ...passed, isPassed: false, text: heading + reason, checksPassed, reason: reason.replaceAll(/\s+/g, " ") };
  };
  if ("problem" in result) return failed("", `${result.place ?? ""} ${result.problem} ${result.output?.at(-1) ?? ""}`);
  const { failure } = result;
  if (failure === null) return passed;
  const name = checks.find(({ check }) => check === failure.check)?.name;
  return failed(`${title}: `, `${name}: ${failure.problem} (${failure.found})`);
}
