/** Unpacks a zip that may hold the work of many learners, so a bad entry must not affect the others. */

import { isUtf8 } from "node:buffer";
import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { crc32 } from "node:zlib";
import AdmZip from "adm-zip";
import { errorCode, messageOf } from "../../../device/errors.ts";

/** What one archive may hold. */
export const archiveLimits = { bytes: 200_000_000, files: 20_000 } as const;

/** What all archives of one argument may hold. */
export const totalLimits = { bytes: 2_000_000_000, files: 200_000 } as const;

/** Hidden entries, and what package managers and operating systems add. */
export const ignored = /^(?:\.[^.].*|node_modules|__MACOSX|__pycache__|venv|runs|Thumbs\.db|desktop\.ini)$/;

/** `room` is what remains of `totalLimits`. `faults` has the refusal of each entry that was not unpacked, by its path. */
export type Unpacking = { readonly room: { bytes: number; files: number }; readonly faults: Map<string, string> };

const tooLarge = `more than ${archiveLimits.bytes / 1_000_000} MB or ${archiveLimits.files} files`;
const noRoom = "the archives together are too large, so grade this one separately";

/** Writes an archive's files into `folder`, and an empty file for each fault. @throws if the whole archive is refused. */
export function unpack(path: string, folder: string, { room, faults }: Unpacking): void {
  try {
    if (statSync(path).size > totalLimits.bytes) throw new RangeError(tooLarge);
    const entries = entriesOf(path);
    if (entries.length > archiveLimits.files) throw new RangeError(tooLarge);
    if (entries.length > room.files) throw new RangeError(noRoom);
    room.files -= entries.length;
    let unpackedBytes = 0;
    for (const { entry, parts, bytes } of entries) {
      const target = join(folder, ...parts.map((part) => (part === ".." ? "__" : part)));
      const isFolder = parts.at(-1) === "";
      try {
        mkdirSync(isFolder ? target : dirname(target), { recursive: true });
        if (isFolder) continue;
        if (parts.includes("..")) throw new RangeError("a path leads out of it");
        if (entry.header.encrypted) throw new Error("it needs a password");
        if (entry.attr >>> 28 === unixLinkType) throw new Error("it has a link in place of a file");
        if (unpackedBytes + bytes > archiveLimits.bytes) throw new RangeError(tooLarge);
        if (bytes > room.bytes) throw new RangeError(noRoom);
        unpackedBytes += bytes;
        room.bytes -= bytes;
        // A program in any language may be an executable script.
        writeFileSync(target, entry.header.size === 0 ? "" : entry.getData(), { mode: 0o700, flag: "wx" });
      } catch (error) {
        faults.set(markFault(target), refusalOf(error));
      }
    }
  } catch (cause) {
    throw new Error(refusalOf(cause), { cause });
  }
}

const unixLinkType = 0xa;

/** Leaves a file at `path`, or as near as the file system allows, and returns where. */
function markFault(path: string): string {
  try {
    if (!existsSync(path)) writeFileSync(path, "");
    return path;
  } catch {
    return markFault(dirname(path));
  }
}

function refusalOf(error: unknown): string {
  if (errorCode(error) === "ENOSPC") return "The disk for temporary files is full. Free some space, and grade again.";
  const reason = errorCode(error) === "EEXIST" ? "two entries have one name" : messageOf(error);
  return `The archive cannot be unpacked (${reason.replace(/^ADM-ZIP: | "\d+"$/g, "")}). Unpack it yourself, or ask for a new zip.`;
}

/** The smallest come first, so that a limit refuses only the largest. */
function entriesOf(path: string) {
  // The library refuses a whole archive if two names decode alike, so it gets numbers for names.
  let count = 0;
  const decoder = { encode: (text: string) => Buffer.from(text), decode: () => String(count++) };
  const entries = new AdmZip(path, { decoder }).getEntries().map((entry) => ({
    entry,
    // Windows PowerShell writes backslashes.
    parts: nameOf(entry).split(/[\\/]/),
    bytes: Math.max(entry.header.size, entry.header.compressedSize),
  }));
  return entries.filter(({ parts }) => !parts.some((part) => ignored.test(part))).sort((a, b) => a.bytes - b.bytes);
}

const unicodePathField = 0x7075;
const upperCodePage437 =
  "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0";

/** Ignores the flag for UTF-8, which macOS does not set. Code page 437 is the format's default. */
function nameOf({ rawEntryName: raw, extra }: AdmZip.IZipEntry): string {
  for (let at = 0; at + 9 <= extra.length;) {
    // This field has an id, a length, a version, the checksum of the name that it replaces, and UTF-8.
    const end = at + 4 + extra.readUInt16LE(at + 2);
    if (extra.readUInt16LE(at) === unicodePathField && end > at + 9 && extra.readUInt32LE(at + 5) === crc32(raw))
      return extra.toString("utf8", at + 9, end);
    at = end;
  }
  if (isUtf8(raw)) return raw.toString();
  return Array.from(raw, (byte) => upperCodePage437[byte - 128] ?? String.fromCharCode(byte)).join("");
}
