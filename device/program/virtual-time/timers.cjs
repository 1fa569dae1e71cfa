"use strict";
/** Timers in virtual time. Invalid arguments go to Node's own functions, which report them. Immediates stay real. */

/** @import { Event } from "./agenda.cjs" */
/** @import { Method } from "./internals.ts" */
const { AsyncResource } = require("node:async_hooks");
const timers = require("node:timers");
const promises = require("node:timers/promises");
const { agenda } = require("./agenda.cjs");
const { intercept, isCalledByLoader } = require("./intercept.cjs");
const { stayBusy } = require("./turns.cjs");

const realWait = promises.setTimeout;

/** @typedef {[delayMs: number, value?: unknown, options?: import("node:timers").TimerOptions | undefined]} WaitArgs */

/** @type {Map<string, Timeout>} The timers that the program has converted to a number. */
const timersById = new Map();
let lastId = 0;

/**
 * For each connection, kafkajs sets a timer to 1970 again and again, which Node runs after 1 ms. Those turns would take nearly all
 * the time of a test. So such a timer waits twice as long as the one that has set it, as timers may. Only runs with backing
 * services do this, since stored runs without them must replay.
 */
const spinning = { isSlowed: "ADRIFT_SERVICES" in process.env, delayMsBelow: -1e12, delayMsMax: 500 };
/** The delay of the running timer if it is one of those; otherwise 0. */
let spunMs = 0;

class Timeout {
  /** Whether it has ended or was closed. Node does not document this field, but programs read it. */
  _destroyed = false;
  #id = ++lastId;
  #context = new AsyncResource("Timeout");
  /** @type {(() => unknown) | null} `null` once it was closed. */
  #callback;
  #delayMs;
  #isRepeated;
  #isSpinning;
  #hasRef = true;
  #isClosed = false;
  /** @type {Event | null} Its next expiry; `null` if there is none. */
  #event = null;

