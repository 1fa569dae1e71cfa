"use strict";
/** Follows the system calls that set timestamps, by the rules of Linux. That of the last access depends on the mount, and stays unknown. */

/** @import { FsBinding, NativePath, StatValues } from "../internals.ts" */
/** @import { Field } from "./ledger.cjs" */
const { O_CREAT, O_RDWR, O_TRUNC, O_WRONLY } = require("node:fs").constants;
const { dirname } = require("node:path");
const { peekDateMs } = require("../clocks.cjs");
const { absolutePath } = require("../disk/layout.cjs");
const { afterSuccess, intercept } = require("../intercept.cjs");
const { ledger } = require("./ledger.cjs");

/** @typedef {NativePath | number} File */
/** @typedef {(result: unknown) => unknown} Sequel Runs if the call has succeeded. */

/** @type {Record<"inode" | "content" | "birth", Field[]>} What each kind of change sets. */
const fieldsOf = { inode: ["ctime"], content: ["ctime", "mtime"], birth: ["ctime", "mtime", "birthtime"] };

/** Whether loaders write their caches depends on earlier runs, and must not affect the timestamps of other files. */
const caches = /[\\/](node_modules[\\/]\.cache|tsx-[^\\/]+|node-compile-cache)([\\/]|$)/;

/** The changes of one millisecond are a microsecond apart. With more of them, a `Date` would round up to the next. */
const microsecondsMax = 499;

/** Keeps the ledger up to date. */
class Stamper {
  /** The native functions, which no other part of the preload sees called. */
  #native;
  /** @type {Set<unknown>} Those that were opened for writing. A closed one stays until its number is used again. */
  #descriptors = new Set();
  #last = { dateMs: 0, microseconds: 0 };

  /** @param {FsBinding} binding */
  constructor({ stat, lstat, fstat }) {
    this.#native = { stat, lstat, fstat };
  }

  /** @type {(path: NativePath, flags: number) => (descriptor: number | null) => void} */
  open(path, flags) {
    const mayChange = (flags & (O_CREAT | O_WRONLY | O_RDWR)) !== 0 && !caches.test(absolutePath(path));
    const isNew = mayChange && (flags & O_CREAT) !== 0 && this.#valuesOf(path) === null;
    return (descriptor) => {
      if (mayChange) this.#descriptors.add(descriptor);
      else this.#descriptors.delete(descriptor);
      if (isNew) this.created(path, "stat");
      else if (mayChange && flags & O_TRUNC) this.stamp(path, "content");
    };
  }

