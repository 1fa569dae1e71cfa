/** The steps that `restore` and `recover` share: the question, and the replacement of the boards' data. */

import { randomBytes } from "node:crypto";
import {
  type Backup,
  checkNoSecondCluster,
  chooseCluster,
  type InspectedDirectory,
  labelAfterRenewal,
  type NewCluster,
  needsConfirmation,
  renew,
  restoreRules,
  type Survey,
} from "../../../../device/backup/index.ts";
import { lineageFormat } from "../../../../device/cluster-identity.ts";
import { messageOf } from "../../../../device/errors.ts";
import { indexOfZxid } from "../../../../device/machine/tree/node.ts";
import { BenchFailure } from "../../../base/bench.ts";
import type { Interruption } from "../../../base/shell.ts";
import { grouped, listed } from "../../../base/words.ts";
import { emptyMachines } from "../backup/backup-file.ts";
import { stopIfRequested } from "../backup/download.ts";
import { asidePrefix, dataFolders, discardStaged, stage, switchOver } from "../backup/install.ts";
import { foldersOf, whileStopped } from "../backup/site.ts";
import type { Unfinished } from "../backup/unfinished.ts";
import { readUsedIndex, recordUsedIndex, usedIndexFile } from "../backup/used-indexes.ts";
import { type Call, mayProceed, nextStep } from "./call.ts";
import { settleConfirmed } from "./interrupted.ts";
import { planText } from "./plan-text.ts";
import { enforce } from "./refusals.ts";

/** The data for a new cluster, and the data that it replaces. */
export type Replacement = { readonly backup: Backup; readonly own: readonly InspectedDirectory[] };

/** What a command proposes. The answer may take hours, so the boards are examined again after it. */
export type Plan = Replacement & {
  readonly survey: Survey;
  readonly unfinished: readonly Unfinished[];
  readonly namesLosses: boolean;
  /** Called before the boards are stopped. Throws to refuse. */
  surveyAgain(): Promise<Survey>;
  /** Called while they are stopped. Throws to refuse. */
  readStopped(survey: Survey): Promise<Replacement>;
};

/** Shows the plan, asks, and bootstraps the new cluster. */
export async function bootstrapCluster(call: Call, plan: Plan): Promise<void> {
  const { shell, site, options } = call;
  const { backup } = plan;
  enforce(checkNoSecondCluster(plan.survey, plan.own));
  // Refuses an impossible `--above` before the question.
  drawCluster(call, plan.survey, plan);
  const label = Math.max(lineageFormat, labelAfterRenewal(backup, site.founders.length));
  for (const folder of site.founders) await folder.requireFormat?.(label);
  shell.out.write(`${planText(site, backup).join("\n")}\n`);
  if (!(await mayProceed(call, await mustAsk(call, plan)))) return;

  const survey = await plan.surveyAgain();
  enforce(checkNoSecondCluster(survey, plan.own));
  const interruption = shell.noteInterruption();
  await whileStopped(foldersOf(site), async () => {
    const replacement = await plan.readStopped(survey);
    const next = drawCluster(call, survey, replacement);
    const id = `${new Date().toISOString().slice(0, 10)}-${next.founding}`;
    await stageAll(call, id, next, renew(replacement.backup, next, emptyMachines()), interruption);
    // Clients may follow a backup to a cluster of another name.
    for (const name of new Set([site.cluster, backup.origin.cluster])) {
      if (recordUsedIndex(name, next.index)) continue;
      shell.err.write(`${usedIndexFile(name)} cannot be written. Use --above if you restore this backup again.\n`);
    }
    try {
      // Not before the staging, which may read the folders that this moves.
      await settleConfirmed(call, plan.unfinished);
      await switchOver(site, id);
    } catch (error) {
      throw new BenchFailure(`${messageOf(error)}\nNo data is lost. Repeat this command to complete it.`);
    }
    shell.out.write(
      `Bootstrapped ${site.cluster} at entry ${grouped(next.index)}. Any former data is in ${asidePrefix}${id}.\n`,
    );
  });
  shell.out.write(nextStep(options));
}

async function mustAsk({ shell, site }: Call, { unfinished, namesLosses }: Plan): Promise<boolean> {
  const files = await Promise.all(foldersOf(site).flatMap((folder) => dataFolders.map((name) => folder.list(name))));
  const replacesData = unfinished.length > 0 || files.flat().length > 0;
  return needsConfirmation({ replacesData, namesLosses, isTerminal: shell.out.isTerminal || shell.err.isTerminal });
}

async function stageAll(
  { shell, site }: Call,
  id: string,
  next: NewCluster,
  state: Backup,
  interruption: Interruption,
): Promise<void> {
  try {
    await discardStaged(site);
    for (const folder of site.founders) {
      shell.err.write(`Writing the data of ${folder.board} …\n`);
      await stage(folder, id, next, state);
      stopIfRequested(interruption);
    }
  } catch (error) {
    await discardStaged(site).catch(() => undefined);
    throw new BenchFailure(`${messageOf(error)}\nThe boards keep their data.`);
  }
}

function drawCluster({ site, options }: Call, survey: Survey, { backup: { origin }, own }: Replacement): NewCluster {
  const names = [...new Set([site.cluster, origin.cluster])];
  const usedIndex = Math.max(indexOfZxid(options.above ?? 0), ...names.map(readUsedIndex));
  const founding = restoreRules.identityOf(randomBytes(7).toString("hex"), null);
  const next = chooseCluster(survey, { origin, directories: own, usedIndex, nowMs: Date.now() }, founding);
  if (next !== null) return next;
  throw new BenchFailure(
    "Too few zxids would be left above those that clients may have seen. Nothing was changed. Reset all clients that " +
      `keep tokens, remove ${listed(names.map(usedIndexFile))}, and restore into empty data directories, without --above.`,
  );
}
