/** Backups from the data directories of stopped boards, by the code that `restore` and `recover` use. */

import {
  type Backup,
  backupOfDirectories,
  chooseSurvivor,
  type DirectoryDisks,
  type InspectedDirectory,
  inspectDirectory,
  partitionsOf,
  recordsFolder,
  type UsedDirectory,
} from "../../device/backup/index.ts";
import { createFirstMachines } from "../../device/machine/first-machines.ts";
import { createMachineHost, type MachineHost } from "../../device/machine/host.ts";
import { shuffled } from "../../device/random.ts";
import type { GuaranteedRecord } from "./event-log-ledger.ts";
import { damageRecord, valuesInBackup, valuesOn } from "./event-log-records.ts";
import type { RackDirectory } from "./rack.ts";
import type { Acknowledged, RackOperator } from "./rack-operator.ts";

/** A backup, and the keys and records that a restore of it must have. */
export type Saved = Acknowledged & { readonly backup: Backup };

/** The result of `chooseSurvivor`. */
export type Chosen = { readonly best: UsedDirectory; readonly directories: readonly InspectedDirectory[] };

/** Copies all data directories at one instant. Bits flip in the copies. */
export function takeBackup(operator: RackOperator): Saved {
  const { rack, ledger, records } = operator;
  operator.story.push("takes a backup");
  const copies = rack.directories.map((directory) => rack.copy(directory));
  const acknowledged = { promised: [...ledger.promised], guaranteed: [...records.guaranteed] };
  const withBadHeader = flipBits(operator, copies);
  return readBackup(operator, choose(operator, inspect(operator, copies)), copies, acknowledged, withBadHeader);
}

/** Damages a few records, each on some or all of these stopped boards. Returns those with a damaged header on some board. */
export function flipBits(
  { random, records }: RackOperator,
  directories: readonly RackDirectory[],
): ReadonlySet<GuaranteedRecord> {
  const withBadHeader = new Set<GuaranteedRecord>();
  for (const record of shuffled(records.guaranteed, random).slice(0, random.between(0, 5))) {
    for (const directory of directories)
      if (random.chance(1, 2) && damageRecord(directory, record, random)) withBadHeader.add(record);
  }
  return withBadHeader;
}

/** Reads the data directories of stopped boards. */
export function inspect({ rack }: RackOperator, directories: readonly RackDirectory[]): readonly InspectedDirectory[] {
  return directories.map((directory) => rack.complete(inspectDirectory(directory.board.name, disksOf(directory))));
}

/** Chooses among data directories of which at least one is intact. */
export function choose(operator: RackOperator, directories: readonly InspectedDirectory[]): Chosen {
  const choice = chooseSurvivor(directories, undefined, operator.laws.restoreRules);
  if (choice.kind === "chosen") return choice;
  return operator.fail({ invariant: "a recovery finds its survivor", detail: `the choice is "${choice.kind}"` });
}

/**
 * Reads a backup. Only the records that its plan names may be missing, and only if they are not intact on `sources`.
 *
 * @param withBadHeader The records whose header is damaged on some board.
 */
export function readBackup(
  operator: RackOperator,
  { best, directories }: Chosen,
  sources: readonly RackDirectory[],
  { promised, guaranteed }: Acknowledged,
  withBadHeader: ReadonlySet<GuaranteedRecord>,
): Saved {
  const backup = operator.rack.complete(
    backupOfDirectories(best, directories, emptyMachines(operator), operator.laws.restoreRules),
  );
  const titles = new Map(partitionsOf(backup.machines).map(({ log, title }) => [log, title]));
  const isNamed = ({ partition, offset }: GuaranteedRecord): boolean =>
    backup.losses.some(
      ({ log, fromOffset, endOffset }) =>
        titles.get(log) === partition && fromOffset <= offset && offset < (endOffset ?? Infinity),
    );
  const kept = operator.rack.complete(valuesInBackup(backup));
  const givenUp = guaranteed.filter((record) => isNamed(record) && !kept.has(record.value));
  const replicas = sources.map((source) => valuesOn([source]));
  const dropped = givenUp.find(
    (record) =>
      replicas.some((values) => values.has(record.value)) &&
      !(withBadHeader.has(record) && mayHaveDiverged(record, guaranteed, replicas)),
  );
  if (dropped !== undefined) {
    const detail = `its plan gives up offset ${dropped.offset} of ${dropped.partition}`;
    operator.fail({ invariant: "a restore keeps every intact record", detail });
  }
  return { backup, promised, guaranteed: guaranteed.filter((record) => !givenUp.includes(record)) };
}

/**
 * Whether a record is intact only on replicas that are behind, and share no later record with one that is ahead. Only its epoch
 * could then show that it belongs to the partition, and a damaged header hides that. A restore must not guess.
 */
function mayHaveDiverged(
  { partition, offset, value }: GuaranteedRecord,
  guaranteed: readonly GuaranteedRecord[],
  replicas: readonly ReadonlySet<string>[],
): boolean {
  const later = guaranteed.filter((each) => each.partition === partition && each.offset > offset);
  const holders = replicas.filter((values) => values.has(value));
  return replicas.some((values) => {
    const own = later.filter((each) => values.has(each.value));
    return own.length > 0 && !own.some((each) => holders.some((holder) => holder.has(each.value)));
  });
}

/** The folders of a stopped board. */
export function disksOf({ board }: RackDirectory): DirectoryDisks {
  return { log: board.disk.mount(), records: board.disk.folder(recordsFolder).mount() };
}

/** The machines of the rack's boards, without data. */
export function emptyMachines({ boards }: RackOperator): MachineHost {
  return createMachineHost({ machines: () => [...createFirstMachines(), ...boards.createMachines()] });
}
