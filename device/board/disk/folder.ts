/** Durable operations on folders: creating them, and replacing, truncating and removing files in them. */

import fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { promisify } from "node:util";
import { errorCode } from "../../errors.ts";
import { platform } from "../platform.ts";
import { closeFile, openFile, writeAll } from "./append-file.ts";
import { retryWhileBusy } from "./while-busy.mjs";

/** The suffix of an unfinished file that will replace another one. No other file name may end with it. */
export const unfinishedSuffix = "~";

/**
 * Creates a folder for this user only, and its missing parents, durably. Does not use Node's recursive `mkdir`, which
 * never returns if creating a parent fails with ENOENT, as below /proc.
 */
export async function makeFolder(path: string): Promise<void> {
  const parent = dirname(resolve(path));
  try {
    await makeInParent(path);
  } catch (error) {
    if (errorCode(error) !== "ENOENT" || parent === resolve(path)) throw error;
    await makeFolder(parent);
    await makeInParent(path);
  }
}

/** Accepts a folder that exists: another process may create it at the same time. */
async function makeInParent(path: string): Promise<void> {
  try {
    await fs.promises.mkdir(path, { mode: 0o700 });
  } catch (error) {
    if (errorCode(error) === "EEXIST" && (await fs.promises.stat(path)).isDirectory()) return;
    throw error;
  }
  const parent = await Folder.open(dirname(resolve(path)));
  await parent.flush().finally(() => parent.close());
}

/** An open folder. Its methods reject with the operating system's errors. */
export class Folder {
  readonly path: string;
  readonly #folder: number;
  /** The error of a failed flush. Later flushes fail too, since another fsync might succeed without the changes. */
  failure: unknown = null;

  private constructor(path: string, folder: number) {
    this.path = path;
    this.#folder = folder;
  }

  /** Opens an existing folder. */
  static async open(path: string): Promise<Folder> {
    return new Folder(path, await openFile(path, fs.constants.O_RDONLY | fs.constants.O_DIRECTORY));
  }

  /** Makes created, renamed and removed names durable. */
  async flush(): Promise<void> {
    if (this.failure !== null) throw this.failure;
    if (!platform.canFlushFolders) return;
    try {
      await promisify(fs.fsync)(this.#folder);
    } catch (error) {
      this.failure = error;
      throw error;
    }
  }

  /** The names of its files. */
  async list(): Promise<string[]> {
    const entries = await fs.promises.readdir(this.path, { withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
  }

  /** Replaces a file atomically: after a power failure it has either the old or the new content. */
  async replace(name: string, bytes: Uint8Array): Promise<void> {
    const path = join(this.path, name);
    const unfinished = path + unfinishedSuffix;
    try {
      await writeDurably(unfinished, bytes);
      await retryWhileBusy(() => fs.promises.rename(unfinished, path));
    } catch (error) {
      await fs.promises.rm(unfinished, { force: true }).catch(() => {});
      throw error;
    }
    await this.flush();
  }

  /** Reads a part of a file; less if the file ends before. */
  async readPart(name: string, position: number, lengthBytes: number): Promise<Uint8Array> {
    const file = await fs.promises.open(join(this.path, name), "r");
    try {
      const bytes = new Uint8Array(lengthBytes);
      let filled = 0;
      while (filled < lengthBytes) {
        const { bytesRead } = await file.read(bytes, filled, lengthBytes - filled, position + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return bytes.subarray(0, filled);
    } finally {
      await file.close();
    }
  }

  /** Shortens a file to at most `lengthBytes`, and makes its name, size and content durable. */
  async truncate(name: string, lengthBytes: number): Promise<void> {
    const file = await fs.promises.open(join(this.path, name), "r+");
    try {
      if ((await file.stat()).size > lengthBytes) await file.truncate(lengthBytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await this.flush();
  }

  /** Removes a file, durably. */
  async remove(name: string): Promise<void> {
    await retryWhileBusy(() => fs.promises.rm(join(this.path, name), { force: true }));
    await this.flush();
  }

  /** Removes unfinished files of interrupted replacements, and flushes the folder. */
  async clean(): Promise<void> {
    const names = await this.list();
    for (const name of names.filter((name) => name.endsWith(unfinishedSuffix))) {
      await retryWhileBusy(() => fs.promises.rm(join(this.path, name), { force: true }));
    }
    await this.flush();
  }

  close(): Promise<void> {
    return closeFile(this.#folder);
  }
}

async function writeDurably(path: string, bytes: Uint8Array): Promise<void> {
  const { O_WRONLY, O_CREAT, O_TRUNC } = fs.constants;
  const file = await openFile(path, O_WRONLY | O_CREAT | O_TRUNC);
  try {
    await promisify(writeAll)(file, [bytes], 0);
    await promisify(fs.fdatasync)(file);
  } finally {
    await closeFile(file);
  }
}
