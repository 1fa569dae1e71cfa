"use strict";
/**
 * Measures of load, from virtual time. A server that sheds load would otherwise take the bench's pauses for a blocked event loop, and
 * other programs on this machine for its own work. A node is busy only while it waits for the clock without returning to the event loop.
 */

/** @import { EventLoopUtilization } from "node:perf_hooks" */
const os = require("node:os");
const { whenLoaded } = require("./api/loading.cjs");
const { requestRealTime } = require("./bench.cjs");
const { uptimeMs } = require("./clocks.cjs");
const { intercept } = require("./intercept.cjs");
const { busyMs, readClock } = require("./turns.cjs");

/** Replaces the measures of `os`, `process`, `performance` and `node:perf_hooks`. */
function replaceLoad() {
  intercept(os, "loadavg", () => [0, 0, 0]);
  intercept(os, "cpus", (list) =>
    list().map((cpu) => ({ ...cpu, times: { user: 0, nice: 0, sys: 0, idle: readClock(), irq: 0 } })),
  );
  for (const name of /** @type {const} */ (["cpuUsage", "threadCpuUsage"])) {
    intercept(process, name, (validate, [before]) => {
      validate(before);
      return { user: cpuUs() - (before?.user ?? 0), system: 0 };
    });
  }
  intercept(process, "resourceUsage", (read) => ({ ...read(), userCPUTime: cpuUs(), systemCPUTime: 0 }));
  intercept(Performance.prototype, "eventLoopUtilization", (_read, /** @type {[]} */ args) => utilization(...args));
  whenLoaded("perf_hooks", adaptPerfHooks);
  intercept(PerformanceObserver.prototype, "observe", observeVirtual);
}

/** Reads the clock, so that a loop which waits for CPU time ends. */
function cpuUs() {
  readClock();
  return 1_000 * busyMs();
}

/** @type {(first?: EventLoopUtilization, second?: EventLoopUtilization) => EventLoopUtilization} As in Node, two are subtracted. */
function utilization(first, second) {
  const now = { idle: uptimeMs() - busyMs(), active: busyMs() };
  const [later, earlier] = first && second ? [first, second] : [now, first];
  const [idle, active] = [later.idle - (earlier?.idle ?? 0), later.active - (earlier?.active ?? 0)];
  return { idle, active, utilization: active === 0 ? 0 : active / (idle + active) };
}

function adaptPerfHooks() {
  const hooks = require("node:perf_hooks");
  intercept(hooks, "eventLoopUtilization", (_read, /** @type {[]} */ args) => utilization(...args));
  intercept(hooks, "monitorEventLoopDelay", (validate, [options]) => {
    validate(options);
    return monitorDelay(hooks.createHistogram(), options?.resolution ?? 10);
  });
  intercept(Object.getPrototypeOf(hooks.createHistogram()), "recordDelta", () =>
    requestRealTime("uses recordDelta of a histogram, which reads the real clock"),
  );
}

/**
 * Adds the samples only when the program looks, since a timer would add a turn for each. None of them is late.
 *
 * @type {(histogram: import("node:perf_hooks").RecordableHistogram, resolutionMs: number) => object}
 */
function monitorDelay(histogram, resolutionMs) {
  /** @type {number | null} The time of the last sample; `null` while it is disabled. */
  let sampledMs = null;
  /** @type {(startMs: number | null) => boolean} */
  const change = (startMs) => {
    if ((sampledMs === null) === (startMs === null)) return false;
    sampledMs = startMs;
    return true;
  };
  const disable = () => change(null);
  return new Proxy(Object.assign(histogram, { enable: () => change(uptimeMs()), disable, [Symbol.dispose]: disable }), {
    get(target, name) {
      for (; sampledMs !== null && sampledMs + resolutionMs <= uptimeMs(); sampledMs += resolutionMs)
        target.record(resolutionMs * 1e6);
      return Reflect.get(target, name);
    },
  });
}

/** @typedef {{ type?: string, entryTypes?: (string | undefined)[] }} Observed */

/** The entries that Node stamps itself. */
const realEntries = ["dns", "http", "http2", "net"];

/**
 * Libraries for metrics observe the garbage collector, which takes no virtual time and so has no entries.
 *
 * @type {(observe: (options?: Observed) => unknown, args: [Observed?]) => unknown}
 */
function observeVirtual(observe, [options]) {
  const { type, entryTypes } = options ?? {};
  const types = Array.isArray(entryTypes) ? entryTypes : [type];
  const real = realEntries.find((each) => types.includes(each));
  if (real !== undefined) requestRealTime(`observes performance entries of "${real}", which have the real time`);
  if (type === "gc") return undefined;
  return observe(types.includes("gc") ? { ...options, entryTypes: types.filter((each) => each !== "gc") } : options);
}

module.exports = { replaceLoad };
