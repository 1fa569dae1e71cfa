/**
 * The hooks for `require` beside those of `thread.ts`. The older versions of Node that need them have no documented way to
 * resolve for `require`.
 *
 * Node 20 also calls no hook for the imports of a required ES module. So one that needs hooks runs as CommonJS, unless `import` has
 * already loaded it.
 */

import Module, { createRequire } from "node:module";
import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { HookRules, LiveRequest } from "./rules.ts";

/** An ES module that has run as CommonJS, with the names of its exports. */
export type RequiredModule = { readonly path: string; readonly names: readonly string[] };

/** @param port See `ThreadData`. */
export function hookRequire(rules: HookRules, port: MessagePort): void {
  hookResolution(rules);
  const imported = new Set<string>();
  const isImported = (path: string): boolean => {
    for (let sent = receiveMessageOnPort(port); sent !== undefined; sent = receiveMessageOnPort(port)) {
      imported.add(sent.message);
    }
    return imported.has(path);
  };
  const { extensions } = createRequire(rules.ownPath);
  const loadJavaScript = extensions[".js"];
  // The handler for ".js" also gets all files whose extension has none.
  for (const extension of [".js", ".mjs"]) {
    const next = extensions[extension] ?? loadJavaScript;
    const load = (module: NodeJS.Module, path: string): void => {
      const { format, code = null, asCommonJs = null } = rules.moduleAt(path) ?? {};
      const run = (text: string, as: unknown) =>
        Reflect.apply(Reflect.get(module, "_compile"), module, [text, path, as]);
      if (asCommonJs !== null && !isImported(path)) {
        run(asCommonJs, "commonjs");
        port.postMessage({ path, names: Object.keys(module.exports) } satisfies RequiredModule);
      } else if (code !== null) run(code, format);
      else next(module, path);
    };
    // A new enumerable extension would change what a path without an extension means.
    Object.defineProperty(extensions, extension, { value: load, writable: true, configurable: true });
  }
}

function hookResolution(rules: HookRules): void {
  const next = Reflect.get(Module, "_resolveFilename");
  Reflect.set(
    Module,
    "_resolveFilename",
    (specifier: string, parent: Module | null | undefined, ...rest: unknown[]) => {
      const path = parent?.filename ?? null;
      // In a module that runs as CommonJS, imports have become calls of `require`.
      const isImport = Object.hasOwn(rules.moduleAt(path)?.targets.import ?? {}, specifier);
      const request: LiveRequest = { specifier, kind: isImport ? "import" : "require", parent: path };
      try {
        return rules.resolveFirst(request) ?? Reflect.apply(next, Module, [specifier, parent, ...rest]);
      } catch (error) {
        return rules.resolveAfter(error, request);
      }
    },
  );
}
