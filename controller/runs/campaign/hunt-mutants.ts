/** Runs each mutant with one seed after another, until a check catches it. */

import { relative } from "node:path";
import type { Replication } from "../../../hardware/model.ts";
import type { Mutant } from "../../../sim/laws.ts";
import { createProgressBar } from "../../base/progress.ts";
import type { Shell } from "../../base/shell.ts";
import { count } from "../../base/words.ts";
import type { MutantReport } from "../../experiment/fuzz/hunt.ts";
import type { HuntResult } from "../../experiment/fuzz/jobs.ts";
import { WorkerPool } from "../../experiment/fuzz/pool.ts";
import { replicationOfMutant } from "../../experiment/fuzz/seed.ts";
import { commandFor } from "./campaign.ts";
import { storeSeed } from "./store.ts";

/** The result for a mutant, and how to reproduce it. */
export type MutantResult = MutantReport & {
  readonly command: string | null;
  readonly run: string | null;
  /** Whether the search was stopped before its last seed. */
  readonly unfinished: boolean;
  /** Whether a run crashed or did not end. The faults are then unknown. */
  readonly crashed: boolean;
};

type Search = {
  readonly from: number;
  readonly seedsMax: number;
  readonly minutes: number | undefined;
  readonly replication: Replication | undefined;
};

/** The results, in the order of the mutants. The failing run of a single mutant is stored. */
export async function huntMutants(
  shell: Shell,
  mutants: readonly Mutant[],
  settings: Search,
): Promise<{ readonly results: readonly MutantResult[]; readonly interrupted: boolean }> {
  const names = mutants.map(({ name }) => name);
  const { reports, interrupted } = await search(shell, mutants, settings);
  const sorted = [...reports.values()].toSorted(
    (one, other) => names.indexOf(one.report.name) - names.indexOf(other.report.name),
  );
  const results = await Promise.all(
    sorted.map(
      async ({ report, crashed }): Promise<MutantResult> => ({
        ...report,
        ...(await explain(report, names.length === 1 && !crashed, shell)),
        unfinished: !report.caught && report.seeds < settings.seedsMax,
        crashed,
      }),
    ),
  );
  return { results, interrupted };
}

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
    ? await storeSeed(shell, seed, { mutant: name, onlyFaults: faultNumbers }, replication)
    : null;
  const run = folder === null ? null : relative(shell.folder, folder);
  return { command: commandFor(seed, replication, name), run };
}
