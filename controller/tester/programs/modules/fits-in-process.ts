/**
 * Decides whether a program's nodes can share this process, and still behave as under Node. Each rule lists what is known to
 * be safe, and all else gets processes.
 */

import { namesOfLanguage } from "./built-ins.ts";
import type { Project } from "./compile-project.ts";
import { ownPackage } from "./compiled.ts";
import { isAsynchronous, usesOf } from "./inspect.ts";
import type { Source } from "./link.ts";
import { isPath, type ResolvedRequest } from "./resolve-request.ts";
import { isJavaScript } from "./translate.ts";

/** Modules of Node that only compute. An installed package may have variables, which all nodes would share. */
const statelessModule =
  /^(?:node:)?(?:assert|buffer|crypto|events|path|querystring|string_decoder|url|util|zlib)(?:\/|$)/;

/** What Node adds to the language's globals, and that has no state, clock or way out. */
const safeGlobals = [
  ...["console", "structuredClone", "crypto", "URL", "URLSearchParams"],
  ...["Buffer", "TextEncoder", "TextDecoder", "atob", "btoa"],
  ...["process.env", "process.argv", "process.stdout.write", "process.stderr.write"],
  ...["import.meta.url", "import.meta.filename", "import.meta.dirname", "import.meta.main"],
];

/** Of the language itself: the ways to shared variables, and the real time. */
const unsafeInLanguage = ["globalThis", "eval", "Function", "Date", "Temporal", "Atomics"];
const unsafeInModules = ["import.meta", "require", "module", "exports", "arguments"];

/** A project's modules in the order in which Node runs them; `null` if it needs processes. */
export async function orderInProcess({ entry, modules }: Project): Promise<ReadonlyMap<string, Source> | null> {
  const ordered = new Map<string, Source>();
  const begun = new Set<string>();
  /** Adds a module after its imports. Fails in a cycle, where CommonJS differs from ES modules. */
  const add = (path: string): boolean => {
    const source = modules.get(path);
    if (source === undefined || begun.has(path)) return ordered.has(path);
    begun.add(path);
    if (source.format !== "module" || source.hasComputedRequests) return false;
    if (!source.requests.every((request) => request.isStatic && addImported(request, path))) return false;
    ordered.set(path, source);
    return true;
  };
  const addImported = ({ specifier, target }: ResolvedRequest, importer: string): boolean => {
    if (target === null) return specifier === ownPackage || statelessModule.test(specifier);
    // A query makes a second instance. In JavaScript, Node may find another file for a name than esbuild has.
    const isCertain = !/.[?#]/.test(specifier) && (isPath(specifier) || !isJavaScript(importer));
    return isCertain && (target.endsWith(".json") || add(target));
  };
  if (!add(entry)) return null;
  const unsafe = unsafeGlobals();
  const checks = await Promise.all([...ordered.values()].map(({ printed }) => onlyComputes(printed, unsafe)));
  return checks.every(Boolean) ? ordered : null;
}

async function onlyComputes(code: string, unsafe: readonly string[]): Promise<boolean> {
  // Only processes have variables such as ADRIFT_DATA.
  if (code.includes("ADRIFT_") || (await isAsynchronous(code))) return false;
  const { used } = await usesOf(code, [...safeGlobals, ...unsafe]);
  return used.every((name) => safeGlobals.includes(name));
}

function unsafeGlobals(): readonly string[] {
  const ofLanguage = new Set(namesOfLanguage());
  const ofNode = Object.getOwnPropertyNames(globalThis).filter((name) => /^\w+$/.test(name) && !ofLanguage.has(name));
  return [...ofNode.filter((name) => !safeGlobals.includes(name)), ...unsafeInLanguage, ...unsafeInModules];
}
