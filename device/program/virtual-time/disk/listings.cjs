"use strict";
/** Shows the overlay's changes in the listing of one of the user's folders. */

const { UV_DIRENT_DIR, UV_DIRENT_FILE, UV_DIRENT_LINK, UV_DIRENT_SOCKET } = /** @type {Record<string, number>} */ (
  /** @type {unknown} */ (require("node:fs").constants)
);
const { join } = require("node:path");
const { claimedNamesIn, inOverlay, isClaimed, readClaims } = require("./claims.cjs");
const { textOf } = require("./layout.cjs");
const { accesses, findTarget, statsOf } = require("./overlay.cjs");

/** @typedef {(string | Buffer)[]} Names */

/**
 * Changes the result of the native `readdir` in place.
 *
 * @param {unknown[]} args Those of the call.
 * @param {unknown} result The names, or the names and their types.
 */
function addChanges([given, encoding, hasTypes], result) {
  if (!readClaims() || !Array.isArray(result)) return;
  const { path: folder } = findTarget(textOf(given), accesses.read);
  const claimed = claimedNamesIn(folder);
  if (claimed.size === 0 || isClaimed(folder)) return;
  const [names, types] = /** @type {[Names, unknown[]]} */ (hasTypes === true ? result : [result, []]);
  const entries = new Map(names.map((name, at) => [String(name), types[at]]));
  for (const name of claimed) {
    const stats = statsOf(inOverlay(join(folder, name)));
    if (stats === undefined) entries.delete(name);
    else entries.set(name, typeOf(stats));
  }
  names.length = 0;
  types.length = 0;
  for (const name of [...entries.keys()].sort()) {
    names.push(encoding === "buffer" ? Buffer.from(name) : name);
    types.push(entries.get(name));
  }
}

/** @param {import("node:fs").Stats} stats */
function typeOf(stats) {
  if (stats.isSymbolicLink()) return UV_DIRENT_LINK;
  return stats.isDirectory() ? UV_DIRENT_DIR : stats.isSocket() ? UV_DIRENT_SOCKET : UV_DIRENT_FILE;
}

module.exports = { addChanges };
