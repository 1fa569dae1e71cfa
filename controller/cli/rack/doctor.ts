/** `adrift doctor`: finds problems of this machine and of a rack, and prints what to do. */

import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type Bench, parseBench, YamlFileError } from "../../../hardware/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { chooseBench, findBench } from "../../base/named-files.ts";
import { painter } from "../../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { version } from "../../base/version.ts";
import { count, listed } from "../../base/words.ts";
import { problemsOf } from "../../bench/cluster/problems.ts";
import { defaultLedgerFolder } from "../../bench/cutters/leases/ledger.ts";
import { judgeProblem } from "../../bench/setup/doctor/boards.ts";
import { machineChecks, type RackChecks, rackChecks } from "../../bench/setup/doctor/checkup.ts";
import { type Check, examine } from "../../bench/setup/doctor/examine.ts";
import { type Finding, ok, wrong } from "../../bench/setup/doctor/finding.ts";
import { checkReportFile, writeReportFile } from "../../bench/setup/doctor/report-file.ts";
import { trialCuts } from "../../bench/setup/doctor/switch-power.ts";
import { doctorText, tallyOf } from "../../bench/setup/doctor/text.ts";
import { runningIn } from "../../bench/running/find-cluster.ts";
import { askBoards } from "../client/status.ts";

/** The options of `adrift doctor`. */
export type DoctorOptions = {
  readonly bench?: string;
  readonly tryCut?: true;
  readonly report?: string;
  readonly json?: true;
};

const defaultFile = "bench.yaml";
const trialMsMax = 60_000;

/** Runs all checks and prints the findings. Exits with `failed` if something is wrong, but not for warnings. */
export async function doctor(shell: Shell, options: DoctorOptions): Promise<ExitStatus> {
  const ledgerFolder = defaultLedgerFolder();
  const read = readBench(shell.folder, options.bench);
  if (options.report !== undefined) checkReportFile(shell, options.report);
  const triesCut = options.tryCut === true;
  const rack: RackChecks | null =
    read.bench === null
      ? null
      : rackChecks({ bench: read.bench, folder: read.folder, ledgerFolder, version, triesCut });
  const relays = read.bench === null ? [] : relayBoards(read.bench);
  if (relays.length > 0) {
    shell.err.write(`Opening ${listed(relays)} heals all cables there, except those that a run uses.\n`);
  }
  let groups = await examine([
    ...machineChecks(ledgerFolder),
    ...read.checks,
    cardsOfUp(shell.folder),
    ...(rack?.checks ?? []),
  ]);
  await rack?.release();
  if (triesCut && read.bench !== null) {
    const done = groups.map(({ name, findings }): Check => ({ group: name, where: name, run: () => findings }));
    const trials = trialCuts({ bench: read.bench, folder: read.folder, ledgerFolder });
    groups = await examine([...done, ...trials], trialMsMax);
  }
  const tally = tallyOf(groups);
  if (options.json === true) {
    shell.out.write(`${JSON.stringify({ bench: read.bench?.name ?? null, ...tally, groups }, null, 2)}\n`);
  } else {
    shell.out.write(doctorText(groups, { columns: shell.out.columns, paint: painter(shell.out.isColoured) }));
  }
  if (options.report !== undefined) {
    writeReportFile(shell, options.report, { groups, file: read, evidence: rack?.evidence ?? null });
    const notices = options.json === true ? shell.err : shell.out;
    notices.write(`The report is in ${options.report}. Read it before you share it.\n`);
  }
  return tally.wrong === 0 ? exitStatus.done : exitStatus.failed;
}

/** Checks the data folders of the boards that `adrift up` runs in this folder, if any. */
function cardsOfUp(folder: string): Check {
  const where = `${adrift} up`;
  const run = async (): Promise<readonly Finding[]> => {
    const running = runningIn(folder);
    if (running === null) return [];
    const problems = problemsOf(await askBoards(running, { broker: [], timeout: 5_000 }));
    if (problems.length === 0) return [ok(where, "no board has a foreign or a copied card")];
    return problems.map(judgeProblem);
  };
  return { group: "boards", where, run };
}

/** Relay boards: opening their serial port resets them, which heals their cables. */
function relayBoards({ cables, cutters }: Bench): readonly string[] {
  return cutters
    .filter(({ driver }) => driver === "relay" || driver === "usb-relay")
    .filter(({ name }) => cables.some(({ cutter }) => cutter.name === name))
    .map(({ name }) => name);
}

/** The bench, the text and the folder of its file, and the checks of that file. */
type BenchRead = {
  readonly bench: Bench | null;
  readonly text: string;
  readonly folder: string;
  readonly checks: readonly Check[];
};

/** @throws {UserError} if the given file cannot be read */
function readBench(base: string, given: string | undefined): BenchRead {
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
