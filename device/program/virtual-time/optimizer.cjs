"use strict";
/**
 * Lets V8 wait longer before it optimizes a function. A simulated server is killed after a few hundred requests, so that work
 * would cost more CPU time than it saves. Hot loops are still optimized within milliseconds.
 */

/** The HTTP parser of `fetch` is one large function in WebAssembly. It uses up this budget in some 500 responses. */
const wasm = "--wasm-tiering-budget=2000000000";
const fiveTimesLater = `--invocation-count-for-maglev=2000 --invocation-count-for-turbofan=15000 ${wasm}`;

/** @type {Record<number, string>} By major version of Node. V8 prints an error for a flag that it lacks. */
const flagsByMajor = {
  20: `--interrupt-budget=500000 ${wasm}`,
  22: fiveTimesLater,
  24: fiveTimesLater,
  26: fiveTimesLater,
};

/** Call it only when the program has loaded, since V8 rejects all code that was cached with other flags. */
function delayOptimizer() {
  const flags = flagsByMajor[Number.parseInt(process.versions.node, 10)];
  if (flags !== undefined && process.env["ADRIFT_NETWORK"] === "server") require("node:v8").setFlagsFromString(flags);
}

module.exports = { delayOptimizer };
