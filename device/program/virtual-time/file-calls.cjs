"use strict";
/**
 * Reports each system call that changes the node's own files, and blocks until the bench has looked at its effect. So the
 * bench knows what was not flushed, and can kill the process between any two calls, even synchronous ones.
 */

/** @import { DataPath, FileCall, FlushScope } from "../protocol/files.ts" */
/** @import { FileFunctions, FsBinding, Job, Method, NativePath, Position } from "./internals.ts" */
const { constants, fstatSync, statSync } = require("node:fs");
const { basename, dirname, join, sep } = require("node:path");
const bench = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { absolutePath, isPath, isWithin, layout, packageCode, withoutLinks } = require("./disk/layout.cjs");
const { afterSuccess, intercept, nativeBinding } = require("./intercept.cjs");
const { currentStep, isReleased } = require("./turns.cjs");

const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY, O_DSYNC = 0, O_SYNC = 0 } = constants;

/** Set by the bench if the run has faults that stop nodes. */
const root = defined(process.env["ADRIFT_WATCHED_DATA"]);

/** The command line of `sync` alone, directly or in a shell. It flushes all files. */
const syncCommand = /^(\/bin\/sh -c )?((\/usr)?\/bin\/)?sync$/;

/** @type {Set<unknown>} The descriptors that the bench knows. A closed one stays until its number is used again. */
const descriptors = new Set();
/**
 * The project's files and folders that are open only for reading, by descriptor. Most are modules, and only a flush through
 * such a descriptor matters. So they are reported late: before a flush, or a rename that would outdate their paths.
 *
 * @type {Map<number, { file: string, call: FileCall }>}
 */
const readers = new Map();

/**
 * The reports for each native function, from its arguments and its result.
 *
 * @type {{ [Name in keyof FileFunctions]: (args: Parameters<FileFunctions[Name]>, result: ReturnType<FileFunctions[Name]>) => void }}
 */
const reporters = {
  open: ([path, flags], descriptor) => noteOpen(path, flags, descriptor),
  openFileHandle: ([path, flags], handle) => noteOpen(path, flags, handle.fd),
  readFileUtf8: ([path, flags]) => typeof path !== "number" && noteOpen(path, flags, null),
  writeBuffer: ([descriptor, , , , position], length) => noteWrite(descriptor, position, length),
  writeBuffers: ([descriptor, , position], length) => noteWrite(descriptor, position, length),
  writeString: ([descriptor, , position], length) => noteWrite(descriptor, position, length),
  writeFileUtf8: ([file, text]) => typeof file === "number" && noteWrite(file, null, Buffer.byteLength(text)),
  ftruncate: ([descriptor, length]) => descriptors.has(descriptor) && report({ call: "truncate", descriptor, length }),
  fsync: ([descriptor]) => noteFlush(descriptor, "all"),
  fdatasync: ([descriptor]) => noteFlush(descriptor, "data"),
  rename: ([from, to]) => noteNaming("rename", from, to),
  link: ([from, to]) => noteNaming("link", from, to),
  unlink: ([path]) => noteChange("remove", path),
  rmdir: ([path]) => noteChange("remove", path),
  rmSync: ([path]) => noteChange("remove", path),
  mkdir: ([path]) => noteChange("mkdir", path),
  mkdtemp: (_args, path) => noteChange("mkdir", path),
  mkstemp: (_args, [path, descriptor]) => noteOpen(path, O_RDWR | O_CREAT, descriptor),
  symlink: ([, path]) => noteChange("copy", path),
  copyFile: ([, path]) => noteChange("copy", path),
  cpSyncOverrideFile: ([, path]) => noteChange("copy", path),
  cpSyncCopyDir: ([, path]) => noteChange("copy", path),
};

/**
 * Intercepts the native functions. Call it before they are delayed.
 *
 * @param {FsBinding} binding
 */
function reportFileCalls(binding) {
  for (const [name, reporter] of Object.entries(/** @type {Record<string, Method>} */ (reporters))) {
    intercept(binding, name, (call, args) => {
      if (name === "rename" || (name.endsWith("sync") && !descriptors.has(args[0]))) reportReaders();
      if (!isReleased() && currentStep() === 0 && concernsNode(name, args)) bench.awaitStart();
      return afterSuccess(binding, call, args, (result) => reporter(args, result));
    });
  }
  splitWriteFileSync(binding);
  reportJobs(binding, "CpDirJob", ([, path]) => noteChange("copy", path));
  reportChildren();
}

/** Another process may flush too, and its calls are not intercepted. Only a synchronous one is possible in virtual time. */
function reportChildren() {
  const binding = nativeBinding("spawn_sync");
  if (binding === null) return;
  intercept(binding, "spawn", (spawn, [options]) => {
    const result = spawn(options);
    report({ call: result.status === 0 && syncCommand.test(options.args.join(" ")) ? "sync" : "child" });
    return result;
  });
}

/** @type {(name: string, args: unknown[]) => boolean} Whether a call changes the node's files, or opens one in its data directory. */
function concernsNode(name, [first, second]) {
  if (descriptors.has(first)) return true;
  if (/^(open|readFile)/.test(name) && isReadOnly(Number(second)))
    return (ownPath(first, Number(second)) ?? ["."])[0] !== ".";
  return ownName(first) !== null || (!name.startsWith("write") && ownName(second) !== null);
}

