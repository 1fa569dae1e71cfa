/**
 * Keeps the intact batches that a repair removes behind damage, since they may be the only copy. A remnant is a copy of
 * a segment's file. Only a restore reads it, and it is deleted once the log has those batches again.
 */

import { run, type Task, wait } from "../../storage/task.ts";
import type { BatchHeader } from "../batch/index.ts";
import { FrameReader } from "./frames.ts";
import { type LogDisk, withIdentity } from "./log-disk.ts";
import { isBatchesFile, remnantFile } from "./names.ts";

/** The same disk, which copies a segment before it removes intact batches of it. Adds each copy's name to `remnants`. */
export function keepingRemnants(disk: LogDisk, remnants: Set<string>): LogDisk {
  const keepFirst = (file: string, position: number, change: () => void): void => {
    // The result is ignored, since a full disk or an unreadable file must not prevent the repair.
    run(keep(disk, file, position, remnants), change);
  };
  return {
    ...withIdentity(disk, () => disk.founding?.() ?? null),
    remove: (file, done) => keepFirst(file, 0, () => disk.remove(file, done)),
    truncate: (file, length, done) => keepFirst(file, length, () => disk.truncate(file, length, done)),
  };
}

/** Copies the file from its start, since a frame is valid only at its position. */
function* keep(disk: LogDisk, file: string, position: number, remnants: Set<string>): Task<void> {
  if (!isBatchesFile(file)) return;
  const reader = new FrameReader(disk, file, position);
  let last: BatchHeader | null = null;
  for (;;) {
    const batch = yield* reader.next();
    if (batch !== null) last = batch.header;
    else if (!(yield* reader.skip())) break;
  }
  if (last === null) return;
  const name = remnantFile(file, last.lastOffset + 1, last.leaderEpoch);
  const bytes = yield* wait<Uint8Array>((done) => disk.readPart(file, 0, reader.position, done));
  yield* wait((done) => disk.replace(name, bytes, done));
  remnants.add(name);
}
