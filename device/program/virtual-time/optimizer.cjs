"use strict";
/**
 * Lets V8 wait longer before it optimizes a function. A simulated server is killed after a few hundred requests, so that work
 * would cost more CPU time than it saves. Hot loops are still optimized within milliseconds.
 *
 * V8 rejects all code that was cached with other flags, also that of Node's own modules. Servers load some of those only for
 * their first requests, such as the half megabyte of `fetch`. So the flags change after a warm-up.
 */

/** @import { WasmGlobal } from "./internals.ts" */
const { intercept } = require("./intercept.cjs");
const { storeModuleCache } = require("./module-cache.cjs");

/** Enough for some requests, and too few for V8 to optimize much. */
const warmUpSteps = 200;

/** The HTTP parser of `fetch` is one large function in WebAssembly. It uses up this budget in some 500 responses. */
const wasm = "--wasm-tiering-budget=2000000000";
const fiveTimesLater = `--invocation-count-for-maglev=2000 --invocation-count-for-turbofan=15000 ${wasm}`;

/** `undefined` once they are set, and for a program that keeps V8's own. A later V8 would print an error for a flag that it lacks. */
let unsetFlags =
  process.env["ADRIFT_NETWORK"] === "server" && process.versions.node.startsWith("26.") ? fiveTimesLater : undefined;

/** @param {number} steps How many the program has taken. Call it before each. */
function delayOptimizer(steps) {
  if (unsetFlags === undefined) return;
  if (steps === 0) endWarmUpAtWasm();
  if (steps === warmUpSteps) endWarmUp();
}

/** A module gets its budget when it is instantiated. `fetch` compiles its parser last, in one of these two ways. */
function endWarmUpAtWasm() {
  const { WebAssembly: api } = /** @type {WasmGlobal} */ (globalThis);
  if (api === undefined || Object.isFrozen(api)) return;
  intercept(api, "compile", (compile, args) => {
    endWarmUp();
    return compile(...args);
  });
  api.Module = new Proxy(api.Module, {
    construct(...args) {
      endWarmUp();
      return Reflect.construct(...args);
    },
  });
}

function endWarmUp() {
  if (unsetFlags === undefined) return;
  storeModuleCache();
  require("node:v8").setFlagsFromString(unsetFlags);
  unsetFlags = undefined;
}

module.exports = { delayOptimizer };
