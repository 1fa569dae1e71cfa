"use strict";
/** Clocks that show virtual time. */

const { agenda } = require("./agenda.cjs");
const { clockSkewMs, startSkewMs } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { intercept } = require("./intercept.cjs");
const { readClock } = require("./turns.cjs");

/** @typedef {[name: string, start?: string | MeasureOptions | undefined, end?: string | undefined]} MeasureArgs */
/** @typedef {{ start?: unknown, end?: unknown, duration?: unknown }} MeasureOptions */

/** The program's clock starts here, so that dates are the same in every run. */
const epochMs = Date.UTC(2030, 0, 1);

/** The machine's monotonic clock at the start of this process. `hrtime` goes on across a crash, but uptimes begin anew. */
const startMs = agenda.nowMs;

const uptimeMs = () => readClock() - startMs;
const dateMs = () => epochMs + readClock() + clockSkewMs();

/** @returns {number} The date for the preload itself. Unlike the program's reads, this one never lets time pass. */
function peekDateMs() {
  return epochMs + agenda.nowMs + clockSkewMs();
}

/** Replaces the clocks of `Date`, `Intl`, `Temporal`, `performance`, `process` and `os`. */
function replaceClocks() {
  replaceDate();
  replaceDateFormats();
  if (globalThis.Temporal !== undefined) replaceTemporal(globalThis.Temporal);
  replacePerformance();
  intercept(process, "uptime", () => uptimeMs() / 1_000);
  intercept(require("node:os"), "uptime", () => readClock() / 1_000);
  replaceHrtime();
}

/** Each read adds a nanosecond, because programs rely on getting distinct values. */
function replaceHrtime() {
  let reads = 0n;
  const readNs = () => BigInt(readClock()) * 1_000_000n + reads++;
  intercept(process.hrtime, "bigint", readNs);
  intercept(process, "hrtime", (validate, [given]) => {
    /** @type {[number, number]} */
    const before = given === undefined ? [0, 0] : given;
    validate(before);
    const nowNs = readNs();
    const seconds = Number(nowNs / 1_000_000_000n) - before[0];
    const nanoseconds = Number(nowNs % 1_000_000_000n) - before[1];
    return nanoseconds < 0 ? [seconds - 1, nanoseconds + 1e9] : [seconds, nanoseconds];
  });
}

function replaceDate() {
  intercept(Date, "now", dateMs);
  globalThis.Date = new Proxy(Date, {
    apply: (original) => new original(dateMs()).toString(),
    construct: (original, args, target) => Reflect.construct(original, args.length === 0 ? [dateMs()] : args, target),
  });
  Date.prototype.constructor = Date;
}

function replaceDateFormats() {
  const { prototype } = Intl.DateTimeFormat;
  /** @type {() => Intl.DateTimeFormat["format"]} */
  const formatOf = defined(Object.getOwnPropertyDescriptor(prototype, "format")?.get);
  Object.defineProperty(prototype, "format", {
    get() {
      const format = formatOf.call(this);
      return (date = dateMs()) => format(date);
    },
  });
  intercept(prototype, "formatToParts", (format, [date = dateMs()]) => format(date));
}

/** @param {typeof Temporal} temporal */
function replaceTemporal({ Now, Instant }) {
  intercept(Now, "instant", () => Instant.fromEpochMilliseconds(dateMs()));
  intercept(Now, "zonedDateTimeISO", (_read, [zone = Now.timeZoneId()]) => Now.instant().toZonedDateTimeISO(zone));
  for (const part of /** @type {const} */ (["DateTime", "Date", "Time"]))
    intercept(Now, `plain${part}ISO`, (_read, [zone]) => Now.zonedDateTimeISO(zone)[`toPlain${part}`]());
}

function replacePerformance() {
  Object.defineProperty(performance, "timeOrigin", {
    get: () => epochMs + startMs + startSkewMs(),
    configurable: true,
  });
  intercept(performance, "now", uptimeMs);
  intercept(performance, "mark", (mark, [name, options]) => mark(name, { startTime: uptimeMs(), ...options }));
  intercept(performance, "measure", (measure, /** @type {MeasureArgs} */ [name, start, end]) => {
    const options = typeof start === "object" ? { ...start } : { start };
    const hasEnd = (end ?? options.end ?? options.duration) !== undefined;
    return hasEnd ? measure(name, start, end) : measure(name, { ...options, end: uptimeMs() });
  });
}

module.exports = { peekDateMs, replaceClocks };
