"use strict";
/** The preload's part in keeping a program's connections within the test. */

const { ChildProcess } = require("node:child_process");
const { intercept, nativeBinding } = require("../intercept.cjs");
const { guardDescendants } = require("./descendants.cjs");
const { rules } = require("./journal.cjs");

/**
 * @param {string} preload The path of its file.
 * @param {boolean} hasRealSockets `false` if they are simulated.
 */
function guardConnections(preload, hasRealSockets) {
  if (rules === null) return;
  guardDescendants(preload);
  // A later version of Node may have other handles.
  if (hasRealSockets && rules.kernelGuard !== "on" && nativeBinding("tcp_wrap")?.TCP !== undefined)
    require("./real-sockets.cjs").guardRealSockets(rules);
}

/** In virtual time, calls `request` before anything runs that only the kernel's guard can see. @param {() => void} request */
function watchForNativeCode(request) {
  if (rules?.kernelGuard !== "on request") return;
  const spawner = nativeBinding("spawn_sync");
  // A Node that hides this binding may hide the sockets too.
  if (spawner === null) return request();
  /** @type {(original: (...args: unknown[]) => unknown, args: unknown[]) => unknown} */
  const afterRequest = (original, args) => {
    request();
    return original(...args);
  };
  intercept(spawner, "spawn", afterRequest);
  intercept(ChildProcess.prototype, "spawn", afterRequest);
  intercept(process, "dlopen", afterRequest);
}

module.exports = { guardConnections, watchForNativeCode };
