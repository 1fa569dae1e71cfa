/** Finds the files around a user's program. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { objectOr, parseJson } from "../../../device/json.ts";
import { orElse } from "../../base/file-system.ts";

/** Hidden files, results, installed packages, and secrets. */
const leftOut = /^(?:\..*|runs|node_modules|__pycache__|venv|keys|.*\.(?:pem|password))$/;

/** A search that finds this many entries has begun in a folder such as the home. */
export const entriesMax = 20_000;

/** The files in a folder and below, the nearest first. Follows links to files, but not those to folders. */
export function filesIn(top: string, skipped = leftOut): { readonly files: string[]; readonly isComplete: boolean } {
  const files: string[] = [];
  const folders = [top];
  for (const folder of folders) {
    for (const entry of orElse(() => readdirSync(folder, { withFileTypes: true }), [])) {
      const path = join(folder, entry.name);
      if (skipped.test(entry.name)) continue;
      if (entry.isDirectory() && !isEnvironment(path)) folders.push(path);
      else if (orElse(() => statSync(path).isFile(), false)) files.push(path);
    }
    if (files.length + folders.length > entriesMax) return { files, isComplete: false };
  }
  return { files, isComplete: true };
}

/** Whether a folder is a virtual environment of Python, or one of conda. */
export function isEnvironment(folder: string): boolean {
  return ["pyvenv.cfg", "conda-meta"].some((mark) => existsSync(join(folder, mark)));
}

/** The environment that contains a path. One that also contains the project's folder does not count. */
export function environmentAround(path: string, project: string): string | undefined {
  const above = foldersUpFrom(project);
  return foldersUpFrom(path).find((folder) => !above.includes(folder) && isEnvironment(folder));
}

/** Whether a file that a program imports may need translation. Packages in JavaScript and add-ons never do. */
export function isOwnFile(path: string): boolean {
  return /\.[cm]?tsx?$/.test(path) || !/[\\/]node_modules[\\/]|\.node$/.test(path);
}

/** The installed package that contains a path: its name, and the folder that has its `node_modules`. */
export function packageAround(path: string): { readonly name: string; readonly from: string } | null {
  const [, from, name] = /^(.*)[\\/]node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/.][^\\/]*)/.exec(path) ?? [];
  return from === undefined || name === undefined ? null : { name, from };
}

/** A folder and all folders above it, the nearest first. */
export function foldersUpFrom(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...foldersUpFrom(dirname(folder))];
}

/** Those folders that lie in none of the others. */
export function outermost(folders: readonly string[]): readonly string[] {
  const all = new Set(folders);
  return [...all].filter((folder) => !foldersUpFrom(folder).some((above) => above !== folder && all.has(above)));
}

/** The path of the `package.json` that applies to a file. */
export function manifestFor(file: string): string | undefined {
  return foldersUpFrom(dirname(file))
    .map((folder) => join(folder, "package.json"))
    .find((path) => existsSync(path));
}

/** The fields of a `package.json`; none if it is missing or malformed. */
export function readManifest(path: string | undefined): { readonly [field: string]: unknown } {
  return path === undefined ? {} : objectOr(orElse(() => parseJson(readFileSync(path, "utf8")), null));
}

/** A relative path with `/`. */
export function portablePath(from: string, path: string): string {
  return relative(from, path).split(sep).join("/");
}
