/** Backups from the data directories of stopped boards, by the code that `restore` and `recover` use. */

import {
  type Backup,
  backupOfCards,
  type CardDisks,
  chooseSurvivor,
  type InspectedCard,
  inspectCard,
  partitionsOf,
  recordsFolder,
  type UsedCard,
} from "../../device/backup/index.ts";
import { createFirstMachines } from "../../device/machine/first-machines.ts";
import { createMachineHost, type MachineHost } from "../../device/machine/host.ts";
import { shuffled } from "../../device/random.ts";
import type { GuaranteedRecord } from "./event-log-ledger.ts";
import { damageRecord, valuesInBackup, valuesOn } from "./event-log-records.ts";
import type { Acknowledged, Owner } from "./rack-operator.ts";
import type { RackCard } from "./rack.ts";

/** A backup, and the keys and records that a restore of it must have. */
export type Saved = Acknowledged & { readonly backup: Backup };

/** The result of `chooseSurvivor`. */
export type Chosen = { readonly best: UsedCard; readonly cards: readonly InspectedCard[] };

/** Copies all data directories at one instant. Bits flip in the copies. */
export function takeBackup(owner: Owner): Saved {
  const { rack, ledger, records } = owner;
  owner.story.push("takes a backup");
  const copies = rack.cards.map((card) => rack.copy(card));
  const acknowledged = { promised: [...ledger.promised], guaranteed: [...records.guaranteed] };
  flipBits(owner, copies);
  return readBackup(owner, choose(owner, inspect(owner, copies)), copies, acknowledged);
}

/** Damages a few records, each on some or all of these stopped boards. */
export function flipBits({ random, records }: Owner, cards: readonly RackCard[]): void {
  for (const record of shuffled(records.guaranteed, random).slice(0, random.between(0, 5))) {
    for (const card of cards) if (random.chance(1, 2)) damageRecord(card, record, random);
  }
}

/** Reads the data directories of stopped boards. */
export function inspect({ rack }: Owner, cards: readonly RackCard[]): readonly InspectedCard[] {
  return cards.map((card) => rack.complete(inspectCard(card.board.name, disksOf(card))));
}

/** Chooses among data directories of which at least one is intact. */
export function choose(owner: Owner, cards: readonly InspectedCard[]): Chosen {
  const choice = chooseSurvivor(cards, undefined, owner.laws.restoreRules);
  if (choice.kind === "chosen") return choice;
  return owner.fail({ invariant: "a recovery finds its survivor", detail: `the choice is "${choice.kind}"` });
}

/** Reads a backup. Only the records that its plan names may be missing, and only if they are not intact on `sources`. */
export function readBackup(
  owner: Owner,
  { best, cards }: Chosen,
  sources: readonly RackCard[],
  { promised, guaranteed }: Acknowledged,
): Saved {
  const backup = owner.rack.complete(backupOfCards(best, cards, emptyMachines(owner), owner.laws.restoreRules));
  const titles = new Map(partitionsOf(backup.machines).map(({ log, title }) => [log, title]));
  const isNamed = ({ partition, offset }: GuaranteedRecord): boolean =>
    backup.losses.some(
      ({ log, fromOffset, endOffset }) =>
        titles.get(log) === partition && fromOffset <= offset && offset < (endOffset ?? Infinity),
    );
  const kept = owner.rack.complete(valuesInBackup(backup));
  const givenUp = guaranteed.filter((record) => isNamed(record) && !kept.has(record.value));
  const intact = valuesOn(sources);
  const dropped = givenUp.find(({ value }) => intact.has(value));
  if (dropped !== undefined) {
    const detail = `its plan gives up offset ${dropped.offset} of ${dropped.partition}`;
    owner.fail({ invariant: "a restore keeps every intact record", detail });
  }
  return { backup, promised, guaranteed: guaranteed.filter((record) => !givenUp.includes(record)) };
}

/** The folders of a stopped board. */
export function disksOf({ board }: RackCard): CardDisks {
  return { log: board.disk.mount(), records: board.disk.folder(recordsFolder).mount() };
}

/** The machines of the rack's boards, without data. */
export function emptyMachines({ boards }: Owner): MachineHost {
  return createMachineHost({ machines: () => [...createFirstMachines(), ...boards.createMachines()] });
}
