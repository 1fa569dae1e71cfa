/** The owner's backups, restores and recoveries, by the code that the commands use. */

import { partsOf } from "../../device/backup/backup.ts";
import {
  type Backup,
  backupOfCards,
  chooseSurvivor,
  inspectCard,
  renew,
  restoreRules,
  writeCard,
} from "../../device/backup/index.ts";
import { createFirstMachines } from "../../device/machine/first-machines.ts";
import { createMachineHost, type MachineHost } from "../../device/machine/host.ts";
import { shuffled } from "../../device/random.ts";
import { bootFile } from "../../device/storage/boot-record.ts";
import type { DiskResult } from "../../device/storage/index.ts";
import { run, type Task } from "../../device/storage/task.ts";
import { hasKey } from "./ledger.ts";
import type { Owner } from "./owner.ts";
import { type Card, clusterName, second } from "./rack.ts";

/** A backup, the identity of its cluster, and the keys that it must have. */
export type Saved = { readonly backup: Backup; readonly founding: string | null; readonly promised: readonly string[] };

/** Copies the state of the leader of a settled cluster. */
export function takeBackup({ leader, ledger, story }: Owner): Saved {
  story.push("takes a backup");
  const replica = leader?.board.replica;
  if (!replica?.machines) throw new Error("A settled cluster has no leader.");
  const machines = emptyMachines();
  const restorePart = machines.restore();
  for (const part of partsOf(replica.machines)) restorePart(part);
  const { appliedIndex: index, term } = replica.status;
  const origin = { cluster: clusterName, index, term, timeMs: 0 };
  const backup: Backup = { origin, machines, ends: new Map(), losses: [], *readRecords() {} };
  return { backup, founding: replica.founding, promised: [...ledger.promised] };
}

/** Founds a cluster on three to five boards. The cards of an interrupted attempt go into the drawer too. */
export function restore(owner: Owner, saved: Saved): void {
  const { rack, random, drawer } = owner;
  const founders = owner.drawPlaces();
  owner.story.push(`restores onto ${founders.join(" ")}`);
  const former = rack.takeOutAll();
  drawer.push(...former);
  const usedIndex = Math.max(0, ...inspect(owner, former).map((card) => (card.kind === "used" ? card.lastIndex : 0)));
  const write = (durationUs: number): readonly Card[] => {
    const rules = owner.laws.restoreRules ?? restoreRules;
    const { origin } = saved.backup;
    const founding = rules.identityOf(random.between(0, Number.MAX_SAFE_INTEGER).toString(16), saved.founding);
    const index = rules.firstIndex(origin.index, usedIndex, 0);
    const next = { cluster: clusterName, founding, index, term: origin.term, founders, absent: [] };
    const state = renew(saved.backup, next, emptyMachines(), rules);
    const cards = founders.map((place) => rack.createCard(place, founders));
    for (const card of cards) run(writeCard(disksOf(card), card.board.name, next, state), () => undefined);
    rack.runFor(durationUs);
    for (const card of cards) card.board.disk.cutPower();
    return cards;
  };
  if (random.chance(1, 2)) drawer.push(...write(random.between(0, 10_000)));
  owner.found(write(second), saved.promised);
  owner.mayInterrupt();
}

/** A majority of the cards dies, while one survivor is behind. The owner tries new cards, and then recovers. */
export function recover(owner: Owner): void {
  const { rack, random, ledger, members } = owner;
  const cards = shuffled(rack.cards, random);
  const survivors = cards.slice(0, Math.floor(cards.length / 2));
  owner.story.push(`loses all cards but ${survivors.map(({ board }) => board.name).join(" ")}`);
  const behind = survivors.slice(1);
  for (const card of behind) leaveBehind(owner, card);
  rack.runFor(2 * second);
  const dead = cards.slice(survivors.length).flatMap(({ board }) => rack.takeOut(board.name) ?? []);
  const promised = ledger.promised.filter((key) => survivors.some(({ board }) => hasKey(board.replica?.machines, key)));
  const cure = random.pick(["damaged", "empty", "founder"]);
  if (cure === "damaged") for (const { board } of dead) board.disk.overwrite(bootFile, null);
  else owner.drawer.push(...dead);
  const replace = ({ board: { name } }: Card) =>
    cure === "empty" ? rack.createCard(name, members) : rack.provision(name, members);
  owner.start([...behind, ...(cure === "damaged" ? dead : dead.map(replace))]);
  rack.runFor(2 * second);
  const chosen = chooseSurvivor(inspect(owner, rack.takeOutAll()), undefined, owner.laws.restoreRules);
  if (chosen.kind !== "chosen") {
    for (const card of survivors)
      ledger.report("a recovery finds its survivor", card, `the choice is "${chosen.kind}"`);
    return;
  }
  owner.drawer.push(...survivors);
  const backup = complete(owner, backupOfCards(chosen.best, chosen.cards, emptyMachines()));
  restore(owner, { backup, founding: chosen.best.founding?.id ?? null, promised });
}

/** Takes a card out. A leader first logs many entries alone, so that its log is the longest and yet outdated. */
function leaveBehind(owner: Owner, card: Card): void {
  const { rack, ledger } = owner;
  const others = rack.cards.filter((other) => other !== card);
  for (const { board } of others) rack.takeOut(board.name);
  for (let entries = 0; entries < 100; entries += 1) ledger.work([card]);
  rack.runFor(second / 10);
  rack.takeOut(card.board.name);
  owner.start(others);
}

function inspect(owner: Owner, cards: readonly Card[]) {
  return cards.map((card) => complete(owner, inspectCard(card.board.name, disksOf(card))));
}

function complete<Value>({ rack }: Owner, task: Task<Value>): Value {
  const results: DiskResult<Value>[] = [];
  run(task, (result) => results.push(result));
  while (results[0] === undefined) rack.queue.step();
  if (!results[0].ok) throw new Error(results[0].error.message);
  return results[0].value;
}

function disksOf({ board }: Card) {
  return { log: board.disk.mount(), records: null };
}

function emptyMachines(): MachineHost {
  return createMachineHost({ machines: createFirstMachines });
}
