/** `npm run labs:mutation`: changes the model answers mechanically, and lists the changes that still pass. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Option, program } from "commander";
import { grade, trySeeds } from "../../controller/course/grade.ts";
import { watchPulse } from "../../controller/course/judge/pulse.ts";
import type { Lab } from "../../controller/course/lab.ts";
import { findLab, readLabs } from "../../controller/course/lab-folders.ts";
import { allChecks } from "../../controller/course/labs/checks.ts";
import { bundleExperiment, isExperiment } from "../../controller/course/script/experiment-bundle.ts";
import type { Bundle, Mistake } from "../../controller/course/script/learner.ts";
import { translate } from "../../controller/course/script/translate.ts";
import { basicStageNames, type StageName } from "../../controller/tester/plan/stage-names.ts";
import { casesOfStage } from "../../controller/tester/stages/schedules/plots.ts";
import { messageOf } from "../../device/errors.ts";
import { applied, sampleOf } from "../fuzz/changes.ts";
import { print, wholeNumber } from "../fuzz/options.ts";
import { excerpt, type Source } from "../fuzz/source.ts";
import { changesOfAnswer } from "./changes.ts";
import { needsRealRun } from "./diagnosis.ts";
import { failedCase } from "./stages.ts";

type Options = {
  readonly sample?: number;
  readonly sampleSeed: number;
  readonly only?: readonly string[];
  readonly python: boolean;
  readonly stage?: StageName;
  readonly runs?: number;
};
type Outcome = "caught" | "caught only by a seed" | "survived";

const { sample, sampleSeed, only, python, stage, runs } = program
  .name("npm run labs:mutation --")
  .argument("[labs...]", "the numbers of the labs; default: all")
  .option("--sample <count>", "the number of changes for each lab; default: all", wholeNumber)
  .option("--sample-seed <seed>", "selects the sample", wholeNumber, 1)
  .option("--only <names...>", "instead of a sample: the changes with these names")
  .option("--python", "for lab 19: change the answer in Python", false)
  .addOption(new Option("--stage <name>", "for lab 19: only this stage").choices(basicStageNames))
  .option("--runs <count>", "for lab 19: only the first runs of each stage", wholeNumber)
  .parse()
  .opts<Options>();

// Without a clock, endless loops and runs would have no time limit.
watchPulse({ workedMs: () => process.cpuUsage().user / 1_000, onPulse: () => undefined });

const total = { changes: 0, survivors: 0 };
try {
  for (const lab of program.args.length > 0 ? program.args.map(findLab) : readLabs()) await measure(lab);
} catch (error) {
  program.error(messageOf(error));
}
print(`\n${total.changes - total.survivors} of ${total.changes} changes caught. ${total.survivors} survived.`);

async function measure(lab: Lab): Promise<void> {
  const file = python && lab.anyLanguage !== undefined ? lab.file.replace(/ts$/, "py") : lab.file;
  const answer = { path: `${lab.name}/answer/${file}`, text: readFileSync(join(lab.path, "answer", file), "utf8") };
  const outcomeOf = (source: Source) => (lab.anyLanguage === undefined ? gradeOf(lab, source) : stagesOf(source));
  if ((await outcomeOf(answer)) !== "survived")
    throw new Error(`${answer.path} fails, so a catch would prove nothing.`);
  const all = await changesOfAnswer(answer);
  const changes =
    only === undefined
      ? sampleOf(all, sample ?? all.length, sampleSeed)
      : all.filter(({ name }) => only.includes(name));
  let survivors = 0;
  for (const change of changes) {
    const outcome = await outcomeOf(applied(change));
    if (outcome === "caught") continue;
    if (outcome === "survived") survivors += 1;
    const { name, place, original, replacement } = change;
    print(`${outcome}: ${place}, change ${name}\n    - ${excerpt(original)}\n    + ${excerpt(replacement)}`);
  }
  print(`Lab ${lab.number}: ${changes.length - survivors} of ${changes.length} changes caught.`);
  total.changes += changes.length;
  total.survivors += survivors;
}

async function stagesOf(source: Source): Promise<Outcome> {
  const cases = (stage === undefined ? basicStageNames : [stage]).flatMap((each) => casesOfStage(each).slice(0, runs));
  const failed = await failedCase(source, cases);
  if (failed === undefined) return "survived";
  return failed.stage === "hostile" && stage === undefined ? "caught only by a seed" : "caught";
}

/** Grades as `adrift lab --grade` does, up to the first failure. */
function gradeOf(lab: Lab, { text }: Source): Outcome {
  const code = isExperiment(lab.file) ? experimentOf(lab.file, text) : translate(lab.file, text);
  if ("problem" in code) return "caught";
  // A changed experiment has no run on a real bench, so these checks would catch every change.
  const checks = lab.checks.map(({ check }) => check).filter((check) => !needsRealRun(check));
  const result = grade(allChecks, code, checks, null);
  if ("problem" in result || result.failure !== null) return "caught";
  const searched = trySeeds(allChecks, code, result.results);
  return "problem" in searched || searched.failure !== null ? "caught only by a seed" : "survived";
}

function experimentOf(file: string, text: string): Bundle | Mistake {
  const folder = mkdtempSync(join(tmpdir(), "adrift-lab-"));
  try {
    writeFileSync(join(folder, file), text);
    return bundleExperiment(folder, file);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
