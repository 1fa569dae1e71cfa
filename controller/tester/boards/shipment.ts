/** Chooses the files of a learner's program that are sent to boards. */

import { statSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, relative, resolve, sep } from "node:path";
import { readBytes } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { entriesMax, environmentAround, filesIn, portablePath } from "../programs/project-files.ts";
import type { Shipment, ShippedFile } from "./protocol.ts";
import { bytesOf, mibMax, shippedFile } from "./shipment-parts.ts";

/** If a program is too large to be sent, boards on this machine copy its files above this size themselves. */
const largeBytesMin = 1 << 20;
/** Enough to recognize a file's interpreter or processor. */
const headBytes = 384;
const filesMax = 1_000;

/** The folders of the system's programs, which each board has itself. */
const ofSystem = /^\/(?:usr|bin|sbin|opt|dev|proc|sys|etc)\//;
const javaScript = [".js", ".mjs", ".cjs"];

/**
 * Packs each file that a command names, with all files of the same extension in its folder and below, and each folder that it
 * names.
 *
 * @param sharesFiles Whether the boards can read this machine's files, and confine the program.
 * @throws {UserError} if these are too many or too large
 */
export function packCommand(words: readonly string[], folder: string, sharesFiles = false): Shipment {
  const files = [...new Set(pathsNamedBy(words, folder).flatMap(filesFor))];
  const unsent = sharesFiles ? unsentOf(files) : [];
  const bytes = bytesOf(files) - bytesOf(unsent);
  if (files.length > filesMax || bytes > mibMax << 20) throw tooMuch(`${files.length} files with ${bytes >> 20} MiB`);
  return packFiles(words, folder, files, unsent);
}

/** The files and folders that a command names, except those of the system and of virtual environments. */
export function pathsNamedBy(words: readonly string[], folder: string): readonly string[] {
  return words.flatMap((word, at) => pathIn(word, at === 0, folder) ?? []);
}

/** Those of these files that boards on this machine must copy themselves. */
export function unsentOf(files: readonly string[]): readonly string[] {
  return bytesOf(files) > mibMax << 20 ? files.filter((file) => statSync(file).size >= largeBytesMin) : [];
}

/** Packs a command and these files, in the layout that they have on this machine. @param unsent See `unsentOf`. */
export function packFiles(
  words: readonly string[],
  folder: string,
  files: readonly string[],
  unsent: readonly string[],
): Shipment {
  const paths = words.map((word, at) => pathIn(word, at === 0, folder));
  const root = [...paths.filter((path) => path !== null), ...files].reduce(commonFolder, folder);
  const command = words.map((word, at) => {
    const path = paths[at] ?? null;
    return path !== null && (at === 0 || isAbsolute(word) || word.includes(sep))
      ? `./${portablePath(folder, path)}`
      : word;
  });
  const pack = (file: string): ShippedFile => {
    const shipped = (unsent.includes(file) ? unsentFile : shippedFile)(file, portablePath(root, file));
    // Windows has no such mark, so the command's own file always gets it.
    return file === paths[0] ? { ...shipped, isExecutable: true } : shipped;
  };
  return { command, folder: portablePath(root, folder), files: files.map(pack) };
}

function unsentFile(source: string, path: string): ShippedFile {
  const base64 = readBytes(source, 0, headBytes).toString("base64");
  return { path, isExecutable: (statSync(source).mode & 0o100) !== 0, base64, source };
}

/** Whether each board has a path itself, for a command that starts in this folder. */
export function isOfSystem(path: string, folder: string): boolean {
  return ofSystem.test(path) && !path.startsWith(folder + sep);
}

/** The file or folder that a word of the command names; `null` if it is anything else. */
function pathIn(word: string, isFirst: boolean, folder: string): string | null {
  const path = resolve(folder, word);
  const isOwn = !isOfSystem(path, folder) && environmentAround(path, folder) === undefined;
  if (word === "" || !isOwn || (isFirst && !/[/\\]/.test(word))) return null;
  try {
    const stats = statSync(path);
    return stats.isFile() || stats.isDirectory() ? path : null;
  } catch {
    return null;
  }
}

function filesFor(path: string): readonly string[] {
  if (statSync(path).isDirectory()) return allFilesIn(path);
  const extension = extname(path);
  if (extension === "") return [path];
  const isAlike = javaScript.includes(extension)
    ? (file: string) => javaScript.includes(extname(file)) || basename(file) === "package.json"
    : (file: string) => extname(file) === extension;
  return [path, ...allFilesIn(dirname(path)).filter(isAlike)];
}

function allFilesIn(folder: string): readonly string[] {
  const { files, isComplete } = filesIn(folder);
  if (!isComplete) throw tooMuch(`more than ${entriesMax} files around it`);
  return files;
}

/** The nearest folder that contains both a folder and a path. */
export function commonFolder(folder: string, path: string): string {
  const isInside = !relative(folder, path).startsWith("..") || dirname(folder) === folder;
  return isInside ? folder : commonFolder(dirname(folder), path);
}

function tooMuch(found: string): UserError {
  return new UserError(
    `The program has ${found}, but boards accept ${filesMax} files with ${mibMax} MiB. They get each file that the command ` +
      "names, with all files of the same extension in its folder and below. Move the program into a folder of its own. " +
      "Install a large file on each board under /opt or /usr, which are not copied.",
  );
}
