/** A campaign of random runs on all cores, from the first seed to the report on what failed. */

import { relative } from "node:path";
import type { Replication } from "../../../hardware/model.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import type { SeedSummary, ShrunkFailure } from "../../fuzz/jobs.ts";
import { WorkerPool } from "../../fuzz/pool.ts";
import { replicationOfMutant, replicationOfSeed } from "../../fuzz/seed.ts";
import { Tally } from "../../fuzz/totals.ts";
import { adrift } from "../../invocation.ts";
import { createProgressBar } from "../../progress.ts";
import type { Shell } from "../../shell.ts";
import { keepSeed } from "./keep.ts";
import { measureStrength } from "./strength.ts";
import type { Campaign, FailureReport } from "./text.ts";

/** The seeds of a campaign. It ends after `seedsMax` seeds or after `durationMs`, whichever comes first. */
export type CampaignSettings = {
  readonly from: number;
  readonly seedsMax: number;
  readonly durationMs: number;
  /** The mutant that all boards run; `null` for correct boards. */
  readonly mutant: string | null;
  /** The replication of all seeds. Without one, each seed has its own. */
  readonly replication?: Replication | undefined;
};

/** Runs a campaign. Ctrl-C ends it early, with the results so far. */
export async function runCampaign(shell: Shell, settings: CampaignSettings): Promise<Campaign> {
  const { from, seedsMax, durationMs, mutant, replication } = settings;
  const replicationOf = (seed: number): Replication => replication ?? replicationOfSeed(seed);
  const interruption = shell.noteInterruption();
  const startedMs = performance.now();
  const bar = createProgressBar(shell.err, "fuzz");
  const pool = new WorkerPool(seedsMax);
  const tally = new Tally();
  const failed: SeedSummary[] = [];
  const elapsedMs = (): number => performance.now() - startedMs;
  let started = 0;
  let ended = 0;
  // After the seeds, this also ends the shrinking of a failure, and the measurement of the strength.
  const watch = setInterval(() => {
    if (interruption.isRequested) pool.stop();
  }, 100);
  try {
    await pool.work(
      () => {
        if (started >= seedsMax || interruption.isRequested || elapsedMs() > durationMs) return null;
        const seed = from + started;
        started += 1;
        return { kind: "seed", seed, mutant, replication: replicationOf(seed) };
      },
      (summary) => {
        ended += 1;
        tally.add(summary);
        if (summary.failure !== null) failed.push(summary);
        const failures = failed.length === 0 ? "none failed" : `${failed.length} failed`;
        bar.show(Math.max(ended / seedsMax, elapsedMs() / durationMs), `${ended} seeds, ${failures}`);
      },
    );
    const wallSeconds = elapsedMs() / 1_000;
    const interrupted = interruption.isRequested;
    const failures = await explainFailures(pool, failed, mutant, replicationOf, shell);
    const isClean = failures.length === 0 && mutant === null;
    const strength = isClean
      ? await measureStrength(
          pool,
          { from, seeds: ended, replication },
          () => interruption.isRequested,
          (share) => bar.show(share, "measures which mutants these seeds catch"),
        )
      : null;
    return {
      from,
      replication: replication ?? "both",
      totals: tally.totals(),
      failures,
      strength,
      interrupted,
      wallSeconds,
      cores: pool.size,
    };
  } finally {
    clearInterval(watch);
    bar.clear();
    await pool.close();
  }
}

/** All failures by seed. Only the first is shrunk and stored: the others mostly have the same cause. */
async function explainFailures(
  pool: WorkerPool,
  summaries: readonly SeedSummary[],
  mutant: string | null,
  replicationOf: (seed: number) => Replication,
  shell: Shell,
): Promise<readonly FailureReport[]> {
  const failed = summaries.toSorted((one, other) => one.seed - other.seed);
  const [first] = failed;
  const shrunk =
    first === undefined || first.crashed ? null : await shrinkFirst(pool, first, mutant, replicationOf(first.seed));
  const source = { mutant, onlyFaults: shrunk?.faultNumbers ?? [] };
  const folder =
    first === undefined || shrunk === null
      ? null
      : await keepSeed(shell, first.seed, source, replicationOf(first.seed));
  return failed.flatMap(({ seed, failure }): readonly FailureReport[] => {
    if (failure === null) return [];
    const replication = replicationOf(seed);
    const report = { seed, replication, ...failure, command: commandFor(seed, replication, mutant) };
    if (seed !== first?.seed || shrunk === null) return [{ ...report, faults: null, run: null }];
    const run = folder === null ? null : relative(shell.folder, folder);
    return [{ ...report, ...shrunk.failure, faults: shrunk.faults, run }];
  });
}

async function shrinkFirst(
  pool: WorkerPool,
  { seed, failure }: SeedSummary,
  mutant: string | null,
  replication: Replication,
): Promise<ShrunkFailure | null> {
  if (failure === null) return null;
  const jobs = [{ kind: "shrink", seed, failure, mutant, replication } as const];
  const answers: ShrunkFailure[] = [];
  await pool.work(
    () => jobs.pop() ?? null,
    (answer) => answers.push(answer),
  );
  return answers[0] ?? null;
}

/** The command that reproduces a seed's failure. */
export function commandFor(seed: number, replication: Replication, name: string | null): string {
  const mutant = mutantNamed(name ?? "");
  const usual = mutant === undefined ? replicationOfSeed(seed) : replicationOfMutant(mutant);
  const options = [
    ...(mutant === undefined ? [] : [`--mutant ${mutant.name}`]),
    ...(replication === usual ? [] : [`--replication ${replication}`]),
  ];
  return [`${adrift} fuzz --seeds 1 --from ${seed}`, ...options].join(" ");
}
