/**
 * Lets Node's own loader find the modules of a registry. A package may load the user's files, as a framework loads routes or
 * migrations. Node would then run those files a second time, and the program would have two copies of its state.
 */

import Module from "node:module";
import { pathToFileURL } from "node:url";
import type { ModuleRegistry, ProjectCode } from "./module-registry.ts";

const importKey = "adrift.import";

/** For a process that has only this registry. A hook for `import` slows the start, so it needs `mayLendFiles`. */
export function bridgeNodeLoader(code: ProjectCode, registry: ModuleRegistry, mayLendFiles: boolean): void {
  const load = Reflect.get(Module.prototype, "load");
  Reflect.set(Module.prototype, "load", function (this: Module, path: string) {
    if (code.moduleAt(path) === undefined) Reflect.apply(load, this, [path]);
    else Object.assign(this, { filename: path, exports: registry.require(path), loaded: true });
  });
  if (mayLendFiles) bridgeImports(code, registry);
}

/** Replaces each ES module of the registry by a facade that exports its values. */
function bridgeImports(code: ProjectCode, registry: ModuleRegistry): void {
  Reflect.set(globalThis, Symbol.for(importKey), (path: string) => registry.import(path, path));
  const modules = [...code.modules].filter(([, { isEsm }]) => isEsm);
  const facades = Object.fromEntries(
    modules.map(([path, { exportNames }]) => [pathToFileURL(path).href, facadeOf(path, exportNames)]),
  );
  const registerHooks = Reflect.get(Module, "registerHooks");
  if (registerHooks !== undefined) {
    registerHooks({ load: createLoadHook(facades) });
    return;
  }
  // Before Node 22.15, hooks run in a thread of their own, and so need a module.
  const hooks = `export const load = (${createLoadHook})(${JSON.stringify(facades)});`;
  Module.register(`data:text/javascript,${encodeURIComponent(hooks)}`);
}

function facadeOf(path: string, names: readonly string[]): string {
  const lines = names.map((name, at) => {
    const quoted = JSON.stringify(name);
    return `const value${at} = all[${quoted}]; export { value${at} as ${quoted} };`;
  });
  return [`const all = await globalThis[Symbol.for("${importKey}")](${JSON.stringify(path)});`, ...lines].join("\n");
}

/** Its text is sent to another thread, so it must use nothing else of this file. */
function createLoadHook(facades: { readonly [url: string]: string }) {
  return (url: string, context: object, next: (url: string, context: object) => unknown) =>
    url in facades ? { format: "module", source: facades[url], shortCircuit: true } : next(url, context);
}
