/** Reads text files up to a limit. They are in UTF-8, unless a byte order mark declares UTF-16, as Windows PowerShell writes it. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { errorCode } from "../errors.ts";

/** The limit for files that people write: experiments, benches, configurations, keys. */
export const textFileBytesMax = 1 << 20;

/** A file that is above its limit, or not in its encoding. */
export class TextFileError extends Error {
  override readonly name = "TextFileError";
  /** The message without the path: the cause and the remedy. */
  readonly reason: string;

  constructor(path: string, reason: string) {
    super(`${path}: ${reason}`);
    this.reason = reason;
  }
}

/**
 * The text of a file, a pipe or a device.
 *
 * @throws {TextFileError} above `bytesMax`, or for invalid bytes; the error of `node:fs` if it cannot be read.
 */
export function readTextFile(path: string, bytesMax = textFileBytesMax): string {
  return decodeText(readBytes(path, bytesMax), path);
}

/** Like `readTextFile`, but `null` if the file does not exist. */
export function readTextFileOrNull(path: string): string | null {
  try {
    return readTextFile(path);
  } catch (error) {
    if (errorCode(error) === "ENOENT") return null;
    throw error;
  }
}

/** Like `readTextFile`, but replaces invalid bytes. For a file that is only searched, and that another program judges. */
export function skimTextFile(path: string, bytesMax = textFileBytesMax): string {
  const bytes = readBytes(path, bytesMax);
  return new TextDecoder(declaredEncoding(bytes)).decode(bytes);
}

/** Decodes the bytes of the file `path`, and drops a byte order mark. @throws {TextFileError} for invalid bytes */
export function decodeText(bytes: Uint8Array, path: string): string {
  const encoding = declaredEncoding(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const [valid = ""] = new TextDecoder(encoding).decode(bytes).split("\ufffd", 1);
    const line = valid.split("\n").length;
    throw new TextFileError(path, `line ${line} is not valid ${encoding.toUpperCase()}. Save the file as UTF-8.`);
  }
}

/** The encoding that a text's byte order mark declares, as a label for `TextDecoder`. Without one, it is UTF-8. */
export function declaredEncoding([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

const pieceBytes = 65_536;

/** Pipes and devices have no size, so reading them stops at the limit. */
function readBytes(path: string, bytesMax: number): Buffer {
  const descriptor = openSync(path, "r");
  try {
    if (fstatSync(descriptor).size > bytesMax) throw tooLarge(path, bytesMax);
    const buffer = Buffer.allocUnsafe(pieceBytes);
    const pieces: Buffer[] = [];
    for (let total = 0; total <= bytesMax;) {
      const length = readSync(descriptor, buffer);
      if (length === 0) return Buffer.concat(pieces);
      pieces.push(Buffer.from(buffer.subarray(0, length)));
      total += length;
    }
    throw tooLarge(path, bytesMax);
  } finally {
    closeSync(descriptor);
  }
}

function tooLarge(path: string, bytesMax: number): TextFileError {
  const limit = bytesMax < 1 << 20 ? `${bytesMax / 1024} KiB` : `${bytesMax / (1 << 20)} MiB`;
  return new TextFileError(path, `it is larger than ${limit}, the limit for such a file. Is it the right file?`);
}
