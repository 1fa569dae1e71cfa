"use strict";
/**
 * Shortens the many starts of a test. Its first process stores the compiled modules, and which file each `require` of an
 * installed package has found. The program cannot notice whether it was the first.
 */

/** @import { ModuleLoader } from "./internals.ts" */
const { mkdirSync, readFileSync, writeFileSync } = require("node:fs");
const loader = /** @type {ModuleLoader} */ (/** @type {unknown} */ (require("node:module")));
const { join, sep } = require("node:path");
const { layout } = require("./disk/layout.cjs");
const { intercept } = require("./intercept.cjs");

/** @type {Map<string, string>} By the requiring file, the name that it has asked for, and the folders that it searches. */
let foundFiles = new Map();
/** @type {string | null} Where to store `foundFiles`; `null` once any process has done so. */
let missingList = null;

/** Call it before any file operation is intercepted. */
function useModuleCache() {
  if (layout === null) return;
  // Node ignores this call if the user has chosen a cache, or disabled it.
  loader.enableCompileCache(layout.moduleCache);
  const list = join(layout.moduleCache, `paths-${process.version}.json`);
  try {
    foundFiles = new Map(JSON.parse(readFileSync(list, "utf8")));
  } catch {
    missingList = list;
  }
  const { testFolder } = layout;
  intercept(loader, "_resolveFilename", (resolve, args) => {
    const [name, parent, , options] = args;
    if (typeof parent?.filename !== "string" || options?.paths || options?.conditions) return resolve(...args);
    const key = `${parent.filename}\0${name}\0${parent.paths}`;
    const known = foundFiles.get(key);
    if (known !== undefined) return known;
    const file = resolve(...args);
    // The folders of the test belong to one node, which may change them.
    if (isInstalled(parent.filename) && isInstalled(file) && !(key + file).includes(testFolder))
      foundFiles.set(key, file);
    return file;
  });
}

/** Call it when the program has loaded modules. Node would write its own cache at the exit, but the bench kills the process. */
function storeModuleCache() {
  if (layout === null) return;
  loader.flushCompileCache();
  if (missingList === null) return;
  try {
    mkdirSync(layout.moduleCache, { recursive: true });
    writeFileSync(missingList, JSON.stringify([...foundFiles]), { flag: "wx" });
  } catch {
    // Another process was faster, or the disk is full.
  }
  missingList = null;
}

/** @param {string} file */
function isInstalled(file) {
  return file.includes(`${sep}node_modules${sep}`) || file.startsWith(__dirname);
}

module.exports = { storeModuleCache, useModuleCache };
