"use strict";
/** `adrift test` loads this into every Node.js process of a node, with `--require`, before the program itself. */

const { isMainThread } = require("node:worker_threads");

/** Launchers such as npx need real time. So do worker threads, since loaders such as tsx run in one. */
const isTool = /[\\/]node_modules[\\/]/.test(process.argv[1] ?? "");

if (isMainThread && !isTool) require("./virtual-time.cjs");
