"use strict";
/** Sees each path that the program passes to the system: keeps it away from the user's files, and records where it leaves the node. */

/** @import { OutsideUse } from "../../protocol/files.ts" */
/** @import { FsBinding, Method } from "../internals.ts" */
const fs = require("node:fs");
const { afterSuccess, intercept } = require("../intercept.cjs");
const { outsidePath, record, statsOf } = require("./journal.cjs");
const { layout, redirected } = require("./layout.cjs");

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/** @typedef {OutsideUse["use"] | "mkdir"} Use */
/** @typedef {(readonly Use[] | null)[]} Uses Those of each argument; `null` for one that is no path. */

/** @type {Uses} */
const ofCopy = [["read"], ["replace"]];

/** @type {Record<string, Uses | ((args: unknown[]) => Uses)>} By native function or job. Older versions of Node lack some. */
const usesByName = {
  open: ([, flags]) => [usesOfOpen(flags)],
  openFileHandle: ([, flags]) => [usesOfOpen(flags)],
  readFileUtf8: ([, flags]) => [[...usesOfOpen(flags), "read"]],
  writeFileUtf8: ([, , flags]) => [usesOfOpen(flags)],
  ReadFileJob: [["read"]],
  WriteFileJob: ([, flags]) => [usesOfOpen(flags)],
  access: [["look"]],
  existsSync: [["look"]],
  stat: [["look"]],
  lstat: [["look"]],
  readlink: [["look"]],
  readdir: [["list"]],
  readdirRecursive: [["list"]],
  mkdir: ([, , isRecursive]) => [isRecursive === true ? ["mkdir"] : ["look", "mkdir"]],
  unlink: [["remove"]],
  rmdir: [["remove"]],
  rmSync: [["remove"]],
  rename: [["read", "remove"], ["replace"]],
  link: [["read"], ["look", "replace"]],
  symlink: [null, ["look", "replace"]],
  copyFile: ofCopy,
  cpSyncCheckPaths: [[], []],
  cpSyncOverrideFile: ofCopy,
  cpSyncCopyDir: ofCopy,
  CpDirJob: ofCopy,
  realpath: [[]],
  mkdtemp: [[]],
  mkstemp: [[]],
  chmod: [[]],
  chown: [[]],
  lchown: [[]],
  utimes: [[]],
  lutimes: [[]],
};

/** @type {Record<string, "read" | "write">} The native functions that take a descriptor. */
const descriptorUses = {
  read: "read",
  readBuffers: "read",
  readFileUtf8: "read",
  writeBuffer: "write",
  writeBuffers: "write",
  writeString: "write",
  writeFileUtf8: "write",
  ftruncate: "write",
};

/** @type {Map<unknown, { path: string, appends: boolean }>} The descriptors of outside files. A closed one stays until its number is used again. */
const descriptors = new Map();

/** @type {(binding: FsBinding) => void} Call it after `beginJournal` and `reportFileCalls`, and before the calls are delayed. */
function watchPaths(binding) {
  if (layout === null) return;
  for (const [name, uses] of Object.entries(usesByName)) {
    /** @type {(args: unknown[]) => unknown[]} */
    const see = (args) => withSeenPaths(args, typeof uses === "function" ? uses(args) : uses);
    if (name.endsWith("Job")) watchJob(binding, /** @type {`${string}Job`} */ (name), see);
    else if (name.startsWith("open"))
      intercept(binding, name, (open, args) => noteDescriptor(binding, open, see(args)));
    else intercept(binding, name, (call, args) => call(...see(args)));
  }
  for (const [name, use] of Object.entries(descriptorUses)) {
    intercept(binding, name, (call, args) => {
      const file = descriptors.get(args[0]);
      if (file !== undefined && !(use === "write" && file.appends)) record(use, file.path);
      return call(...args);
    });
  }
  // Node gives no access to the native half of these.
  /** @type {(call: Method, args: unknown[]) => unknown} */
  const list = (call, args) => call(...withSeenPaths(args, [["list"]]));
  for (const owner of [fs, fs.promises]) for (const name of ["opendir", "opendirSync"]) intercept(owner, name, list);
}

/** @type {(args: unknown[], uses: Uses) => unknown[]} Records the uses, and returns the arguments for the call. */
function withSeenPaths(args, uses) {
  return args.map((given, at) => {
    const ofPath = uses[at] ?? null;
    if (ofPath === null) return given;
    const own = redirected(given);
    const path = ofPath.length === 0 ? null : outsidePath(own);
    if (path !== null) for (const use of ofPath) recordUse(use, path);
    return own;
  });
}

/** @type {(use: Use, path: string) => void} Like an append, a new folder takes nothing away from other nodes. */
function recordUse(use, path) {
  if (use === "mkdir" && statsOf(path) === null) record("append", path);
  else if (use !== "mkdir") record(use, path);
}

/** @type {(given: unknown) => Use[]} A log may be opened with `a+`, and never be read. */
function usesOfOpen(given) {
  const flags = Number(given);
  /** @type {Use[]} */
  const check = flags & O_EXCL ? ["look"] : [];
  if (flags & O_TRUNC) return [...check, "replace"];
  if (flags & O_APPEND) return [...check, "append"];
  return flags & O_CREAT ? [...check, "write"] : flags & (O_WRONLY | O_RDWR) ? ["look"] : ["read"];
}

/** @type {(binding: FsBinding, open: Method, args: unknown[]) => unknown} */
function noteDescriptor(binding, open, args) {
  const [path, appends] = [outsidePath(args[0]), (Number(args[1]) & O_APPEND) !== 0];
  return afterSuccess(binding, open, args, (result) => {
    const descriptor = typeof result === "number" ? result : /** @type {{ fd: number }} */ (result).fd;
    if (path === null) descriptors.delete(descriptor);
    else descriptors.set(descriptor, { path, appends });
  });
}

/** @type {(binding: FsBinding, name: `${string}Job`, see: (args: unknown[]) => unknown[]) => void} */
function watchJob(binding, name, see) {
  const Job = binding[name];
  if (Job !== undefined) binding[name] = new Proxy(Job, { construct: (Job, args) => new Job(...see(args)) });
}

module.exports = { watchPaths };
