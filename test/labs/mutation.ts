/** `npm run labs:mutation`: changes the model answers mechanically, and lists the changes that still pass. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { program } from "commander";
import { seedsMax } from "../../controller/cli/lab/class.ts";
import { allChecks } from "../../controller/labs/checks.ts";
import { bundleExperiment, isExperiment } from "../../controller/labs/experiment-bundle.ts";
import { grade, request } from "../../controller/labs/grade.ts";
import type { Lab } from "../../controller/labs/lab.ts";
import { findLab, readLabs } from "../../controller/labs/lab-folders.ts";
import { type Bundle, LearnerMistake, type Mistake } from "../../controller/labs/learner.ts";
import { watchPulse } from "../../controller/labs/pulse.ts";
import { loopGuard } from "../../controller/page/labs/loop-guard.ts";
import { translate } from "../../controller/page/labs/translate.ts";
import { messageOf } from "../../device/errors.ts";
import { applied } from "../fuzz/changes.ts";
import { print, wholeNumber } from "../fuzz/options.ts";
import { excerpt } from "../fuzz/source.ts";
import { changesOfAnswer } from "./changes.ts";

const { seeds } = program
  .name("npm run labs:mutation --")
  .argument("[labs...]", "the numbers of the labs; default: all")
  .option("--seeds <count>", "the larger random cases for each change", wholeNumber, seedsMax)
  .parse()
  .opts<{ seeds: number }>();

/** No small run of a right answer turns its loops this often. */
const turnsMax = 20_000;
let turns = 0;
watchPulse(() => {
  turns = 0;
});
// As on the page, each loop calls a guard. So an endless one needs no process that could be killed.
Reflect.set(globalThis, loopGuard, () => {
  turns += 1;
  if (turns > turnsMax) throw new LearnerMistake("This loop does not end.");
});

const total = { changes: 0, survivors: 0 };
try {
  for (const lab of program.args.length > 0 ? program.args.map(findLab) : readLabs()) await measure(lab);
} catch (error) {
  program.error(messageOf(error));
}
print(`\n${total.changes - total.survivors} of ${total.changes} changes caught. ${total.survivors} survived.`);

async function measure(lab: Lab): Promise<void> {
  const path = `${lab.name}/answer/${lab.file}`;
  const text = readFileSync(join(lab.path, "answer", lab.file), "utf8");
  if (outcomeOf(lab, text) !== "survived") throw new Error(`${path} fails, so a catch would prove nothing.`);
  const changes = await changesOfAnswer({ path, text });
  let survivors = 0;
  for (const change of changes) {
    const outcome = outcomeOf(lab, applied(change).text);
    if (outcome === "caught") continue;
    if (outcome === "survived") survivors += 1;
    print(`${outcome}: ${change.place}\n    - ${excerpt(change.original)}\n    + ${excerpt(change.replacement)}`);
  }
  print(`Lab ${lab.number}: ${changes.length - survivors} of ${changes.length} changes caught.`);
  total.changes += changes.length;
  total.survivors += survivors;
}

/** Grades as `adrift lab --grade` does, up to the first failure. */
function outcomeOf(lab: Lab, text: string): "caught" | "caught only by a seed" | "survived" {
  const code = isExperiment(lab.file) ? experimentOf(lab.file, text) : translate(lab.file, text);
  if ("problem" in code) return "caught";
  // A changed experiment has no run on a real bench, so this check would catch every change.
  const checks = lab.checks.map(({ check }) => check).filter((check) => check !== "second-bench");
  const result = grade(allChecks, code, checks, null);
  if ("problem" in result || result.failure !== null) return "caught";
  const trials = request(allChecks, code, checks, 1, (tried) => tried < seeds);
  return "problem" in trials || trials.failure !== null ? "caught only by a seed" : "survived";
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
