/** `npm run fuzz:coverage`: lists the code of a board that no seed of a campaign reaches. */

import { dirname } from "node:path";
import { program } from "commander";
import { type Counters, instrument, unreachedOf } from "./branches.ts";
import { withBundle } from "./bundle.ts";
import { print, wholeNumber } from "./options.ts";
import { measuredFolders, type Source, sourcesOf } from "./source.ts";

declare global {
  var __coverage__: Record<string, Counters> | undefined;
}

const { seeds } = program
  .name("npm run fuzz:coverage --")
  .option("--seeds <count>", "the number of seeds", wholeNumber, 300)
  .parse()
  .opts<{ seeds: number }>();

const instrumented = sourcesOf(measuredFolders).map(instrument);
const { failureOfSeed }: typeof import("../../controller/experiment/fuzz/seed.ts") = await withBundle(
  "seed.ts",
  instrumented.map(({ counting }) => counting),
  (bundle) => import(bundle.href),
);
for (let seed = 1; seed <= seeds; seed += 1) {
  const failure = failureOfSeed(seed);
  if (failure === null) continue;
  print(`Failed: seed ${seed}: ${failure.by}`);
  process.exitCode = 1;
}

const files = instrumented.map(({ measured }) => measured);
const unreached = files.flatMap((file) => unreachedOf(file, countersOf(file)));
print("Failure paths of assertions:");
for (const { place, code, isAssertion } of unreached) if (isAssertion) print(`  ${place}  ${code}`);
print("\nNot reached:");
for (const { place, code, isAssertion } of unreached) if (!isAssertion) print(`  ${place}  ${code}`);
print(`\nAfter ${seeds} seeds:`);
for (const folder of measuredFolders) {
  const counts = files
    .filter(({ path }) => dirname(path) === folder)
    .flatMap((file) => file.sites.map((site) => site.count(countersOf(file))));
  const reached = counts.filter((count) => count > 0).length;
  const places = unreached.filter(({ place, isAssertion }) => dirname(place) === folder && !isAssertion).length;
  print(
    `  ${folder}: ${reached} of ${counts.length} branches and statements reached; ${places} places left, without assertions`,
  );
}

function countersOf({ path }: Source): Counters {
  return globalThis.__coverage__?.[path] ?? { s: {}, b: {} };
}
