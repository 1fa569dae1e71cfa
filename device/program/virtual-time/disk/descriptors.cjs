"use strict";
/** Follows the descriptors of files outside the node's own folders. One that was opened for reading may be that of the user's file. */

/** @import { FsBinding, Method } from "../internals.ts" */
const { constants, fstatSync } = require("node:fs");
const { afterSuccess, intercept, unseen } = require("../intercept.cjs");
const { isClaimed, isOfTest, readClaims } = require("./claims.cjs");
const { outsidePath, record, refuse } = require("./journal.cjs");
const { absolutePath, isPath, withoutLinks } = require("./layout.cjs");
const { statsOf } = require("./overlay.cjs");

/** @type {Record<string, "read" | "write">} The native functions that use a file's content. */
const contentUses = {
  read: "read",
  readBuffers: "read",
  readFileUtf8: "read",
  writeBuffer: "write",
  writeBuffers: "write",
  writeString: "write",
  writeFileUtf8: "write",
  ftruncate: "write",
};

/** These change a file even through a descriptor for reading. Each has a twin that takes a path. */
const twins = { fchmod: "chmod", fchown: "chown", futimes: "utimes" };

/**
 * By descriptor, the absolute path with which it was opened, and that for the journal. A closed one stays until its number is used again.
 *
 * @type {Map<unknown, { opened: string, outside: string | null, appends: boolean }>}
 */
const descriptors = new Map();

/** @type {(binding: FsBinding) => void} Call it after the functions that take a path are intercepted. */
function watchDescriptors(binding) {
  for (const [name, use] of Object.entries(contentUses)) {
    intercept(binding, name, (call, args) => {
      const { outside = null, appends = false } = descriptors.get(args[0]) ?? {};
      if (outside !== null && use === "read") checkCurrent(args[0], outside);
      if (outside !== null && !(use === "write" && appends)) record(use, outside);
      return call(...args);
    });
  }
  for (const [name, twin] of Object.entries(twins)) {
    /** @type {Method} */
    const byPath = Reflect.get(binding, twin);
    intercept(binding, name, (call, [descriptor, ...rest]) => {
      const opened = descriptors.get(descriptor)?.opened;
      const path = opened === undefined ? null : withoutLinks(opened);
      const isOfUser = path !== null && !isOfTest(path) && isOpenAs(descriptor, path);
      return isOfUser ? byPath.call(binding, path, ...rest) : call(descriptor, ...rest);
    });
  }
}

/** @type {(binding: FsBinding, open: Method, args: unknown[]) => unknown} Calls a native function that opens a file. */
function noteDescriptor(binding, open, args) {
  const [path, flags] = args;
  if (!isPath(path)) return open(...args);
  const appends = (Number(flags) & constants.O_APPEND) !== 0;
  const file = { opened: absolutePath(path), outside: outsidePath(path), appends };
  return afterSuccess(binding, open, args, (result) => {
    descriptors.set(typeof result === "number" ? result : /** @type {{ fd: number }} */ (result).fd, file);
  });
}

/** @type {(descriptor: unknown, path: string) => void} The original lacks what was written to its copy. */
function checkCurrent(descriptor, path) {
  if (readClaims() && isClaimed(path) && isOpenAs(descriptor, path))
    refuse(path, "It was open for reading before its first change, so the reader cannot be given the copy");
}

/** @type {(descriptor: unknown, path: string) => boolean} */
function isOpenAs(descriptor, path) {
  try {
    const [open, named] = [unseen(() => fstatSync(Number(descriptor))), statsOf(path)];
    return open.ino === named?.ino && open.dev === named.dev;
  } catch {
    return false;
  }
}

module.exports = { noteDescriptor, watchDescriptors };
