/** The interpreter and the environment of nodes that are written in Python. */

import { delimiter, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { spawnSync } from "cross-spawn";
import { platform } from "../../../device/board/platform.ts";
import { pythonNames } from "../../base/child/python-names.ts";

/** The module that keeps the lines of threads whole. */
export const sitecustomize = fileURLToPath(new URL("../../../device/program/python/sitecustomize.py", import.meta.url));

/**
 * Adds the variables with which sets have the same order in every run, and lines leave whole, in UTF-8 and without a flush.
 *
 * @param path Where the program finds `sitecustomize`, or a copy of it.
 */
export function withPythonSettings(environment: NodeJS.ProcessEnv, path: string): NodeJS.ProcessEnv {
  const folders = [dirname(path), environment["PYTHONPATH"] ?? ""].filter((folder) => folder !== "");
  const settings = { PYTHONHASHSEED: "0", PYTHONUNBUFFERED: "1", PYTHONUTF8: "1" };
  return { ...environment, ...settings, PYTHONPATH: folders.join(delimiter) };
}

/** Python's file, preferably by this name; `null` if there is none. Windows and macOS have stubs that only offer to install it. */
export function findPython(name: string, folder?: string): string | null {
  for (const each of new Set([name, ...pythonNames])) {
    const file = platform.findProgram(each);
    if (file === null) continue;
    const { status, stdout } = spawnSync(file, ["--version"], { cwd: folder, windowsHide: true, timeout: 30_000 });
    if (status === 0 && (each === name || String(stdout).startsWith("Python 3"))) return file;
  }
  return null;
}
