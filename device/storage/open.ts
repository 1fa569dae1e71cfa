/** Opens a disk: recovers its contents, repairs the end of the log, and creates the storage. */

import { joinBytes } from "../bytes.ts";
import { formatOfIdentity } from "../cluster-identity.ts";
import { type Disk, type Done, orElse } from "./disk.ts";
import { removeFiles } from "./files.ts";
import { labelFor, storeBootRecord } from "./labelling.ts";
import { MemberStorage } from "./member-storage.ts";
import { encodeRecord } from "./record.ts";
import { recover, type ValidDisk } from "./recovery.ts";
import type { OnRecoveredPart, Opened, StorageIdentity, StorageOptions } from "./storage.ts";

/**
 * Opens the disk of a member and passes the state in its newest snapshot to `onPart`. The result contains a storage
 * only if the disk has everything that was ever acknowledged. All other results leave the disk unchanged.
 */
export function openStorage(
  disk: Disk,
  identity: StorageIdentity,
  options: StorageOptions,
  onPart: OnRecoveredPart,
  done: (opened: Opened) => void,
): void {
  const { labels } = options;
  let snapshotLabel = 0;
  const onLabelledPart: OnRecoveredPart = (number, part) => {
    if (number === 0) snapshotLabel = labels?.ofSnapshot(part.data) ?? 0;
    onPart(number, part);
  };
  recover(disk, identity, onLabelledPart, (found) => {
    if (found.kind !== "valid") return done(found);
    // An older version may have stored content without its label.
    const { entries, founding } = found.log.replay;
    const labelMin = Math.max(found.label, snapshotLabel, founding === null ? 0 : formatOfIdentity(founding));
    const label = labels ? labelFor(entries, labels, labelMin) : found.label;
    const finish: Done<null> = (result) => {
      done(result.ok ? ready(disk, { ...found, label }, options) : { kind: "failed", error: result.error });
    };
    repair(
      disk,
      found,
      label === found.label ? finish : orElse(finish, () => storeBootRecord(disk, { ...found, label }, finish)),
    );
  });
}

function ready(disk: Disk, found: ValidDisk, options: StorageOptions): Opened {
  const { boot, log, damagedSnapshot, foreignFiles } = found;
  const { hardState, entries } = log.replay;
  const snapshot = found.snapshot?.snapshot ?? null;
  return {
    kind: "ready",
    storage: new MemberStorage(disk, found, options),
    boot,
    recovered: { hardState, snapshot, entries, tornTail: log.tornTail, damagedSnapshot, foreignFiles },
  };
}

/**
 * Rewrites the last segment, because what was read may exist only in the operating system's cache if the process died
 * or a flush failed before. Earlier segments are known to be durable. The hard state is appended again, and its record
 * states that everything before it is flushed. A mark would not be enough: if it were damaged later, it would look like
 * a torn tail, and recovery might cut off the records after it.
 */
function repair(disk: Disk, found: ValidDisk, done: Done<null>): void {
  const { log, tail, superfluousSnapshots } = found;
  const { hardState } = log.replay;
  const record = encodeRecord({ type: "hardState", hardState }, log.lastSequence + 1, log.lastSequence);
  const bytes = joinBytes([tail.bytes, record]);
  const replaced = orElse<null>(done, () => {
    tail.segment.sizeBytes = bytes.length;
    log.lastSequence += 1;
    removeFiles(disk, superfluousSnapshots, done);
  });
  disk.replace(tail.segment.file, bytes, (result) => {
    const removable = !result.ok && result.error.kind === "full" ? unfinishedParts(found) : [];
    if (removable.length === 0) replaced(result);
    else removeFiles(disk, removable, () => disk.replace(tail.segment.file, bytes, replaced));
  });
}

/** The files of a snapshot that was interrupted, perhaps because it had filled the disk. */
function unfinishedParts({ snapshot, superfluousParts }: ValidDisk): readonly string[] {
  const newest = snapshot?.stored.series ?? 0;
  return superfluousParts.filter(({ series }) => series > newest).map(({ file }) => file);
}
