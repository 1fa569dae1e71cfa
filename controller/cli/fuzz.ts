/** `adrift fuzz`: many random runs on all cores; or, for a mutant, the search for a seed that catches it. */

import { plainWord } from "../../device/spelling/words.ts";
import type { Replication } from "../../hardware/model.ts";
import { mutants } from "../../sim/mutants.ts";
import { withFormerLosses } from "../report/former-fields.ts";
import { painter } from "../report/paint.ts";
import { type ExitStatus, exitStatus, type Shell } from "../shell.ts";
import { runCampaign } from "./campaign/campaign.ts";
import { testMutants } from "./campaign/test-mutants.ts";
import { type Campaign, campaignText } from "./campaign/text.ts";
import { findMutant } from "./mutant.ts";

/** The options of `adrift fuzz`. */
export type FuzzOptions = {
  readonly seeds?: number;
  readonly from: number;
  readonly minutes?: number;
  readonly mutant?: string;
  readonly replication?: Replication;
  readonly json?: true;
};

const defaultSeeds = 100;

/** Runs a campaign, or tests mutants, and prints the results. */
export async function fuzz(shell: Shell, options: FuzzOptions): Promise<ExitStatus> {
  const { mutant } = options;
  if (mutant !== undefined) {
    const names = plainWord(mutant) === "all" ? mutants.map(({ name }) => name) : [findMutant(mutant, ["all"]).name];
    return testMutants(shell, names, options);
  }
  const { from, seeds, minutes } = options;
  const campaign = await runCampaign(shell, {
    from,
    seedsMax: seeds ?? (minutes === undefined ? defaultSeeds : Number.POSITIVE_INFINITY),
    durationMs: minutes === undefined ? Number.POSITIVE_INFINITY : minutes * 60_000,
    mutant: null,
  });
  if (options.json === true) shell.out.write(`${JSON.stringify(documentOf(campaign), null, 2)}\n`);
  else shell.out.write(campaignText(campaign, painter(shell.out.isColoured), shell.out.columns));
  if (campaign.failures.length > 0) return exitStatus.failed;
  return campaign.totals.undecided.length > 0 || campaign.interrupted ? exitStatus.unknown : exitStatus.done;
}

/** What `--json` prints. */
function documentOf({ from, totals, failures, strength, interrupted, wallSeconds, cores }: Campaign) {
  return {
    seeds: totals.seeds,
    from,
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
    messages: { ...totals.messages, lostBecause: withFormerLosses(totals.messages.lostBecause) },
    situations: totals.situations,
    fingerprint: totals.fingerprint,
  };
}
