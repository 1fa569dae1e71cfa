"use strict";
/**
 * The virtual time of runs with a label below 8, in which file operations took no time. Only their replays load it.
 * Do not correct it: they must repeat exactly.
 */

/** @import { BenchLine, TurnTimes } from "../protocol/lines.ts" */
/** @import { Method } from "./internals.ts" */
const { Readable } = require("node:stream");
const util = require("node:util");
const { defined } = require("./defined.cjs");

const real = { setImmediate, clearImmediate, setTimeout, Date };
const realStdin = defined(Object.getOwnPropertyDescriptor(process, "stdin"));

/** The program's clock starts here, so that dates are the same in every run. */
const epochMs = Date.UTC(2030, 0, 1);

/** The time of this turn, in ms since the start of the run. While the program loads, it is the time of its start. */
let nowMs = Number(process.env["ADRIFT_AT"] ?? 0);

// Timers

/** @typedef {{ signal?: AbortSignal | undefined }} WaitOptions */
/** @typedef {(callback: Method, delayMs: number, ...args: unknown[]) => Timer} StartTimer */

/** @type {Map<number, Timer>} */
const timers = new Map();
let timersStarted = 0;

class Timer {
  /**
   * @param {Method} callback
   * @param {number} delayMs
   * @param {boolean} isRepeated
   * @param {unknown[]} args
   */
  constructor(callback, delayMs, isRepeated, args) {
    if (typeof callback !== "function") throw new TypeError('The "callback" argument must be a function.');
    this.callback = callback;
    // As in Node.js: whole milliseconds, and at least 1.
    this.delayMs = delayMs >= 1 && delayMs <= 2_147_483_647 ? Math.trunc(delayMs) : 1;
    this.isRepeated = isRepeated;
    this.args = args;
    timersStarted += 1;
    this.id = timersStarted;
    this.endMs = 0;
    this.refresh();
  }

  refresh() {
    this.endMs = nowMs + this.delayMs;
    timers.set(this.id, this);
    return this;
  }

  close() {
    timers.delete(this.id);
    return this;
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }

  hasRef() {
    return true;
  }

  [Symbol.toPrimitive]() {
    return this.id;
  }
}

/** @type {{ setTimeout: StartTimer, setInterval: StartTimer, clearTimeout(timer: Timer | number | null): void }} */
const virtualTimers = {
  setTimeout: (callback, delayMs, ...args) => new Timer(callback, delayMs, false, args),
  setInterval: (callback, delayMs, ...args) => new Timer(callback, delayMs, true, args),
  clearTimeout: (timer) => void timers.delete(typeof timer === "object" && timer !== null ? timer.id : Number(timer)),
};
/** @param {Timer | number | null} timer */
const clearInterval = (timer) => virtualTimers.clearTimeout(timer);

function nextTimer() {
  /** @type {Timer | null} */
  let next = null;
  for (const timer of timers.values()) if (next === null || timer.endMs < next.endMs) next = timer;
  return next;
}

/** Immediates are real, but a turn lasts until they have run. */
let immediates = 0;
/** @type {WeakSet<NodeJS.Immediate>} */
const openImmediates = new WeakSet();

/** @type {(callback: Method, ...args: unknown[]) => NodeJS.Immediate} */
function setCountedImmediate(callback, ...args) {
  immediates += 1;
  const immediate = real.setImmediate(() => {
    end(immediate);
    callback(...args);
  });
  openImmediates.add(immediate);
  return immediate;
}

/** @param {NodeJS.Immediate} immediate */
function end(immediate) {
  if (openImmediates.delete(immediate)) immediates -= 1;
}

/** @param {NodeJS.Immediate} immediate */
function clearCountedImmediate(immediate) {
  if (typeof immediate === "object" && immediate !== null) end(immediate);
  real.clearImmediate(immediate);
}

/**
 * @template Id
 * @param {(then: () => void) => Id} start
 * @param {(timer: Id) => void} stop
 * @returns {(value: unknown, signal?: AbortSignal) => Promise<unknown>}
 */
function waiting(start, stop) {
  return (value, signal) =>
    new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason);
      const timer = start(() => resolve(value));
      signal?.addEventListener("abort", () => {
        stop(timer);
        reject(signal.reason);
      });
    });
}

/** @type {(delayMs: number, value: unknown, options?: WaitOptions) => Promise<unknown>} */
const wait = (delayMs, value, { signal } = {}) =>
  waiting((then) => virtualTimers.setTimeout(then, delayMs), virtualTimers.clearTimeout)(value, signal);
