/** A view of a disk that discards all changes, so that a recovery reads a data directory without repairing it. */

import { type Done, orElse, type SegmentDisk, success } from "../storage/disk.ts";

/** Creates the view. Without `readPart`, it reads whole files. */
export function readOnly(
  disk: Pick<SegmentDisk, "list" | "read"> & Partial<Pick<SegmentDisk, "readPart">>,
): SegmentDisk {
  // An operation must not complete within its call.
  const discard = (done: Done<null>): void => disk.list(() => done(success));
  return {
    list: (done) => disk.list(done),
    read: (file, done) => disk.read(file, done),
    readPart(file, position, lengthBytes, done) {
      const cut = (bytes: Uint8Array) => done({ ok: true, value: bytes.subarray(position, position + lengthBytes) });
      if (disk.readPart === undefined) disk.read(file, orElse(done, cut));
      else disk.readPart(file, position, lengthBytes, done);
    },
    append: () => {},
    flush: (_file, done) => discard(done),
    remove: (_file, done) => discard(done),
    replace: (_file, _bytes, done) => discard(done),
    truncate: (_file, _lengthBytes, done) => discard(done),
  };
}
