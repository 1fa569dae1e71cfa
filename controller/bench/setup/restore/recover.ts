/** `adrift recover`: a restore from the best data directory that is left, when a majority has lost its data. */

import { isDeepStrictEqual } from "node:util";
import {
  type Backup,
  backupOfDirectories,
  checkNoLeader,
  checkRecovery,
  type InspectedDirectory,
  type Survey,
} from "../../../../device/backup/index.ts";
import { finishTask } from "../../../../device/board/disk/finish-task.ts";
import { plainWord } from "../../../../device/spelling/words.ts";
import { boardOf } from "../../../../device/transport/message-codec.ts";
import { BenchFailure } from "../../../base/bench.ts";
import type { ExitStatus, Shell, Stream } from "../../../base/shell.ts";
import { grouped } from "../../../base/words.ts";
import { emptyMachines } from "../backup/backup-file.ts";
import { foldersOf, whileStopped } from "../backup/site.ts";
import { readSettled, type Unfinished } from "../backup/unfinished.ts";
import { bootstrapCluster, type Replacement } from "./bootstrap.ts";
import { type Call, runCall, surveyOf } from "./call.ts";
import { choose, readCopies } from "./directories.ts";
import type { RestoreOptions } from "./find-site.ts";
import { abandon, complete, offerSettlement, reportUnfinished } from "./interrupted.ts";
import { missingText } from "./plan-text.ts";
import { enforce } from "./refusals.ts";

/** `paths`: copies of further survivors' data folders. */
export async function recover(shell: Shell, paths: readonly string[], options: RestoreOptions): Promise<ExitStatus> {
  if (options.abandon) return await runCall(shell, options, abandon);
  return await runCall(shell, options, async (call) => {
    const unfinished = await reportUnfinished(call);
    if (unfinished.some(({ settlement }) => settlement === "complete")) return await complete(call, unfinished);
    offerSettlement(call, unfinished);
    await recoverFrom(call, await readCopies(shell.folder, paths), unfinished);
  });
}

/** Recovers from the site's own data directories and these copies. @throws {BenchFailure} if it refuses */
export async function recoverFrom(
  call: Call,
  copies: readonly InspectedDirectory[],
  unfinished: readonly Unfinished[] = [],
): Promise<void> {
  const { shell, site } = call;
  const takeSurvey = async (): Promise<Survey> => {
    const survey = await surveyOf(call, await site.statuses());
    enforce(checkNoLeader(survey, knownFrom(call, copies)));
    return survey;
  };
  const survey = await takeSurvey();
  // A rack's boards keep running until the operator has confirmed.
  const locked = site.stopsBoards ? [] : foldersOf(site);
  const shown = await whileStopped(locked, () => readSurvivors(call, survey, copies, shell.out));
  const readStopped = async (latest: Survey): Promise<Replacement> => {
    const replacement = await readSurvivors(call, latest, copies, { write: () => undefined });
    if (isSamePlan(shown.backup, replacement.backup)) return replacement;
    throw new BenchFailure(
      "The boards' data differs from the plan by now, so nothing was changed. Repeat this command.",
    );
  };
  await bootstrapCluster(call, {
    ...shown,
    survey,
    unfinished,
    namesLosses: true,
    surveyAgain: takeSurvey,
    readStopped,
  });
}

async function readSurvivors(
  { site, options: { from } }: Call,
  survey: Survey,
  copies: readonly InspectedDirectory[],
  out: Pick<Stream, "write">,
): Promise<Replacement> {
  const own = await readSettled(foldersOf(site));
  const { best, directories } = choose(out, [...own, ...copies], from);
  const { refusal, older } = await finishTask(
    checkRecovery(survey, { best, directories, own, isNamed: from !== undefined }),
  );
  for (const member of older)
    out.write(
      `${boardOf(member)} cannot vote: its data may be stale, since another board has seen a later state of it.\n`,
    );
  enforce(refusal);
  const backup = await finishTask(backupOfDirectories(best, directories, emptyMachines()));
  out.write(
    `The cluster continues from ${best.name}, at entry ${grouped(best.lastIndex)}.\n` +
      "Writes and records that only the lost boards had are lost, even acknowledged ones. Unacknowledged ones may take effect.\n",
  );
  return { backup, own };
}

/** Records that a partition has accepted in between need no new confirmation: they are kept. */
function isSamePlan(shown: Backup, present: Backup): boolean {
  return isDeepStrictEqual(shown.origin, present.origin) && isDeepStrictEqual(missingText(shown), missingText(present));
}

/** `--from`, unless it is mistyped: that must not hide a working majority. */
function knownFrom({ site, options: { from = "" } }: Call, copies: readonly InspectedDirectory[]): string | undefined {
  const ofCopies = copies.flatMap((directory) =>
    directory.kind === "used" ? [directory.name, directory.boot.board] : [],
  );
  const names = [...foldersOf(site).map(({ board }) => board), ...ofCopies];
  return [from, plainWord(from)].find((name) => names.includes(name));
}
