/**
 * Runs a program's modules in this process, again for each start of a node. Node's loader runs a module only once, so esbuild
 * turns each into a function. `orderInProcess` admits only those programs for which that changes nothing.
 */

import { mkdtempSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import * as ownExports from "../../../../device/program/index.ts";
import { removePath } from "../../../base/file-system.ts";
import type { Project } from "./compile-project.ts";
import { ownPackage } from "./compiled.ts";
import { orderInProcess } from "./fits-in-process.ts";
import { findMissingExports, type Source } from "./link.ts";
import { toCommonJs } from "./translate.ts";

/** The exports of a module. */
export type Exports = { readonly default?: unknown };

/** Runs all modules with fresh variables, and returns the exports of the entry. They get `random` as `Math.random`. */
export type RunModules = (random: () => number) => Exports;

/** What the modules of one node have in the place of the globals. */
type OwnGlobals = { readonly process: object; readonly math: object };

type ModuleFunction = (
  module: { exports: object },
  require: (specifier: string) => object | undefined,
  process: object,
  math: object,
  meta: object,
) => void;

/** Runs one module, given the exports of those before it. */
type Step = (earlier: ReadonlyMap<string, object>, own: OwnGlobals) => object;

/** The inner function lets a module declare the names of the parameters. */
const asFunction = {
  banner: { js: 'module.exports = (module, require, process, adriftMath, adriftMeta) => (() => { "use strict";' },
  footer: { js: "})();" },
  define: { "import.meta": "adriftMeta", "Math.random": "adriftMath.random" },
};

/** `import * as all` copies a module's exports, and keeps only their prototype. */
const namespacePrototype = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } });

/** Prepares a project's modules, without running them. `null` if it needs processes. */
export async function prepareInProcess(project: Project): Promise<RunModules | null> {
  const ordered = await orderInProcess(project);
  if (ordered === null) return null;
  const requests = [...ordered.values()].flatMap((source) => source.requests);
  const shared = await importShared(requests.flatMap(({ specifier, target }) => (target === null ? specifier : [])));
  // CommonJS would read a missing export as `undefined`, where Node refuses the program.
  const names = new Map([...shared].map(([specifier, exports]) => [specifier, Object.keys(exports)]));
  if ((await findMissingExports(ordered, undefined, names))?.length !== 0) return null;

  const jsonFiles = new Set(requests.flatMap(({ target }) => (target?.endsWith(".json") ? target : [])));
  // Node reports a syntax that it lacks, in a process.
  const compiled = await moduleSteps(ordered).catch(() => null);
  if (compiled === null) return null;
  const steps = [...[...jsonFiles].map(jsonStep), ...compiled];
  const { argv, stdout, stderr } = process;
  const env = { ...process.env };
  return (random) => {
    const all = new Map(shared);
    const own = { process: { env: { ...env }, argv: [...argv], stdout, stderr }, math: { random } };
    for (const [path, step] of steps) all.set(path, step(all, own));
    return all.get(project.entry) ?? {};
  };
}

/** Node's modules and Adrift's, by specifier. */
async function importShared(specifiers: readonly string[]): Promise<ReadonlyMap<string, object>> {
  const shared = new Map<string, object>();
  for (const specifier of specifiers) {
    shared.set(specifier, namespaceOf(specifier === ownPackage ? ownExports : await import(specifier)));
  }
  return shared;
}

function jsonStep(path: string): readonly [string, Step] {
  const text = readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  const step = () => {
    const value = JSON.parse(text);
    return namespaceOf({ ...(Object(value) === value && !Array.isArray(value) && value), default: value });
  };
  return [path, step];
}

/** Node reads source maps only from files that it loads, so each function passes through one. */
async function moduleSteps(ordered: ReadonlyMap<string, Source>): Promise<readonly (readonly [string, Step])[]> {
  process.setSourceMapsEnabled(true);
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-program-")));
  const stepOf = async ([path, source]: readonly [string, Source], index: number): Promise<readonly [string, Step]> => {
    const file = join(folder, `${index}.cjs`);
    const sourceRoot = new URL(".", pathToFileURL(path)).href;
    writeFileSync(file, await toCommonJs(path, source.printed, { ...asFunction, sourceRoot }));
    return [path, moduleStep(path, source, createRequire(file)(file))];
  };
  try {
    return await Promise.all([...ordered].map(stepOf));
  } finally {
    removePath(folder);
  }
}

function moduleStep(path: string, { requests }: Source, run: ModuleFunction): Step {
  const targets = new Map(requests.map(({ specifier, target }) => [specifier, target ?? specifier]));
  const meta = { url: pathToFileURL(path).href, filename: path, dirname: dirname(path), main: false };
  return (earlier, own) => {
    const module = { exports: {} };
    run(module, (specifier) => earlier.get(targets.get(specifier) ?? ""), own.process, own.math, { ...meta });
    return namespaceOf(module.exports);
  };
}

/** Exports as an ES module has them: sorted, live, and without the methods of `Object`. */
function namespaceOf(exports: object): object {
  const namespace = Object.create(namespacePrototype, { __esModule: { value: true } });
  for (const name of Object.keys(exports).toSorted()) {
    if (name !== "__esModule")
      Object.defineProperty(namespace, name, { ...Object.getOwnPropertyDescriptor(exports, name) });
  }
  return namespace;
}
