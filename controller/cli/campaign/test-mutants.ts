/** `adrift fuzz --mutant`: runs a mutant with one seed after another, until a check catches it. */

import { relative } from "node:path";
import type { Replication } from "../../../hardware/model.ts";
import type { Mutant } from "../../../sim/laws.ts";
import { adrift } from "../../base/invocation.ts";
import { type Paint, painter } from "../../base/paint.ts";
import { createProgressBar } from "../../base/progress.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import { damageOf } from "../../experiment/damage.ts";
import type { MutantReport } from "../../experiment/fuzz/hunt.ts";
import type { HuntResult } from "../../experiment/fuzz/jobs.ts";
import { WorkerPool } from "../../experiment/fuzz/pool.ts";
import { replicationOfMutant } from "../../experiment/fuzz/seed.ts";
import { wrapped } from "../../experiment/report/text.ts";
import { commandFor } from "../../runs/campaign/campaign.ts";
import { keepSeed } from "../../runs/campaign/keep.ts";
import { faultLines, runLines, withPull } from "./text.ts";

/** Nearly all mutants are caught within this number of seeds. */
const defaultSeeds = 2_000;

/** The options of `adrift fuzz` that apply to mutants. */
export type MutantOptions = {
  readonly from: number;
  readonly seeds?: number;
  readonly minutes?: number;
  readonly replication?: Replication;
  readonly json?: true;
};

/** The result for a mutant, and how to reproduce it. */
type MutantResult = MutantReport & {
  readonly command: string | null;
  readonly run: string | null;
  /** Whether the search was stopped before its last seed. */
  readonly unfinished: boolean;
  /** Whether a run crashed or did not end. The faults are then unknown. */
  readonly crashed: boolean;
};

/** Tests mutants, one per core at a time, and prints the results. */
export async function testMutants(
  shell: Shell,
  mutants: readonly Mutant[],
  options: MutantOptions,
): Promise<ExitStatus> {
  const { from, seeds: seedsMax = defaultSeeds, minutes, replication } = options;
  const names = mutants.map(({ name }) => name);
  const { reports, interrupted } = await search(shell, mutants, { from, seedsMax, minutes, replication });
  const sorted = [...reports.values()].toSorted(
    (one, other) => names.indexOf(one.report.name) - names.indexOf(other.report.name),
  );
  const results = await Promise.all(
    sorted.map(
      async ({ report, crashed }): Promise<MutantResult> => ({
        ...report,
        ...(await explain(report, names.length === 1 && !crashed, shell)),
        unfinished: !report.caught && report.seeds < seedsMax,
        crashed,
      }),
    ),
  );
  const caught = results.filter((each) => each.caught).length;
  const missed = results.filter((each) => !each.caught && !each.unfinished).length;
  const unfinished = names.length - caught - missed;
  if (options.json === true) {
    shell.out.write(`${JSON.stringify({ mutants: results, caught, missed, unfinished, interrupted }, null, 2)}\n`);
  } else {
    const paint = painter(shell.out.isColoured);
    for (const each of results) shell.out.write(`${textOf(each, paint, shell.out.columns)}\n`);
    const rest = [missed > 0 ? paint("red", `${missed} missed`) : "", unfinished > 0 ? `${unfinished} unfinished` : ""];
    const all =
      caught === names.length ? paint("green", "all caught") : [`${caught} caught`, ...rest].filter(Boolean).join(", ");
    shell.out.write(`${count(names.length, "mutant")}: ${all}\n`);
  }
  if (missed > 0) return exitStatus.failed;
  return unfinished > 0 ? exitStatus.unknown : exitStatus.done;
}

type Search = {
  readonly from: number;
  readonly seedsMax: number;
  readonly minutes: number | undefined;
  readonly replication: Replication | undefined;
};

async function search(
  shell: Shell,
  mutants: readonly Mutant[],
  { from, seedsMax, minutes, replication }: Search,
): Promise<{ readonly reports: ReadonlyMap<string, HuntResult>; readonly interrupted: boolean }> {
  const interruption = shell.noteInterruption();
  const bar = createProgressBar(shell.err, "fuzz");
  const pool = new WorkerPool(mutants.length);
  const reports = new Map<string, HuntResult>();
  const startedMs = performance.now();
  const durationMs = minutes === undefined ? Number.POSITIVE_INFINITY : minutes * 60_000;
  const isOver = (): boolean => interruption.isRequested || performance.now() - startedMs > durationMs;
  const watch = setInterval(() => {
    if (isOver()) pool.stop();
    bar.show(reports.size / mutants.length, `${reports.size} of ${count(mutants.length, "mutant")}`);
  }, 100);
  const left = [...mutants];
  try {
    await pool.work(
      () => {
        const mutant = isOver() ? undefined : left.shift();
        if (mutant === undefined) return null;
        const range = { fromSeed: from, seedsMax, replication: replication ?? replicationOfMutant(mutant) };
        return { kind: "hunt", mutant: mutant.name, ...range };
      },
      (result) => reports.set(result.report.name, result),
    );
  } finally {
    clearInterval(watch);
    bar.clear();
    await pool.close();
  }
  return { reports, interrupted: interruption.isRequested };
}

/** The command that reproduces the failure and, if `shouldKeep`, its stored run. */
async function explain(
  report: MutantReport,
  shouldKeep: boolean,
  shell: Shell,
): Promise<Pick<MutantResult, "command" | "run">> {
  const { name, seed, faultNumbers, replication } = report;
  if (seed === null) return { command: null, run: null };
  const folder = shouldKeep
    ? await keepSeed(shell, seed, { mutant: name, onlyFaults: faultNumbers }, replication)
    : null;
  const run = folder === null ? null : relative(shell.folder, folder);
  return { command: commandFor(seed, replication, name), run };
}

function textOf(report: MutantResult, paint: Paint, columns: number): string {
  const { name, section, consequence, caught, seed, by, detail, faults, seeds, command, run, unfinished } = report;
  const indented = (text: string): readonly string[] => wrapped(text, columns - 3).map((line) => `  ${line}`);
  const word = caught ? paint("green", "caught") : unfinished ? paint("yellow", "stopped") : paint("red", "MISSED");
  const head = `${word}  ${paint("bold", name)} (${section})`;
  if (!caught)
    return [head, ...indented(consequence), `  Not found in ${count(seeds, "seed")}${withPull(report)}.`, ""].join(
      "\n",
    );
  return [
    head,
    ...indented(consequence),
    ...indented(`Seed ${seed}${withPull(report)}: ${by}${detail === null ? "" : `: ${detail}`}`),
    ...faultLines(seed, report.crashed ? null : faults),
    ...(command === null ? [] : [`  ${command}`]),
    ...runLines(run),
    ...(damageOf(name) === null ? [] : ["  What a client observes:", `  ${adrift} run --mutant ${name}`]),
    "",
  ].join("\n");
}
