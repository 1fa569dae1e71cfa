"use strict";
/** Keeps SQLite away from the user's files. It gets their names when it opens, attaches, vacuums or backs up a database. */

const { closeSync, openSync, readSync } = require("node:fs");
const { sep } = require("node:path");
const { pathToFileURL } = require("node:url");
const { unseen } = require("../intercept.cjs");
const { isClaimed, isOfTest } = require("./claims.cjs");
const { copyUp } = require("./copy-up.cjs");
const { outsidePath, record, refuse } = require("./journal.cjs");
const { isPath, layout, redirected, textOf } = require("./layout.cjs");
const { accesses, findTarget, locate } = require("./overlay.cjs");
const { replaceFileNames } = require("./sql-text.cjs");

/** The files that SQLite keeps beside a database. */
const companions = ["-wal", "-shm", "-journal"];

const uri = /^file:(?:\/\/[^/?#]*)?([^?#]*)(.*)$/s;
const inMemory = /^(?:file:)?(?::memory:)?(?:[?#].*)?$|^file:.*[?&](?:mode=memory|vfs=memdb)/s;

/**
 * A database for reading is copied too, because another connection may change it, and a reader writes to `-shm`.
 *
 * @param {unknown} given A path or a URI.
 * @returns {{ name: unknown, path: string | null }} The name for SQLite, and its file; `null` if it has none.
 */
function locateDatabase(given, isReadOnly = false) {
  const text = given instanceof URL ? given.href : isPath(given) ? textOf(given) : "";
  if (inMemory.test(text)) return { name: given, path: null };
  const [, encoded, query] = uri.exec(text) ?? [];
  const written = encoded === undefined ? text : pathInUri(encoded);
  if (layout === null) return { name: given, path: written };
  const { path: original, stats, rest } = findTarget(textOf(redirected(written)), accesses.write);
  if (!isOfTest(original) && !isClaimed(original) && rest === "" && (stats?.isFile() ?? true)) {
    const onlyReads = isReadOnly || /[?&](?:mode=ro|immutable=1)/.test(query ?? "");
    // These come first, since the claim of the database tells other processes that all is in place.
    for (const ending of companions) copyUp(original + ending);
    copyUp(original, { isOptional: onlyReads && stats !== undefined && !isInWalMode(original) });
  }
  const path = String(locate(written, accesses.read));
  return { name: path === written ? given : encoded === undefined ? path : pathToFileURL(path).href + query, path };
}

/** @param {string} encoded */
function pathInUri(encoded) {
  const path = require("node:querystring").unescape(encoded);
  return sep === "/" ? path : path.replace(/^\/(?=[a-z]:)/i, "");
}

/** @type {(path: string) => boolean} Byte 18 of the header is 2 in that mode. */
function isInWalMode(path) {
  const header = Buffer.alloc(19);
  unseen(() => {
    const descriptor = openSync(path, "r");
    readSync(descriptor, header);
    closeSync(descriptor);
  });
  return header[18] === 2;
}

/** @type {(given: unknown) => unknown} For a database whose statements are not followed, so that any use counts as both. */
function locateUnfollowed(given) {
  const { name, path } = locateDatabase(given);
  const outside = outsidePath(path);
  if (outside !== null) for (const use of /** @type {const} */ (["read", "write"])) record(use, outside);
  return name;
}

/** @type {(given: unknown) => unknown} For the target of a backup, which is only written. */
function locateBackup(given) {
  const { name, path } = locateDatabase(given);
  const outside = outsidePath(path);
  if (outside !== null) record("replace", outside);
  return name;
}

/**
 * Replaces the names in `ATTACH` and `VACUUM INTO`.
 *
 * @param {string} sql
 * @param {(name: string, compute: (given: unknown) => unknown) => void} [define] Defines a function, if the library can.
 */
function withLocatedFiles(sql, define) {
  return replaceFileNames(sql, ({ expression, literal, isAttached }) => {
    const locateName = isAttached ? locateUnfollowed : locateBackup;
    if (literal !== null) return `'${String(locateName(literal)).replaceAll("'", "''")}'`;
    if (define === undefined)
      return refuse(`the database ${expression}`, "This library allows a copy only for a name in quotes");
    const name = isAttached ? "adrift_attached" : "adrift_backup";
    define(name, locateName);
    return `${name}(${expression})`;
  });
}

module.exports = { locateBackup, locateDatabase, locateUnfollowed, withLocatedFiles };
