"use strict";
/**
 * Records the uses of files outside the node's own folders. All processes of a run append to one journal, which so has the
 * order of their uses. The bench reads it when the run has ended.
 */

/** @import { OutsideUse } from "../../protocol/files.ts" */
const { openSync, statSync, writeSync } = require("node:fs");
const { absolutePath, isPath, isWithin, layout, packageCode, withoutLinks } = require("./layout.cjs");

/** @type {number | null} */
let descriptor = null;
/** Set during the journal's own calls, which are intercepted too. */
let isRecording = false;

/** Opens the journal. Without it, the bench assumes that any file may have been written. */
function beginJournal() {
  if (layout === null) return;
  try {
    descriptor = openSync(layout.journal, "a");
  } catch {
    // Node's permission model may deny it.
    return;
  }
  record("begin", "");
}

/** @type {(given: unknown) => string | null} The file to which a path leads; `null` if it is the node's own, or installed code. */
function outsidePath(given) {
  if (layout === null || descriptor === null || isRecording || !isPath(given)) return null;
  const written = absolutePath(given);
  if (packageCode.test(written)) return null;
  const path = withoutLinks(written);
  return isWithin(path, layout.data) || isWithin(path, layout.project) ? null : path;
}

/**
 * Call it before the use, since the process may be killed right after.
 *
 * @param {OutsideUse["use"]} use
 * @param {string} path A result of `outsidePath`.
 */
function record(use, path) {
  if (layout === null || descriptor === null) return;
  const wasEmpty = (use === "read" || use === "append" || use === "write") && statsOf(path)?.hasContent !== true;
  /** @type {OutsideUse} */
  const line = { node: layout.node, start: layout.start, use, path, ...(wasEmpty && { wasEmpty }) };
  writeSync(descriptor, `${JSON.stringify(line)}\n`);
}

/** @type {(path: string) => { hasContent: boolean } | null} `null` if there is no such file. */
function statsOf(path) {
  isRecording = true;
  try {
    const stats = statSync(path);
    return { hasContent: stats.isFile() && stats.size > 0 };
  } catch {
    return null;
  } finally {
    isRecording = false;
  }
}

module.exports = { beginJournal, outsidePath, record, statsOf };