/** @type {(value?: unknown, options?: WaitOptions) => Promise<unknown>} */
const waitForImmediate = (value, { signal } = {}) => waiting(setCountedImmediate, clearCountedImmediate)(value, signal);
/** @type {(delayMs: number, value: unknown, options?: WaitOptions) => AsyncGenerator<unknown>} */
async function* intervals(delayMs, value, options) {
  for (;;) yield await wait(delayMs, value, options);
}

Object.defineProperty(virtualTimers.setTimeout, util.promisify.custom, { value: wait });
Object.defineProperty(setCountedImmediate, util.promisify.custom, { value: waitForImmediate });
const allTimers = {
  ...virtualTimers,
  clearInterval,
  setImmediate: setCountedImmediate,
  clearImmediate: clearCountedImmediate,
};
Object.assign(globalThis, allTimers);
Object.assign(require("node:timers"), allTimers);
Object.assign(require("node:timers/promises"), {
  setTimeout: wait,
  setImmediate: waitForImmediate,
  setInterval: intervals,
  scheduler: {
    wait: (/** @type {number} */ delayMs, /** @type {WaitOptions} */ options) => wait(delayMs, undefined, options),
    yield: () => waitForImmediate(),
  },
});
AbortSignal.timeout = (delayMs) => {
  const controller = new AbortController();
  const end = () => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  virtualTimers.setTimeout(end, delayMs);
  return controller.signal;
};

// Clocks

globalThis.Date = new Proxy(real.Date, {
  apply: () => new real.Date(epochMs + nowMs).toString(),
  construct: (target, args, newTarget) =>
    Reflect.construct(target, args.length === 0 ? [epochMs + nowMs] : args, newTarget),
  get: (target, name) => (name === "now" ? () => epochMs + nowMs : Reflect.get(target, name)),
});
Object.defineProperty(real.Date.prototype, "constructor", { value: Date, writable: true, configurable: true });
Object.defineProperty(performance, "now", { value: () => nowMs });
/**
 * @param {[number, number]} before
 * @returns {[number, number]}
 */
const hrtime = (before = [0, 0]) => {
  const nanoseconds = process.hrtime.bigint() - BigInt(before[0]) * 1_000_000_000n - BigInt(before[1]);
  return [Number(nanoseconds / 1_000_000_000n), Number(nanoseconds % 1_000_000_000n)];
};
hrtime.bigint = () => BigInt(nowMs) * 1_000_000n;
process.hrtime = hrtime;
process.uptime = () => nowMs / 1_000;

// Randomness: SplitMix32, from the seed of the run

/** @typedef {ArrayBufferView | ArrayBuffer} Bytes */

let state = 0;
for (const character of process.env["ADRIFT_SEED"] ?? "") state = (Math.imul(state, 31) + character.charCodeAt(0)) | 0;

function random32() {
  state = (state + 0x9e3779b9) | 0;
  let mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return (mixed ^ (mixed >>> 15)) >>> 0;
}

/** @type {<Target extends Bytes>(target: Target) => Target} */
function fill(target) {
  const bytes = ArrayBuffer.isView(target)
    ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
    : new Uint8Array(target);
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = random32();
  return target;
}

/**
 * Calls back in this turn, as the functions of `crypto` do if they get a callback.
 *
 * @type {(callback: Method | undefined, value: unknown) => unknown}
 */
function answer(callback, value) {
  if (typeof callback !== "function") return value;
  setCountedImmediate(callback, null, value);
}

/** @type {(min: number, max?: number | Method, callback?: Method) => unknown} */
function randomInt(min, max, callback) {
  if (max === undefined || typeof max === "function") return randomInt(0, min, max);
  return answer(callback, min + Math.floor(Math.random() * (max - min)));
}

function randomUuid() {
  const bytes = fill(Buffer.alloc(16));
  bytes[6] = (bytes.readUInt8(6) & 0x0f) | 0x40;
  bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80;
  return bytes.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})(.{12})/, "$1-$2-$3-$4-$5");
}

Math.random = () => random32() / 4_294_967_296;
const crypto = require("node:crypto");
Object.assign(crypto, {
  randomBytes: (/** @type {number} */ size, /** @type {Method | undefined} */ callback) =>
    answer(callback, fill(Buffer.alloc(size))),
  randomFillSync: (/** @type {Bytes} */ target) => fill(target),
  randomFill: (/** @type {Bytes} */ target, /** @type {Method[]} */ ...rest) => answer(rest.at(-1), fill(target)),
  randomInt,
  randomUUID: randomUuid,
});
// Also changes `crypto.getRandomValues`.
Object.defineProperty(crypto.webcrypto, "getRandomValues", { value: fill });
Object.defineProperty(crypto.webcrypto, "randomUUID", { value: randomUuid });

