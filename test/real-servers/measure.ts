/**
 * Measures `adrift test --nemesis all` with its default options: `npm run servers:measure [-- --at-once N --runs N NAME...]`. Each bug of
 * `flawed.py` must be found in 4 of 5 runs, and no correct server may be invalid in 20. Needs root.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { runWithServers } from "./servers.fixture.ts";

const options = { "at-once": { type: "string", default: "4" }, runs: { type: "string" } } as const;
const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
const firstSeed = Number(process.env["ADRIFT_TEST_SEED"] ?? 1);
const source = readFileSync(new URL("./flawed.py", import.meta.url), "utf8");
const bugs = Array.from(source.matchAll(/^ {4}"([a-z-]+)": "/gm), ([, name = ""]) => name);
const servers = [
  ...bugs.map((name) => ({ name, program: `flawed.py ${name}`, runs: 5, hasBug: true })),
  ...["flawed.py", "etcd.py", "zookeeper.py"].map((name) => ({ name, program: name, runs: 20, hasBug: false })),
]
  .filter(({ name }) => names.length === 0 || names.includes(name))
  .map((server) => ({ ...server, runs: Number(values.runs ?? server.runs), verdicts: [] as string[] }));
if (servers.length < names.length)
  throw new Error(`Choose from ${bugs.join(", ")}, flawed.py, etcd.py and zookeeper.py.`);

const jobs = servers
  .flatMap((server) => Array.from({ length: server.runs }, (_, run) => ({ server, seed: firstSeed + run })))
  .sort((one, other) => one.seed - other.seed);

async function work(): Promise<void> {
  for (let job = jobs.shift(); job !== undefined; job = jobs.shift()) {
    const { server, seed } = job;
    const startedMs = performance.now();
    const result = await runWithServers(`test --network --nemesis all --seed ${seed} -- python3 ${server.program}`);
    const problem = result.promises.find(({ verdict }) => verdict === result.verdict && verdict !== "valid");
    // A bug must show as a wrong answer, not as a crash of its server.
    const isFound = problem?.name === "linearizable" && result.verdict === "invalid";
    server.verdicts.push(server.hasBug && result.verdict === "invalid" && !isFound ? "crashed" : result.verdict);
    const details = isFound
      ? result.explanation?.observed.text
      : [problem?.reason, ...(result.failure?.lastErrors ?? [])].join(" ");
    process.stderr.write(
      `${server.name}, seed ${seed}: ${result.verdict} with ${result.faults.length} faults in ${Math.round((performance.now() - startedMs) / 1_000)} s. ${details}\n`,
    );
  }
}

await Promise.all(Array.from({ length: Number(values["at-once"]) }, work));
for (const { name, runs, hasBug, verdicts } of servers) {
  const [invalid = 0, unknown = 0] = ["invalid", "unknown"].map(
    (wanted) => verdicts.filter((each) => each === wanted).length,
  );
  const isMet = hasBug ? invalid >= 0.8 * runs : invalid === 0 && unknown < runs / 2;
  process.stdout.write(
    `${name.padEnd(20)}${invalid} of ${runs} invalid, ${unknown} unknown${isMet ? "" : "  FAILED"}\n`,
  );
  if (!isMet) process.exitCode = 1;
}
