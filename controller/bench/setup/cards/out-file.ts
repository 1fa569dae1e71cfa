/** Checks where an image may be written: never over a device, a folder, or a file that is being read. */

import { lstatSync, realpathSync, type Stats, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";

/** A place for an image. */
export type OutFile = {
  /** The path after all symbolic links. */
  readonly path: string;
  /** Whether a file would be replaced. */
  readonly exists: boolean;
};

/** The name of an image until it is complete. */
export function unfinishedPath(path: string): string {
  return `${path}.unfinished`;
}

/**
 * Checks a path. Changes nothing.
 *
 * @param sources the files that are read while the image is written
 * @param name the path for messages
 * @throws {UserError} if it must not be written: as root, a rename would replace even a device
 */
export function checkOutFile(path: string, name: string, sources: readonly string[]): OutFile {
  const real = realPathOf(path, name);
  const read = sources.flatMap((source) => statOrNull(source) ?? []);
  const present = checkPlace(real, name, read);
  checkPlace(unfinishedPath(real), unfinishedPath(name), read);
  return { path: real, exists: present };
}

/** @returns whether the file exists */
function checkPlace(path: string, name: string, sources: readonly Stats[]): boolean {
  const present = statOrNull(path);
  if (present === null) return false;
  if (present.isDirectory()) {
    throw new UserError(`${name} is a folder: name a file, as in ${join(name, "card.img")}.`);
  }
  if (present.isBlockDevice()) {
    throw new UserError(`${name} is a drive: use --drive ${name}. --out is for files.`);
  }
  if (!present.isFile())
    throw new UserError(`${name} is a device, not a file: --out is for files. Choose another name.`);
  if (sources.some(({ dev, ino }) => dev === present.dev && ino === present.ino)) {
    throw new UserError(`${name} is an input file of this command. Choose another name for --out.`);
  }
  return true;
}

/** @throws {UserError} if its folder is missing, or it is a broken link */
function realPathOf(path: string, name: string): string {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) return realpathSync(path);
    return join(realpathSync(dirname(path)), basename(path));
  } catch (error) {
    const why = messageOf(error);
    throw new UserError(`${name} cannot be written: its folder or the target of its link is missing (${why}).`);
  }
}

function statOrNull(path: string): Stats | null {
  try {
    return statSync(path);
  } catch {
    // Opening the file reports the reason.
    return null;
  }
}
