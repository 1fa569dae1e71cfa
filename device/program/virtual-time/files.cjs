"use strict";
/**
 * Lets asynchronous file operations take virtual time. They are intercepted below Node's JavaScript, where callbacks,
 * promises, file handles and streams all become system calls. So Node still checks the arguments, and a crash can fall
 * between the truncation and the write of one `writeFile`.
 */

/** @import { Class, FsBinding, Job, Method } from "./internals.ts" */
const fs = require("node:fs");
const { requestRealTime } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { isPath } = require("./disk/layout.cjs");
const { intercept, isCalledByLoader, nativeBinding } = require("./intercept.cjs");
const { delayResult, schedule, schedulePromise } = require("./operations.cjs");
const { release } = require("./turns.cjs");

/** @type {Set<unknown>} */
const standardInput = new Set([0, "/dev/stdin", "/dev/fd/0"]);

/** @typedef {Partial<Exclude<fs.WriteFileOptions, string | null>> & (object | string)} WriteOptions A string is the encoding. */
/** @typedef {[path: fs.PathLike | number, data: unknown, options: WriteOptions | undefined, callback: Method]} WriteFileArgs */

/** Intercepts all asynchronous file operations. */
function delayFiles() {
  const binding = nativeBinding("fs");
  if (binding?.FSReqCallback === undefined) return requestRealTime("runs in a Node.js that hides its file operations");
  for (const name of /** @type {const} */ (["fsync", "fdatasync"])) skipFlushes(binding, name);
  if (process.env["ADRIFT_WATCHED_DATA"]) require("./file-calls.cjs").reportFileCalls(binding);
  require("./disk/paths.cjs").watchPaths(binding);
  for (const name of Object.keys(binding)) {
    if (name.endsWith("Job")) delayJobs(defined(binding[/** @type {`${string}Job`} */ (name)]));
    else if (/^[a-z]/.test(name)) delaySystemCall(binding, name);
  }
  intercept(binding.FileHandle.prototype, "close", schedulePromise);
  if ("WriteFileJob" in binding) splitWriteFile();
  delayDirectories();
  exemptLoaders();
  noticeDirectInput();
}

/**
 * The real disk keeps its power, so a real flush would only take time.
 *
 * @type {(binding: FsBinding, name: "fsync" | "fdatasync") => void}
 */
function skipFlushes(binding, name) {
  intercept(binding, name, (flush, [descriptor, ...rest]) => {
    if (!isOnDisk(descriptor)) return flush(descriptor, ...rest);
    const [request] = rest;
    return typeof request === "symbol" ? Promise.resolve() : request?.oncomplete(null);
  });
}

/** @type {(binding: FsBinding, name: string) => void} */
function delaySystemCall(binding, name) {
  const takesDescriptor = /^(f|close|write|read$|readBuffers)/.test(name);
  intercept(binding, name, (call, args) => {
    if (args.includes(binding.kUsePromises)) return schedulePromise(() => call(...args));
    const request = args.find((each) => each instanceof binding.FSReqCallback);
    // Native code checks file descriptors, and must throw at once.
    if (request === undefined || (takesDescriptor && !isDescriptor(args[0]))) return call(...args);
    scheduleRequest(request, "oncomplete", () => call(...args));
  });
}

/** @type {(Job: Class<Job>) => void} Later versions of Node 26 combine several system calls in one job. */
function delayJobs({ prototype }) {
  intercept(prototype, "run", (run, args, job) => scheduleRequest(job, "ondone", () => run(...args)));
}

/** @type {<Name extends string>(request: Record<Name, Method>, callbackName: Name, submit: () => void) => void} */
function scheduleRequest(request, callbackName, submit) {
  schedule((complete) => {
    const callback = request[callbackName];
    request[callbackName] = (...results) => {
      // All calls of `stat` share one array for their results.
      const copies = results.map((each) =>
        each instanceof Float64Array || each instanceof BigInt64Array ? each.slice() : each,
      );
      complete(() => callback.apply(request, copies));
    };
    try {
      submit();
    } catch (error) {
      request[callbackName](error);
    }
  });
}

/** Avoids the job for `writeFile` and `appendFile`, which would make them atomic. Node uses none for an iterable or a file descriptor. */
function splitWriteFile() {
  const { open, close } = fs;
  /** @param {unknown} data */
  const isData = (data) => typeof data === "string" || ArrayBuffer.isView(data);
  for (const name of ["writeFile", "appendFile"]) {
    intercept(fs.promises, name, (write, [path, data, options]) => write(path, isData(data) ? [data] : data, options));
  }
  intercept(fs, "writeFile", (write, /** @type {unknown[]} */ args) => {
    const [path, data, options, callback] = /** @type {WriteFileArgs} */ (
      args.length === 3 ? args.toSpliced(2, 0, {}) : args
    );
    const encoding = (typeof options === "string" ? options : options?.encoding) || "utf8";
    const isValid = isData(data) && Buffer.isEncoding(encoding) && typeof callback === "function";
    if (!isPath(path) || !isValid || options?.signal?.aborted) return write(...args);
    open(path, options?.flag || "w", options?.mode, (openError, descriptor) => {
      if (openError) return callback(openError);
      write(descriptor, data, options, (/** @type {unknown} */ error) =>
        close(descriptor, (closeError) => callback(error ?? closeError)),
      );
    });
  });
}

/** Node gives no access to the system calls of an open directory. */
function delayDirectories() {
  for (const owner of [fs, fs.promises]) intercept(owner, "opendir", delayResult);
  const { prototype } = fs.Dir;
  for (const name of ["read", "close"]) intercept(prototype, name, delayResult);
  for (const name of ["entries", Symbol.asyncIterator]) {
    intercept(prototype, name, (/** @type {() => AsyncIterator<fs.Dirent>} */ iterate) => {
      const entries = iterate();
      intercept(entries, "next", delayResult);
      return entries;
    });
  }
}

function exemptLoaders() {
  for (const name of /** @type {const} */ (["access", "readFile", "readdir", "rm", "unlink", "writeFile"])) {
    /** @type {(args: unknown[]) => Promise<unknown>} */
    const atOnce = async (args) => Reflect.apply(fs[`${name}Sync`], fs, args);
    intercept(fs.promises, name, (call, /** @type {unknown[]} */ args) =>
      isCalledByLoader() ? atOnce(args) : call(...args),
    );
  }
}

function noticeDirectInput() {
  /** @type {(call: Method, args: unknown[]) => unknown} */
  const notice = (call, args) => {
    if (standardInput.has(args[0])) release();
    return call(...args);
  };
  for (const name of ["open", "openSync", "read", "readSync"]) intercept(fs, name, notice);
  intercept(fs.promises, "open", notice);
}

/**
 * Whether a descriptor is that of an open file. For any other, a flush may fail, as it does for a directory on Windows.
 *
 * @type {(descriptor: number) => boolean}
 */
function isOnDisk(descriptor) {
  try {
    const stats = fs.fstatSync(descriptor);
    return stats.isFile() || (stats.isDirectory() && process.platform !== "win32");
  } catch {
    return false;
  }
}

/** @param {unknown} value */
function isDescriptor(value) {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value < 2 ** 31;
}

module.exports = { delayFiles };
