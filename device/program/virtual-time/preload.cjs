"use strict";
/**
 * Puts an unchanged Node.js program on the bench's clock. `adrift test` loads this file into every Node.js process of a
 * node, with `--require`. The folder may import only Node's own modules, because confined programs get a copy of it.
 */

const { fstatSync, readFileSync } = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const { isMainThread } = require("node:worker_threads");

const [, entry = ""] = process.argv;
/** Deno loads this file too, but may deny access to the environment. */
const isDenied = "Deno" in globalThis && globalThis.Deno.permissions.querySync({ name: "env" }).state !== "granted";
const isFormerRun = !isDenied && "ADRIFT_FORMER_TIME" in process.env;

/** Launchers such as npx need real time. So do worker threads, since loaders such as tsx run in one. */
const isTool = /[\\/]node_modules[\\/]/.test(entry) && (isFormerRun || !usesServe());

if (isMainThread && !isTool && !isDenied) {
  if (isFormerRun) require("./former.cjs");
  else if (readsFromBench()) install();
}

/** Whether the entry point imports `serve`, or is a bundle that contains it. */
function usesServe() {
  try {
    return /"adrift\.virtualTime"|["']adrift-raft\/node["']/.test(readFileSync(require.resolve(entry), "utf8"));
  } catch {
    // With `--eval`, the argument need not be a file.
    return false;
  }
}

/** A child process inherits this preload, but usually has another standard input. */
function readsFromBench() {
  if (process.env["ADRIFT_OUTPUT"] !== undefined) {
    // This is the process of an exported function. Its children get neither its messages nor their descriptor.
    process.env["ADRIFT_INPUT"] = "taken";
    return true;
  }
  const input = String(fstatSync(0).ino);
  process.env["ADRIFT_INPUT"] ??= input;
  return process.env["ADRIFT_INPUT"] === input;
}

function install() {
  require("./turns.cjs").keepTurns();
  require("./outside.cjs").watchOutside();
  require("./timers.cjs").replaceTimers();
  require("./clocks.cjs").replaceClocks();
  require("./randomness.cjs").replaceRandomness();
  require("./files.cjs").delayFiles();
  require("./thread-pool.cjs").delayThreadPool();
  require("./sqlite.cjs").adaptSqlite();
  syncBuiltinESMExports();
}
