/**
 * Removes old snapshots and segments. Once a newer snapshot is complete, the older ones are removed, and then the
 * segments that it covers, one file at a time and oldest first. After a crash at any moment, the newest snapshot and
 * the whole log after it still exist.
 */

import type { LogIndex } from "../raft/types.ts";
import { type Disk, type DiskResult, type Done, success } from "./disk.ts";
import type { Segment } from "./segment.ts";
import { type StoredSnapshot, snapshotFile, snapshotPartsFiles } from "./snapshot-file.ts";

/** Removes the files that a complete snapshot makes superfluous. */
export class Retention {
  readonly #disk: Disk;
  readonly #segments: Segment[];
  /** The complete snapshots, oldest first. Only the last one is needed. */
  readonly #snapshots: StoredSnapshot[];
  /** Files with parts of snapshots that are incomplete or removed. */
  readonly #superfluous: string[] = [];
  /** Entries before this index are no longer needed. */
  #firstIndexKept: LogIndex = 0;
  #removing = false;
  #waiting: Done<null>[] = [];

  constructor(disk: Disk, segments: Segment[], snapshot: StoredSnapshot | null) {
    this.#disk = disk;
    this.#segments = segments;
    this.#snapshots = snapshot === null ? [] : [snapshot];
  }

  /** The size of the newest snapshot; 0 if there is none. */
  get newestSnapshotBytes(): number {
    return this.#snapshots.at(-1)?.sizeBytes ?? 0;
  }

  get snapshotBytes(): number {
    return this.#snapshots.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  }

  /**
   * Adds a complete snapshot. Entries before `firstIndexKept` are no longer needed. `done` is called when all
   * superfluous files are removed. If one cannot be removed, the next snapshot tries again.
   */
  add(snapshot: StoredSnapshot, firstIndexKept: LogIndex, done: Done<null>): void {
    // Both would have the same file, so removing the older one would remove the newer one too.
    if (this.#snapshots.some(({ index }) => index === snapshot.index)) {
      throw new RangeError(`A snapshot as of entry ${snapshot.index} is stored already.`);
    }
    this.#snapshots.push(snapshot);
    this.#snapshots.sort((one, other) => one.index - other.index);
    this.#firstIndexKept = Math.max(this.#firstIndexKept, firstIndexKept);
    this.#begin(done);
  }

  /** Removes parts of a snapshot that will not be completed. */
  discard(files: readonly string[], done: Done<null> = () => {}): void {
    for (const file of files) this.#superfluous.push(file);
    this.#begin(done);
  }

  #begin(done: Done<null>): void {
    this.#waiting.push(done);
    if (!this.#removing) this.#removeNext();
  }

  #removeNext(): void {
    const file = this.#superfluous.at(-1);
    const [snapshot, newer] = this.#snapshots;
    const [segment, next] = this.#segments;
    this.#removing = true;
    if (file !== undefined) {
      this.#remove(file, () => this.#superfluous.splice(this.#superfluous.indexOf(file), 1));
    } else if (snapshot !== undefined && newer !== undefined) {
      const { index, term, series, otherParts } = snapshot;
      this.#remove(snapshotFile(index, term), () => {
        this.#snapshots.splice(this.#snapshots.indexOf(snapshot), 1);
        for (const part of snapshotPartsFiles(series, otherParts)) this.#superfluous.push(part);
      });
    } else if (segment !== undefined && next !== undefined && segment.highestIndex < this.#firstIndexKept) {
      this.#remove(segment.file, () => this.#segments.shift());
    } else {
      this.#end(success);
    }
  }

  #remove(file: string, forget: () => void): void {
    this.#disk.remove(file, (result) => {
      if (!result.ok) return this.#end(result);
      forget();
      this.#removeNext();
    });
  }

  #end(result: DiskResult<null>): void {
    this.#removing = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const done of waiting) done(result);
  }
}
