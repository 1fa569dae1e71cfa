/** Reads the data directories of stopped boards on this machine. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type InspectedDirectory, inspectDirectory, recordsFolder } from "../../../device/backup/index.ts";
import { readOnly } from "../../../device/backup/read-only.ts";
import { diskFailure } from "../../../device/board/disk/disk-failure.ts";
import { finishTask } from "../../../device/board/disk/finish-task.ts";
import { unfinishedSuffix } from "../../../device/board/disk/folder.ts";
import type { Done, SegmentDisk } from "../../../device/storage/index.ts";
import { namesIn, readBytes } from "../../base/file-system.ts";

/** The relative paths of a data directory's parts. */
type Layout = { readonly log: string; readonly records: string };

const inPlace: Layout = { log: "log", records: recordsFolder };

/** Reads a data directory, which may be missing or on a read-only medium. */
export function readDirectory(name: string, folder: string, layout: Layout = inPlace): Promise<InspectedDirectory> {
  const records = join(folder, layout.records);
  const disks = {
    log: viewOf(join(folder, layout.log)),
    records: namesIn(records).length > 0 ? viewOf(records) : null,
  };
  return finishTask(inspectDirectory(name, disks));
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
