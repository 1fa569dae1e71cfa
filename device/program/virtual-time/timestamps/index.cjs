"use strict";
/**
 * Gives the files that a node changes timestamps from its clock. A real one would make a fresh lock file look years old. So a
 * program that reads a timestamp which the preload does not know changes to real time.
 */

/** @import { StatValues } from "../internals.ts" */
const fs = require("node:fs");
const { requestRealTime } = require("../bench.cjs");
const { defined } = require("../defined.cjs");
const { afterSuccess, intercept, nativeBinding } = require("../intercept.cjs");
const { currentStep } = require("../turns.cjs");
const { stampChanges } = require("./changes.cjs");
const { ledger, offsets, realMsAt } = require("./ledger.cjs");

/** Stands for an unknown timestamp in the result of a system call. No real file is this old. */
const unknownMs = 7_000;

/** Replaces the timestamps in the results of `stat`, `lstat` and `fstat`. Call it before those are delayed. */
function replaceTimestamps() {
  const binding = nativeBinding("fs");
  if (binding === null) return;
  for (const bigint of [false, true]) trapUnknown(fs.statSync(__dirname, { bigint }));
  stampChanges(binding);
  for (const name of /** @type {const} */ (["stat", "lstat", "fstat"])) {
    intercept(binding, name, (stat, /** @type {unknown[]} */ args) =>
      afterSuccess(binding, stat, args, (values) => {
        if (values instanceof Float64Array || values instanceof BigInt64Array) translate(values);
      }),
    );
  }
}

/** @type {(values: StatValues) => void} */
function translate(values) {
  const isLoading = currentStep() === 0;
  for (const [field, offset] of Object.entries(offsets)) {
    const virtualMs = ledger.find(values, field);
    // Loaders compare their caches with the timestamps of modules. Those precede the run on either clock.
    if (virtualMs === null && isLoading && realMsAt(values, offset) <= ledger.beganMs) continue;
    const timeMs = virtualMs ?? unknownMs;
    const seconds = Math.floor(timeMs / 1_000);
    const parts = [seconds, 1_000 * Math.round((timeMs - 1_000 * seconds) * 1_000)];
    if (values instanceof Float64Array) values.set(parts, offset);
    else values.set(parts.map(BigInt), offset);
  }
}

/**
 * Most programs read only the size or the kind of a file. So only the access to an unknown timestamp asks for real time.
 *
 * @type {(sample: fs.Stats | fs.BigIntStats) => void}
 */
function trapUnknown(sample) {
  // Node derives the dates from these fields, in getters of the prototype.
  const names = Object.keys(sample).filter((name) => name.includes("time"));
  for (const name of names) {
    const unknown = name.endsWith("Ns") ? unknownMs * 1e6 : unknownMs;
    /** @type {(this: object, value: unknown) => void} */
    const set = function (value) {
      const get = () => {
        // The constructor reads some fields before it has set the last one.
        if (Object.hasOwn(this, defined(names.at(-1))))
          requestRealTime("reads a timestamp of a file that its node's clock has not set");
        return value;
      };
      const access = Number(value) === unknown ? { get, set } : { value, writable: true };
      Object.defineProperty(this, name, { ...access, configurable: true, enumerable: true });
    };
    Object.defineProperty(Object.getPrototypeOf(sample), name, { set, configurable: true });
  }
}

module.exports = { replaceTimestamps };