  /** @type {(descriptor: number) => void} */
  wrote(descriptor) {
    if (this.#descriptors.has(descriptor)) this.stamp(descriptor, "content");
  }

  /** @type {(path: NativePath, way?: "stat" | "lstat") => void} */
  created(path, way = "lstat") {
    this.stamp(path, "birth", way);
    this.stamp(parentOf(path), "content");
  }

  /** @type {(path: NativePath) => Sequel} Its missing parents may be created too. */
  mkdir(path) {
    /** @type {string[]} */
    const missing = [];
    for (let at = absolutePath(path); at !== dirname(at) && this.#valuesOf(at) === null; at = dirname(at))
      missing.unshift(at);
    return () => {
      for (const each of missing) this.created(each);
    };
  }

  /** @type {(path: NativePath) => Sequel} The file may live on under another name, where this call cannot find it. */
  remove(path) {
    const values = this.#valuesOf(path, "lstat");
    return () => {
      if (values === null) return;
      ledger.set(values, fieldsOf.inode, () => null);
      this.stamp(parentOf(path), "content");
    };
  }

  /** @type {(from: NativePath, to: NativePath) => Sequel} */
  rename(from, to) {
    const [source, target] = [from, to].map((path) => this.#valuesOf(path, "lstat")?.join());
    const removeTarget = this.remove(to);
    return () => {
      if (source === target) return;
      removeTarget(undefined);
      this.stamp(to, "inode", "lstat");
      for (const path of [from, to]) this.stamp(parentOf(path), "content");
    };
  }

  /** @type {(path: NativePath) => Sequel} Whether a copy gets the timestamps of its source depends on the system. */
  copy(path) {
    const isNew = this.#valuesOf(path) === null;
    return () => {
      if (isNew) this.created(path);
      const values = this.#valuesOf(path);
      if (values !== null) ledger.set(values, fieldsOf.content, () => null);
    };
  }

  /** @type {(file: File, way?: "stat" | "lstat") => void} The program has chosen the times, so they need no translation. */
  setTimes(file, way) {
    const values = this.#valuesOf(file, way);
    if (values !== null) ledger.set(values, ["mtime"], (realMs) => realMs);
    this.stamp(file, "inode", way);
  }

  /** @type {(file: File, change: keyof typeof fieldsOf, way?: "stat" | "lstat") => void} */
  stamp(file, change, way) {
    const values = typeof file !== "number" && caches.test(absolutePath(file)) ? null : this.#valuesOf(file, way);
    if (values === null) return;
    const dateMs = peekDateMs();
    const microseconds = dateMs === this.#last.dateMs ? Math.min(this.#last.microseconds + 1, microsecondsMax) : 0;
    this.#last = { dateMs, microseconds };
    ledger.set(values, fieldsOf[change], () => dateMs + microseconds / 1_000);
  }

  /** @type {(file: File, way?: "stat" | "lstat") => StatValues | null} */
  #valuesOf(file, way = "stat") {
    try {
      const values =
        typeof file === "number"
          ? this.#native.fstat(file, false, undefined, false)
          : this.#native[way](file, false, undefined, false);
      return values?.slice() ?? null;
    } catch {
      return null;
    }
  }
}

/** @type {(binding: FsBinding) => void} Intercepts the native functions. */
function stampChanges(binding) {
  const stamper = new Stamper(binding);
  const dataDirectory = process.env["ADRIFT_DATA"];
  if (ledger.isEmpty && dataDirectory !== undefined) stamper.stamp(dataDirectory, "birth");
  /** @type {<Args extends unknown[]>(names: string[], prepare: (...args: Args) => Sequel) => void} */
  const follow = (names, prepare) => {
    for (const name of names) {
      intercept(binding, name, (call, /** @type {Parameters<typeof prepare>} */ args) =>
        afterSuccess(binding, /** @type {(...args: unknown[]) => unknown} */ (call), args, prepare(...args)),
      );
    }
  };
  /** @type {(path: NativePath, flags: number) => Sequel} */
  const open = (path, flags) => {
    const opened = stamper.open(path, flags);
    return (result) => opened(typeof result === "number" ? result : /** @type {{ fd: number }} */ (result).fd);
  };
  follow(["open", "openFileHandle"], open);
  follow(["readFileUtf8"], (/** @type {File} */ file, /** @type {number} */ flags) => {
    const opened = typeof file === "number" ? null : stamper.open(file, flags);
    return () => opened?.(null);
  });
  follow(["writeFileUtf8"], (/** @type {File} */ file, /** @type {string} */ text, /** @type {number} */ flags) => {
    const opened = typeof file === "number" ? null : stamper.open(file, flags);
    return () => {
      opened?.(null);
      if (text !== "") typeof file === "number" ? stamper.wrote(file) : stamper.stamp(file, "content");
    };
  });
  follow(["writeBuffer", "writeBuffers", "writeString"], (/** @type {number} */ descriptor) => (length) => {
    if (Number(length) > 0) stamper.wrote(descriptor);
  });
  follow(["ftruncate"], (/** @type {number} */ descriptor) => () => stamper.wrote(descriptor));
  follow(["mkdir"], (/** @type {NativePath} */ path) => stamper.mkdir(path));
  follow(["mkdtemp"], () => (path) => stamper.created(/** @type {NativePath} */ (path)));
  follow(["symlink"], (_target, /** @type {NativePath} */ path) => () => stamper.created(path));
  follow(["link"], (_source, /** @type {NativePath} */ path) => () => {
    stamper.stamp(path, "inode", "lstat");
    stamper.stamp(parentOf(path), "content");
  });
  follow(["unlink", "rmdir", "rmSync"], (/** @type {NativePath} */ path) => stamper.remove(path));
  follow(["rename"], (/** @type {NativePath} */ from, /** @type {NativePath} */ to) => stamper.rename(from, to));
  follow(["copyFile", "cpSyncOverrideFile"], (_source, /** @type {NativePath} */ path) => stamper.copy(path));
  follow(["chmod", "fchmod", "chown", "fchown"], (/** @type {File} */ file) => () => stamper.stamp(file, "inode"));
  follow(["utimes", "futimes"], (/** @type {File} */ file) => () => stamper.setTimes(file));
  follow(["lutimes"], (/** @type {File} */ file) => () => stamper.setTimes(file, "lstat"));
}

/** @type {(path: NativePath) => string} */
function parentOf(path) {
  return dirname(absolutePath(path));
}

module.exports = { stampChanges };
