/** Lets Node's loader find and run what it cannot by itself: all of TypeScript, and the specifiers that TypeScript allows. */

import Module, { createRequire, registerHooks } from "node:module";
import * as ownExports from "../../../../device/program/index.ts";
import type { CompiledProject } from "./compiled.ts";
import { HookRules, pathOf, requestOf, resolvedTo } from "./hook-rules.ts";

/**
 * Installs a project's hooks for the rest of this process, unless it needs none.
 *
 * @param folder The folder to which the project's paths are relative.
 */
export function installHooks({ modules }: CompiledProject, folder: string): void {
  if (Object.keys(modules).length === 0) return;
  const rules = new HookRules({ modules, folder, ownNames: Object.keys(ownExports) });
  process.setSourceMapsEnabled(true);
  // The program gets this process's own classes, so that its errors are recognized.
  const ownModule = Object.assign(new Module(rules.ownPath), { exports: ownExports, loaded: true });
  createRequire(rules.ownPath).cache[rules.ownPath] = ownModule;
  registerHooks({
    resolve(specifier, context, next) {
      const request = requestOf(specifier, context);
      const path = rules.resolveFirst(request);
      try {
        return path === null ? next(specifier, context) : resolvedTo(path);
      } catch (error) {
        return resolvedTo(rules.resolveAfter(error, request));
      }
    },
    load: (url, context, next) => rules.load(pathOf(url), context) ?? next(url, context),
  });
}