// Standard input, in turns

/** @type {Readable | null} */
let stdin = null;

/** Called by `serve`, which keeps turns by itself: it only needs the replaced clocks and randomness. */
Reflect.set(process, Symbol.for("adrift.keepOwnTurns"), () => Object.defineProperty(process, "stdin", realStdin));

Object.defineProperty(process, "stdin", {
  configurable: true,
  enumerable: true,
  get: () => {
    stdin ??= openInput();
    return stdin;
  },
});
require("node:module").syncBuiltinESMExports();

function openInput() {
  const input = Object.assign(new Readable({ read() {} }), { fd: 0 });
  /** @type {Readable} */
  const source = defined(realStdin.get).call(process);
  let rest = "";
  source.setEncoding("utf8");
  source.on("data", (/** @type {string} */ text) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) beginTurn(input, line);
  });
  // The bench has ended, or has killed this run.
  source.on("end", () => process.exit(0));
  toBench({ type: "turns" });
  return input;
}

let id = "";

/** @param {BenchLine} body */
function toBench(body) {
  process.stdout.write(`${JSON.stringify({ src: id, dest: "bench", body })}\n`);
}

/** @type {(input: Readable, line: string) => void} */
function beginTurn(input, line) {
  /** @type {TurnTimes & { src: string, dest: string }} */
  const { at, ...message } = JSON.parse(line);
  nowMs = at;
  id = message.dest;
  runTimers(() => {
    // The line is not printed anew, which would round its large numbers. The bench writes `at` last.
    if (message.src !== "bench") input.push(`${line.replace(/,"at":[\d.]+}$/, "}")}\n`);
    endTurn({ usage: process.cpuUsage(), waits: 0 });
  });
}

/**
 * Runs the timers that are due, one after the other. Promise callbacks run in between, as usual.
 *
 * @type {(then: () => void) => void}
 */
function runTimers(then) {
  const timer = nextTimer();
  if (timer === null || timer.endMs > nowMs) return then();
  timers.delete(timer.id);
  if (timer.isRepeated) timer.refresh();
  real.setImmediate(runTimers, then);
  timer.callback(...timer.args);
}

/** Resources that do not hold up a turn. The turn waits for others, such as file I/O, which take no virtual time. */
const idle = new Set(["PipeWrap", "TTYWrap", "Immediate", "Timeout", "FSEventWrap", "Worker", "MessagePort"]);
/** @type {[RegExp, { obstacle: string, usesNetwork?: true }][]} */
const outside = [
  [/TCP|UDP|GetAddrInfo|QueryReq|HTTP/i, { obstacle: "the program uses the network", usesNetwork: true }],
  [/ProcessWrap/, { obstacle: "the program starts other processes" }],
];
/** Processor time, and 1 ms for each wait. The clock would also count the time that a busy machine withholds. */
const turnMsMax = 5_000;

/** @param {{ usage: NodeJS.CpuUsage, waits: number }} spent */
function endTurn(spent, quietRounds = 0) {
  real.setImmediate(() => {
    const busy = process.getActiveResourcesInfo().filter((name) => !idle.has(name));
    const request = outside.find(([names]) => busy.some((name) => names.test(name)))?.[1];
    if (request !== undefined) return toBench({ type: "turns", ...request });
    const isQuiet = busy.length === 0 && immediates === 0;
    const { user, system } = process.cpuUsage(spent.usage);
    if (!isQuiet && spent.waits + (user + system) / 1_000 > turnMsMax) {
      const work = busy.length > 0 ? `waits for something outside (${busy[0]})` : "calls setImmediate without end";
      return toBench({ type: "turns", obstacle: `the program ${work}` });
    }
    // Wait one more round, because a callback that just ran may have started new work.
    if (isQuiet && quietRounds > 0) return toBench({ type: "turn", wake: nextTimer()?.endMs ?? null });
    if (busy.length > 0) real.setTimeout(endTurn, 1, { ...spent, waits: spent.waits + 1 });
    else endTurn(spent, isQuiet ? quietRounds + 1 : 0);
  });
}

// This changes nothing that a run can show.
require("./disk/real-time.cjs").watchFilesOnly(false);
