"use strict";
/** Lets asynchronous compression and cryptography take virtual time. */

/** @import { Codec } from "./internals.ts" */
const crypto = require("node:crypto");
const { intercept, nativeBinding } = require("./intercept.cjs");
const { delayResult, schedule } = require("./operations.cjs");

const cryptoFunctions = [
  "argon2",
  "checkPrime",
  "decapsulate",
  "diffieHellman",
  "encapsulate",
  "generateKey",
  "generateKeyPair",
  "generatePrime",
  "hkdf",
  "pbkdf2",
  "scrypt",
  "sign",
  "verify",
];

/** Intercepts the work that Node does in other threads, except for files. */
function delayThreadPool() {
  for (const name of cryptoFunctions) intercept(crypto, name, delayResult);
  /** @type {object} */
  const subtle = Object.getPrototypeOf(crypto.subtle);
  for (const name of Object.keys(subtle)) intercept(subtle, name, delayResult);
  for (const { prototype } of Object.values(nativeBinding("zlib") ?? {})) {
    if (prototype?.write !== undefined) delayCodec(prototype);
  }
}

/**
 * All functions and streams of zlib pass their chunks to the `write` of a native codec, one at a time.
 *
 * @type {(prototype: Partial<Codec>) => void}
 */
function delayCodec(prototype) {
  /** @type {WeakMap<object, (() => unknown)[]>} For each codec with a delayed write: that call, and those that must follow it. */
  const delayed = new WeakMap();
  intercept(prototype, "write", (write, args, codec) => {
    const calls = [() => write(...args)];
    delayed.set(codec, calls);
    schedule((complete) =>
      complete(() => {
        delayed.delete(codec);
        for (const call of calls) call();
      }),
    );
  });
  // A write to a closed codec would abort the process.
  intercept(prototype, "close", (close, _args, codec) => {
    if (delayed.has(codec)) delayed.get(codec)?.push(close);
    else close();
  });
}

module.exports = { delayThreadPool };
