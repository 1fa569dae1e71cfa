"use strict";
/** Lets a step end although a `BroadcastChannel` is open. Without worker threads, only this thread can send to one. */

const { setImmediate } = require("node:timers");
const threads = require("node:worker_threads");
const { intercept } = require("./intercept.cjs");

/** Makes each channel keep the event loop alive only until its messages are delivered. */
function unrefChannels() {
  const { BroadcastChannel } = threads;
  const { prototype } = BroadcastChannel;
  const Unreferenced = new Proxy(BroadcastChannel, { construct: (...args) => Reflect.construct(...args).unref() });
  threads.BroadcastChannel = Unreferenced;
  Object.defineProperty(globalThis, "BroadcastChannel", { value: Unreferenced, configurable: true, writable: true });
  intercept(prototype, "ref", (_ref, _args, channel) => channel);
  intercept(prototype, "postMessage", (post, args) => {
    post(...args);
    // The loop polls for the message between these two.
    setImmediate(() => setImmediate(() => undefined));
  });
}

module.exports = { unrefChannels };
