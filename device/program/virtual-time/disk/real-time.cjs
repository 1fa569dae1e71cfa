"use strict";
/** The only part of the preload in real time: it watches the program's paths, and changes nothing else. */

const { syncBuiltinESMExports } = require("node:module");
const { nativeBinding } = require("../intercept.cjs");
const { beginJournal } = require("./journal.cjs");
const { allowDownloads } = require("./overlay.cjs");
const { watchPaths } = require("./paths.cjs");
const { findSqlite } = require("./sqlite-libraries.cjs");
const { followStatements } = require("./sqlite-statements.cjs");

/**
 * Does nothing in a runtime that hides its file operations.
 *
 * @param {boolean} isProgram If not, its files are only kept from the user's. The journal of a launcher such as npx would pass for
 *   one of the program that it starts, in whatever language.
 */
function watchFilesOnly(isProgram) {
  const binding = nativeBinding("fs");
  if (binding?.FSReqCallback === undefined) return;
  if (isProgram) beginJournal();
  else allowDownloads();
  watchPaths(binding);
  findSqlite((library) => followStatements(library, null));
  syncBuiltinESMExports();
}

module.exports = { watchFilesOnly };
