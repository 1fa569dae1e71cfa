/** `adrift recover`: a restore from the best card that is left, when a majority has lost its data. */

import { backupOfCards, type Card, hasMajority, type UsedCard } from "../../../device/backup/index.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { settledIdOf } from "../../../device/founding.ts";
import { membersOf, simpleConfiguration } from "../../../device/raft/configuration.ts";
import { plainWord } from "../../../device/spelling/words.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { BenchFailure } from "../../base/bench.ts";
import { type ExitStatus, exitStatus, type Shell } from "../../base/shell.ts";
import { grouped, listed } from "../../base/words.ts";
import { type BoardStatuses, leaderOf } from "../../cluster/agreement.ts";
import { isOlderCopy, readCard, readProgress } from "../../cluster/stopped-cards.ts";
import { emptyMachines } from "../../setup/backup/backup-file.ts";
import { cardFolders } from "../../setup/backup/install.ts";
import { foldersOf, whileStopped } from "../../setup/backup/site.ts";
import { choose, readCopies } from "./cards.ts";
import { findSite, type RestoreOptions } from "./find-site.ts";
import { type Call, completeUnfinished, foundCluster, nextStep, unknownBoards, withoutAdvice } from "./founding.ts";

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
  requireNoLeader(statuses, from);
  const own = await whileStopped(site, async () => {
    const cards: Card[] = [];
    for (const folder of foldersOf(site)) cards.push(await readCard(folder.board, await folder.fetch(cardFolders)));
    return cards;
  });
  const { best, cards } = choose(shell, [...own, ...copies], options.from);
  if (best.boot.cluster !== site.cluster && options.from === undefined) {
    throw new BenchFailure(
      `The card of ${best.name} belongs to ${best.boot.cluster}, not to ${site.cluster}. Check --bench or --config. To use it anyway, add --from ${best.boot.board}.`,
    );
  }
  const ofCluster = own.filter((card) => cards.includes(card));
  await requireLostMajority(call, best, ofCluster, statuses);
  const backup = await finishTask(backupOfCards(best, cards, emptyMachines()));
  shell.out.write(
    `The cluster continues from ${best.name}, at entry ${grouped(best.lastIndex)}.\n` +
      "Writes and records that only the lost boards had are lost, even acknowledged ones. Unacknowledged ones may take effect.\n",
  );
  await foundCluster(call, backup, statuses, async () => requireNoLeader(await site.statuses(), from));
}

/** `--from`, unless it is mistyped: reading the cards would stop the boards of a working cluster. */
function knownFrom({ site, options: { from = "" } }: Call, copies: readonly Card[]): string | undefined {
  const ofCopies = copies.flatMap((card) => (card.kind === "used" ? [card.name, card.boot.board] : []));
  const names = [...foldersOf(site).map(({ board }) => board), ...ofCopies];
  return [from, plainWord(from)].find((name) => names.includes(name));
}

/** With `--from`, a leader of another founding is no obstacle: new cards may have founded an empty cluster. */
function requireNoLeader(statuses: BoardStatuses, from: string | undefined): void {
  const leader = leaderOf(statuses);
  if (leader === null || (from !== undefined && statuses.get(from)?.founding !== leader.founding)) return;
  const advice =
    leader.strangers === undefined
      ? rejoinAdvice
      : `If the data is on ${listed(leader.strangers)} instead, name such a board with --from.`;
  throw new BenchFailure(`${boardOf(leader.member)} leads a working majority, so nothing was changed. ${advice}`);
}

async function requireLostMajority(
  call: Call,
  best: UsedCard,
  cards: readonly Card[],
  statuses: BoardStatuses,
): Promise<void> {
  const { shell, site, options } = call;
  const configuration =
    best.configuration ?? simpleConfiguration([...foldersOf(site).map(({ board }) => board), ...site.absent]);
  const running = site.absent
    .flatMap((board) => statuses.get(board) ?? [])
    .filter(({ founding = null, lastIndex }) => lastIndex > 0 && founding === settledIdOf(best.founding));
  const inPlace = cards.flatMap((card) =>
    card.kind === "used" && !card.isIncomplete && card.boot.board === card.name ? [card] : [],
  );
  const stopped = await Promise.all(inPlace.map(readProgress));
  const older = stopped.filter((card) => isOlderCopy(card, stopped)).map(({ member }) => member);
  const members = [...stopped, ...running].map(({ member }) => member);
  const intact = members.filter((member) => !older.includes(member));
  if (hasMajority(configuration, intact)) {
    throw new BenchFailure(
      `A majority still has its data, so nothing was changed. Start and connect ${listed(intact.map(boardOf))}. ${rejoinAdvice}`,
    );
  }
  for (const member of older)
    shell.out.write(`${boardOf(member)} cannot vote: another card has seen a later state of it.\n`);
  const others = members.filter((member) => member !== best.boot.member);
  if (options.from === undefined && hasMajority(configuration, others)) {
    throw new BenchFailure(
      `Nothing was changed. If ${best.name} is a spare card or missed a restore, start the other boards without it. To continue from it, add --from ${best.boot.board}.`,
    );
  }
  const unknown = unknownBoards(call, statuses);
  const unseen = membersOf(configuration).filter((member) => unknown.includes(boardOf(member)));
  if (hasMajority(configuration, [...intact, ...unseen])) {
    throw new BenchFailure(`A majority may still have its data, so nothing was changed. ${withoutAdvice(unknown)}`);
  }
  const better = running.find(({ lastIndex }) => lastIndex > best.lastIndex);
  if (better === undefined) return;
  throw new BenchFailure(
    `${boardOf(better.member)} has a longer log. Stop it, and name a copy of its data folder in this command.`,
  );
}

const rejoinAdvice = "A board with an empty card rejoins by itself.";
