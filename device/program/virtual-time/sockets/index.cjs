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
  watchOtherSockets();
  keepUnreadResponses();
  return true;
}

/** TLS works on the native socket, with its own randomness. A Unix socket leads to a process outside the test. */
function watchOtherSockets() {
  intercept(defined(nativeBinding("tls_wrap")), "wrap", (wrap, args) => {
    requestRealNetwork("with TLS");
    return wrap(...args);
  });
  for (const name of ["bind", "connect"]) {
    intercept(defined(nativeBinding("pipe_wrap")).Pipe.prototype, name, (original, args) => {
      const path = args.find((each) => typeof each === "string");
      // The launcher tsx talks to its child through such a socket.
      if (/[\\/]tsx-/.test(path ?? "")) return original(...args);
      requestRealNetwork(`through the Unix socket ${path}`, name === "connect" ? { host: String(path) } : undefined);
      return 0;
    });
  }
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
