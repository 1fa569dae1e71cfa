"use strict";
/** Gives the contexts of `node:vm` the node's clock and seed. Each has a `Date` and a `Math` of its own. */

/** @import { Context } from "node:vm" */
const { whenLoaded } = require("./api/loading.cjs");
const { replaceLanguageClocks } = require("./clocks.cjs");
const { intercept } = require("./intercept.cjs");
const { replaceMathRandom } = require("./randomness.cjs");

/** @type {WeakSet<object>} */
const adapted = new WeakSet();

/** Adapts each context before any code runs in it. */
function adaptContexts() {
  whenLoaded("vm", () => {
    const vm = require("node:vm");
    intercept(vm, "createContext", (create, args) => adapt(create(...args)));
    // `runInNewContext` does not use that export.
    intercept(vm.Script.prototype, "runInContext", (run, args) => {
      adapt(args[0]);
      return run(...args);
    });
  });
}

/** @param {Context} context */
function adapt(context) {
  const vm = require("node:vm");
  if (Object(context) !== context || adapted.has(context) || !vm.isContext(context)) return context;
  adapted.add(context);
  /** @type {typeof globalThis} */
  const realm = vm.runInContext("this", context);
  /** @type {(name: string) => boolean} The program's object hides a built-in one of the same name. */
  const isBuiltIn = (name) => realm === context || !(name in context);
  if (isBuiltIn("Math")) replaceMathRandom(realm.Math);
  const hasOwnDate = !isBuiltIn("Date");
  replaceLanguageClocks(realm, isBuiltIn);
  // Node copies a changed global to the program's object, where it would be in the way.
  if (realm !== context && !hasOwnDate && Object.hasOwn(context, "Date"))
    Object.defineProperty(context, "Date", { enumerable: false });
  return context;
}

module.exports = { adaptContexts };
