/** The steps that `restore` and `recover` share: the question, and the replacement of the boards' data. */

import { randomBytes } from "node:crypto";
import {
  type Backup,
  firstIndexMax,
  hasMajority,
  labelOf,
  type NewCluster,
  renew,
  restoreRules,
} from "../../../device/backup/index.ts";
import { messageOf } from "../../../device/errors.ts";
import { indexOfZxid } from "../../../device/machine/tree/node.ts";
import { simpleConfiguration } from "../../../device/raft/index.ts";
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
  requireNoSecondCluster(call, others);
  for (const folder of site.founders) await folder.requireFormat?.(labelOf(backup));
  shell.out.write(`${planText(site, backup).join("\n")}\n`);
  if (options.dryRun) return shell.out.write("Nothing was changed (--dry-run).\n");
  await confirm(call);
  await recheck?.();
  const interruption = shell.noteInterruption();
  await whileStopped(site, async () => {
    const next = await chooseCluster(call, backup, others);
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

/** The absent boards that do not answer, and for which the operator has not vouched. They may have their data. */
export function unknownBoards({ site, options }: Call, statuses: BoardStatuses): readonly string[] {
  return site.absent.filter(
    (board) => (statuses.get(board)?.role ?? "opening") === "opening" && !options.without?.includes(board),
  );
}

/** What to do about such boards. */
export function withoutAdvice(unknown: readonly string[]): string {
  const flags = unknown.map((board) => `--without ${board}`).join(" ");
  return `Add the --config of ${listed(unknown)}. For boards that are gone for good, or whose data you have moved away, add ${flags}.`;
}

/** The boards that keep their cards must not be able to serve beside the new cluster. */
function requireNoSecondCluster(call: Call, statuses: BoardStatuses): void {
  const { founders, absent } = call.site;
  const running = absent.flatMap((board) => statuses.get(board) ?? []).filter(({ lastIndex }) => lastIndex > 0);
  const members = running.map(({ member }) => member);
  if (running.some(({ voters }) => hasMajority(simpleConfiguration(voters), members))) {
    throw new BenchFailure(
      `${listed(members)} would go on as a second cluster. Include these boards, or stop them and move their data away.`,
    );
  }
  const unknown = unknownBoards(call, statuses);
  if (unknown.length === 0 || 2 * (unknown.length + running.length) < founders.length + absent.length) return;
  throw new BenchFailure(`The other boards could go on as a second cluster. ${withoutAdvice(unknown)}`);
}

async function confirm({ shell, site, options }: Call): Promise<void> {
  const logs = await Promise.all(foldersOf(site).map((folder) => folder.list("log")));
  if (options.yes || logs.flat().length === 0) return;
  if (!(await confirms(shell))) throw new BenchFailure("Nothing was changed.");
}

/** Draws the identity, and starts above all indexes and terms that are known to be used. */
async function chooseCluster({ site, options }: Call, { origin }: Backup, others: BoardStatuses): Promise<NewCluster> {
  const { cluster, absent } = site;
  const used = [...others.values()].map(({ lastIndex, term }) => ({ lastIndex, lastTerm: term }));
  for (const folder of foldersOf(site)) {
    const card = await readCard(folder.board, await folder.fetch(["log"]));
    if (card.kind === "used") used.push(card);
  }
  const usedIndex = Math.max(
    readUsedIndex(cluster),
    readUsedIndex(origin.cluster),
    indexOfZxid(options.above ?? 0),
    ...used.map((each) => each.lastIndex),
  );
  const index = restoreRules.firstIndex(origin.index, usedIndex, origin.timeMs === 0 ? 0 : Date.now() - origin.timeMs);
  if (index > firstIndexMax) {
    throw new BenchFailure(
      "Too few zxids would be left above those that clients may have seen. Nothing was changed. Reset all clients that " +
        `keep tokens, remove ${listed([...new Set([cluster, origin.cluster])].map(usedIndexFile))}, and restore into empty data folders, without --above.`,
    );
  }
  const founding = restoreRules.identityOf(randomBytes(7).toString("hex"), null);
  const term = Math.max(origin.term, ...used.map(({ lastTerm }) => lastTerm)) + 1;
  return { cluster, founding, index, term, founders: site.founders.map(({ board }) => board), absent };
}