/** @param {number} flags */
function isReadOnly(flags) {
  return (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) === 0;
}

function reportReaders() {
  for (const [descriptor, { file, call }] of readers) {
    readers.delete(descriptor);
    if (!isOpenAs(descriptor, file)) continue;
    descriptors.add(descriptor);
    report(call);
  }
}

/** @type {(descriptor: number, file: string) => boolean} */
function isOpenAs(descriptor, file) {
  try {
    return fstatSync(descriptor).ino === statSync(file).ino;
  } catch {
    return false;
  }
}

/**
 * Later versions of Node 26 combine several system calls in one job. `reporter` gets the arguments of its constructor.
 *
 * @type {(binding: FsBinding, name: `${string}Job`, reporter: (args: unknown[]) => void) => void}
 */
function reportJobs(binding, name, reporter) {
  const Job = binding[name];
  if (Job === undefined) return;
  /** @type {WeakMap<Job, unknown[]>} */
  const argumentsOf = new WeakMap();
  intercept(Job.prototype, "run", (run, args, job) => {
    const { ondone } = job;
    job.ondone = (...results) => {
      reporter(defined(argumentsOf.get(job)));
      ondone.apply(job, results);
    };
    return run(...args);
  });
  binding[name] = new Proxy(Job, {
    construct(Job, args) {
      const job = new Job(...args);
      argumentsOf.set(job, args);
      return job;
    },
  });
}

/** @type {(binding: FsBinding) => void} For a text, `writeFileSync` opens, writes and closes in one native call. */
function splitWriteFileSync(binding) {
  intercept(binding, "writeFileUtf8", (write, [path, text, flags, mode]) => {
    if (typeof path === "number") return write(path, text, flags, mode);
    const descriptor = binding.open(path, flags, mode);
    try {
      return write(descriptor, text, flags, mode);
    } finally {
      binding.close(descriptor);
    }
  });
}

/** @type {(given: NativePath, flags: number, descriptor: number | null) => void} */
function noteOpen(given, flags, descriptor) {
  const path = ownPath(given, flags);
  descriptors.delete(descriptor);
  if (descriptor !== null) readers.delete(descriptor);
  if (path === null) return;
  /** @param {number} flag */
  const has = (flag) => (flags & flag) !== 0;
  // On Linux, O_SYNC includes the bit of O_DSYNC.
  const flushes = has(O_SYNC & ~O_DSYNC) ? "all" : has(O_DSYNC) ? "data" : null;
  /** @type {FileCall} */
  const call = { call: "open", path, descriptor, creates: has(O_CREAT), truncates: has(O_TRUNC), flushes };
  if (path[0] === "." && isReadOnly(flags)) {
    if (descriptor !== null) readers.set(descriptor, { file: absolutePath(given), call });
    return;
  }
  if (descriptor !== null) descriptors.add(descriptor);
  report(call);
}

/** @type {(descriptor: number, position: Position, length: number) => void} */
function noteWrite(descriptor, position, length) {
  if (!(descriptors.has(descriptor) && length > 0)) return;
  report({ call: "write", descriptor, position: (position ?? -1) >= 0 ? Number(position) : null, length });
}

/** @type {(descriptor: number, scope: FlushScope) => void} */
function noteFlush(descriptor, scope) {
  if (descriptors.has(descriptor)) report({ call: "flush", descriptor, scope });
}

/** @type {(call: "rename" | "link", from: NativePath, to: NativePath) => void} */
function noteNaming(call, from, to) {
  const [source, path] = [ownName(from), ownName(to)];
  if (path !== null) report({ call, source, path });
  else if (source !== null && call === "rename") report({ call: "remove", path: source });
}

/** @type {(call: "mkdir" | "remove" | "copy", given: unknown) => void} */
function noteChange(call, given) {
  const path = ownName(given);
  if (path !== null) report({ call, path });
}

/** @param {FileCall} call */
function report(call) {
  if (!isReleased()) bench.ask({ type: "file", ...call });
}

/** @type {(given: unknown, flags: number) => DataPath | null} The file that a call opens; `null` unless it is one of the node's own. */
function ownPath(given, flags) {
  if (!isPath(given)) return null;
  const path = absolutePath(given);
  // Following the links of each module would slow down every start.
  const isInstalled = isReadOnly(flags) && packageCode.test(path) && pathInside(path) === null;
  return isInstalled ? null : pathInside(withoutLinks(path));
}

/** @type {(given: unknown) => DataPath | null} Like `ownPath`, for a name that may itself be a symbolic link. */
function ownName(given) {
  if (!isPath(given)) return null;
  const path = absolutePath(given);
  return pathInside(join(withoutLinks(dirname(path)), basename(path)));
}

/** @type {(path: string) => DataPath | null} */
function pathInside(path) {
  /** @param {string} top */
  const namesBelow = (top) => (path === top ? [] : path.slice(top.length + 1).split(sep));
  if (isWithin(path, root)) return namesBelow(root);
  return layout !== null && isWithin(path, layout.project) ? [".", ...namesBelow(layout.project)] : null;
}

module.exports = { report, reportFileCalls };
