/** `adrift fuzz`: many random runs on all cores; or, for a mutant, the search for a seed that catches it. */

import { plainWord } from "../../device/spelling/words.ts";
import type { Replication } from "../../hardware/model.ts";
import { mutantsFor } from "../../sim/mutants.ts";
import { painter } from "../base/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../base/shell.ts";
import { type CampaignListener, runCampaign } from "../runs/campaign/campaign.ts";
import type { Campaign } from "../runs/campaign/results.ts";
import { codeHash, mergeShards, partOf, type Shard, shardField } from "../runs/campaign/shards.ts";
import { watchCampaigns } from "../runs/campaign/watch.ts";
import { findMutant, requireRule } from "../runs/mutant.ts";
import { testMutants } from "./campaign/test-mutants.ts";
import { campaignText, earlyFailureText, earlyStepsText, strengthText } from "./campaign/text.ts";

/** The options of `adrift fuzz`. */
export type FuzzOptions = {
  readonly seeds?: number;
  readonly from: number;
  readonly minutes?: number;
  readonly mutant?: string;
  readonly replication?: Replication;
  readonly strength: boolean;
  readonly shard?: Shard;
  readonly merge?: readonly string[];
  readonly watch?: true;
  readonly json?: true;
};

const defaultSeeds = 100;
const defaultWatchedSeeds = 40;

/** Runs a campaign, or tests mutants, and prints the results. */
export async function fuzz(shell: Shell, options: FuzzOptions): Promise<ExitStatus> {
  const { mutant, replication } = options;
  if (mutant !== undefined) {
    if (plainWord(mutant) === "all") return testMutants(shell, mutantsFor(replication), options);
    const named = findMutant(mutant, ["all"]);
    if (replication !== undefined) requireRule(named, replication);
    return testMutants(shell, [named], options);
  }
  const { from, seeds, minutes, shard, merge } = options;
  if (options.watch === true) {
    const kind = replication === undefined ? [] : ["--replication", replication];
    return watchCampaigns(shell, [
      "--seeds",
      `${seeds ?? defaultWatchedSeeds}`,
      "--from",
      `${from}`,
      ...kind,
      "--no-strength",
    ]);
  }
  const seedsMax = seeds ?? (minutes === undefined ? defaultSeeds : Number.POSITIVE_INFINITY);
  const whole =
    merge === undefined
      ? { from, seedsMax, replication, measuresStrength: options.strength }
      : mergeShards(shell.folder, merge);
  const part = shard === undefined ? whole : partOf(whole, shard);
  const code = shard === undefined ? "" : codeHash();
  const settings = {
    ...part,
    durationMs: minutes === undefined ? Number.POSITIVE_INFINITY : minutes * 60_000,
    mutant: null,
    measuresStrength: part.measuresStrength && options.strength,
  };
  const campaign = await runCampaign(shell, settings, options.json === true ? {} : printerFor(shell));
  const { strength, totals } = campaign;
  const document = { ...documentOf(campaign), shard: shard && shardField(shard, code, whole, campaign) };
  if (options.json === true) shell.out.write(`${JSON.stringify(document, null, 2)}\n`);
  else if (strength !== null) shell.out.write(strengthText(strength, totals.seeds, shell.out.columns));
  if (campaign.failures.length > 0) return exitStatus.failed;
  return totals.undecided.length > 0 || campaign.interrupted ? exitStatus.unknown : exitStatus.done;
}

function printerFor({ out, err }: Shell): CampaignListener {
  return {
    firstFailure: (failure) => err.write(earlyFailureText(failure, painter(err.isColoured), err.columns)),
    firstShrunk: (failure) => err.write(earlyStepsText(failure, err.columns)),
    laterFailure: ({ seed, by }) => err.write(`Seed ${seed} fails too: ${by}\n`),
    verdict: (campaign) => out.write(campaignText(campaign, painter(out.isColoured), out.columns)),
    startsStrength: () => out.write("\nWhich mutants do these seeds catch? Ctrl-C skips this; the verdict stands.\n"),
  };
}

/** What `--json` prints. */
function documentOf({ from, replication, totals, failures, strength, interrupted, wallSeconds, cores }: Campaign) {
  return {
    seeds: totals.seeds,
    from,
    replication,
    failed: failures.length,
    failures,
    strength,
    undecided: totals.undecided,
    allowedLosses: totals.allowedLosses,
    interrupted,
    virtualSeconds: totals.virtualSeconds,
    wallSeconds,
    cores,
    speedup: totals.virtualSeconds / wallSeconds,
    speedupPerCore: totals.busySeconds === 0 ? 0 : totals.virtualSeconds / totals.busySeconds,
    hostile: totals.hostile,
    events: totals.events,
    operations: totals.operations.ok + totals.operations.fail + totals.operations.info,
    operationsByOutcome: totals.operations,
    faults: totals.faults,
    elections: totals.elections,
    messages: totals.messages,
    situations: totals.situations,
    fingerprint: totals.fingerprint,
  };
}
