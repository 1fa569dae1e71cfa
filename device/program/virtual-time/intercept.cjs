"use strict";
/** Helpers for replacing Node's functions. */

/** @import { Bindings, FsBinding, Method, MethodOf } from "./internals.ts" */

/** Set during `unseen`. */
let isUnseen = false;

/**
 * Routes the calls of a method through `handle`, if this version of Node has the method. It keeps its name, length and
 * support for `promisify`. `handle` gets the types of a valid call, unless it declares its own. A program may pass anything.
 *
 * @template {object} Owner
 * @template {string | symbol} Name
 * @template {unknown[]} [Args=Parameters<MethodOf<Owner, Name>>]
 * @template [Result=ReturnType<MethodOf<Owner, Name>>]
 * @param {Owner} owner
 * @param {Name} name
 * @param {(original: (...args: Args) => Result, args: Args, self: Owner) => unknown} handle Gets the original with its `this`.
 */
function intercept(owner, name, handle) {
  const methods = /** @type {Record<Name, (...args: Args) => Result>} */ (owner);
  if (typeof methods[name] !== "function") return;
  methods[name] = new Proxy(methods[name], {
    // `bind` is slow if the original is a proxy too.
    apply: (original, self, /** @type {Args} */ args) =>
      isUnseen
        ? Reflect.apply(original, self, args)
        : handle((...given) => Reflect.apply(original, self, given), args, self),
  });
}

/**
 * Replaces a property's value. If it has a getter, that happens at each read, because the first may load a module.
 *
 * @type {(owner: object, name: string, replace: (value: unknown) => unknown) => void}
 */
function replaceLazily(owner, name, replace) {
  const { get, value } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  if (get === undefined) return void Reflect.defineProperty(owner, name, { value: replace(value) });
  const read = () => {
    const replacement = replace(get.call(owner));
    // Most of Node's getters put the plain value in their own place.
    if (Object.getOwnPropertyDescriptor(owner, name)?.get !== read)
      Reflect.defineProperty(owner, name, { value: replacement });
    return replacement;
  };
  Reflect.defineProperty(owner, name, { get: read });
}

/**
 * Runs synchronous work of the preload itself, whose calls no part of the preload may take for the program's.
 *
 * @template Result
 * @param {() => Result} work
 */
function unseen(work) {
  const before = isUnseen;
  isUnseen = true;
  try {
    return work();
  } finally {
    isUnseen = before;
  }
}

/**
 * Calls `then` with the result before the program gets it, whether that is by a return, a promise or a callback.
 *
 * @type {(binding: FsBinding, call: Method, args: unknown[], then: (result: unknown) => void) => unknown}
 */
function afterSuccess(binding, call, args, then) {
  /** @param {unknown} result */
  const tap = (result) => {
    then(result);
    return result;
  };
  if (args.includes(binding.kUsePromises)) return /** @type {Promise<unknown>} */ (call(...args)).then(tap);
  const request = args.find((each) => each instanceof binding.FSReqCallback);
  if (request === undefined) return tap(call(...args));
  const { oncomplete } = request;
  request.oncomplete = (error, ...results) => {
    if (!error) then(results[0]);
    oncomplete.call(request, error, ...results);
  };
  return call(...args);
}

/**
 * The native half of a built-in module.
 *
 * @template {keyof Bindings} Name
 * @param {Name} name
 * @returns {Bindings[Name] | null} `null` if this runtime lacks it.
 */
function nativeBinding(name) {
  try {
    return withoutWarnings(() =>
      /** @type {NodeJS.Process & { binding(name: Name): Bindings[Name] }} */ (process).binding(name),
    );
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
  /** @type {typeof prepareStackTrace} */
  const keepFrames = (_error, frames) => frames;
  // `--frozen-intrinsics` prevents it.
  if (!Reflect.set(Error, "stackTraceLimit", 8)) return "";
  Error.prepareStackTrace = keepFrames;
  const frames = /** @type {NodeJS.CallSite[]} */ (/** @type {unknown} */ (new Error("stack").stack));
  const files = frames.map((frame) => frame.getFileName() ?? "");
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return files.find((file) => !file.startsWith(__dirname) && !skipped?.test(file)) ?? "";
}

module.exports = {
  afterSuccess,
  callerFile,
  intercept,
  isCalledByLoader,
  nativeBinding,
  replaceLazily,
  unseen,
  withoutWarnings,
};
