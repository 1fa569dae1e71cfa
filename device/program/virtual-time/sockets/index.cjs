"use strict";
/**
 * Connects Node's sockets and name lookups to the simulated network, which the bench runs.
 *
 * Only the native handles are replaced, and they never get a descriptor. So `net`, `dgram`, `http` and `fetch` run their own
 * code, with their own checks and errors.
 */

/** @import { Bindings } from "../internals.ts" */
const { requestRealNetwork } = require("../bench.cjs");
const { defined } = require("../defined.cjs");
const { launcherSocket } = require("../guard/rules.cjs");
const { callerFile, intercept, nativeBinding } = require("../intercept.cjs");
const { isServer } = require("./machine.cjs");

/** @returns {boolean} Whether Node has granted access to its bindings. */
function simulateSockets() {
  /** @type {(keyof Bindings)[]} */
  const bindings = ["tcp_wrap", "udp_wrap", "cares_wrap", "stream_wrap", "pipe_wrap", "tls_wrap", "uv"];
  if (bindings.some((name) => nativeBinding(name) === null)) return false;
  require("./names.cjs").replaceLookups();
  require("./tcp.cjs").replaceTcp();
  require("./udp.cjs").replaceUdp();
  require("./socket-timers.cjs").replaceSocketTimers();
  if (isServer) require("./names.cjs").replaceHost();
  watchUnixSockets();
  keepUnreadResponses();
  return true;
}

/** A server on a Unix socket needs real time. Without one, such a socket can only lead outside the test. */
function watchUnixSockets() {
  const { pathAmong, refuseUnixSocket } = require("../guard/real-sockets.cjs");
  const { prototype } = defined(nativeBinding("pipe_wrap")).Pipe;
  intercept(prototype, "bind", (bind, args) => {
    const path = pathAmong(args);
    if (launcherSocket.test(path)) return bind(...args);
    requestRealNetwork(`through the Unix socket ${args[0]}`);
    return 0;
  });
  intercept(prototype, "connect", (connect, args) => {
    const path = pathAmong(args);
    return launcherSocket.test(path) ? connect(...args) : refuseUnixSocket(path);
  });
}

/** `fetch` aborts a response that is collected unread. When that happens depends on the machine, so here it never does. */
function keepUnreadResponses() {
  /** @type {WeakMap<object, boolean>} */
  const isOfFetch = new WeakMap();
  intercept(FinalizationRegistry.prototype, "register", (register, args, registry) => {
    if (!isOfFetch.has(registry)) isOfFetch.set(registry, /\bundici\b/.test(callerFile()));
    if (!isOfFetch.get(registry)) register(...args);
  });
}

module.exports = { simulateSockets };