  /**
   * @param {boolean} isRepeated
   * @param {Method} callback
   * @param {number} delay
   * @param {unknown[]} args
   */
  constructor(isRepeated, callback, delay, ...args) {
    this.#isRepeated = isRepeated;
    this.#callback = callback.bind(this, ...args);
    const delayMs = Math.trunc(delay);
    this.#delayMs = delayMs >= 1 && delayMs < 2 ** 31 ? delayMs : 1;
    this.#isSpinning = spinning.isSlowed && delayMs < spinning.delayMsBelow;
    if (this.#isSpinning && spunMs > 0) this.#delayMs = Math.min(2 * spunMs, spinning.delayMsMax);
    this.refresh();
  }

  refresh() {
    this.#start(agenda.nowMs);
    return this;
  }

  close() {
    if (this.#callback === null) return this;
    this.#callback = null;
    // As in Node, a timer that had already ended can still be refreshed. It then expires without a callback.
    this.#isClosed = !this._destroyed;
    this.#cancel();
    this.#end();
    return this;
  }

  ref() {
    this.#hasRef = true;
    return this;
  }

  unref() {
    this.#hasRef = false;
    return this;
  }

  hasRef() {
    return this.#hasRef;
  }

  [Symbol.toPrimitive]() {
    if (!this.#isClosed) timersById.set(String(this.#id), this);
    return this.#id;
  }

  [Symbol.dispose]() {
    this.close();
  }

  /** @param {number} startMs */
  #start(startMs) {
    if (this.#isClosed) return;
    this.#cancel();
    this._destroyed = false;
    /** @type {Event} */
    const event = { atMs: startMs + this.#delayMs, rank: 0, timer: this, run: () => this.#expire(event) };
    this.#event = event;
    agenda.add(event);
  }

  #end() {
    this._destroyed = true;
    timersById.delete(String(this.#id));
  }

  #cancel() {
    if (this.#event !== null) agenda.remove(this.#event);
    this.#event = null;
  }

  /** @param {Event} event */
  #expire(event) {
    // An earlier timer of the same step may have closed or refreshed this one.
    if (event !== this.#event) return;
    this.#event = null;
    const startMs = agenda.nowMs;
    spunMs = this.#isSpinning ? this.#delayMs : 0;
    try {
      if (this.#callback !== null) this.#context.runInAsyncScope(this.#callback);
    } finally {
      spunMs = 0;
      // As in Node, the next period counts from before the callback, but follows the timers that the callback has started.
      if (this.#isRepeated) this.#start(startMs);
      else if (this.#event === null) this.#end();
    }
  }
}

/** Replaces the global timers, those of `node:timers` and `node:timers/promises`, `AbortSignal.timeout` and `Atomics.wait`. */
function replaceTimers() {
  for (const name of /** @type {const} */ (["setTimeout", "setInterval"])) {
    intercept(timers, name, (start, /** @type {[Method, number, ...unknown[]]} */ args) =>
      typeof args[0] === "function" ? new Timeout(name === "setInterval", ...args) : start(...args),
    );
    Object.assign(globalThis, { [name]: timers[name] });
  }
  for (const name of /** @type {const} */ (["clearTimeout", "clearInterval"])) {
    intercept(timers, name, (clear, [given]) => {
      const timer = typeof given === "object" ? given : timersById.get(String(given));
      if (timer instanceof Timeout) timer.close();
      else clear(timer);
    });
    globalThis[name] = timers[name];
  }
  intercept(promises, "setTimeout", (start, /** @type {WaitArgs} */ args) =>
    canStart(...args) ? wait(...args) : start(...args),
  );
  intercept(promises, "setInterval", (start, /** @type {WaitArgs} */ args) =>
    canStart(...args) ? ticks(...args) : start(...args),
  );
  intercept(promises.scheduler, "wait", (_start, [delayMs, options]) =>
    promises.setTimeout(delayMs, undefined, options),
  );
  intercept(AbortSignal, "timeout", (start, [delayMs]) =>
    delayMs === delayMs >>> 0 ? abortAfter(delayMs) : start(delayMs),
  );
  // No other thread can end this wait early.
  intercept(Atomics, "wait", (block, [cells, index, value, timeoutMs]) => {
    if (timeoutMs === undefined || !Number.isFinite(timeoutMs) || isCalledByLoader())
      return block(cells, index, value, timeoutMs);
    const result = block(cells, index, value, 0);
    if (result === "timed-out" && timeoutMs > 0) stayBusy(timeoutMs);
    return result;
  });
}

/** @type {(...args: WaitArgs) => boolean} */
function canStart(_delayMs, _value, options = {}) {
  if (typeof options !== "object" || options === null) return false;
  const { signal, ref = true } = options;
  return typeof ref === "boolean" && (signal === undefined || signal?.aborted === false);
}

/** @type {(...args: WaitArgs) => Promise<unknown>} */
function wait(delayMs, value, { signal, ref = true } = {}) {
  return new Promise((resolve) => {
    const end = () => {
      timer.close();
      signal?.removeEventListener("abort", end);
      resolve(signal?.aborted ? rejectAsAborted(signal) : value);
    };
    const timer = new Timeout(false, end, delayMs);
    if (!ref) timer.unref();
    signal?.addEventListener("abort", end);
  });
}

/** @type {(...args: WaitArgs) => AsyncGenerator<unknown>} As in Node, ticks add up while the consumer is busy. */
async function* ticks(delayMs, value, { signal, ref = true } = {}) {
  let pending = 0;
  /** @type {((value?: unknown) => void) | undefined} */
  let resume;
  const wake = () => resume?.();
  const tick = () => {
    if (!signal?.aborted) pending += 1;
    wake();
  };
  const timer = new Timeout(true, tick, delayMs);
  if (!ref) timer.unref();
  signal?.addEventListener("abort", wake);
  try {
    while (!signal?.aborted) {
      await new Promise((resolve) => {
        resume = resolve;
      });
      for (; pending > 0; pending -= 1) yield value;
    }
    await rejectAsAborted(signal);
  } finally {
    timer.close();
    signal?.removeEventListener("abort", wake);
  }
}

/** @type {(signal: AbortSignal) => Promise<void>} Rejects with Node's `AbortError`, whose class is not exported. */
function rejectAsAborted(signal) {
  return realWait(1, undefined, { signal });
}

/** @param {number} delayMs */
function abortAfter(delayMs) {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  new Timeout(false, abort, delayMs).unref();
  return controller.signal;
}

module.exports = { replaceTimers };
