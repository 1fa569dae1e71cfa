"use strict";
/** The only part of the preload in real time: it watches the program's paths, and changes nothing else. */

const { syncBuiltinESMExports } = require("node:module");
const { nativeBinding } = require("../intercept.cjs");
const { beginJournal } = require("./journal.cjs");
const { watchPaths } = require("./paths.cjs");
const { findSqlite } = require("./sqlite-libraries.cjs");
const { followStatements } = require("./sqlite-statements.cjs");

/** Does nothing in a runtime that hides its file operations. */
function watchFilesOnly() {
  const binding = nativeBinding("fs");
  if (binding?.FSReqCallback === undefined) return;
  beginJournal();
  watchPaths(binding);
  findSqlite((library) => followStatements(library, null));
  syncBuiltinESMExports();
}

module.exports = { watchFilesOnly };
