/** Prepares what all submissions of a class share: the judge and the sandbox. */

import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { printable, printableLines } from "../../../device/printable.ts";
import { requireConsent } from "../../base/answer.ts";
import { orElse } from "../../base/file-system.ts";
import type { Shell } from "../../base/shell.ts";
import { type Unconfined, whyUnconfined } from "../judge/confinement.ts";
import { bundleJudge } from "../judge/processes.ts";
import { whyNoGo } from "./go-submission.ts";
import type { GraderSetup } from "./grader.ts";
import { type NotGraded, notGradedAfter } from "./machine-faults.ts";
import type { Submission } from "./submissions.ts";

/** `seed` asks for a longer search. With `yes`, submissions run without a question where they cannot be confined. */
export type GradingOptions = { readonly seed?: number; readonly yes?: true };

/** Bundles the judge into `scratch`, and probes Go and the sandbox. @throws {UserError} without a sandbox, unless the user agrees */
export async function prepareGrading(
  shell: Shell,
  labs: Submission["labs"],
  { seed, yes }: GradingOptions,
  scratch: string,
): Promise<GraderSetup | NotGraded> {
  // Grading takes minutes, and the first submission in Go may be the last one.
  const lackOfGo = whyNoGo(labs, scratch);
  if (lackOfGo !== null) shell.err.write(`${printableLines(lackOfGo)} Until then, work that needs it is not graded.\n`);
  const secrets = [
    shell.folder,
    homedir(),
    tmpdir(),
    ...labs.flatMap(({ lab, path }) => [dirname(lab.path), dirname(path)]),
  ];
  const hidden = [...new Set(secrets.flatMap((path) => orElse(() => [realpathSync(path)], [])))];
  const [python = "python3", ...shown] = labs.some(({ lab }) => lab.anyLanguage !== undefined) ? pythonPaths() : [];
  const judgeFile = join(scratch, "judge.mjs");
  let unconfined: Unconfined | null;
  try {
    await bundleJudge(judgeFile);
    unconfined = whyUnconfined(scratch, { shown, hidden });
  } catch (error) {
    return notGradedAfter(error);
  }
  if (unconfined !== null && labs.length > 0) {
    const risk =
      `Submissions cannot be confined here (${printable(unconfined.reason)}). Only Node.js keeps TypeScript away from your files, ` +
      `and labs 19 and 23 in another language run with all your rights.\n${unconfined.remedy}`;
    if (yes === true) shell.err.write(`${risk}\n`);
    else await requireConsent(shell, risk, "Nothing was graded.");
  }
  return { seed: seed ?? null, judgeFile, python, view: unconfined === null ? { shown, hidden } : null };
}

/** Python's program, its folder and that of its libraries, which are often in the user's home. Empty without Python. */
function pythonPaths(): readonly string[] {
  const script =
    "import os, sys\nfor p in sys.executable, sys.base_prefix + '/bin', sys.base_prefix + '/lib': print(os.path.realpath(p))";
  const { status, stdout } = spawnSync("python3", ["-I", "-c", script], { cwd: "/", encoding: "utf8" });
  return status === 0 ? stdout.trim().split("\n") : [];
}
