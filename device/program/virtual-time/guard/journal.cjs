"use strict";
/** The rules for this process, and the journal that all processes of its run share. Load it before file operations are replaced. */

/** @import { GuardNote, GuardRules, LocalPlace } from "../../protocol/guard.ts" */
const { O_APPEND, O_CREAT, O_RDONLY, O_WRONLY } = require("node:fs").constants;
const { nativeBinding } = require("../intercept.cjs");

/** @type {GuardRules | null} `null` if the bench confines the program in another way. */
const rules = JSON.parse(process.env["ADRIFT_GUARD"] ?? "null");

/** The originals, since the journal is not a file of the program. */
const { readFileUtf8, writeFileUtf8 } = nativeBinding("fs") ?? {};

/** @type {Set<string>} */
const written = new Set();

/** @param {GuardNote} note */
function record(note) {
  const line = `${JSON.stringify(note)}\n`;
  if (rules === null || written.has(line)) return;
  written.add(line);
  writeFileUtf8?.(rules.journal, line, O_WRONLY | O_APPEND | O_CREAT, 0o600);
}

/** Whether a process of this run has recorded that it serves there. @param {LocalPlace} served */
function isServed(served) {
  const text = rules === null ? "" : readFileUtf8?.(rules.journal, O_RDONLY | O_CREAT);
  return text?.includes(`${JSON.stringify({ served })}\n`) === true;
}

module.exports = { isServed, record, rules };
