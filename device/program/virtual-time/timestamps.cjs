"use strict";
/** Notices a program that reads the timestamps of files. */

const fs = require("node:fs");
const { resolve, sep } = require("node:path");
const { fileURLToPath } = require("node:url");
const { requestRealTime } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { intercept } = require("./intercept.cjs");
const { currentStep } = require("./turns.cjs");

const dataDirectory = process.env["ADRIFT_DATA"];

/** @type {WeakMap<object, string>} The absolute path of each result of `statSync` and `lstatSync` while the program loads. */
const loadingPaths = new WeakMap();

/** Changes to real time when the program reads a timestamp. */
function watchTimestamps() {
  noteLoadingPaths();
  for (const bigint of [false, true]) noticeTimestamps(fs.statSync(__dirname, { bigint }));
}

/**
 * Files have real timestamps. On the virtual clock, a fresh lock file would look years old.
 *
 * @type {(sample: fs.Stats | fs.BigIntStats) => void}
 */
function noticeTimestamps(sample) {
  // Newer versions of Node derive the dates from these fields, in getters of the prototype.
  const names = Object.keys(sample).filter((name) => name.includes("time"));
  for (const name of names) {
    /** @type {(this: object, value: unknown) => void} */
    const set = function (value) {
      const get = () => {
        // The constructor reads some fields before it has set the last one.
        if (Object.hasOwn(this, defined(names.at(-1))) && !isExempt(this))
          requestRealTime("reads the timestamps of files");
        return value;
      };
      Object.defineProperty(this, name, { get, set, configurable: true, enumerable: true });
    };
    Object.defineProperty(Object.getPrototypeOf(sample), name, { set, configurable: true });
  }
}

function noteLoadingPaths() {
  for (const name of /** @type {const} */ (["statSync", "lstatSync"])) {
    intercept(fs, name, (stat, args) => {
      const [stats, [path]] = [stat(...args), args];
      if (stats === undefined || currentStep() > 0) return stats;
      const text =
        typeof path === "string" ? path : "href" in path ? fileURLToPath(path) : Buffer.from(path).toString();
      loadingPaths.set(stats, resolve(text));
      return stats;
    });
  }
}

/**
 * Loaders compare the timestamps of modules with their caches. So a loading program may read those of files that are known to
 * be outside its data directory.
 *
 * @param {object} stats
 */
function isExempt(stats) {
  const path = loadingPaths.get(stats);
  if (path === undefined || currentStep() > 0) return false;
  return (
    dataDirectory === undefined ||
    ![path, realPathOf(path)].some((each) => (each + sep).startsWith(dataDirectory + sep))
  );
}

/** @type {(path: string) => string} The path itself if its file is gone. */
function realPathOf(path) {
  try {
    return fs.realpathSync.native(path);
  } catch {
    return path;
  }
}

module.exports = { watchTimestamps };
