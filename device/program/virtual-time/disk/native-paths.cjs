"use strict";
/** Sees the paths that reach the system without `node:fs`: those of modules, sockets, child processes and diagnostic files. */

/** @import { FsBinding, Method, SpawnOptions } from "../internals.ts" */
const { ChildProcess } = require("node:child_process");
const { basename, resolve, sep } = require("node:path");
const { intercept, nativeBinding } = require("../intercept.cjs");
const { isOfTest, readClaims } = require("./claims.cjs");
const { record, refuse } = require("./journal.cjs");
const { accesses, findTarget, inOverlayIfNeeded, locate } = require("./overlay.cjs");

const { create, overwrite, read } = accesses;

/** Node's options that name a file or a folder to which native code writes. */
const writingOptions =
  /--(localstorage-file|redirect-warnings|report-dir(?:ectory)?|report-filename|(?:diagnostic|cpu-prof|heap-prof)-dir|trace-event-file-pattern)[=\0]([^\0]+)/g;

/** A part of a command line that may be a path. */
const word = /[^\s"'=,;<>|&()]+/g;

/** @param {FsBinding} binding */
function watchNativePaths(binding) {
  // Its arguments differ between versions of Node.
  intercept(binding, "internalModuleStat", (stat, args) => stat(...args.map((each) => asFound(each))));
  intercept(process, "dlopen", (load, /** @type {unknown[]} */ args) => load(...args.with(1, asFound(args[1]))));
  intercept(process, "chdir", (change, /** @type {unknown[]} */ [path]) => change(locate(path, read)));
  watchSockets();
  watchChildren();
  watchDiagnostics();
  checkOptions();
}

/** @type {<Given>(given: Given) => Given | string} The path in the overlay if the file is there. */
function asFound(given) {
  return typeof given === "string" ? String(inOverlayIfNeeded(given, read)) : given;
}

/** A server usually removes its old socket first, so the new one must be in the same place. */
function watchSockets() {
  const prototype = nativeBinding("pipe_wrap")?.Pipe.prototype ?? {};
  intercept(prototype, "bind", (bind, [path, ...rest]) => bind(inOverlayIfNeeded(path, create), ...rest));
  intercept(prototype, "connect", (connect, [request, path, ...rest]) => connect(request, asFound(path), ...rest));
}

function watchChildren() {
  /** @type {(spawn: Method, args: unknown[]) => unknown} */
  const start = (spawn, [options]) => spawn(seeChild(/** @type {SpawnOptions} */ (options)));
  for (const owner of [ChildProcess.prototype, nativeBinding("spawn_sync") ?? {}]) intercept(owner, "spawn", start);
}

/** @type {(options: SpawnOptions) => SpawnOptions} Another language cannot see the overlay, so its command line gets the copies' paths. */
function seeChild(options) {
  const { file, args = [], cwd } = options;
  if (!/^(?:node|esbuild)$/.test(basename(file, ".exe"))) record("foreign", basename(file));
  if (!readClaims()) return options;
  /** @param {string} text */
  const replaceWord = (text) => {
    const path = resolve(cwd ?? "", text);
    return text.includes(sep) && asFound(path) !== path ? asFound(path) : text;
  };
  const replaced = args.map((each) => each.replace(word, replaceWord));
  return { ...options, file: replaceWord(file), args: replaced, cwd: asFound(cwd) };
}

function watchDiagnostics() {
  intercept(require("node:v8"), "writeHeapSnapshot", (write, /** @type {unknown[]} */ [path, ...rest]) =>
    write(locate(path, overwrite), ...rest),
  );
  intercept(require("node:module"), "enableCompileCache", (enable, /** @type {unknown[]} */ [options]) => {
    const { directory } = Object(options);
    return enable(
      directory === undefined ? locate(options, create) : { ...Object(options), directory: locate(directory, create) },
    );
  });
  const { report } = process;
  intercept(report, "writeReport", (write, /** @type {unknown[]} */ args) => {
    const name = typeof args[0] === "string" ? args[0] : report.filename;
    if (name !== "stdout" && name !== "stderr")
      requireOwn([report.directory, name].filter(Boolean).join(sep), "process.report");
    return write(...args);
  });
}

function checkOptions() {
  const options = [...process.execArgv, ...(process.env["NODE_OPTIONS"] ?? "").replaceAll('"', "").split(" ")];
  for (const [, name, path = ""] of options.join("\0").matchAll(writingOptions)) requireOwn(path, `--${name}`);
}

/** @type {(given: string, writer: string) => void} */
function requireOwn(given, writer) {
  const { path, stats } = findTarget(given, read);
  if (!isOfTest(path) && stats?.isCharacterDevice() !== true) refuse(path, `${writer} cannot be given a copy`);
}

module.exports = { watchNativePaths };
