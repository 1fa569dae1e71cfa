/** `adrift recover`: a restore from the best card that is left, when a majority has lost its data. */

import { backupOfCards, type Card, checkNoLeader, checkRecovery } from "../../../device/backup/index.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { plainWord } from "../../../device/spelling/words.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { grouped } from "../../base/words.ts";
import { readCard } from "../../cluster/stopped-cards.ts";
import { emptyMachines } from "../../setup/backup/backup-file.ts";
import { cardFolders } from "../../setup/backup/install.ts";
import { foldersOf, whileStopped } from "../../setup/backup/site.ts";
import { choose, readCopies } from "./cards.ts";
import { findSite, type RestoreOptions } from "./find-site.ts";
import { type Call, completeUnfinished, foundCluster, nextStep, surveyOf } from "./founding.ts";
import { enforce } from "./refusals.ts";

/** `paths`: copies of further survivors' data folders. */
export async function recover(shell: Shell, paths: readonly string[], options: RestoreOptions): Promise<ExitStatus> {
  const site = await findSite(shell.folder, options);
  try {
    const call = { shell, site, options };
    if (await completeUnfinished(call)) shell.out.write(nextStep(options));
    else await recoverFrom(call, await readCopies(shell.folder, paths));
    return exitStatus.done;
  } finally {
    await site.close();
  }
}

/** Recovers from the site's own cards and these copies. @throws {BenchFailure} if it refuses */
export async function recoverFrom(call: Call, copies: readonly Card[]): Promise<void> {
  const { shell, site, options } = call;
  const statuses = await site.statuses();
  const from = knownFrom(call, copies);
  enforce(checkNoLeader(surveyOf(call, statuses), from));
  const own = await whileStopped(site, async () => {
    const cards: Card[] = [];
    for (const folder of foldersOf(site)) cards.push(await readCard(folder.board, await folder.fetch(cardFolders)));
    return cards;
  });
  const { best, cards } = choose(shell, [...own, ...copies], options.from);
  const recovery = { best, cards, own, isNamed: options.from !== undefined };
  const { refusal, older } = await finishTask(checkRecovery(surveyOf(call, statuses), recovery));
  for (const member of older)
    shell.out.write(`${boardOf(member)} cannot vote: another card has seen a later state of it.\n`);
  enforce(refusal);
  const backup = await finishTask(backupOfCards(best, cards, emptyMachines()));
  shell.out.write(
    `The cluster continues from ${best.name}, at entry ${grouped(best.lastIndex)}.\n` +
      "Writes and records that only the lost boards had are lost, even acknowledged ones. Unacknowledged ones may take effect.\n",
  );
  await foundCluster(call, backup, statuses, async () =>
    enforce(checkNoLeader(surveyOf(call, await site.statuses()), from)),
  );
}

/** `--from`, unless it is mistyped: reading the cards would stop the boards of a working cluster. */
function knownFrom({ site, options: { from = "" } }: Call, copies: readonly Card[]): string | undefined {
  const ofCopies = copies.flatMap((card) => (card.kind === "used" ? [card.name, card.boot.board] : []));
  const names = [...foldersOf(site).map(({ board }) => board), ...ofCopies];
  return [from, plainWord(from)].find((name) => names.includes(name));
}
