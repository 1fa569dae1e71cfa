/** The labs, for the page. */

import { posix } from "node:path";
import { version } from "../base/version.ts";
import { readLabs } from "../course/lab-folders.ts";
import { readProgram } from "../course/lab-programs.ts";
import { isExperiment } from "../course/script/experiment-bundle.ts";
import { readInstructions } from "../course/steps/read-instructions.ts";
import type { TabLab } from "./labs/tab-lab.ts";

/** Reads all labs with the texts of their files. */
export function readTabLabs(): readonly TabLab[] {
  return readLabs().map(({ path, ...lab }) => {
    const textOf = (name: string): string => readProgram({ ...lab, path }, name);
    const taskOf = (name: string): string => linkedToManual(textOf(name), `docs/labs/${lab.name}/${name}`);
    return {
      ...lab,
      release: version,
      task: taskOf("README.md"),
      protocol: lab.anyLanguage === undefined ? null : taskOf(lab.anyLanguage.protocol),
      instructions: readInstructions({ ...lab, path }),
      start: textOf(`start/${lab.file}`),
      answer: textOf(`answer/${lab.file}`),
      stages: lab.checks.flatMap(({ check, stage }) =>
        stage === undefined ? [] : [{ check, task: taskOf(stage.page) }],
      ),
      // Drop local re-exports: a tab cannot import files, and the question's run does not call them.
      example: textOf(lab.question.run.program).replace(/^export .* from "\..*\n/gm, ""),
      needsTerminal: isExperiment(lab.file),
    };
  });
}

/** Makes the relative links of a document lead to the page's copy of the manual. */
function linkedToManual(markdown: string, path: string): string {
  // In the package, a link may first leave `dist`. An absolute path absorbs that extra `..`.
  const folder = posix.join("/", path, "..");
  return markdown.replaceAll(/\]\(([\w./-]+\.\w+)(?=[#)])/g, (_, file) => `](#manual${posix.join(folder, file)}`);
}
