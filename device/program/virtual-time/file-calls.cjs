"use strict";
/**
 * Reports each system call that changes the node's data directory, and blocks until the bench has looked at its effect. So the
 * bench knows what was not flushed, and can kill the process between any two calls, even synchronous ones.
 */

/** @import { FileCall, FlushScope } from "../protocol/files.ts" */
/** @import { FileFunctions, FsBinding, Job, Method, NativePath, Position } from "./internals.ts" */
const { closeSync, constants, fsyncSync, openSync, readdirSync, realpathSync } = require("node:fs");
const { basename, dirname, join, relative, resolve, sep } = require("node:path");
const { isUint8Array } = require("node:util").types;
const bench = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { afterSuccess, intercept, nativeBinding } = require("./intercept.cjs");
const { isReleased } = require("./turns.cjs");

const { O_APPEND, O_CREAT, O_RDWR, O_TRUNC, O_WRONLY, O_DSYNC = 0, O_SYNC = 0 } = constants;

/** Set by the bench if the run has faults that stop nodes. */
const root = defined(process.env["ADRIFT_WATCHED_DATA"]);

/** Modules, the caches of loaders, and devices hold no state of the program. */
const stateless = /^\/(dev|proc|sys)\/|[\\/](node_modules|tsx-[^\\/]+)[\\/]|\.[cm]?[jt]sx?$|package\.json$/;

/** A command line that runs `sync`, directly or in a shell. */
const syncCommand = /(^|-c |[;&] *)(\S*\/)?sync($|[ ;&])/;

/** @type {Set<unknown>} The descriptors of the data directory's files. A closed one stays until its number is used again. */
const descriptors = new Set();
/** @type {Set<string>} The uses of other files that were reported. */
const reportedOutside = new Set();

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
      if (!isReleased() && (descriptors.has(args[0]) || isInside(args[0]) || isInside(args[1]))) bench.awaitStart();
      return afterSuccess(binding, call, args, (result) => reporter(args, result));
    });
  }
  splitWriteFileSync(binding);
  reportJobs(binding, "ReadFileJob", ([path]) => noteOutside(path, "read"));
  reportJobs(binding, "CpDirJob", ([, path]) => noteChange("copy", path));
  followSyncCommand();
}

/** The command `sync` flushes in another process, where no call is intercepted. So this one flushes the data directory too. */
function followSyncCommand() {
  const binding = nativeBinding("spawn_sync");
  if (binding === null) return;
  intercept(binding, "spawn", (spawn, [options]) => {
    const result = spawn(options);
    if (result.status === 0 && syncCommand.test(options.args.join(" "))) flushTree(root);
    return result;
  });
}

/** @param {string} folder */
function flushTree(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) flushTree(join(folder, entry.name));
    else if (entry.isFile()) flush(join(folder, entry.name));
  }
  flush(folder);
}

/** @param {string} path */
function flush(path) {
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/**
 * Newer versions of Node combine several system calls in one job. `reporter` gets the arguments of its constructor.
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
  const path = isInside(given) ? pathInside(realpathSync.native(/** @type {string | Buffer} */ (given))) : null;
  descriptors.delete(descriptor);
  if (path === null) {
    if (flags & (O_WRONLY | O_RDWR | O_APPEND)) noteOutside(given, "write");
    if (!(flags & O_WRONLY)) noteOutside(given, "read");
    return;
  }
  if (descriptor !== null) descriptors.add(descriptor);
  /** @param {number} flag */
  const has = (flag) => (flags & flag) !== 0;
  report({
    call: "open",
    path,
    descriptor,
    creates: has(O_CREAT),
    truncates: has(O_TRUNC),
    // On Linux, O_SYNC includes the bit of O_DSYNC.
    flushes: has(O_SYNC & ~O_DSYNC) ? "all" : has(O_DSYNC) ? "data" : null,
  });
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
  const [source, path] = [nameInside(from), nameInside(to)];
  if (path !== null) report({ call, source, path });
  else noteOutside(to, "write");
  if (path === null && source !== null && call === "rename") report({ call: "remove", path: source });
}

/** @type {(call: "mkdir" | "remove" | "copy", given: unknown) => void} */
function noteChange(call, given) {
  const path = nameInside(given);
  if (path !== null) report({ call, path });
  else if (call === "copy") noteOutside(given, "write");
}

/**
 * The bench needs no answer to this, and finds out whether the program keeps state where no power cut reaches it.
 *
 * @type {(given: unknown, use: "read" | "write") => void}
 */
function noteOutside(given, use) {
  const path = absolutePath(given);
  if (isInside(path) || stateless.test(path) || reportedOutside.has(use + path)) return;
  reportedOutside.add(use + path);
  bench.send({ type: "outside", use, path });
}

/** @param {FileCall} call */
function report(call) {
  if (!isReleased()) bench.ask({ type: "file", ...call });
}

/** @type {(value: unknown) => value is NativePath} Whether an argument is a path that begins with the data directory. */
function isInside(value) {
  return (typeof value === "string" || isUint8Array(value)) && pathInside(absolutePath(value)) !== null;
}

/** @type {(given: unknown) => string[] | null} Like `pathInside`, for a name that may be a symbolic link, or gone. */
function nameInside(given) {
  if (!isInside(given)) return null;
  const path = absolutePath(given);
  try {
    return pathInside(join(realpathSync.native(dirname(path)), basename(path)));
  } catch {
    return pathInside(path);
  }
}

/** @type {(given: string) => string[] | null} The names from the data directory down to an absolute path; `null` if it is outside. */
function pathInside(given) {
  // On Windows, Node passes paths with this prefix.
  const path = given.replace(/^\\\\\?\\/, "");
  if (path === root) return [];
  return path.startsWith(root + sep) ? relative(root, path).split(sep) : null;
}

/** @type {(given: unknown) => string} `String` would list the numbers of a plain `Uint8Array`. */
function absolutePath(given) {
  return resolve(String(isUint8Array(given) ? Buffer.from(given.buffer, given.byteOffset, given.length) : given));
}

module.exports = { reportFileCalls };
