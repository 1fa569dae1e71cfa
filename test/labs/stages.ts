/** Tries a changed Raft in the stages of lab 19. Unlike the lab, it does not shrink a failure. */

import { copyFileSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CleanupProcess } from "../../controller/base/child/cleanup-process.ts";
import { allChecks } from "../../controller/course/labs/checks.ts";
import { loadLearner } from "../../controller/course/script/learner.ts";
import { translate } from "../../controller/course/script/translate.ts";
import type { StageCase } from "../../controller/tester/plan/stage-schedule.ts";
import { findCommand } from "../../controller/tester/programs/find-program.ts";
import { executeRun } from "../../controller/tester/run/execute.ts";
import { stageSettings } from "../../controller/tester/stages/in-process.ts";
import { judgeRun } from "../../controller/tester/verdict/judge.ts";
import { root, type Source } from "../fuzz/source.ts";

/** The first case that a Raft in TypeScript or Python fails; `undefined` if it passes all. */
export async function failedCase({ path, text }: Source, cases: readonly StageCase[]): Promise<StageCase | undefined> {
  if (path.endsWith(".py")) return await failedInPython(text, cases);
  const code = translate(path, text);
  if ("problem" in code) return cases[0];
  const learner = loadLearner(code);
  return cases.find((each) => allChecks[`raft-${each.stage}`].runAgain?.(learner, each) !== null);
}

async function failedInPython(text: string, cases: readonly StageCase[]): Promise<StageCase | undefined> {
  const cleanup = new CleanupProcess();
  const folder = mkdtempSync(join(tmpdir(), "adrift-lab-"));
  cleanup.remove(folder);
  try {
    writeFileSync(join(folder, "raft.py"), text);
    copyFileSync(join(root, "device/program/libraries/adrift.py"), join(folder, "adrift.py"));
    const command = findCommand(undefined, ["python3", "raft.py"], folder);
    const tools = { cleanup, logFolder: folder, watcher: { onProgress: () => undefined, isInterrupted: () => false } };
    for (const each of cases) {
      const settings = stageSettings(each, false);
      const result = await executeRun(settings, { kind: "command", command, keepsTurns: true }, tools);
      if (judgeRun(result, { ...settings, availability: null }).verdict === "invalid") return each;
    }
    return undefined;
  } finally {
    await cleanup.release();
  }
}
