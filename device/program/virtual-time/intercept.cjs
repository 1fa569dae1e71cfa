"use strict";
/** Helpers for replacing Node's functions. */

/**
 * Routes the calls of a method through `handle`, if this version of Node has the method. It keeps its name, length and
 * support for `promisify`.
 *
 * @param {object} owner
 * @param {string | symbol} name
 * @param {(original: Function, args: unknown[], self: object) => unknown} handle Gets the original with its `this`.
 */
function intercept(owner, name, handle) {
  if (typeof owner[name] !== "function") return;
  owner[name] = new Proxy(owner[name], { apply: (original, self, args) => handle(original.bind(self), args, self) });
}

/**
 * The native half of a built-in module.
 *
 * @param {string} name
 * @returns {object | null} `null` if Node denies access, as its permission model does.
 */
function nativeBinding(name) {
  try {
    return withoutWarnings(() => process.binding(name));
  } catch {
    return null;
  }
}

/**
 * Keeps warnings about the preload's own work out of the node's log.
 *
 * @template Result
 * @param {() => Result} work
 */
function withoutWarnings(work) {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return work();
  } finally {
    process.emitWarning = emitWarning;
  }
}

const loaders = /^node:internal\/modules\/esm\/(load|hooks)$|node_modules[\\/](tsx|esbuild)[\\/]/;

/** Whether a module loader called the replaced function. Its work depends on caches, and must not affect the run. */
function isCalledByLoader() {
  return loaders.test(callerFile());
}

/**
 * @param {RegExp} [skipped] Further files that only pass the call on.
 * @returns {string} The file whose code has called the preload; empty if it is unknown.
 */
function callerFile(skipped) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_error, frames) => frames, stackTraceLimit: 8 });
  const files = new Error("stack").stack.map((frame) => frame.getFileName() ?? "");
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return files.find((file) => !file.startsWith(__dirname) && !skipped?.test(file)) ?? "";
}

module.exports = { callerFile, intercept, isCalledByLoader, nativeBinding, withoutWarnings };
