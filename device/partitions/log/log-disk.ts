/** Ties the files of a log to their cluster. Another cluster's files have the same names, offsets and epochs. */

import { crc32cOfText } from "../../crc32c.ts";
import { isObject, type JsonObject, parseJson, toAsciiJson } from "../../json.ts";
import type { SegmentDisk } from "../../storage/index.ts";
import { sealText, unsealText } from "../../storage/sealed-text.ts";

/** A disk, and the id of its cluster: `null` until that is settled. Files from that time fit every cluster. */
export type LogDisk = SegmentDisk & { readonly founding?: () => string | null };

/** The same disk, for the files of one cluster. */
export function withIdentity(disk: SegmentDisk, founding: () => string | null): LogDisk {
  return {
    founding,
    list: (done) => disk.list(done),
    read: (file, done) => disk.read(file, done),
    readPart: (file, position, lengthBytes, done) => disk.readPart(file, position, lengthBytes, done),
    append: (file, bytes) => disk.append(file, bytes),
    flush: (file, done) => disk.flush(file, done),
    truncate: (file, lengthBytes, done) => disk.truncate(file, lengthBytes, done),
    replace: (file, bytes, done) => disk.replace(file, bytes, done),
    remove: (file, done) => disk.remove(file, done),
  };
}

/** What the checksums of a log's frames include; 0 without a cluster identity. */
export function saltOf(disk: LogDisk, log: string): number {
  const founding = disk.founding?.() ?? null;
  return founding === null ? 0 : crc32cOfText(`${founding} ${log}`, 0);
}

/** Encodes a small file, with the cluster's id. */
export function sealJson(disk: LogDisk, kind: string, content: JsonObject): Uint8Array {
  const founding = disk.founding?.() ?? null;
  return sealText(kind, toAsciiJson(founding === null ? content : { ...content, founding }));
}

/** Decodes such a file; `null` if it is damaged, or belongs to another cluster. */
export function unsealJson(disk: LogDisk, kind: string, bytes: Uint8Array): JsonObject | null {
  const unsealed = unsealText(kind, bytes);
  const parsed = unsealed.kind === "valid" ? parseJson(unsealed.text) : null;
  if (!isObject(parsed)) return null;
  const { founding, ...content } = parsed;
  return founding === undefined || founding === disk.founding?.() ? content : null;
}
