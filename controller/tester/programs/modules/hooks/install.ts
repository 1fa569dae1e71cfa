/** Lets Node's loader find and run what it cannot by itself: TypeScript, and the specifiers that TypeScript allows. */

import Module, { createRequire } from "node:module";
import { MessageChannel } from "node:worker_threads";
import * as ownExports from "../../../../../device/program/index.ts";
import type { CompiledProject } from "../compiled.ts";
import { hookRequire } from "./require.ts";
import { type HookContext, HookRules, pathOf, requestOf, resolvedTo } from "./rules.ts";
import type { ThreadData } from "./thread.ts";

type Hook = (
  subject: string,
  context: HookContext,
  next: (subject: string, context: HookContext) => unknown,
) => unknown;

type RegisterHooks = (hooks: { resolve: Hook; load: Hook }) => { deregister(): void };

/** From Node 22.15. Its hooks run in the program's thread, for both `import` and `require`. */
const registerHooks: RegisterHooks | undefined = Reflect.get(Module as object, "registerHooks");

/**
 * Installs a project's hooks for the rest of this process, unless it needs none.
 *
 * @param folder The folder to which the project's paths are relative.
 * @param threadUrl Gives the URL of a bundle of `thread.ts`. Called only if Node has no usable `registerHooks`.
 */
export async function installHooks(
  { modules }: CompiledProject,
  folder: string,
  threadUrl: () => Promise<string>,
): Promise<void> {
  if (Object.keys(modules).length === 0) return;
  const setup = { modules, folder, ownNames: Object.keys(ownExports) };
  const rules = new HookRules(setup);
  process.setSourceMapsEnabled(true);
  // The program gets this process's own classes, so that its errors are recognized.
  const ownModule = Object.assign(new Module(rules.ownPath), { exports: ownExports, loaded: true });
  createRequire(rules.ownPath).cache[rules.ownPath] = ownModule;
  if (registerHooks !== undefined && (await keepsRequire(registerHooks, rules.ownPath))) {
    registerHooks(hooksFor(rules));
    return;
  }
  const { port1, port2 } = new MessageChannel();
  const data: ThreadData = { setup, port: port2 };
  Module.register(await threadUrl(), { data, transferList: [port2] });
  hookRequire(rules, port1);
}

/**
 * Whether imported CommonJS keeps its ordinary `require` under these hooks. In Node 22 and early versions of 24 it gets one that
 * has no `cache` and cannot load ES modules, also in installed packages.
 */
async function keepsRequire(register: RegisterHooks, besidePath: string): Promise<boolean> {
  const resolved = resolvedTo(`${besidePath}.probe.cjs`);
  const loaded = { format: "commonjs", source: 'module.exports = "cache" in require;', shortCircuit: true };
  const hooks = register({
    resolve: (specifier, context, next) => (specifier === resolved.url ? resolved : next(specifier, context)),
    load: (url, context, next) => (url === resolved.url ? loaded : next(url, context)),
  });
  const probe: { readonly default: unknown } = await import(resolved.url).finally(() => hooks.deregister());
  return probe.default === true;
}

function hooksFor(rules: HookRules): { resolve: Hook; load: Hook } {
  return {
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
  };
}
