"use strict";
/** Clocks that show virtual time. */

const { agenda } = require("./agenda.cjs");
const { whenLoaded } = require("./api/loading.cjs");
const { clockSkewMs, startSkewMs } = require("./bench.cjs");
const { defined } = require("./defined.cjs");
const { intercept, replaceLazily } = require("./intercept.cjs");
const { readClock, virtualMsAt } = require("./turns.cjs");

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

/** Replaces the clocks of the language, and of `performance`, `Event`, `File`, `process` and `os`. */
function replaceClocks() {
  replaceLanguageClocks(globalThis, () => true);
  replacePerformance();
  replaceEventTimes();
  const withFileDate = withDefault(2, () => ({ lastModified: dateMs() }));
  for (const owner of [globalThis, require("node:buffer")]) replaceLazily(owner, "File", withFileDate);
  const withStartTime = withDefault(1, () => ({ startTime: uptimeMs() }));
  replaceLazily(globalThis, "PerformanceMark", withStartTime);
  whenLoaded("perf_hooks", () => replaceLazily(require("node:perf_hooks"), "PerformanceMark", withStartTime));
  intercept(process, "uptime", () => uptimeMs() / 1_000);
  intercept(require("node:os"), "uptime", () => readClock() / 1_000);
  replaceHrtime();
}

/** @type {(realm: typeof globalThis, isBuiltIn: (name: string) => boolean) => void} Replaces those of `Date`, `Intl` and `Temporal`. */
function replaceLanguageClocks(realm, isBuiltIn) {
  if (isBuiltIn("Date")) replaceDate(realm);
  if (isBuiltIn("Intl")) replaceDateFormats(realm.Intl);
  if (isBuiltIn("Temporal") && realm.Temporal !== undefined) replaceTemporal(realm.Temporal);
}

/** Node creates most events itself, so their real times are translated. */
function replaceEventTimes() {
  /** @type {() => number} */
  const realMsOf = defined(Object.getOwnPropertyDescriptor(Event.prototype, "timeStamp")?.get);
  Object.defineProperty(Event.prototype, "timeStamp", {
    get() {
      return virtualMsAt(realMsOf.call(this)) - startMs;
    },
  });
}

/**
 * Returns a function that replaces a class by one whose constructor has other defaults for its options.
 *
 * @param {number} position That of the options among the arguments.
 * @param {() => Record<string, number>} defaults
 * @returns {(Class: unknown) => unknown} Gives the same result for each name of the class.
 */
function withDefault(position, defaults) {
  /** @type {unknown} */
  let replacement;
  /** @type {ProxyHandler<CallableFunction>} */
  const handler = {
    construct(Class, args, target) {
      const given = args[position] ?? {};
      if (args.length < position || typeof given !== "object") return Reflect.construct(Class, args, target);
      const missing = Object.entries(defaults()).filter(([name]) => given[name] === undefined);
      const options = { __proto__: given, ...Object.fromEntries(missing) };
      return Reflect.construct(Class, [...args.slice(0, position), options], target);
    },
  };
  return (Class) => {
    if (typeof Class !== "function") return Class;
    replacement ??= new Proxy(Class, handler);
    Class.prototype.constructor = replacement;
    return replacement;
  };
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

/** @param {typeof globalThis} realm */
function replaceDate(realm) {
  intercept(realm.Date, "now", dateMs);
  realm.Date = new Proxy(realm.Date, {
    apply: (original) => new original(dateMs()).toString(),
    construct: (original, args, target) => Reflect.construct(original, args.length === 0 ? [dateMs()] : args, target),
  });
  realm.Date.prototype.constructor = realm.Date;
}

/** @param {typeof Intl} intl */
function replaceDateFormats({ DateTimeFormat: { prototype } }) {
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

module.exports = { peekDateMs, replaceClocks, replaceLanguageClocks, uptimeMs };
