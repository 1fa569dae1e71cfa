/** Runs a learner's script in the worker from a blob. With `eval`, WebKit's stack traces would have no lines. */

import type { Evaluate } from "../../course/judge/border.ts";
import { scriptName } from "../../course/script/places.ts";

declare function importScripts(url: string): void;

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

/** Evaluates an expression without side effects. The stack of a syntax error has its line, as that of any other error does. */
export const evaluateAsBlob: Evaluate = (expression) => {
  // biome-ignore lint/security/noGlobalEval: Adrift's own expressions need no lines.
  if (!expression.endsWith(scriptName)) return globalThis.eval(expression);
  if (expression === latest?.expression) return latest.value;
  try {
    load(`globalThis.${resultName} = ${expression}`);
    latest = { expression, value: Reflect.get(globalThis, resultName) };
    return latest.value;
  } catch (error) {
    if (error instanceof SyntaxError) error.stack = `${scriptName}:${lineOfSyntaxError(error)}:1`;
    throw error;
  }
};

function load(script: string): void {
  const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  try {
    importScripts(url);
  } finally {
    URL.revokeObjectURL(url);
  }
}

/** Only an error event has this line in all browsers. */
function lineOfSyntaxError(error: SyntaxError): number {
  let line = 0;
  const readLine = (event: ErrorEvent): void => {
    event.preventDefault();
    line = event.lineno;
  };
  addEventListener("error", readLine, { once: true });
  reportError(error);
  return line;
}
