/** Formats a disk for a new member. */

import type { ClusterIdentity } from "../cluster-identity.ts";
import { type BootRecord, bootFile, encodeBootRecord } from "./boot-record.ts";
import { type Disk, type Done, orElse } from "./disk.ts";
import { marksFile, removeFiles, sortFiles } from "./files.ts";
import { initialHardState } from "./replay.ts";
import { encodeNewSegment, segmentFile } from "./segment.ts";

/**
 * Records that the disk has lost entries that its member had acknowledged, which messages of other members have shown.
 * From now on it opens as damaged.
 */
export function declareIncomplete(disk: Disk, boot: BootRecord, done: Done<null>): void {
  disk.replace(bootFile, encodeBootRecord(boot, "incomplete"), done);
}

/**
 * Formats the disk for `boot.member` with an empty log. Erases an existing log and snapshots, but not foreign files.
 * After an interruption the disk opens as empty and can be formatted again. Without `founding`, the first leader draws one.
 */
export function formatStorage(disk: Disk, boot: BootRecord, done: Done<null>, founding?: ClusterIdentity): void {
  const list = (): void => disk.list(orElse(done, erase));
  const erase = (names: readonly string[]): void => {
    const { segments, marks, snapshots, snapshotParts } = sortFiles(names);
    const ofSnapshots = [...snapshots, ...snapshotParts].map(({ file }) => file);
    const files = [...segments.map(segmentFile), ...(marks ? [marksFile] : []), ...ofSnapshots];
    removeFiles(disk, files, orElse(done, writeLog));
  };
  const writeLog = (): void => {
    const header = {
      owner: boot,
      hardState: initialHardState,
      lastIndex: 0,
      lastTerm: 0,
      ...(founding && { founding }),
    };
    disk.replace(segmentFile(1), encodeNewSegment(header, 1), orElse(done, finish));
  };
  const finish = (): void => disk.replace(bootFile, encodeBootRecord(boot, "formatted"), done);
  disk.replace(bootFile, encodeBootRecord(boot, "formatting"), orElse(done, list));
}
