/** Runs all checks of this machine, of a bench's file and of its rack. */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type Bench, parseBench, YamlFileError } from "../../../../hardware/bench.ts";
import { adrift } from "../../../base/invocation.ts";
import { chooseBench, findBench } from "../../../base/named-files.ts";
import { version } from "../../../base/version.ts";
import { count } from "../../../base/words.ts";
import { problemsOf } from "../../cluster/problems.ts";
import { defaultLedgerFolder } from "../../cutters/leases/ledger.ts";
import { runningIn } from "../../running/find-cluster.ts";
import { askBoards } from "../../running/overview.ts";
import { judgeProblem } from "./boards.ts";
import { machineChecks, type RackChecks, rackChecks } from "./checkup.ts";
import { type Check, examine } from "./examine.ts";
import { type Finding, ok, wrong } from "./finding.ts";
import type { Problem } from "./problem-report.ts";
import { trialCuts } from "./switch-power.ts";

const defaultFile = "bench.yaml";

const trialMsMax = 60_000;

/** The findings, and what a report needs of the rack. With `triesCut`, it also cuts a cable on each switch with PoE. */
export async function diagnose(
  base: string,
  read: BenchRead,
  triesCut: boolean,
): Promise<Pick<Problem, "groups" | "evidence">> {
  const ledgerFolder = defaultLedgerFolder();
  const rack: RackChecks | null =
    read.bench === null
      ? null
      : rackChecks({ bench: read.bench, folder: read.folder, ledgerFolder, version, triesCut });
  let groups = await examine([
    ...machineChecks(ledgerFolder),
    ...read.checks,
    directoriesOfUp(base),
    ...(rack?.checks ?? []),
  ]);
  await rack?.release();
  if (triesCut && read.bench !== null) {
    const done = groups.map(({ name, findings }): Check => ({ group: name, where: name, run: () => findings }));
    const trials = trialCuts({ bench: read.bench, folder: read.folder, ledgerFolder });
    groups = await examine([...done, ...trials], trialMsMax);
  }
  return { groups, evidence: rack?.evidence ?? null };
}

/** Checks the data folders of the boards that `adrift up` runs in this folder, if any. */
function directoriesOfUp(folder: string): Check {
  const where = `${adrift} up`;
  const run = async (): Promise<readonly Finding[]> => {
    const running = runningIn(folder);
    if (running === null) return [];
    const problems = problemsOf(await askBoards(running, { broker: [], timeout: 5_000 }));
    if (problems.length === 0) return [ok(where, "no board runs twice or has another cluster's data")];
    return problems.map(judgeProblem);
  };
  return { group: "boards", where, run };
}

/** Relay boards: opening their serial port resets them, which heals their cables. */
export function relayBoards({ cables, cutters }: Bench): readonly string[] {
  return cutters
    .filter(({ driver }) => driver === "relay" || driver === "usb-relay")
    .filter(({ name }) => cables.some(({ cutter }) => cutter.name === name))
    .map(({ name }) => name);
}

/** The bench, the text and the folder of its file, and the checks of that file. */
export type BenchRead = {
  readonly bench: Bench | null;
  readonly text: string;
  readonly folder: string;
  readonly checks: readonly Check[];
};

/** @throws {UserError} if the given file cannot be read */
export function readBench(base: string, given: string | undefined): BenchRead {
  if (given === undefined && !existsSync(join(base, defaultFile)))
    return { bench: null, text: "", folder: base, checks: [] };
  // Also accepts rack:FILE, as `adrift run` does.
  const named = given === undefined ? `./${defaultFile}` : (chooseBench(given, base).bench ?? given);
  const { name, text } = findBench(named, base);
  const folder = dirname(resolve(base, name));
  const checksOf = (run: Check["run"]): readonly Check[] => [{ group: "this machine", where: name, run }];
  try {
    const bench = parseBench(text, name);
    const what = `${bench.name}, ${count(bench.boards.length, "board")}`;
    return { bench, text, folder, checks: checksOf(() => [ok(name, what)]) };
  } catch (error) {
    if (!(error instanceof YamlFileError)) throw error;
    const findings = error.problems.map(({ line, column, message }) =>
      wrong(`${name}:${line}:${column}`, message, null),
    );
    return { bench: null, text, folder, checks: checksOf(() => findings) };
  }
}
