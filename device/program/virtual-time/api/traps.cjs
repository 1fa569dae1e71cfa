"use strict";
/** Applies the table: notices when the program uses a part of Node that needs real time, ignores the seed, or is unknown. */

/** @import { Entry } from "./classify.cjs" */
const { awaitRealTime, send } = require("../bench.cjs");
const { callerFile, isCalledByLoader, replaceLazily } = require("../intercept.cjs");
const { classify } = require("./classify.cjs");
const { forEachModule } = require("./loading.cjs");
const { globals, modules } = require("./table.cjs");

/** Call it last, so that the preload itself has the plain functions. */
function trapApi() {
  for (const entry of classify(globalThis, globals)) trap(entry, null);
  forEachModule((id, exports) => {
    const section = modules[id] ?? { realTime: { [unknown]: "*" } };
    for (const entry of classify(exports, section)) trap(entry, id);
    // No trap can see a call of the module itself.
    if (typeof exports !== "function") return;
    const [reason] = Object.entries(section.realTime ?? {}).find(([, names]) => names === "*") ?? [];
    if (reason !== undefined) awaitRealTime(reason.replace("%s", `node:${id}`));
  });
}

const unknown = `uses %s, which this release of Adrift does not know in Node.js ${process.versions.node}`;

/** @type {(entry: Entry, module: string | null) => void} */
function trap(entry, module) {
  const onUse = reactionTo(entry, module);
  if (onUse === null) return;
  const { owner, name, path } = entry;
  const isExport = module !== null && path === name;
  // `import` reads every export, so only a call counts as the use of one.
  if (isExport) replaceLazily(owner, name, (value) => trapCalls(value, onUse));
  else trapProperty(owner, name, onUse);
}

/** @type {(entry: Entry, module: string | null) => (() => void) | null} */
function reactionTo(entry, module) {
  if (entry.kind === "pure" || entry.kind === "simulated" || entry.kind === "local") return null;
  const label = (module === null ? "" : `${module}.`) + entry.path.replace(".prototype", "");
  if (entry.kind === "unseeded") return caveatOnce(label);
  const reason = entry.kind === "realTime" ? entry.reason : unknown;
  return () => {
    // A later Node may build a known function from new ones. `promisify` only passes on the program's call.
    const isOfNode = reason === unknown && callerFile(/^node:internal\/util$/).startsWith("node:");
    if (!isOfNode && !isCalledByLoader()) awaitRealTime(reason.replace("%s", label));
  };
}

/** @param {string} label */
function caveatOnce(label) {
  let isSent = false;
  return () => {
    if (isSent || isCalledByLoader()) return;
    isSent = true;
    const caveat = `The result of ${label} need not follow the seed. The run repeats unless it depends on that result.`;
    send({ type: "caveat", caveat });
  };
}

/** @type {(owner: object, name: string, onUse: () => void) => void} A function is used by a call, and any other value by a read. */
function trapProperty(owner, name, onUse) {
  const { get, set, value } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
  if (get === undefined && Object(value) !== value) return;
  /** @this {unknown} */
  function read() {
    const found = get === undefined ? value : get.call(this);
    if (typeof found !== "function" && found !== undefined) onUse();
    return typeof found === "function" ? trapCalls(found, onUse) : found;
  }
  /** @type {(replacement: unknown) => void} */
  const replace = (replacement) => void Reflect.defineProperty(owner, name, { value: replacement, writable: true });
  if (typeof value === "function") Reflect.defineProperty(owner, name, { value: trapCalls(value, onUse) });
  else Reflect.defineProperty(owner, name, { get: read, set: set ?? replace });
}

/** @type {WeakMap<object, unknown>} By function. One that has several names keeps one identity. */
const trapped = new WeakMap();

/** @type {(value: unknown, onUse: () => void) => unknown} Covers a function with its static methods, or the functions of an object. */
function trapCalls(value, onUse) {
  if (value === null || (typeof value !== "object" && typeof value !== "function")) return value;
  if (trapped.has(value)) return trapped.get(value);
  /** @type {ProxyHandler<CallableFunction>} */
  const handler = {
    apply(...args) {
      onUse();
      return Reflect.apply(...args);
    },
    construct(...args) {
      onUse();
      return Reflect.construct(...args);
    },
  };
  const result = typeof value === "function" ? new Proxy(value, handler) : value;
  trapped.set(value, result).set(result, result);
  for (const name of Object.getOwnPropertyNames(value)) {
    const member = Object.getOwnPropertyDescriptor(value, name)?.value;
    if (typeof member === "function") Reflect.defineProperty(value, name, { value: trapCalls(member, onUse) });
  }
  return result;
}

module.exports = { trapApi };
