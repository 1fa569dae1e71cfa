/** Reads the many files of a log or a snapshot in order, several at a time. */

import type { Disk, DiskResult, Done } from "./disk.ts";

/** The number of concurrent reads: enough to keep a disk busy, and few enough to hold in memory. */
const filesMax = 4;

/** Returns a function that reads the next file with each call. Call it again only after the previous read completed. */
export function readAhead(disk: Disk, files: readonly string[]): (done: Done<Uint8Array>) => void {
  /** By the position in `files`. */
  const results = new Map<number, DiskResult<Uint8Array>>();
  let asked = 0;
  let next = 0;
  let waiting: Done<Uint8Array> | null = null;

  function deliver(): void {
    const result = results.get(next);
    if (waiting === null || result === undefined) return;
    const done = waiting;
    waiting = null;
    results.delete(next);
    next += 1;
    done(result);
  }

  return (done) => {
    waiting = done;
    for (const file of files.slice(asked, next + filesMax)) {
      const position = asked;
      asked += 1;
      disk.read(file, (result) => {
        results.set(position, result);
        deliver();
      });
    }
    deliver();
  };
}
