/** Finds bundled files. The package contains them; in a checkout they are bundled on demand. */

import { execFile } from "node:child_process";
import { accessSync, constants, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** Files that one script bundles. */
export type Bundle = {
  /** The script's path in a checkout. It writes the files into the folder that it is given. */
  readonly script: string;
  readonly files: readonly string[];
  /** The folders with the sources. */
  readonly sources: readonly string[];
  /** The folder of the files in the package's `dist/`. */
  readonly folder: string;
};

/** The root of the checkout, or the package's `dist/`. */
const top = fileURLToPath(new URL("../../", import.meta.url));
const isCheckout = import.meta.url.endsWith(".ts");

/** Returns the folder that contains the files. In a checkout, bundles them first if their sources have changed. */
export async function findBundle({ script, files, sources, folder }: Bundle): Promise<string> {
  if (!isCheckout) return join(top, folder);
  const cache = join(top, "node_modules/.cache/adrift", folder);
  const scriptFile = join(top, script);
  const newestMs = Math.max(...[join(top, "package.json"), scriptFile, ...sources.flatMap(filesIn)].map(changedMs));
  const isFresh = files.every((file) => changedMs(join(cache, file)) > newestMs);
  if (isFresh) return cache;
  // In a checkout that cannot be written, fail with an error that names the folder.
  mkdirSync(cache, { recursive: true });
  accessSync(cache, constants.W_OK);
  // esbuild is faster with fewer garbage collections.
  await promisify(execFile)(process.execPath, [scriptFile, cache], { env: { GOGC: "400", ...process.env } });
  return cache;
}

/** All files of a folder except tests, which no bundle contains. */
function filesIn(folder: string): readonly string[] {
  const entries = readdirSync(join(top, folder), { recursive: true, withFileTypes: true });
  const sources = entries.filter((entry) => entry.isFile() && !/\.(?:test|suite|fixture)\./.test(entry.name));
  return sources.map(({ parentPath, name }) => join(parentPath, name));
}

/** When a file was last changed; 0 if it does not exist. */
function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
