/** Finds the records and JSON texts in a board's files, and replaces them with a right checksum. */

import { joinBytes, viewOf } from "../../../device/bytes.ts";
import { crc32c } from "../../../device/crc32c.ts";
import { asciiBytes, readAscii, writeAscii } from "../../../device/storage/ascii.ts";
import { headerBytes } from "../../../device/storage/record.ts";

/** The files of a disk by name. Their bytes are shared between copies, so they are replaced and never changed. */
export type Files = Map<string, Uint8Array>;

/** A record of the log or of a snapshot's parts; `device/storage/record.ts` describes its format. */
export type StoredRecord = {
  readonly file: string;
  readonly offset: number;
  readonly type: string;
  readonly bytes: Uint8Array;
};

/** A JSON text in a record or in a sealed file. `kind` is the record's type, `boot` or `snapshot`. */
export type StoredJson = {
  readonly file: string;
  readonly kind: string;
  readonly text: string;
  replace(text: string): void;
};

/** All records of an intact disk, except those in the marks file. */
export function recordsOf(files: Files): readonly StoredRecord[] {
  const records: StoredRecord[] = [];
  for (const [file, content] of files) {
    if (!/^(?:log|snapshot-parts)-/.test(file)) continue;
    const view = viewOf(content);
    for (let offset = 0; offset < content.length;) {
      const bytes = content.subarray(offset, offset + headerBytes + view.getUint32(offset + 12));
      records.push({ file, offset, type: String.fromCharCode(...bytes.subarray(8, 12)), bytes });
      offset += bytes.length;
    }
  }
  return records;
}

/** Puts any bytes in the place of a record. */
export function replaceRecord(files: Files, { file, offset, bytes }: StoredRecord, other: Uint8Array): void {
  const content = contentOf(files, file);
  files.set(file, joinBytes([content.subarray(0, offset), other, content.subarray(offset + bytes.length)]));
}

/** Copies a record with this type, and the length and checksum of its bytes. */
export function sealRecord(type: string, bytes: Uint8Array): Uint8Array {
  const sealed = bytes.slice();
  writeAscii(sealed, 8, type);
  viewOf(sealed).setUint32(12, sealed.length - headerBytes);
  viewOf(sealed).setUint32(4, crc32c(sealed, 8, sealed.length));
  return sealed;
}

/** The boot record and the files that complete snapshots. */
export function sealedFilesOf(files: Files): readonly string[] {
  return [...files.keys()].filter((file) => /^(?:boot|snapshot-\d.*)$/.test(file));
}

/** The text of a sealed file. */
export function textOf(files: Files, file: string): string {
  const content = contentOf(files, file);
  return readAscii(content, 0, content.length);
}

/** Encodes the text of a sealed file, with a new checksum in its first eight characters. */
export function sealAgain(text: string): Uint8Array {
  const bytes = asciiBytes(text);
  writeAscii(bytes, 0, crc32c(bytes, 8, bytes.length).toString(16).padStart(8, "0"));
  return bytes;
}

/** All JSON texts of an intact disk that storage itself reads. After one is replaced, the others are outdated. */
export function jsonOf(files: Files): readonly StoredJson[] {
  const inSealedFiles = sealedFilesOf(files).map((file): StoredJson => {
    const [label, text = "", ...rest] = textOf(files, file).split("\n");
    const replace = (other: string): void => void files.set(file, sealAgain([label, other, ...rest].join("\n")));
    return { file, kind: file === "boot" ? "boot" : "snapshot", text, replace };
  });
  const inRecords = recordsOf(files).flatMap((record): readonly StoredJson[] => {
    const { file, type, bytes } = record;
    const start = jsonOffsets.get(type);
    if (start === undefined) return [];
    const replace = (other: string): void =>
      replaceRecord(files, record, sealRecord(type, joinBytes([bytes.subarray(0, start), asciiBytes(other)])));
    return [{ file, kind: type, text: readAscii(bytes, start, bytes.length), replace }];
  });
  return [...inSealedFiles, ...inRecords];
}

/** The bytes of a file that must exist. */
export function contentOf(files: Files, file: string): Uint8Array {
  const content = files.get(file);
  if (content === undefined) throw new RangeError(`There is no file ${file}.`);
  return content;
}

/** Where the JSON starts, by the type of the record. A configuration follows its index and term. */
const jsonOffsets: ReadonlyMap<string, number> = new Map([
  ["segm", headerBytes],
  ["hard", headerBytes],
  ["conf", headerBytes + 16],
]);
