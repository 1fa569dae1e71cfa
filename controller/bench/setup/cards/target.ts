/** What a card's content is written to: a drive, or a file that becomes an image. */

import { constants } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { retryWhileBusy } from "../../../../device/board/disk/while-busy.mjs";
import { errorCode, messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";
import { leaveToOwner } from "../../../base/whole-file.ts";
import { unfinishedPath } from "./out-file.ts";
import { runTool } from "./tools.ts";

/** A drive or an image file. Its methods reject with a `UserError` when the card or the disk fails. */
export type Target = {
  readonly name: string;
  /** Where other programs find it while it is open. */
  readonly path: string;
  write(offset: number, bytes: Uint8Array): Promise<void>;
  /** Resolves when everything written is on the card. Later reads come from the card, not from the page cache. */
  flush(): Promise<void>;
  read(offset: number, length: number): AsyncIterable<Uint8Array>;
  /** Called when everything is written and verified. */
  finish(): Promise<void>;
  /** Closes it. An image file that is not finished is removed. */
  close(): Promise<void>;
};

const readBytes = 1 << 20;

/** Opens a drive exclusively: the kernel refuses if any part of it is mounted. @throws {UserError} */
export async function openDrive(path: string): Promise<Target> {
  const file = await open(path, constants.O_RDWR | constants.O_EXCL).catch((error: unknown) => {
    throw unopenable(path, error);
  });
  const target = targetOn(file, path, path);
  return {
    ...target,
    async flush() {
      await target.flush();
      // Copies nothing, but drops the drive's pages from the cache.
      await runTool(["dd", `if=${path}`, "iflag=nocache", "count=0"]).catch((error: unknown) => {
        throw failing(path, "read back", error);
      });
    },
  };
}

/**
 * Creates an image file, which gets its name only when it is finished. Only its owner can read it, because it holds keys.
 *
 * @param path checked by `checkOutFile`
 * @throws {UserError}
 */
export async function openImageFile(path: string, name: string): Promise<Target> {
  const unfinished = unfinishedPath(path);
  const file = await rm(unfinished, { force: true })
    // O_EXCL follows no link and opens no device.
    .then(() => open(unfinished, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL, 0o600))
    .catch((error: unknown) => {
      throw unopenable(name, error);
    });
  const target = targetOn(file, unfinished, name);
  let endBytes = 0;
  return {
    ...target,
    async write(offset, bytes) {
      const isNew = offset >= endBytes;
      endBytes = Math.max(endBytes, offset + bytes.length);
      if (!isNew || !isZero(bytes)) return await target.write(offset, bytes);
      // Zeros become a hole, which takes no room.
      await file.truncate(endBytes).catch((error: unknown) => {
        throw failing(name, "write", error);
      });
    },
    async finish() {
      await retryWhileBusy(() => rename(unfinished, path)).catch((error: unknown) => {
        throw failing(name, "take its name", error);
      });
      leaveToOwner(dirname(path), [path]);
    },
    async close() {
      await file.close();
      await rm(unfinished, { force: true });
    },
  };
}

function targetOn(file: FileHandle, path: string, name: string): Target {
  return {
    name,
    path,
    async write(offset, bytes) {
      try {
        for (let at = 0; at < bytes.length;) {
          const { bytesWritten } = await file.write(bytes, at, bytes.length - at, offset + at);
          at += bytesWritten;
        }
      } catch (error) {
        throw failing(name, "write", error);
      }
    },
    async flush() {
      await file.sync().catch((error: unknown) => {
        throw failing(name, "flush", error);
      });
    },
    async *read(offset, length) {
      try {
        for (let at = offset; at < offset + length;) {
          const size = Math.min(readBytes, offset + length - at);
          const { buffer, bytesRead } = await file.read(Buffer.alloc(size), 0, size, at);
          if (bytesRead === 0) return;
          yield buffer.subarray(0, bytesRead);
          at += bytesRead;
        }
      } catch (error) {
        throw failing(name, "read back", error);
      }
    },
    finish: () => Promise.resolve(),
    close: () => file.close(),
  };
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.length === 0 || (bytes[0] === 0 && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0);
}

function unopenable(name: string, error: unknown): UserError {
  const code = errorCode(error);
  switch (code) {
    case "EACCES":
    case "EPERM":
      return new UserError(
        `You may not write ${name}: for a drive run the command with sudo, otherwise choose another file.`,
      );
    case "EBUSY":
      return new UserError(
        `${name} is in use by something else. Close what has it open (a file manager?), and try again.`,
      );
    default:
      return new UserError(`${name} cannot be opened: ${messageOf(error)}.`);
  }
}

function failing(name: string, verb: string, error: unknown): UserError {
  const why = messageOf(error);
  switch (errorCode(error)) {
    case "ENOSPC":
    case "EDQUOT":
      return new UserError(
        `No room is left for ${name}: the disk is full. Make room, or take another place or a larger card.`,
      );
    case "EFBIG":
      return new UserError(`The file system with ${name} takes no file of that size. Choose another place.`);
  }
  return new UserError(`${name} failed to ${verb} (${why}). The card or its reader may be broken: try another one.`);
}
