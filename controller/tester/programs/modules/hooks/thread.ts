/** The hooks for `import` where `registerHooks` is missing or unusable. Node runs them in a thread of their own. */

import type { LoadHook, ResolveHook } from "node:module";
import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { RequiredModule } from "./require.ts";
import { exportsOfRequired, HookRules, type HookSetup, pathOf, requestOf, resolvedTo } from "./rules.ts";

/** The port leads to `hookRequire`. It gets the path of each imported module, and sends each `RequiredModule`. */
export type ThreadData = { readonly setup: HookSetup; readonly port: MessagePort };

/** Node calls `initialize` before the other hooks. */
let rules: HookRules;
let port: MessagePort;
/** The exported names of the ES modules that have run as CommonJS, by path. */
const required = new Map<string, readonly string[]>();

/** Receives the `data` of `module.register`. */
export function initialize(data: ThreadData): void {
  rules = new HookRules(data.setup);
  port = data.port;
}

/** See `HookRules`. */
export const resolve: ResolveHook = async (specifier, context, next) => {
  const request = requestOf(specifier, context);
  const path = rules.resolveFirst(request);
  try {
    return path === null ? await next(specifier, context) : resolvedTo(path);
  } catch (error) {
    return resolvedTo(rules.resolveAfter(error, request));
  }
};

/** See `HookRules`. A module that `require` has run does not run again. */
export const load: LoadHook = (url, context, next) => {
  const path = pathOf(url);
  const loaded = rules.load(path, context);
  // Without a source, Node passes the file to `require`, and so to its hook.
  if (loaded?.format === "commonjs") return { format: "commonjs", shortCircuit: true };
  if (path === null || rules.moduleAt(path) === undefined) return loaded ?? next(url, context);
  for (let sent = receiveMessageOnPort(port); sent !== undefined; sent = receiveMessageOnPort(port)) {
    const module: RequiredModule = sent.message;
    required.set(module.path, module.names);
  }
  const names = required.get(path);
  if (names !== undefined) return exportsOfRequired(path, path, names, "field");
  port.postMessage(path);
  return loaded ?? next(url, context);
};
