"use strict";
/** Where this node's own files are, and to which file a path leads. */

/** @import { FileLayout } from "../../protocol/files.ts" */
const { realpathSync } = require("node:fs");
const { basename, dirname, join, parse, resolve, sep } = require("node:path");
const { fileURLToPath } = require("node:url");
const { isUint8Array } = require("node:util").types;
const { unseen } = require("../intercept.cjs");

/** @type {FileLayout | null} `null` for a confined program. */
const layout = JSON.parse(process.env["ADRIFT_FILES"] ?? "null");

/** Installed code, which is most of what a program reads. */
const packageCode = /[\\/]node_modules[\\/].*(?:\.[cm]?[jt]sx?|\.node|\.map|package\.json)$/;

/** An absolute path in which `resolve` would change nothing. Loading a framework passes a thousand of them. */
const resolvedPath = /^(?:\/(?!\.\.?(?:\/|$))[^/]+)+$/;

/** @type {(given: unknown) => given is string | Uint8Array | URL} Otherwise it is a descriptor, or invalid. */
function isPath(given) {
  return typeof given === "string" || isUint8Array(given) || given instanceof URL;
}

/** @type {(given: unknown) => string} */
function absolutePath(given) {
  if (sep === "/" && typeof given === "string" && resolvedPath.test(given)) return given;
  // On Windows, Node passes paths with such a prefix.
  return resolve(textOf(given).replace(/^\\\\\?\\(UNC\\)?/, (_all, share) => (share ? "\\\\" : "")));
}

/** @type {(given: unknown) => string} */
function textOf(given) {
  if (given instanceof URL) return fileURLToPath(given);
  // `String` would list the numbers of a plain `Uint8Array`.
  return String(isUint8Array(given) ? Buffer.from(given.buffer, given.byteOffset, given.length) : given);
}

/** @type {(path: string) => string} Resolves the links in an absolute path, as far as it exists. */
function withoutLinks(path) {
  try {
    return unseen(() => realpathSync.native(path));
  } catch {
    return dirname(path) === path ? path : join(withoutLinks(dirname(path)), basename(path));
  }
}

/** @type {(path: string, folder: string) => boolean} */
function isWithin(path, folder) {
  return path === folder || path.startsWith(folder + sep);
}

/** @type {(given: unknown) => unknown} Replaces a path to the user's own files, as from their settings, by that in the node's copy. */
function redirected(given) {
  if (layout === null || !isPath(given)) return given;
  const path = absolutePath(given);
  if (path.includes(`${sep}node_modules`) || !layout.originals.some((folder) => isWithin(path, folder))) return given;
  const copy = join(layout.copyRoot, path.slice(parse(path).root.length));
  // The copy has links to some of the user's folders. Redirecting their targets would make cycles of them.
  if (!isWithin(withoutLinks(copy), layout.copyRoot)) return given;
  return String(given).endsWith(sep) ? copy + sep : copy;
}

module.exports = { absolutePath, isPath, isWithin, layout, packageCode, redirected, textOf, withoutLinks };
