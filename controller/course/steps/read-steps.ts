/** Reads a lab's `steps.patch`: the model's code after each instruction of the task. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../lab.ts";
import { readProgram } from "../lab-programs.ts";
import type { CheckName } from "../labs/checks.ts";
import { applyPatch } from "../patch.ts";

/** An instruction, and the work of a learner who has followed the task up to it. */
export type Step = {
  /** The task's page, such as `1-elect.md`. */
  readonly page: string;
  /** The instruction's first words, as on that page. */
  readonly instruction: string;
  /** The section's lines `# NAME: VALUE`. */
  readonly fields: ReadonlyMap<string, string>;
  /** The program before this step, and after it. */
  readonly previous: string;
  readonly program: string;
  /** How many runs on real benches the learner has made. */
  readonly realRuns: number;
  /** The first check that fails; `null` if all pass. */
  readonly fails: CheckName | null;
};

/** The steps from the starting file, or from the answer of the lab that this one continues. */
export function readSteps(lab: Lab): readonly Step[] {
  const path = join(lab.path, "steps.patch");
  const sections = readFileSync(path, "utf8").split(/^(?=## )/m);
  const start = lab.continues === undefined ? "start" : `../${lab.continues.lab}/answer`;
  let program = readProgram(lab, `${start}/${lab.file}`);
  return sections.map((section) => {
    const lines = [...section.matchAll(/^# ([a-z ]+): (.+)/gm)];
    const fields = new Map(lines.map(([, name = "", value = ""]) => [name, value]));
    const [, page, instruction] = /^## (\S+): (.+)/.exec(section) ?? [];
    const fails = /^# passes$/m.test(section)
      ? null
      : lab.checks.find(({ check }) => check === fields.get("fails"))?.check;
    if (page === undefined || instruction === undefined || fails === undefined) {
      throw new RangeError(`${path}: expected "## PAGE: WORDS", then "# fails: CHECK" or "# passes", in:\n${section}`);
    }
    const previous = program;
    const becomes = fields.get("becomes");
    if (becomes !== undefined) program = readProgram(lab, becomes);
    if (/^[-+]/m.test(section)) program = applyPatch(program, section);
    return { page, instruction, fields, previous, program, realRuns: Number(fields.get("real runs") ?? 0), fails };
  });
}
