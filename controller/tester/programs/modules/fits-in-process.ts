/**
 * Decides whether a program's nodes can share this process, and still behave as under Node. Of Node's API, it may use what
 * the preload's table calls pure. All else gets processes, where the preload gives it the node's clock and seed.
 */

import { classify } from "../../../../device/program/virtual-time/api/classify.cjs";
import { globals, modules as nodeModules } from "../../../../device/program/virtual-time/api/table.cjs";
import type { Project } from "./compile-project.ts";
import { ownPackage } from "./compiled.ts";
import { isAsynchronous, usesOf } from "./inspect.ts";
import type { Source } from "./link.ts";
import { isPath, type ResolvedRequest } from "./resolve-request.ts";
import { isJavaScript } from "./translate.ts";

/** What `in-process.ts` gives each node for itself, or captures. */
const supplied = [
  ...["Math.random", "process.env", "process.argv", "process.stdout.write", "process.stderr.write"],
  ...["import.meta.url", "import.meta.filename", "import.meta.dirname", "import.meta.main"],
];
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
    if (target === null) return specifier === ownPackage || addOfNode(specifier.replace(/^node:/, ""));
    // A query makes a second instance. In JavaScript, Node may find another file for a name than esbuild has.
    const isCertain = !/.[?#]/.test(specifier) && (isPath(specifier) || !isJavaScript(importer));
    return isCertain && (target.endsWith(".json") || add(target));
  };
  const impureExports = new Set<string>();
  /** Fails for an installed package too, which may have variables that all nodes would share. */
  const addOfNode = (id: string): boolean => {
    const section = Object.hasOwn(nodeModules, id) ? nodeModules[id] : undefined;
    if (section?.pure === undefined) return false;
    const exports = classify(Object(process.getBuiltinModule(id)), section);
    for (const { kind, name } of exports) if (kind !== "pure") impureExports.add(name);
    return true;
  };
  if (!add(entry)) return null;
  const codes = [...ordered.values()].map(({ printed }) => printed);
  // A module's object may pass through variables and files, so any mention of such an export counts.
  if (codes.some((code) => code.match(/\w+/g)?.some((word) => impureExports.has(word)))) return null;
  const isSafe = classifyGlobals();
  const checks = await Promise.all(codes.map((code) => onlyComputes(code, isSafe)));
  return checks.every(Boolean) ? ordered : null;
}

async function onlyComputes(code: string, isSafe: ReadonlyMap<string, boolean>): Promise<boolean> {
  // Only processes have variables such as ADRIFT_DATA.
  if (code.includes("ADRIFT_") || (await isAsynchronous(code))) return false;
  const { used } = await usesOf(code, [...isSafe.keys()]);
  return used.every((name) => isSafe.get(name));
}

/** By the path of a global or its member. So `Math.floor` is safe, although `Math` as a whole is not. */
function classifyGlobals(): ReadonlyMap<string, boolean> {
  const entries = classify(globalThis, globals);
  return new Map([
    ...entries.filter(({ path }) => /^[\w.]+$/.test(path)).map(({ path, kind }) => [path, kind === "pure"] as const),
    ...unsafeInModules.map((name) => [name, false] as const),
    ...supplied.map((name) => [name, true] as const),
  ]);
}
