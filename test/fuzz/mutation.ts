/** `npm run fuzz:mutation`: changes consensus, replica and storage mechanically, and lists the changes that a campaign does not catch. */

import { availableParallelism } from "node:os";
import { Option, program } from "commander";
import { WorkerPool } from "../../controller/experiment/fuzz/pool.ts";
import { isHostileSeed, replicationOfSeed } from "../../controller/experiment/fuzz/seed.ts";
import { messageOf } from "../../device/errors.ts";
import { seedsReaching } from "./branches.ts";
import { withBundle } from "./bundle.ts";
import { applied, type Change, changesOf, sampleOf } from "./changes.ts";
import { firstSeeds, print, wholeNumber } from "./options.ts";
import { measureReach } from "./reach.ts";
import { excerpt, measuredFolders, sourcesOf } from "./source.ts";

const modules = ["raft", "replica", "storage"];
const options = program
  .name("npm run fuzz:mutation --")
  .option("--sample <count>", "the number of changes", wholeNumber, 150)
  .option("--sample-seed <seed>", "selects the sample", wholeNumber, 1)
  .addOption(
    new Option("--rooms, --modules <names...>", "the modules of device/ to change").choices(modules).default(modules),
  )
  .option("--only <names...>", "instead of a sample: the changes with these names, or at these places (FILE:LINE)")
  .option("--seeds <count>", "the number of seeds for each change", wholeNumber, 300)
  .option("--cores <count>", "the number of changes that run at a time", wholeNumber, availableParallelism())
  .parse()
  .opts<{ modules: string[]; sample: number; sampleSeed: number; only?: string[]; seeds: number; cores: number }>();

const sources = sourcesOf(measuredFolders.filter((folder) => options.modules.includes(folder.split("/")[1] ?? "")));
const changes = (await Promise.all(sources.map(changesOf))).flat();
const chosen = options.only?.flatMap(changesNamed) ?? sampleOf(changes, options.sample, options.sampleSeed);
// Hostile seeds are the cheapest.
const seeds = firstSeeds(options.seeds).toSorted(
  (one, other) => Number(isHostileSeed(other)) - Number(isHostileSeed(one)),
);

print(`${chosen.length} of ${changes.length} changes. First, ${seeds.length} seeds run on the unchanged code.`);
const { files, failures, seedMsMax } = await measureReach(sources, seeds);
if (failures.length > 0)
  program.error(`The unchanged code fails, so a catch would prove nothing:\n${failures.join("\n")}`);
/** A changed core may be slower without being wrong, and a new process must compile its code first. */
const runMsMax = 1_000 * Math.ceil(5 + (3 * seedMsMax) / 1_000);

const left = [...chosen];
const survivors = new Map<Change, string>();
let ended = 0;
await Promise.all(
  Array.from({ length: options.cores }, async () => {
    for (let change = left.shift(); change !== undefined; change = left.shift()) await judge(change);
  }),
);
print(`\n${chosen.length - survivors.size} of ${chosen.length} changes caught. ${survivors.size} survived:\n`);
for (const change of changes) if (survivors.has(change)) print(survivors.get(change) ?? "");

function changesNamed(wanted: string): readonly Change[] {
  const named = changes.filter(({ name, place }) => name === wanted || place === wanted);
  if (named.length > 0) return named;
  return program.error(
    `There is no change ${wanted}. Its line may have been edited: name it as device/MODULE/FILE:LINE.`,
  );
}

async function judge(change: Change): Promise<void> {
  const { name, source, place, original, replacement } = change;
  const file = files.find(({ path }) => path === source.path);
  // Seeds are deterministic: one that does not reach the change runs as before.
  const reaching = (file && seedsReaching(file, change)) ?? seeds;
  const caught = reaching.length === 0 ? null : await firstCatch(change, reaching);
  ended += 1;
  if (caught !== null) return print(`[${ended}] caught    ${name} ${place}: ${caught}`);
  const lines = [
    `${name} ${place}, reached by ${reaching.length} seeds`,
    `- ${excerpt(original)}`,
    `+ ${excerpt(replacement)}`,
  ];
  survivors.set(change, lines.join("\n    "));
  print(`[${ended}] SURVIVED  ${survivors.get(change)}`);
}

/** Runs seeds on the changed core until one fails, crashes or does not end. Returns that failure as text. */
function firstCatch(change: Change, reaching: readonly number[]): Promise<string | null> {
  return withBundle("worker.ts", [applied(change)], async (entry) => {
    const pool = new WorkerPool(1, { entry, runMsMax });
    const seedsLeft = [...reaching];
    let caught: string | null = null;
    try {
      await pool.work(
        () => {
          const seed = caught === null ? seedsLeft.shift() : undefined;
          return seed === undefined
            ? null
            : ({ kind: "seed", seed, mutant: null, replication: replicationOfSeed(seed) } as const);
        },
        ({ seed, failure }) => {
          if (failure !== null) caught = `seed ${seed}: ${failure.by}`;
        },
      );
      return caught;
    } catch (error) {
      return `the core does not load: ${excerpt(messageOf(error))}`;
    } finally {
      await pool.close();
    }
  });
}
