/** Makes the labs' worker like the terminal's realm, so that code cannot pass here with something that grading lacks. */

import { type BuiltIns, freezeSharedClasses, membersOf } from "../../course/judge/built-ins.ts";

/** Those of the terminal's realm. Inserted by `scripts/labs-page.mjs`. */
declare const adriftBuiltIns: BuiltIns;

/** The worker needs these. A learner's script gets substitutes under the same names. */
const ownGlobals = ["crypto", "performance", "setTimeout"];

/** Removes all other globals and methods. Returns a function that reports whether code has since changed one of the rest. */
export function restrictWorker(): () => boolean {
  const { globals, members } = adriftBuiltIns;
  const kept = new Set([...globals, ...ownGlobals, ...members]);
  for (let owner = globalThis; owner !== Object.prototype; owner = Object.getPrototypeOf(owner))
    for (const name of Object.getOwnPropertyNames(owner)) if (!kept.has(name)) Reflect.deleteProperty(owner, name);
  for (const { path, owner, name, value } of membersOf(globalThis, globals))
    if (typeof value === "function" && !kept.has(path)) Reflect.deleteProperty(owner, name);
  freezeSharedClasses();

  const values = () => membersOf(globalThis, globals).map(({ value }) => value);
  const original = values();
  return () => {
    const now = values();
    return now.length !== original.length || now.some((value, at) => !Object.is(value, original[at]));
  };
}
