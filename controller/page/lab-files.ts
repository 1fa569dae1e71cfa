/** The labs, for the page. */

import { haveLargerCases } from "../labs/checks.ts";
import { isExperiment } from "../labs/experiment-bundle.ts";
import { readLabs } from "../labs/lab-folders.ts";
import { readProgram } from "../labs/lab-programs.ts";
import type { TabLab } from "./labs/tab-lab.ts";

/** Reads all labs with the texts of their files. */
export function readTabLabs(): readonly TabLab[] {
  return readLabs().map(({ path, ...lab }) => {
    const textOf = (name: string): string => readProgram({ path, file: lab.file }, name);
    return {
      ...lab,
      task: textOf("README.md"),
      start: textOf(`start/${lab.file}`),
      answer: textOf(`answer/${lab.file}`),
      stages: lab.checks.flatMap(({ check, stage }) =>
        stage === undefined ? [] : [{ check, task: textOf(stage.page), answer: textOf(`${stage.answer}/${lab.file}`) }],
      ),
      // Drop local re-exports: a tab cannot import files, and the question's run does not call them.
      example: textOf(lab.question.run.program).replace(/^export .* from "\..*\n/gm, ""),
      hasLargerCases: haveLargerCases(lab.checks.map(({ check }) => check)),
      needsTerminal: isExperiment(lab.file),
    };
  });
}
