/** Passes the operations of one disk on to another. */

import type { Done, SegmentDisk } from "../../storage/disk.ts";

/** A disk that uses `target` for each operation, and `wrap` for each completion. */
export function wrapDisk(target: () => SegmentDisk, wrap: <Value>(done: Done<Value>) => Done<Value>): SegmentDisk {
  return {
    list: (done) => target().list(wrap(done)),
    read: (file, done) => target().read(file, wrap(done)),
    readPart: (file, position, lengthBytes, done) => target().readPart(file, position, lengthBytes, wrap(done)),
    append: (file, bytes) => target().append(file, bytes),
    flush: (file, done) => target().flush(file, wrap(done)),
    replace: (file, bytes, done) => target().replace(file, bytes, wrap(done)),
    truncate: (file, lengthBytes, done) => target().truncate(file, lengthBytes, wrap(done)),
    remove: (file, done) => target().remove(file, wrap(done)),
  };
}
