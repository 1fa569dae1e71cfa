/** The records of a scenario. Each has a value of its own, by which the checks find it on a disk without the boards' code. */

import { type Backup, recordsFolder } from "../../device/backup/index.ts";
import { batchesIn, writeBatch } from "../../device/partitions/batch/index.ts";
import { prefixBytes } from "../../device/partitions/log/frames.ts";
import type { Random } from "../../device/random.ts";
import type { Task } from "../../device/storage/task.ts";
import { asciiOf, encodeUtf8 } from "../../device/utf8.ts";
import { flipBit } from "../kernel/disk-file.ts";
import type { RackDirectory } from "./rack.ts";

/** An acknowledged record. `partition` is a name such as `orders/0`. */
export type LoggedRecord = { readonly partition: string; readonly offset: number; readonly value: string };

/** Where a board keeps the files that it has set aside. */
export const setAsideFolder = "set-aside";

const valuePattern = /<record \d+>/g;

/** The value of the record with this number. */
export function recordValue(number: number): string {
  return `<record ${number}>`;
}

/** A batch of one record. */
export function batchOf(value: string): Uint8Array {
  return writeBatch([{ timestamp: -1, key: null, value: encodeUtf8(value) }]);
}

/** The offset and the value of each record in these batches. */
export function recordsOf(batches: Uint8Array): readonly (readonly [offset: number, value: string])[] {
  return Array.from(batchesIn(batches), ({ header, bytes }) => [header.baseOffset, valuesIn(bytes).join()]);
}

/** The values of the intact records on these disks. */
export function valuesOn(directories: readonly RackDirectory[], folder = recordsFolder): ReadonlySet<string> {
  const files = directories.flatMap(({ board }) => [...board.disk.folder(folder).content().values()]);
  return new Set(files.flatMap(valuesIn));
}

/** The values of the records that a backup has. */
export function* valuesInBackup(backup: Backup): Task<ReadonlySet<string>> {
  const values = new Set<string>();
  // biome-ignore lint/correctness/useYield: a visitor is a task, but this one never waits for a disk.
  yield* backup.readRecords(function* ({ batches }) {
    for (const value of valuesIn(batches)) values.add(value);
  });
  return values;
}

/** Flips a bit in a record's value, if the disk has it. In half of the calls, flips another in the headers before it, and returns true. */
export function damageRecord({ board }: RackDirectory, { value }: LoggedRecord, random: Random): boolean {
  let isHeaderDamaged = false;
  const folder = board.disk.folder(recordsFolder);
  const headerBytes = prefixBytes + asciiOf(batchOf(value)).indexOf(value);
  for (const [file, bytes] of folder.content()) {
    const position = asciiOf(bytes).indexOf(value);
    if (position === -1) continue;
    flipBit(bytes, position, random.between(0, 8));
    if (random.chance(1, 2)) {
      flipBit(bytes, random.between(position - headerBytes, position), random.between(0, 8));
      isHeaderDamaged = true;
    }
    folder.overwrite(file, bytes);
  }
  return isHeaderDamaged;
}

function valuesIn(bytes: Uint8Array): readonly string[] {
  return asciiOf(bytes).match(valuePattern) ?? [];
}
