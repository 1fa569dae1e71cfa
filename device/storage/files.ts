/** The kinds of files on a disk, recognized by name. */

import { bootFile } from "./boot-record.ts";
import { type Disk, type Done, orElse, success } from "./disk.ts";
import { parseSegmentFile } from "./segment.ts";
import {
  parseSnapshotFile,
  parseSnapshotPartsFile,
  type SnapshotName,
  type SnapshotPartsName,
} from "./snapshot-file.ts";

/**
 * A file with marks that record how far the last segment was flushed. It is not flushed itself, so it costs little. If
 * a disk loses the end of the log after it reported a successful flush, the marks often survive and reveal the loss.
 */
export const marksFile = "marks";

/** The files of a disk by kind. */
export type SortedFiles = {
  readonly boot: boolean;
  /** The numbers of the log's segments, ascending. */
  readonly segments: readonly number[];
  /** Whether the marks file exists. */
  readonly marks: boolean;
  /** The files that complete a snapshot, oldest first. */
  readonly snapshots: readonly SnapshotName[];
  /** The files with the other parts of snapshots. */
  readonly snapshotParts: readonly SnapshotPartsName[];
  /** Files that do not belong to the storage. */
  readonly foreign: readonly string[];
};

/** Groups the names of all files on a disk by kind. */
export function sortFiles(files: readonly string[]): SortedFiles {
  const segments: number[] = [];
  const snapshots: SnapshotName[] = [];
  const snapshotParts: SnapshotPartsName[] = [];
  const foreign: string[] = [];
  for (const file of files) {
    const segment = parseSegmentFile(file);
    const snapshot = parseSnapshotFile(file);
    const snapshotPart = parseSnapshotPartsFile(file);
    if (segment !== null) segments.push(segment);
    else if (snapshot !== null) snapshots.push(snapshot);
    else if (snapshotPart !== null) snapshotParts.push(snapshotPart);
    else if (file !== bootFile && file !== marksFile) foreign.push(file);
  }
  segments.sort((one, other) => one - other);
  snapshots.sort((one, other) => one.index - other.index);
  const has = (file: string): boolean => files.includes(file);
  return { boot: has(bootFile), marks: has(marksFile), segments, snapshots, snapshotParts, foreign };
}

/** Removes files one after the other. */
export function removeFiles(disk: Disk, files: readonly string[], done: Done<null>): void {
  const removeFrom = (place: number): void => {
    const file = files[place];
    const next = (): void => removeFrom(place + 1);
    if (file === undefined) done(success);
    else disk.remove(file, orElse(done, next));
  };
  removeFrom(0);
}
