/** One call of `restore` or `recover`: its boards, its question, and its last line. */

import { checkSameKeys, type Survey } from "../../../../device/backup/index.ts";
import { commandWith, rackCommand } from "../../../base/advice.ts";
import { confirms } from "../../../base/answer.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../../base/shell.ts";
import type { BoardStatuses } from "../../cluster/agreement.ts";
import type { Site } from "../backup/site.ts";
import { findSite, type RestoreOptions, withFolderRack } from "./find-site.ts";
import { enforce } from "./refusals.ts";

/** What each step of either command needs. */
export type Call = { readonly shell: Shell; readonly site: Site; readonly options: RestoreOptions };

/** Opens the boards' folders for the time of `work`. */
export async function runCall(
  shell: Shell,
  given: RestoreOptions,
  work: (call: Call) => Promise<void>,
): Promise<ExitStatus> {
  const options = await withFolderRack(shell.folder, given);
  const site = await findSite(shell.folder, options);
  await work({ shell, site, options }).finally(() => site.close());
  return exitStatus.done;
}

/** The boards of a call, as input for the decisions. @throws {BenchFailure} if other keys hide some of them */
export async function surveyOf({ site, options: { without = [] } }: Call, statuses: BoardStatuses): Promise<Survey> {
  const { cluster, founders, absent } = site;
  const otherKeys = (await site.otherKeys?.()) ?? [];
  const survey = { cluster, founders: founders.map(({ board }) => board), absent, without, statuses, otherKeys };
  enforce(checkSameKeys(survey));
  return survey;
}

/** Precedes every change to a folder. Returns `false` in a dry run. @throws {BenchFailure} if the operator declines */
export async function mayProceed({ shell, options }: Call, mustAsk = true): Promise<boolean> {
  if (options.dryRun) {
    shell.out.write("Nothing was changed (--dry-run).\n");
    return false;
  }
  if (options.yes || !mustAsk || (await confirms(shell))) return true;
  throw new BenchFailure("Nothing was changed.");
}

/** The last line of either command. */
export function nextStep({ data, bench }: RestoreOptions): string {
  if (data !== undefined) return `Start it with "${commandWith(["up"], { bench, data })}".\n`;
  return bench === undefined ? "Start the boards.\n" : `The boards are starting: see "${rackCommand("status")}".\n`;
}
