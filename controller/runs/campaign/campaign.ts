/** A campaign of random runs on all cores, from the first seed to the report on what failed. */

import { relative } from "node:path";
import type { Replication } from "../../../hardware/model.ts";
import { mutantNamed } from "../../../sim/mutants.ts";
import { adrift } from "../../base/invocation.ts";
import { createProgressBar } from "../../base/progress.ts";
import type { Shell } from "../../base/shell.ts";
import type { Job, SeedSummary, ShrunkFailure } from "../../experiment/fuzz/jobs.ts";
import { WorkerPool } from "../../experiment/fuzz/pool.ts";
import { cheapSeedsFirst, replicationOfMutant, replicationOfSeed } from "../../experiment/fuzz/seed.ts";
import type { Failure } from "../../experiment/fuzz/seed-run.ts";
import { isWorthMeasuring, measureStrength } from "../../experiment/fuzz/strength.ts";
import { Tally } from "../../experiment/fuzz/totals.ts";
import type { Campaign, FailedSeed, FailureReport, SeedResults } from "./results.ts";
import { storeSeed } from "./store.ts";

/** The seeds of a campaign. It ends after `seedsMax` seeds or after `durationMs`, whichever comes first. */
export type CampaignSettings = {
  readonly from: number;
  readonly seedsMax: number;
  readonly durationMs: number;
  /** The mutant that all boards run; `null` for correct boards. */
  readonly mutant: string | null;
  /** The replication of all seeds. Without one, each seed has its own. */
  readonly replication?: Replication | undefined;
  /** Whether a clean campaign goes on to measure its strength. */
  readonly measuresStrength: boolean;
  /** The results of all seeds, if shards have run them. Then only shrinking and the strength are left to do. */
  readonly merged?: SeedResults;
};

/** Receives the results of a campaign as soon as each is known. */
export type CampaignListener = {
  /** The first seed that fails, before it is shrunk. */
  firstFailure?(failure: FailureReport): void;
  /** The same seed with the faults that it needs, unless all other seeds have ended by then. */
  firstShrunk?(failure: FailureReport): void;
  /** The next few seeds that fail. */
  laterFailure?(failure: FailureReport): void;
  /** Everything but the strength. */
  verdict?(campaign: Campaign): void;
  startsStrength?(): void;
};

const earlyFailuresMax = 5;

type ShrinkJob = Extract<Job, { readonly kind: "shrink" }>;

