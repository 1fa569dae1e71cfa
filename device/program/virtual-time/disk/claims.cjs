"use strict";
/**
 * The state of a run's overlay: the folder that takes all changes of files outside the test's folder.
 *
 * A path is claimed before its first change. From then on, it and all below it exist only as far as the overlay has them. So a
 * claim without a file is a removal. All processes and threads of the run append their claims to one list.
 */

const { appendFileSync, constants, openSync, readSync } = require("node:fs");
const { basename, dirname, join, parse, sep } = require("node:path");
const { StringDecoder } = require("node:string_decoder");
const { unseen } = require("../intercept.cjs");
const { isWithin, layout } = require("./layout.cjs");

const [overlay, testFolder] = [layout?.overlay ?? "", layout?.testFolder ?? ""];
const list = `${overlay}.list`;

/** @type {Map<string, Set<string>>} The claimed names, by their folder. It only grows. */
const claims = new Map();
/** @type {number | undefined} Its position is behind the claims that this thread has read. */
let descriptor;
const chunk = Buffer.allocUnsafeSlow(4_096);
const decoder = new StringDecoder();
/** What was read after the last complete claim. */
let rest = "";

/** @returns {boolean} Whether there are any. The other functions know only the claims up to this call. */
function readClaims() {
  for (let text = readChunk(); text !== ""; text = readChunk()) {
    const paths = (rest + text).split("\0");
    rest = paths.pop() ?? "";
    for (const path of paths) claims.set(dirname(path), (claims.get(dirname(path)) ?? new Set()).add(basename(path)));
  }
  return claims.size > 0;
}

function readChunk() {
  return unseen(() => {
    descriptor ??= openSync(list, constants.O_RDONLY | constants.O_CREAT);
    const length = readSync(descriptor, chunk, 0, chunk.length, null);
    return length === 0 ? "" : decoder.write(chunk.subarray(0, length));
  });
}

/** @param {string} path Its copy must be complete. */
function addClaim(path) {
  unseen(() => appendFileSync(list, `${path}\0`));
  readClaims();
}

/** @type {(path: string) => boolean} */
function isClaimed(path) {
  if (claims.size === 0 || isOfTest(path)) return false;
  for (let at = path, folder = dirname(at); at !== folder; at = folder, folder = dirname(at)) {
    if (claims.get(folder)?.has(basename(at)) === true) return true;
  }
  return false;
}

/** @type {(folder: string) => ReadonlySet<string>} */
function claimedNamesIn(folder) {
  return claims.get(folder) ?? new Set();
}

/** @type {(folder: string) => boolean} */
function hasClaimsBelow(folder) {
  return [...claims.keys()].some((each) => isWithin(each, folder));
}

/** @type {(path: string) => boolean} Whether any name in a path is also that of a claim. This needs no system call. */
function hasClaimedName(path) {
  const names = path.split(sep);
  return [...claims.values()].some((claimed) => names.some((name) => claimed.has(name)));
}

/** @type {(path: string) => boolean} Whether a path without links is one that the test may change. */
function isOfTest(path) {
  return isWithin(path, testFolder);
}

/** @type {(path: string) => string} The overlay has a folder for each root, since Windows has several. */
function inOverlay(path) {
  const { root } = parse(path);
  return join(overlay, encodeURIComponent(root), path.slice(root.length));
}

/** @type {(path: string) => string} Reverses `inOverlay`, and returns any other path unchanged. */
function originalOf(path) {
  if (!path.startsWith(overlay + sep)) return path;
  const [root = "", ...names] = path.slice(overlay.length + 1).split(sep);
  return decodeURIComponent(root) + names.join(sep);
}

/** @type {(path: string) => string} Where the program's file really is. The path must have no links. */
function placeOf(path) {
  return isClaimed(path) ? inOverlay(path) : path;
}

module.exports = {
  addClaim,
  claimedNamesIn,
  hasClaimedName,
  hasClaimsBelow,
  inOverlay,
  isClaimed,
  isOfTest,
  originalOf,
  placeOf,
  readClaims,
};
