/** Runs a learner's script in the worker from a blob. With `eval`, WebKit's stack traces would have no lines. */

import type { Evaluate } from "../../course/judge/border.ts";
import { scriptName } from "../../course/script/places.ts";

declare function importScripts(url: string): void;

// The worker later removes these from the learner's reach.
// biome-ignore lint/security/noGlobalEval: Adrift's own expressions need no lines.
const [loadScript, ScriptBlob, evaluate] = [importScripts, Blob, eval];

/** The global through which a script hands over its value. */
const resultName = "adriftResult";

/** The script that was loaded last. A blob takes milliseconds to load, and many jobs in a row have the same script. */
let latest: { readonly expression: string; readonly value: unknown } | null = null;

/** Whether the worker's content security policy allows `blob:`. The web server of an export may allow only `eval`. */
export function canLoadBlobs(): boolean {
  try {
    load("");
    return true;
  } catch {
    return false;
  }
}

/** Evaluates an expression without side effects. */
export const evaluateAsBlob: Evaluate = (expression) => {
  if (!expression.endsWith(scriptName)) return evaluate(expression);
  if (expression === latest?.expression) return latest.value;
  load(`globalThis.${resultName} = ${expression}`);
  latest = { expression, value: Reflect.get(globalThis, resultName) };
  return latest.value;
};

function load(script: string): void {
  const url = URL.createObjectURL(new ScriptBlob([script], { type: "text/javascript" }));
  try {
    loadScript(url);
  } finally {
    URL.revokeObjectURL(url);
  }
}
