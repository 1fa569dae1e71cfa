/**
 * Lets the processes that a test starts run on the Node in `ADRIFT_CHILD_NODE`. Adrift's commands and Vitest need a current Node,
 * but boards and the programs under test may have an older one.
 */

import { delimiter, dirname } from "node:path";

const childNode = process.env["ADRIFT_CHILD_NODE"];

/** The program and the options that start a command of Adrift, whose own children then get that Node too. */
export const ownNode = {
  file: process.env["ADRIFT_OWN_NODE"] ?? process.execPath,
  options: childNode === undefined ? [] : ["--import", import.meta.url],
};

if (childNode !== undefined) {
  // This module may be loaded a second time.
  process.env["ADRIFT_OWN_NODE"] = ownNode.file;
  process.execPath = childNode;
  process.env["PATH"] = dirname(childNode) + delimiter + process.env["PATH"];
}
