"use strict";
/** Detects work that virtual time cannot control, and asks for real time instead of risking a wrong verdict. */

const { AsyncResource, asyncWrapProviders, createHook } = require("node:async_hooks");
const { readFileSync } = require("node:fs");
const { basename } = require("node:path");
const { requestRealNetwork, requestRealTime, send } = require("./bench.cjs");
const { intercept, isCalledByLoader } = require("./intercept.cjs");

const realNowMs = performance.now.bind(performance);

/** @type {[RegExp, () => void][]} */
const requestsByResource = [
  [/ProcessWrap/, () => requestRealTime("starts other processes")],
  [/FSEventWrap|StatWatcher/, () => requestRealTime("watches files")],
];

/** Node's own types of asynchronous resources, and one with which napi-rs only frees memory. */
const knownTypes = new Set([...Object.keys(asyncWrapProviders), ...["Immediate", "Timeout", "TickObject", "CustomGC"]]);

/** Half of the bench's limit for a turn. */
const busyMsMax = 5_000;
/** A longer gap between two checks may be a stall of the machine. */
const gapMsMax = 250;
const checkEveryMs = 20;

/** The real time since the program was last idle, up to `checkedMs`, without its waits for a CPU. */
let busyMs = 0;
let checkedMs = realNowMs();
/** @type {number | null} The result of `waitForCpuMs` at `checkedMs`. Most turns are too short to need it. */
let waitedMs = null;

/**
 * Watches for resources in the background, and native add-ons.
 *
 * @param {boolean} hasNetwork Whether sockets are simulated.
 */
function watchOutside(hasNetwork) {
  /** @type {{ prototype: { unref(): unknown } }[]} */
  const resources = [require("node:child_process").ChildProcess];
  if (!hasNetwork) {
    requestsByResource.unshift([/TCP|UDP|GetAddrInfo|QueryReq|HTTP/i, requestRealNetwork]);
    resources.push(require("node:dgram").Socket, require("node:net").Server, require("node:net").Socket);
  }
  for (const { prototype } of resources) {
    intercept(prototype, "unref", (unref) => {
      // Afterwards, Node no longer lists this resource.
      if (!isCalledByLoader()) checkResources();
      return unref();
    });
  }
  const addOnWork = createHook({
    init(_id, type, _triggerId, resource) {
      if (knownTypes.has(type) || resource instanceof AsyncResource) return;
      requestRealTime(`uses a native add-on that works in other threads (${type})`);
    },
  });
  intercept(process, "dlopen", (load, args) => {
    // Enabled only now, because a hook slows down every promise.
    addOnWork.enable();
    load(...args);
    const caveat =
      `Calls of the native add-on ${basename(args[1])} took no virtual time, so no message, timer or crash was tried ` +
      "during them. The run repeats unless it depends on the add-on's own clock, randomness or threads.";
    send({ type: "caveat", caveat });
  });
}

/** Asks for real time if the program has a real socket, a child process or a file watcher. */
function checkResources() {
  const resources = process.getActiveResourcesInfo().join();
  for (const [names, request] of requestsByResource) if (names.test(resources)) request();
}

/**
 * Asks for real time if the program has not been idle for too long.
 *
 * @param {string} activity Continues "the program".
 */
function checkPatience(activity) {
  const nowMs = realNowMs();
  if (nowMs - checkedMs < checkEveryMs) return;
  const nowWaitedMs = waitForCpuMs();
  if (waitedMs !== null) busyMs += Math.min(nowMs - checkedMs - (nowWaitedMs - waitedMs), gapMsMax);
  [checkedMs, waitedMs] = [nowMs, nowWaitedMs];
  if (busyMs > busyMsMax) requestRealTime(activity);
}

/** How long the main thread has been ready to run without getting a CPU. Only Linux reports that. */
function waitForCpuMs() {
  try {
    return Number(readFileSync("/proc/self/schedstat", "utf8").split(" ")[1]) / 1e6;
  } catch {
    return 0;
  }
}

/** Notes that the program has been idle. */
function renewPatience() {
  busyMs = 0;
  [checkedMs, waitedMs] = [realNowMs(), null];
}

module.exports = { checkPatience, checkResources, renewPatience, watchOutside };