/** Runs a campaign. Ctrl-C ends it early, with the results so far. */
export async function runCampaign(
  shell: Shell,
  settings: CampaignSettings,
  listener: CampaignListener = {},
): Promise<Campaign> {
  const { from, seedsMax, durationMs, mutant, replication, measuresStrength } = settings;
  const replicationOf = (seed: number): Replication => replication ?? replicationOfSeed(seed);
  const interruption = shell.noteInterruption();
  const startedMs = performance.now();
  const bar = createProgressBar(shell.err, "fuzz");
  const pool = new WorkerPool(seedsMax);
  const tally = new Tally();
  const failed: FailedSeed[] = [];
  const elapsedMs = (): number => performance.now() - startedMs;
  // A campaign that can end at any time must leave no gaps, or its range would not name the seeds that ran.
  const seeds = Number.isFinite(durationMs) ? seedsInOrder(from, seedsMax) : cheapSeedsFirst(from, seedsMax);
  let ended = 0;
  /** Precedes all seeds that are left. */
  const urgent: ShrinkJob[] = [];
  const shrunk = new Map<number, ShrunkFailure>();
  const takeShrunk = (answer: ShrunkFailure, seed: number): void => {
    shrunk.set(seed, answer);
    if (ended === seedsMax) return;
    bar.clear();
    listener.firstShrunk?.({ ...reportOf(seed, answer.failure, replicationOf(seed), mutant), faults: answer.faults });
  };
  const takeSeed = (summary: SeedSummary): void => {
    ended += 1;
    tally.add(summary);
    const { seed, failure, crashed } = summary;
    if (failure !== null) failed.push({ seed, failure, crashed });
    if (failure !== null && failed.length === 1) {
      bar.clear();
      listener.firstFailure?.(reportOf(seed, failure, replicationOf(seed), mutant));
      if (!crashed && listener.firstShrunk)
        urgent.push({ kind: "shrink", seed, failure, mutant, replication: replicationOf(seed) });
    } else if (failure !== null && failed.length <= earlyFailuresMax) {
      bar.clear();
      listener.laterFailure?.(reportOf(seed, failure, replicationOf(seed), mutant));
    }
    const failures = failed.length === 0 ? "none failed" : `${failed.length} failed`;
    bar.show(Math.max(ended / seedsMax, elapsedMs() / durationMs), `${ended} seeds, ${failures}`);
  };
  const runSeeds = async (): Promise<SeedResults> => {
    await pool.work<Extract<Job, { readonly seed: number }>>(
      () => {
        if (interruption.isRequested || elapsedMs() > durationMs) return null;
        if (urgent.length > 0) return urgent.pop() ?? null;
        const { done, value: seed } = seeds.next();
        return done === true ? null : { kind: "seed", seed, mutant, replication: replicationOf(seed) };
      },
      (answer, { seed }) => (answer.kind === "seed" ? takeSeed(answer) : takeShrunk(answer, seed)),
    );
    const wallSeconds = elapsedMs() / 1_000;
    return { totals: tally.totals(), failed, interrupted: interruption.isRequested, wallSeconds, cores: pool.size };
  };
  // After the seeds, this also ends the shrinking of a failure, and the measurement of the strength.
  const watch = setInterval(() => {
    if (interruption.isRequested) pool.stop();
  }, 100);
  try {
    const results = settings.merged ?? (await runSeeds());
    const failures = await explainFailures(pool, results.failed, shrunk, mutant, replicationOf, shell);
    const campaign: Campaign = { from, replication: replication ?? "both", ...results, failures, strength: null };
    bar.clear();
    listener.verdict?.(campaign);
    const isClean = failures.length === 0 && mutant === null;
    if (!measuresStrength || !isClean || !isWorthMeasuring(results.totals.seeds) || interruption.isRequested)
      return campaign;
    listener.startsStrength?.();
    const strength = await measureStrength(
      pool,
      { from, seeds: results.totals.seeds, replication },
      () => interruption.isRequested,
      (share) => bar.show(share, "mutants"),
    );
    return { ...campaign, strength };
  } finally {
    clearInterval(watch);
    bar.clear();
    await pool.close();
  }
}

function* seedsInOrder(from: number, count: number): Generator<number, void> {
  for (let done = 0; done < count; done += 1) yield from + done;
}

/** The report on a seed that is neither shrunk nor stored. */
function reportOf(seed: number, failure: Failure, replication: Replication, mutant: string | null): FailureReport {
  return { seed, replication, ...failure, command: commandFor(seed, replication, mutant), faults: null, run: null };
}

/** All failures by seed. Only the first is shrunk and stored: the others mostly have the same cause. */
async function explainFailures(
  pool: WorkerPool,
  summaries: readonly FailedSeed[],
  shrunkEarly: ReadonlyMap<number, ShrunkFailure>,
  mutant: string | null,
  replicationOf: (seed: number) => Replication,
  shell: Shell,
): Promise<readonly FailureReport[]> {
  const failed = summaries.toSorted((one, other) => one.seed - other.seed);
  const [first] = failed;
  const shrunk =
    first === undefined || first.crashed
      ? null
      : (shrunkEarly.get(first.seed) ?? (await shrinkFirst(pool, first, mutant, replicationOf(first.seed))));
  const source = { mutant, onlyFaults: shrunk?.faultNumbers ?? [] };
  const folder =
    first === undefined || shrunk === null
      ? null
      : await storeSeed(shell, first.seed, source, replicationOf(first.seed));
  return failed.map(({ seed, failure }): FailureReport => {
    const report = reportOf(seed, failure, replicationOf(seed), mutant);
    if (seed !== first?.seed || shrunk === null) return report;
    const run = folder === null ? null : relative(shell.folder, folder);
    return { ...report, ...shrunk.failure, faults: shrunk.faults, run };
  });
}

async function shrinkFirst(
  pool: WorkerPool,
  { seed, failure }: FailedSeed,
  mutant: string | null,
  replication: Replication,
): Promise<ShrunkFailure | null> {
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
