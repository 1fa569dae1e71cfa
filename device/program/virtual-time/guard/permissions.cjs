"use strict";
/**
 * Extends a command's flags for Node's permission model by the paths that a test adds. Without them, Node denies the preload, and the
 * packages that a node's copy of the project has as links. The model stays on, so a denial of the program's own paths still shows.
 *
 * Node refuses these flags in a process without `--permission`. So they cannot be in the `NODE_OPTIONS` that all processes get.
 */

/** @import { FileLayout } from "../../protocol/files.ts" */
const { dirname, join, resolve } = require("node:path");

/** @typedef {{ args: readonly string[], options: string }} NodeFlags The words of any command, and its `NODE_OPTIONS`. */

const enabling = /--(?:experimental-)?permission(?![\w-])/;
/** Where Node expects an option, also within the command line of a shell. A server needs at least one of these two. */
const allowance = /(?<=^|\s)--allow-(?:fs-read|net)(?![\w-])/g;

/** @type {(given: NodeFlags, preload: string, layout: FileLayout) => NodeFlags} */
function withTestPaths(given, preload, { data, originals }) {
  const all = [...given.args, given.options].join(" ");
  const dataFlag = flagFor("write", data);
  if (!enabling.test(all) || all.includes(dataFlag)) return given;
  const readable = new Set([dirname(preload), data, ...originals, ...originals.flatMap(packageFoldersAbove)]);
  const flags = [...[...readable].map((path) => flagFor("read", path)), dataFlag];
  /** @type {(text: string) => string} */
  const inText = (text) => text.replace(allowance, (found) => [...flags, found].join(" "));
  /** @type {(word: string) => string[]} */
  const inWord = (word) => (word.search(allowance) === 0 ? [...flags, word] : [inText(word)]);
  return { args: given.args.flatMap(inWord), options: inText(given.options) };
}

/** @type {(folder: string) => string[]} */
function packageFoldersAbove(folder) {
  const above = resolve(folder, "..");
  return above === folder ? [] : [join(above, "node_modules"), ...packageFoldersAbove(above)];
}

/** @type {(access: string, path: string) => string} Node's wildcard replaces what would need quotes, which differ between shells. */
function flagFor(access, path) {
  return `--allow-fs-${access}=${path.replace(/[^\p{L}\p{N}/\\:._@+-].*/su, "*")}`;
}

module.exports = { withTestPaths };
