"use strict";
/** Puts `socket.setTimeout` on virtual time. Node starts that timer through an internal function, which cannot be replaced. */

/** @import { TimedSocket } from "../internals.ts" */
const net = require("node:net");
const timers = require("node:timers");
const { intercept } = require("../intercept.cjs");

/** Swaps Node's timer for a virtual one, which Node then refreshes and clears as its own. */
function replaceSocketTimers() {
  const { setTimeout, clearTimeout } = timers;
  /** @type {symbol | undefined} Where a socket keeps its timer. */
  let slot;
  intercept(/** @type {net.Socket & TimedSocket} */ (net.Socket.prototype), "setTimeout", (start, args, socket) => {
    slot ??= Object.getOwnPropertySymbols(socket).find(({ description }) => description === "timeout");
    start(...args);
    if (slot === undefined) return socket;
    const real = socket[slot];
    if (typeof real?._onTimeout !== "function") return socket;
    const delayMs = real._idleTimeout;
    clearTimeout(real);
    socket[slot] = setTimeout(() => socket._onTimeout(), delayMs).unref();
    return socket;
  });
}

module.exports = { replaceSocketTimers };
