/** Reads the cards of stopped boards from folders on this machine, and finds the older copies among them. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Card, inspectCard, recordsFolder, type UsedCard } from "../../device/backup/index.ts";
import { readOnly } from "../../device/backup/read-only.ts";
import { diskFailure } from "../../device/board/disk/disk-failure.ts";
import { finishTask } from "../../device/board/disk/finish-task.ts";
import { unfinishedSuffix } from "../../device/board/disk/folder.ts";
import { settledIdOf } from "../../device/founding.ts";
import type { MemberId } from "../../device/raft/index.ts";
import { cardRules } from "../../device/replica/cards/rules.ts";
import { type Sighting, Witness } from "../../device/replica/cards/witness.ts";
import type { Done, SegmentDisk } from "../../device/storage/index.ts";
import { namesIn, readBytes } from "../base/file-system.ts";

/** How far a card has come, and how far it has seen the other members' cards come. */
type Progress = {
  readonly member: MemberId;
  readonly saved: number;
  readonly sightings: ReadonlyMap<MemberId, Sighting>;
};

/** Reads the card in a data folder, which may be missing or on a read-only medium. */
export function readCard(name: string, folder: string): Promise<Card> {
  const records = join(folder, recordsFolder);
  const disks = { log: viewOf(join(folder, "log")), records: namesIn(records).length > 0 ? viewOf(records) : null };
  return finishTask(inspectCard(name, disks));
}

/** Adds the sightings to a card's own progress. */
export async function readProgress({ disks, boot: { member }, founding, progress }: UsedCard): Promise<Progress> {
  const id = settledIdOf(founding);
  if (id === null) return { member, saved: 0, sightings: new Map() };
  const witness = new Witness(disks.log);
  await new Promise<void>((done) => witness.load(done));
  return { member, saved: progress, sightings: witness.sightingsIn(id) };
}

/** Whether one of the `cards` of the same cluster has seen a later state of this one, which then cannot vote. */
export function isOlderCopy({ member, saved }: Progress, cards: readonly Progress[]): boolean {
  return cards.some(({ sightings }) => cardRules.hasGoneBack(saved, sightings.get(member)?.saved ?? 0));
}

/** A folder as a disk that discards all changes. */
export function viewOf(folder: string): SegmentDisk {
  const complete = <Value>(file: string, read: (path: string) => Value | Promise<Value>, done: Done<Value>): void => {
    const path = join(folder, file);
    void Promise.resolve(path)
      .then(read)
      .then(
        (value) => done({ ok: true, value }),
        (error) => done({ ok: false, error: diskFailure(path, "read", error) }),
      );
  };
  return readOnly({
    list: (done) => complete("", (path) => namesIn(path).filter((name) => !name.endsWith(unfinishedSuffix)), done),
    read: (file, done) => complete(file, (path) => readFile(path), done),
    readPart: (file, position, length, done) => complete(file, (path) => readBytes(path, position, length), done),
  });
}
