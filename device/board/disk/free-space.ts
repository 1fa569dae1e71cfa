/** Keeps a part of the disk free for Raft, since a board stops if its log or a snapshot cannot be written. */

import { statfsSync } from "node:fs";
import type { DiskRoom } from "../../storage/disk.ts";

/** For Raft's log, and once more for writes that have begun. A small disk gives an eighth of its size to each. */
const reserveBytesMax = 128 * 1_024 * 1_024;

/** Even a fast disk writes only a few megabytes in this time. */
const measureEveryMs = 5;

/** The free space of the file system that has a folder. */
export class FreeSpace {
  readonly #folder: string;
  readonly #stateBytes: () => number;
  #measuredMs = Number.NEGATIVE_INFINITY;
  #reserveBytes = 0;
  /** Without the room for the next snapshot. */
  #freeBytes = Number.POSITIVE_INFINITY;

  /** `stateBytes`: the size of the replicated state. */
  constructor(folder: string, stateBytes: () => number) {
    this.#folder = folder;
    this.#stateBytes = stateBytes;
  }

  /** See `StoringHost.roomAfter`. */
  roomAfter(bytes: number): DiskRoom {
    if (performance.now() - this.#measuredMs >= measureEveryMs) this.#measure();
    const leftBytes = this.#freeBytes - bytes;
    if (leftBytes >= 2 * this.#reserveBytes) return "ample";
    return leftBytes >= this.#reserveBytes ? "scarce" : "none";
  }

  /** The part of the disk that stays free for Raft's log. */
  get reserveBytes(): number {
    this.#measure();
    return this.#reserveBytes;
  }

  /** The kernel has these numbers in memory, so the call does not wait for the disk. */
  #measure(): void {
    this.#measuredMs = performance.now();
    try {
      const { bsize, blocks, bavail } = statfsSync(this.#folder);
      this.#reserveBytes = Math.min(reserveBytesMax, (bsize * blocks) / 8);
      // Some file systems report no size.
      if (blocks > 0) this.#freeBytes = bsize * bavail - this.#stateBytes();
    } catch {
      // The next write reports what is wrong with the folder.
    }
  }
}
