/** The version of the running Adrift. */

import { createRequire } from "node:module";

// Importing the package by its own name works from the sources as well as from `dist`.
const manifest: unknown = createRequire(import.meta.url)("adrift-raft/package.json");

/** The version in `package.json`. */
export const version = versionIn(manifest);

function versionIn(json: unknown): string {
  if (typeof json === "object" && json !== null && "version" in json) return String(json.version);
  throw new TypeError("package.json has no version.");
}
