/** A realm for a learner's code, with JavaScript's own globals, a few of the web's, and none of Node's. */

import { type Context, constants, createContext, Script } from "node:vm";
import type { Evaluate } from "./border.ts";
import { freezeSharedClasses, webTools } from "./built-ins.ts";

/**
 * The options that the process needs. The code can reach the judge's `Function` and prototypes through any function that it
 * is given. With these options, it can neither change them nor compile a function that sees `process`.
 */
export const hardening = ["--frozen-intrinsics", "--disallow-code-generation-from-strings"];

const removed = [
  // With these, code could sleep, or run while the watchdog does not look.
  ...["Atomics", "SharedArrayBuffer", "WebAssembly", "FinalizationRegistry"],
  // Some supported browsers lack these.
  ...["Temporal", "DisposableStack", "AsyncDisposableStack", "SuppressedError"],
];

/** Creates a realm. Nothing in it outlasts a job. */
export function createRealm(): Evaluate {
  freezeSharedClasses();
  const context = createGlobalObject();
  return (script) => new Script(script).runInContext(context);
}

/** The global object of a new realm. */
export function createGlobalObject(): Context {
  const context = createContext(constants.DONT_CONTEXTIFY, {
    codeGeneration: { strings: false, wasm: false },
    // The code's promises get a queue of their own, which never runs.
    microtaskMode: "afterEvaluate",
  });
  for (const name of removed) delete context[name];
  // A `Refusal` and the tools' results are of the judge's realm. `instanceof` must still work as in a browser.
  for (const kind of [Error, TypeError, Uint8Array]) {
    const own = context[kind.name];
    Object.defineProperty(own, Symbol.hasInstance, {
      value(this: unknown, value: unknown) {
        return Function.prototype[Symbol.hasInstance].call(this, value) || (this === own && value instanceof kind);
      },
    });
  }
  return Object.assign(context, webTools, {
    structuredClone: (value: unknown) => moveInto(context, structuredClone(value)),
  });
}

/** Gives a new clone the realm's prototypes. A part that has them is no `Object` here, which ends cycles. */
function moveInto(context: Context, clone: unknown): unknown {
  if (!(clone instanceof Object)) return clone;
  const parts = clone instanceof Map || clone instanceof Set ? [...clone] : Object.values(clone);
  const kind = context[Object.getPrototypeOf(clone).constructor.name] ?? context["Object"];
  Object.setPrototypeOf(clone, kind.prototype);
  for (const part of parts) moveInto(context, part);
  return clone;
}
