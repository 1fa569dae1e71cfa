/** Chooses the files of a learner's program that are sent to boards. */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { readBytes } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import type { Shipment } from "./protocol.ts";

const mibMax = 64;
/** If a program is too large to be sent, boards on this machine copy its files above this size themselves. */
const largeBytesMin = 1 << 20;
/** Enough to recognize a file's interpreter or processor. */
const headBytes = 384;
const filesMax = 1_000;
/** A search that finds this many entries has begun in a folder such as the home. */
const entriesMax = 20_000;

/** Hidden files, results, installed packages, and secrets. */
const leftOut = /^(?:\..*|runs|node_modules|__pycache__|venv|keys|.*\.(?:pem|password))$/;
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
  const paths = words.map((word, at) => pathIn(word, at === 0, folder));
  const named = paths.filter((path) => path !== null);
  const files = [...new Set(named.flatMap(filesFor))];
  const isTooLarge = sharesFiles && bytesOf(files) > mibMax << 20;
  const isSent = (file: string): boolean => !isTooLarge || statSync(file).size < largeBytesMin;
  const bytes = bytesOf(files.filter(isSent));
  if (files.length > filesMax || bytes > mibMax << 20) throw tooMuch(`${files.length} files with ${bytes >> 20} MiB`);
  const root = named.reduce(commonFolder, folder);
  const portable = (from: string, path: string) => relative(from, path).split(sep).join("/");
  const command = words.map((word, at) => {
    const path = paths[at] ?? null;
    return path !== null && (at === 0 || isAbsolute(word) || word.includes(sep)) ? `./${portable(folder, path)}` : word;
  });
  return {
    command,
    folder: portable(root, folder),
    files: files.map((file) => ({
      path: portable(root, file),
      // Windows has no such mark, so the command's own file always gets it.
      isExecutable: file === paths[0] || (statSync(file).mode & 0o100) !== 0,
      ...(isSent(file)
        ? { base64: readFileSync(file, "base64") }
        : { base64: readBytes(file, 0, headBytes).toString("base64"), source: file }),
    })),
  };
}

function bytesOf(files: readonly string[]): number {
  return files.reduce((sum, file) => sum + statSync(file).size, 0);
}

/** The file or folder that a word of the command names; `null` if it is anything else. */
function pathIn(word: string, isFirst: boolean, folder: string): string | null {
  const path = resolve(folder, word);
  const isOwn = !ofSystem.test(path) || path.startsWith(folder + sep);
  if (word === "" || !isOwn || (isFirst && !/[/\\]/.test(word))) return null;
  try {
    const stats = statSync(path);
    return stats.isFile() || stats.isDirectory() ? path : null;
  } catch {
    return null;
  }
}

function filesFor(path: string): readonly string[] {
  if (statSync(path).isDirectory()) return filesIn(path);
  const extension = extname(path);
  if (extension === "") return [path];
  const isAlike = javaScript.includes(extension)
    ? (file: string) => javaScript.includes(extname(file)) || basename(file) === "package.json"
    : (file: string) => extname(file) === extension;
  return [path, ...filesIn(dirname(path)).filter(isAlike)];
}

/** Follows links to files, but not those to folders. */
function filesIn(top: string): readonly string[] {
  const files: string[] = [];
  const folders = [top];
  for (const folder of folders) {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (leftOut.test(entry.name)) continue;
      if (entry.isDirectory()) folders.push(path);
      else if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) files.push(path);
    }
    if (files.length + folders.length > entriesMax) throw tooMuch(`more than ${entriesMax} files around it`);
  }
  return files;
}

function commonFolder(folder: string, path: string): string {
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
