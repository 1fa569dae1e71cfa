/**
 * Measures `adrift test --nemesis all` with its default options: `npm run servers:measure [-- --at-once N --runs N NAME...]`. A name is
 * a bug, a correct server, or one of the groups `tuned`, `blind` and `correct`. Seed 1 must find each tuned bug in 4 of 5 runs, and each
 * correct server must be valid with 20 seeds. Needs root.
 */

import { readdirSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { builtCommand } from "../../controller/base/command.fixture.ts";
import { runWithServers } from "./servers.fixture.ts";

const options = { "at-once": { type: "string", default: "2" }, runs: { type: "string" } } as const;
const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
const firstSeed = Number(process.env["ADRIFT_TEST_SEED"] ?? 1);
const source = readFileSync(new URL("./flawed.py", import.meta.url), "utf8");
const tuned = Array.from(source.matchAll(/^ {4}"([a-z-]+)": "/gm), ([, name = ""]) => name);
const blind = readdirSync(new URL("./blind", import.meta.url)).flatMap(
  (file) => /^(?!correct)(.+)\.yaml$/.exec(file)?.[1] ?? [],
);
const hunt = `--runs ${values.runs ?? 5} -- python3`;
const all = [
  ...Array.from({ length: Number(values.runs ?? 5) }, () => tuned)
    .flat()
    .map((name) => ({ group: "tuned", name, words: `-- python3 flawed.py ${name}` })),
  ...blind.map((name) => ({ group: "blind", name, words: `${hunt} reported.py ${name}` })),
  ...Array.from({ length: Number(values.runs ?? 20) }, (_, run) => firstSeed + run).flatMap((seed) =>
    ["flawed.py", "reported.py", "etcd.py", "zookeeper.py"].map((name) => ({
      group: "correct",
      name,
      words: `--seed ${seed} -- python3 ${name}`,
    })),
  ),
];
const known = new Set(all.flatMap(({ group, name }) => [group, name]));
if (!names.every((name) => known.has(name))) throw new Error(`Choose from ${[...known].join(", ")}.`);
const jobs = all.filter(({ group, name }) => names.length === 0 || names.includes(group) || names.includes(name));
/** By tuned bug, by correct server, and for all blind bugs together: whether each verdict was right. */
const outcomes = new Map<string, readonly boolean[]>();

async function work(): Promise<void> {
  for (let job = jobs.shift(); job !== undefined; job = jobs.shift()) {
    const { group, name, words } = job;
    const { verdict, seed, faults, promises, explanation, failure } = await runWithServers(
      `test --network --nemesis all ${words}`,
    );
    const problems = promises.filter((each) => each.verdict === verdict && verdict !== "valid");
    // A bug must show as a wrong answer, not as a crash of its server.
    const isFound = verdict === "invalid" && problems.some((each) => each.name === "linearizable");
    const [row, isRight] =
      group === "correct" ? [name, verdict === "valid"] : [group === "blind" ? group : name, isFound];
    outcomes.set(row, [...(outcomes.get(row) ?? []), isRight]);
    const details = isFound ? [explanation?.observed.text] : [problems[0]?.reason, ...(failure?.lastErrors ?? [])];
    process.stdout.write(`${name}, seed ${seed}: ${verdict} with ${faults.length} faults. ${details.join(" ")}\n`);
  }
}

// Otherwise each worker would build the package.
await builtCommand();
await Promise.all(Array.from({ length: Number(values["at-once"]) }, work));
for (const [row, each] of outcomes) {
  const right = each.filter(Boolean).length;
  const isMet = row === "blind" || right >= (tuned.includes(row) ? 0.8 : 1) * each.length;
  process.stdout.write(`${row}: ${right} of ${each.length} right${isMet ? "" : "  FAILED"}\n`);
  if (!isMet) process.exitCode = 1;
}
