/** `adrift open --export`: writes the page into a folder, and replaces only what an earlier export wrote there. */

import { hash } from "node:crypto";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { entriesIn, orElse, realPath } from "../../base/file-system.ts";
import { unwritable } from "../../base/named-files.ts";
import { type Shell, UserError } from "../../base/shell.ts";
import { replaceFile } from "../../base/whole-file.ts";
import { readSite, type Site } from "../../page/site.ts";
import { withTypeService } from "../../page/type-service-file.ts";

/** Lists the exported files in the format of `sha256sum`. */
const listName = ".adrift-export";
/** What Git and file managers add to a folder by themselves. */
const ignored = /^\.git(?:\/|$)|(?:^|\/)(?:\.DS_Store|Thumbs\.db|desktop\.ini)$/;
/** The page itself, and the report that replaces it for a run of the core alone. */
const homePageMarks = [
  /<title>Adrift: [^<]+<\/title>\s+<link rel="icon" href="data:,">/,
  /<p class="verdict (\w+)">\1<\/p>\s+<\/header>/,
];

/**
 * Writes the page into the folder `given`.
 *
 * @throws {UserError} if the folder has a file that is not an earlier export's. Nothing is changed then.
 */
export async function exportSite(site: Site, shell: Shell, given: string): Promise<void> {
  const folder = realPath(resolve(shell.folder, given));
  try {
    mkdirSync(folder, { recursive: true });
    const list = orElse(() => readFileSync(join(folder, listName), "utf8").split(/\r?\n/), null);
    const isExported =
      list === null ? await recognizerWithoutList(folder) : (file: ListedFile) => list.includes(lineOf(file));
    const earlier = readExport(folder, given, isExported);
    if (list === null && earlier.length > 0) keepCopy(folder, earlier, shell);
    replaceExport(folder, earlier, site);
  } catch (error) {
    throw unwritable(given, error);
  }
}

type ListedFile = { readonly name: string; readonly sha256: string };

function lineOf({ name, sha256 }: ListedFile): string {
  return `${sha256}  ${name}`;
}

/** @throws {UserError} at the first file that `isExported` rejects */
function readExport(folder: string, given: string, isExported: (file: ListedFile) => boolean): readonly ListedFile[] {
  const files: ListedFile[] = [];
  for (const { path, stats } of entriesIn(folder)) {
    const name = relative(folder, path).replaceAll(sep, "/");
    if (stats.isDirectory() || name === listName || ignored.test(name)) continue;
    const sha256 = stats.isFile() ? orElse(() => hash("sha256", readFileSync(path)), null) : null;
    if (sha256 === null || !isExported({ name, sha256 })) {
      throw new UserError(
        `${join(given, name)} is not from an earlier export, or has changed since, so nothing was exported. ` +
          "Give --export a new or empty folder, or move that file away.",
      );
    }
    files.push({ name, sha256 });
  }
  return files;
}

/** Releases up to 0.7.0 wrote no list. Their exports have Adrift's home page, and only the names of its files. */
async function recognizerWithoutList(folder: string): Promise<(file: ListedFile) => boolean> {
  const homePage = orElse(() => readFileSync(join(folder, "index.html"), "utf8"), "");
  if (homePage === "") return () => false;
  const whole = await withTypeService(await readSite(null));
  return ({ name }) => (name === "index.html" ? homePageMarks.some((mark) => mark.test(homePage)) : whole.has(name));
}

/** Without a list, a file that the user has edited looks like any other. */
function keepCopy(folder: string, files: readonly ListedFile[], shell: Shell): void {
  const copy = mkdtempSync(`${folder}-before-`);
  for (const { name } of files) {
    mkdirSync(dirname(join(copy, name)), { recursive: true });
    copyFileSync(join(folder, name), join(copy, name));
  }
  shell.err.write(`A copy of the earlier export is in ${copy}. Delete it, unless you had edited its files.\n`);
}

function replaceExport(folder: string, earlier: readonly ListedFile[], site: Site): void {
  const writeList = (files: readonly ListedFile[]): void =>
    replaceFile(join(folder, listName), files.map((file) => `${lineOf(file)}\n`).join(""));
  const next = Array.from(site, ([name, { content }]) => ({ name, sha256: hash("sha256", content) }));
  // After an interruption, the next export must recognize the files of both.
  writeList([...earlier, ...next]);
  for (const [name, { content }] of site) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    replaceFile(join(folder, name), content, 0o666, false);
  }
  for (const { name } of earlier) if (!site.has(name)) rmSync(join(folder, name));
  writeList(next);
}
