/** Searches from seed 1 for the first seed that catches each mutant. Exits with status 1 if a mutant survives. */

import { writeFileSync } from "node:fs";
import { Command } from "commander";
import { catchingSeeds } from "../../controller/experiment/fuzz/catching-seeds.ts";
import { firstFailure } from "../../controller/experiment/fuzz/hunt.ts";
import { replicationOfMutant } from "../../controller/experiment/fuzz/seed.ts";
import { seedsTriedMax } from "../../controller/experiment/fuzz/strength.ts";
import { allMutants } from "../../sim/mutants.ts";
import { print } from "./options.ts";

const { write } = new Command("npm run fuzz:seeds --")
  .option("--write", "store the seeds, which a campaign tries first")
  .parse()
  .opts();

const entries: string[] = [];
for (const mutant of allMutants) {
  const { name } = mutant;
  const range = { fromSeed: 1, seedsMax: seedsTriedMax, replication: replicationOfMutant(mutant) };
  const seed = firstFailure(mutant, range).found?.seed;
  if (seed === undefined) {
    print(`${name}: MISSED by the first ${seedsTriedMax} seeds`);
    process.exitCode = 1;
  } else {
    print(`${name}: seed ${seed}${seed === catchingSeeds[name] ? "" : ` (stored: ${catchingSeeds[name] ?? "none"})`}`);
    entries.push(`  "${name}": ${seed},\n`);
  }
}

if (write) {
  writeFileSync(
    new URL("../../controller/experiment/fuzz/catching-seeds.ts", import.meta.url),
    `/** The first seed that catches each mutant. \`npm run fuzz:seeds -- --write\` writes this file. */
export const catchingSeeds: Readonly<Record<string, number>> = {
${entries.join("")}};
`,
  );
}
