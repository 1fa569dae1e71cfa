/** `npm run fuzz:mutation`: changes consensus, replica and storage mechanically, and lists the changes that neither `npm test` nor a campaign catches. */

import { availableParallelism } from "node:os";
import { Option, program } from "commander";
import { cheapSeedsFirst } from "../../controller/experiment/fuzz/seed.ts";
import { messageOf } from "../../device/errors.ts";
import { firstFailingSeed } from "./changed-campaign.ts";
import { ChangedCheckout } from "./changed-checkout.ts";
import { type Change, changesOf, disjointGroups, sampleOf } from "./changes.ts";
import { print, wholeNumber } from "./options.ts";
import { Sieve, type Suite } from "./sieve.ts";
import { excerpt, measuredFolders, sourcesOf } from "./source.ts";

const modules = ["raft", "replica", "storage"];
const stages = ["unit", "campaign", "quick"] as const;
type Stage = (typeof stages)[number];

const options = program
  .name("npm run fuzz:mutation --")
  .option("--sample <count>", "the number of changes", wholeNumber, 100)
  .option("--sample-seed <seed>", "selects the sample", wholeNumber, 1)
  .addOption(
    new Option("--rooms, --modules <names...>", "the modules of device/ to change").choices(modules).default(modules),
  )
  .option("--only <names...>", "instead of a sample: the changes with these names, or at these places (FILE:LINE)")
  .addOption(
    new Option("--stages <names...>", "the changed module's tests, the campaign, the other tests of npm test")
      .choices(stages)
      .default(stages),
  )
  .option("--seeds <count>", "the number of seeds of the campaign", wholeNumber, 300)
  .option(
    "--cores <count>",
    "the number of seeds or test files that run at a time",
    wholeNumber,
    availableParallelism(),
  )
  .parse()
  .opts<{
    modules: string[];
    sample: number;
    sampleSeed: number;
    only?: string[];
    stages: Stage[];
    seeds: number;
    cores: number;
  }>();

const sources = sourcesOf(measuredFolders.filter((folder) => options.modules.includes(moduleOf(folder))));
const changes = (await Promise.all(sources.map(changesOf))).flat();
const chosen = options.only?.flatMap(changesNamed) ?? sampleOf(changes, options.sample, options.sampleSeed);
print(`${chosen.length} of ${changes.length} changes.`);

const checkout = new ChangedCheckout(options.cores);
process.on("exit", () => checkout.remove());
process.on("SIGINT", () => process.exit(130));

let survivors = chosen;
for (const stage of options.stages) {
  print(`\nStage ${stage}, with ${survivors.length} changes:`);
  survivors = await survivorsOfStage(stage, survivors).catch((error) => program.error(messageOf(error)));
}
print(`\n${chosen.length - survivors.length} of ${chosen.length} changes caught. ${survivors.length} survived:\n`);
for (const { name, place, original, replacement } of changes.filter((change) => survivors.includes(change)))
  print(`${name} ${place}\n    - ${excerpt(original)}\n    + ${excerpt(replacement)}`);

function changesNamed(wanted: string): readonly Change[] {
  const named = changes.filter(({ name, place }) => name === wanted || place === wanted);
  if (named.length > 0) return named;
  return program.error(
    `There is no change ${wanted}. Its line may have been edited: name it as device/MODULE/FILE:LINE.`,
  );
}

function moduleOf(path: string): string {
  return path.split("/")[1] ?? "";
}

function survivorsOfStage(stage: Stage, left: readonly Change[]): Promise<readonly Change[]> {
  switch (stage) {
    case "unit":
      return survivorsOfUnitTests(left);
    case "campaign":
      return survivorsTogether(left, [...cheapSeedsFirst(1, options.seeds)], (group, seeds) =>
        firstFailingSeed(group, seeds, options.cores),
      );
    case "quick":
      return survivorsTogether(left, checkout.testFiles, (group, files) => checkout.firstFailingTest(group, files, 45));
    default:
      return stage satisfies never;
  }
}

/** A module's own tests take seconds and catch most changes, so each change runs alone. */
async function survivorsOfUnitTests(left: readonly Change[]): Promise<readonly Change[]> {
  const sieve = new Sieve<Change, string>((group, files) => checkout.firstFailingTest(group, files, 2), printCatch);
  const found: Change[] = [];
  for (const change of left) {
    const files = checkout.testFiles.filter((file) => file.startsWith(`device/${moduleOf(change.source.path)}/`));
    found.push(...(await sieve.survivorsOf([change], files)));
  }
  return found;
}

async function survivorsTogether<Case>(
  left: readonly Change[],
  cases: readonly Case[],
  suite: Suite<Change, Case>,
): Promise<readonly Change[]> {
  const sieve = new Sieve(suite, printCatch);
  const found: Change[] = [];
  for (const group of disjointGroups(left)) found.push(...(await sieve.survivorsOf(group, cases)));
  return found;
}

function printCatch({ name, place }: Change, by: string): void {
  print(`  caught ${name} ${place} by ${by}`);
}
