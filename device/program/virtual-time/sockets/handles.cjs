"use strict";
/** Puts a simulated socket behind each native handle of a class. */

/** @import { Class, Handle, Method } from "../internals.ts" */
const { agenda } = require("../agenda.cjs");
const { defined } = require("../defined.cjs");
const { nativeBinding } = require("../intercept.cjs");

/** libuv's error numbers, such as `uv.UV_EPIPE`. */
const uv = defined(nativeBinding("uv"));

/**
 * Forwards the calls of native handles to objects that have the same methods.
 *
 * @template {Handle} Native
 * @template {{ close(): (() => void) | void }} Socket
 * @param {Class<Native>} Handle
 * @param {{ create(handle: Native): Socket, methods: string[], getters: (keyof Socket)[] }} replacement A socket's
 *   `close` runs before that of its handle, and may return a function that cancels its pending requests afterwards.
 * @returns {(handle: Native) => Socket} Finds the socket of a handle.
 */
function replaceHandles({ prototype }, { create, methods, getters }) {
  /** @type {WeakMap<Native, Socket>} */
  const sockets = new WeakMap();
  /** @param {Native} handle */
  const socketOf = (handle) => sockets.get(handle) ?? defined(sockets.set(handle, create(handle)).get(handle));
  /** @type {(name: PropertyKey, property: PropertyDescriptor & ThisType<Native>) => void} */
  const define = (name, property) => Object.defineProperty(prototype, name, { ...property, configurable: true });
  for (const name of methods.filter((each) => each in prototype)) {
    define(name, {
      writable: true,
      /** @param {unknown[]} args */
      value(...args) {
        const socket = socketOf(this);
        return Reflect.apply(/** @type {Method} */ (Reflect.get(socket, name)), socket, args);
      },
    });
  }
  for (const name of getters) {
    define(name, {
      get() {
        return socketOf(this)[name];
      },
    });
  }
  const { close, getAsyncId } = prototype;
  // Node calls this when it creates a handle, so the socket gets the same asynchronous context.
  /** @this {Native} */
  prototype.getAsyncId = function () {
    socketOf(this);
    return getAsyncId.call(this);
  };
  /** @type {(this: Native, onClosed?: () => void) => void} */
  prototype.close = function (onClosed) {
    const cancel = socketOf(this).close();
    close.call(this, () => {
      cancel?.();
      onClosed?.call(this);
    });
  };
  return socketOf;
}

/**
 * Runs a callback of a socket as a step of its own.
 *
 * @param {import("node:async_hooks").AsyncResource} context
 * @param {() => void} callback
 * @param {number} [delayMs]
 */
function inStep(context, callback, delayMs = 0) {
  agenda.add({ atMs: agenda.nowMs + delayMs, rank: 1, run: () => context.runInAsyncScope(callback) });
}

module.exports = { inStep, replaceHandles, uv };
