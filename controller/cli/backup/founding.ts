/** The steps that `restore` and `recover` share: the question, and the replacement of the boards' data. */

import { randomBytes } from "node:crypto";
import {
  type Backup,
  type Card,
  checkNoSecondCluster,
  chooseCluster,
  labelOf,
  type NewCluster,
  renew,
  restoreRules,
  type Survey,
} from "../../../device/backup/index.ts";
import { messageOf } from "../../../device/errors.ts";
import { indexOfZxid } from "../../../device/machine/tree/node.ts";
import { commandWith, rackCommand } from "../../base/advice.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { Shell } from "../../base/shell.ts";
import { grouped, listed } from "../../base/words.ts";
import type { BoardStatuses } from "../../cluster/agreement.ts";
import { readCard } from "../../cluster/stopped-cards.ts";
import { emptyMachines } from "../../setup/backup/backup-file.ts";
import { stopIfRequested } from "../../setup/backup/download.ts";
import { discardStaged, findUnfinished, stage, switchOver } from "../../setup/backup/install.ts";
import { foldersOf, type Site, whileStopped } from "../../setup/backup/site.ts";
import { readUsedIndex, recordUsedIndex, usedIndexFile } from "../../setup/backup/used-indexes.ts";
import { confirms } from "../answer.ts";
import type { RestoreOptions } from "./find-site.ts";
import { planText } from "./plan-text.ts";
import { enforce } from "./refusals.ts";

/** One call of either command. */
export type Call = { readonly shell: Shell; readonly site: Site; readonly options: RestoreOptions };

/** Completes an interrupted command, which the operator has confirmed already. Returns whether there was one. */
export async function completeUnfinished({ shell, site, options }: Call): Promise<boolean> {
  const id = await findUnfinished(site);
  if (id === null) return false;
  if (options.dryRun) throw new BenchFailure("A restore or recovery was interrupted. Repeat it without --dry-run.");
  await whileStopped(site, () => switchOver(site, id));
  shell.out.write(`Completed an interrupted restore or recovery. The former data is in set-aside/${id}.\n`);
  return true;
}

/** Shows the plan, asks, and founds the new cluster. `recheck` runs after the answer, which may have taken hours. */
export async function foundCluster(
  call: Call,
  backup: Backup,
  others: BoardStatuses,
  recheck?: () => Promise<void>,
): Promise<void> {
  const { shell, site, options } = call;
  enforce(checkNoSecondCluster(surveyOf(call, others)));
  for (const folder of site.founders) await folder.requireFormat?.(labelOf(backup));
  shell.out.write(`${planText(site, backup).join("\n")}\n`);
  if (options.dryRun) return shell.out.write("Nothing was changed (--dry-run).\n");
  await confirm(call);
  await recheck?.();
  const interruption = shell.noteInterruption();
  await whileStopped(site, async () => {
    const next = await drawCluster(call, backup, others);
    const id = `${new Date().toISOString().slice(0, 10)}-${next.founding}`;
    const state = renew(backup, next, emptyMachines());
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
    // Clients may follow a backup to a cluster of another name.
    for (const name of new Set([site.cluster, backup.origin.cluster])) {
      if (recordUsedIndex(name, next.index)) continue;
      shell.err.write(`${usedIndexFile(name)} cannot be written. Use --above if you restore this backup again.\n`);
    }
    await switchOver(site, id).catch((error: unknown) => {
      throw new BenchFailure(`${messageOf(error)}\nNo data is lost. Repeat this command to complete it.`);
    });
    shell.out.write(
      `Founded ${site.cluster} at entry ${grouped(next.index)}. Any former data is in set-aside/${id}.\n`,
    );
  });
  shell.out.write(nextStep(options));
}

/** The last line of either command. */
export function nextStep({ data, bench }: RestoreOptions): string {
  if (data !== undefined) return `Start it with "${commandWith(["up"], { bench, data })}".\n`;
  return bench === undefined ? "Start the boards.\n" : `The boards are starting: see "${rackCommand("status")}".\n`;
}

/** The boards of a call, as input for the decisions. */
export function surveyOf({ site, options: { without = [] } }: Call, statuses: BoardStatuses): Survey {
  const { cluster, founders, absent } = site;
  return { cluster, founders: founders.map(({ board }) => board), absent, without, statuses };
}

async function confirm({ shell, site, options }: Call): Promise<void> {
  const logs = await Promise.all(foldersOf(site).map((folder) => folder.list("log")));
  if (options.yes || logs.flat().length === 0) return;
  if (!(await confirms(shell))) throw new BenchFailure("Nothing was changed.");
}

async function drawCluster(call: Call, { origin }: Backup, others: BoardStatuses): Promise<NewCluster> {
  const { site, options } = call;
  const cards: Card[] = [];
  for (const folder of foldersOf(site)) cards.push(await readCard(folder.board, await folder.fetch(["log"])));
  const names = [...new Set([site.cluster, origin.cluster])];
  const usedIndex = Math.max(indexOfZxid(options.above ?? 0), ...names.map(readUsedIndex));
  const founding = restoreRules.identityOf(randomBytes(7).toString("hex"), null);
  const next = chooseCluster(surveyOf(call, others), { origin, cards, usedIndex, nowMs: Date.now() }, founding);
  if (next !== null) return next;
  throw new BenchFailure(
    "Too few zxids would be left above those that clients may have seen. Nothing was changed. Reset all clients that " +
      `keep tokens, remove ${listed(names.map(usedIndexFile))}, and restore into empty data folders, without --above.`,
  );
}
