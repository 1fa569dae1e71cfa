"use strict";
/**
 * Shortens the many starts of a test. Its first process stores the compiled modules, and where `require` has found the files
 * of installed packages. The program cannot notice whether it was the first.
 */

/** @import { ModuleLoader } from "./internals.ts" */
const { mkdirSync, readFileSync, writeFileSync } = require("node:fs");
const loader = /** @type {ModuleLoader} */ (require("node:module"));
const { dirname, join, sep } = require("node:path");
const { layout } = require("./disk/layout.cjs");

/** @type {string | null} Where to store the paths; `null` if another process has done so. */
let missingFile = null;

/** Call it before any file operation is intercepted. */
function useModuleCache() {
  if (layout === null) return;
  // Node ignores this call if the user has chosen a cache, or disabled it.
  loader.enableCompileCache?.(layout.moduleCache);
  const file = join(layout.moduleCache, `paths-${process.version}.json`);
  try {
    Object.assign(loader._pathCache ?? {}, JSON.parse(readFileSync(file, "utf8")));
  } catch {
    missingFile = file;
  }
}

/** Call it when the program has loaded. Node would write its own cache at the exit, but the bench kills the process. */
function storeModuleCache() {
  if (layout === null) return;
  loader.flushCompileCache?.();
  if (missingFile === null) return;
  // A key lists the folders that were searched. Those of the test belong to one node, which may change them.
  const testFolder = dirname(layout.moduleCache);
  const installed = Object.entries(loader._pathCache ?? {})
    .filter(([, path]) => path.includes(`${sep}node_modules${sep}`) || path.startsWith(__dirname))
    .filter(([key, path]) => !(key + path).includes(testFolder));
  try {
    mkdirSync(layout.moduleCache, { recursive: true });
    writeFileSync(missingFile, JSON.stringify(Object.fromEntries(installed)), { flag: "wx" });
  } catch {
    // Another process was faster, or Node's permission model denies it.
  }
}

module.exports = { storeModuleCache, useModuleCache };
