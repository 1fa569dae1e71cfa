/** `npm run fuzz:coverage`: lists the code of a board that no seed of a campaign reaches. */

import { program } from "commander";
import { unreachedOf } from "./branches.ts";
import { firstSeeds, print, wholeNumber } from "./options.ts";
import { measureReach } from "./reach.ts";
import { measuredFolders, sourcesOf } from "./source.ts";

const { seeds } = program
  .name("npm run fuzz:coverage --")
  .option("--seeds <count>", "the number of seeds", wholeNumber, 300)
  .parse()
  .opts<{ seeds: number }>();

const { files, failures } = await measureReach(sourcesOf(measuredFolders), firstSeeds(seeds));
const unreached = files.flatMap(unreachedOf);

print("Failure paths of assertions:");
for (const { place, code, isAssertion } of unreached) if (isAssertion) print(`  ${place}  ${code}`);
print("\nNot reached:");
for (const { place, code, isAssertion } of unreached) if (!isAssertion) print(`  ${place}  ${code}`);
print(`\nAfter ${seeds} seeds:`);
for (const folder of measuredFolders) {
  const sites = files.filter(({ path }) => path.startsWith(folder)).flatMap((file) => file.sites);
  const reached = sites.filter((site) => site.seeds.length > 0).length;
  const places = unreached.filter(({ place, isAssertion }) => place.startsWith(folder) && !isAssertion).length;
  print(
    `  ${folder}: ${reached} of ${sites.length} branches and statements reached; ${places} places left, without assertions`,
  );
}
for (const failure of failures) print(`Failed: ${failure}`);
if (failures.length > 0) process.exitCode = 1;
