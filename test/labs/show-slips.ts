/** `npm run labs:slips`: makes slips in the steps of labs, and shows each beside its diagnosis. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { program } from "commander";
import { Judge } from "../../controller/course/judge/judge.ts";
import type { Lab } from "../../controller/course/lab.ts";
import { findLab, readLabs } from "../../controller/course/lab-folders.ts";
import type { Step } from "../../controller/course/steps/read-steps.ts";
import { messageOf } from "../../device/errors.ts";
import { applied } from "../fuzz/changes.ts";
import { print, wholeNumber } from "../fuzz/options.ts";
import { type Diagnosis, diagnose } from "./diagnosis.ts";
import { drawSlips, type Slip, slipText } from "./slips.ts";

type Options = {
  readonly count: number;
  readonly seed: number;
  readonly only?: readonly string[];
  readonly violations: boolean;
  readonly harmful: boolean;
  readonly save?: string;
};

const options = program
  .name("npm run labs:slips --")
  .argument("[labs...]", "the numbers of the labs; default: all")
  .option("--count <count>", "the number of slips for each lab", wholeNumber, 10)
  .option("--seed <seed>", "selects the slips, as ADRIFT_TEST_SEED does in the test", wholeNumber, 1)
  .option("--only <names...>", "only the slips with these names")
  .option("--violations", "show only the results that the test rejects", false)
  .option("--harmful", "count only slips that fail, and in another way than their step", false)
  .option("--save <folder>", "save each program that is shown")
  .parse()
  .opts<Options>();

const judge = new Judge(false);
const undamaged = new Map<Step, Diagnosis>();
try {
  for (const lab of program.args.length > 0 ? program.args.map(findLab) : readLabs()) await trySlips(lab);
} catch (error) {
  program.error(messageOf(error));
} finally {
  judge.close();
}

async function trySlips(lab: Lab): Promise<void> {
  const slips = drawSlips(lab, Number.POSITIVE_INFINITY, options.seed);
  let tried = 0;
  let rejected = 0;
  for (const slip of slips.filter(({ name }) => options.only?.includes(name) ?? true)) {
    const diagnosis = await diagnose(judge, lab, { ...slip.step, program: applied(slip).text });
    if (options.harmful && !(await isHarmful(lab, slip, diagnosis))) continue;
    if (diagnosis.violations.length > 0) rejected += 1;
    if (diagnosis.violations.length > 0 || !options.violations) show(lab, slip, diagnosis);
    tried += 1;
    if (tried === options.count) break;
  }
  print(`Lab ${lab.number}: ${rejected} of ${tried} results have a violation.\n`);
  if (rejected > 0) process.exitCode = 1;
}

async function isHarmful(lab: Lab, { step }: Slip, { text, failure }: Diagnosis): Promise<boolean> {
  if (failure === null) return !text.startsWith("✓");
  if (failure.check !== step.fails) return true;
  const before = undamaged.get(step) ?? (await diagnose(judge, lab, step));
  undamaged.set(step, before);
  // A slip can shift times and line numbers in a failure that it has not caused.
  const withoutNumbers = (problem = "") => problem.replaceAll(/\d+/g, "");
  return withoutNumbers(failure.problem) !== withoutNumbers(before.failure?.problem);
}

function show(lab: Lab, slip: Slip, { text, violations }: Diagnosis): void {
  print(`## ${slipText(lab, slip)}`);
  for (const violation of violations) print(`Violation: ${violation}`);
  print(`\n${text}`);
  if (options.save === undefined) return;
  mkdirSync(options.save, { recursive: true });
  writeFileSync(join(options.save, `${lab.number}-${slip.name}-${lab.file}`), applied(slip).text);
}
