/** The environment in which nodes run if they are written in Python. */

import { delimiter, dirname } from "node:path";
import { fileURLToPath } from "node:url";

/** The module that keeps the lines of threads whole. */
export const sitecustomize = fileURLToPath(new URL("../../device/program/python/sitecustomize.py", import.meta.url));

/**
 * Adds the variables with which sets have the same order in every run, and lines leave whole and without a flush.
 *
 * @param path Where the program finds `sitecustomize`, or a copy of it.
 */
export function withPythonSettings(environment: NodeJS.ProcessEnv, path: string): NodeJS.ProcessEnv {
  const folders = [dirname(path), environment["PYTHONPATH"] ?? ""].filter((folder) => folder !== "");
  return { ...environment, PYTHONHASHSEED: "0", PYTHONUNBUFFERED: "1", PYTHONPATH: folders.join(delimiter) };
}
