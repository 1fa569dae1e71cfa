/** Reads text files as editors and shells save them, up to a limit. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { errorCode } from "../errors.ts";

/** The limit for files that people write: experiments, benches, configurations, keys. */
export const textFileBytesMax = 1 << 20;

/** A file above its limit. */
export class FileTooLargeError extends Error {
  override readonly name = "FileTooLargeError";
  /** The message without the path. */
  readonly reason: string;

  constructor(path: string, bytesMax: number) {
    const limit = bytesMax < 1 << 20 ? `${bytesMax / 1024} KiB` : `${bytesMax / (1 << 20)} MiB`;
    const reason = `it is larger than ${limit}, the limit for such a file`;
    super(`${path}: ${reason}. Is it the right file?`);
    this.reason = reason;
  }
}

const pieceBytes = 65_536;

/**
 * The text of a file, a pipe or a device. Pipes and devices have no size, so reading them stops at the limit.
 *
 * @throws {FileTooLargeError} above `bytesMax`; the error of `node:fs` if it cannot be read.
 */
export function readTextFile(path: string, bytesMax = textFileBytesMax): string {
  const descriptor = openSync(path, "r");
  try {
    if (fstatSync(descriptor).size > bytesMax) throw new FileTooLargeError(path, bytesMax);
    const buffer = Buffer.allocUnsafe(pieceBytes);
    const pieces: Buffer[] = [];
    for (let total = 0; total <= bytesMax;) {
      const length = readSync(descriptor, buffer);
      if (length === 0) return decodeText(Buffer.concat(pieces));
      pieces.push(Buffer.from(buffer.subarray(0, length)));
      total += length;
    }
    throw new FileTooLargeError(path, bytesMax);
  } finally {
    closeSync(descriptor);
  }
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

/** Decodes UTF-8 or UTF-16, and drops a byte order mark. Other bytes are read as Windows-1252, Notepad's "ANSI". */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: encoding === "utf-8" }).decode(bytes);
  } catch {
    // Without `stream`, some versions of Node decode Latin-1 instead, which has no quotation marks and dashes.
    return new TextDecoder("windows-1252").decode(bytes, { stream: true });
  }
}

/**
 * The encoding of a text, as a label for `TextDecoder`, from its first two bytes. Without a byte order mark, UTF-16
 * shows by the zero byte in its first character, which is ASCII in all our formats (as in YAML 1.2, section 5.2).
 */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}
