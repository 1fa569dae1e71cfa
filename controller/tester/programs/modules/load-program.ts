/** Loads a user's program or model, written in TypeScript or JavaScript, into this process. */

import { dirname } from "node:path";
import { format } from "node:util";
import type { Program } from "../../../../device/node/index.ts";
import * as ownExports from "../../../../device/program/index.ts";
import { UserError } from "../../../base/shell.ts";
import type { AsyncWatch } from "./async-watch.ts";
import { problemIn, type ReplacedGlobals } from "./compile-module.ts";
import { compiledOf, compileProject, hasTopLevelAwait, type Project } from "./compile-project.ts";
import { Interrupted, withGuard } from "./guard.ts";
import { type ModuleHost, ModuleRegistry, ProjectCode } from "./module-registry.ts";

type Exports = { readonly default?: unknown };

/**
 * The default export of a project. Each start of a node runs the user's own files again, as a new process would, so that nodes
 * share no variable.
 *
 * @param watch Notes what the code outside of functions starts.
 * @throws {UserError} if that code fails
 */
export function programOf(project: Project, name: string, watch: AsyncWatch): Promise<Program> {
  const code = codeOf(project, { aroundImport: (load) => watch.import(load) });
  return instantiated(project, code, name, (load) => watch.run(load));
}

/** Like `programOf`, for the replay of a run before format 8. Its timers keep no command alive. */
export async function loadProgram(path: string, name: string): Promise<Program> {
  const timers = { setTimeout, setInterval, setImmediate };
  const globals = Object.fromEntries(
    Object.entries(timers).map(([key, set]) => [key, (...given: unknown[]) => Reflect.apply(set, null, given).unref()]),
  );
  const project = await compileFile(path, name, Object.fromEntries(Object.keys(timers).map((key) => [key, key])));
  const code = codeOf(project, { globals });
  if (!hasTopLevelAwait(project)) return instantiated(project, code, name, (load) => load());
  // Such a file ran once for all nodes.
  return programIn(await importEntry(code, name), name);
}

/** Runs a file once, and returns its default export. @throws {UserError} if it has an error, or no such export */
export async function loadDefaultExport(path: string, name: string): Promise<unknown> {
  return (await loadExports(path, name, {}, {})).default;
}

/** Like `loadDefaultExport`, for all exports of a file that must neither spoil this command's output nor set its exit status. */
export function loadModelExports(path: string, name: string, print: (text: string) => void): Promise<Exports> {
  const log = (...values: unknown[]) => print(`${format(...values)}\n`);
  const globals = {
    console: { ...console, log, info: log, debug: log, warn: log, error: log },
    exit: () => {
      throw new Error("A model file must not call process.exit.");
    },
  };
  return loadExports(path, name, { console: "console", "process.exit": "exit" }, globals);
}

async function loadExports(path: string, name: string, replaced: ReplacedGlobals, globals: object): Promise<Exports> {
  const exported = await importEntry(codeOf(await compileFile(path, name, replaced), { globals }), name);
  if (exported.default === undefined) throw new UserError(`${name} has no default export. Add "export default …".`);
  return exported;
}

function compileFile(path: string, name: string, replaced: ReplacedGlobals): Promise<Project> {
  return compileProject({ path, name, folder: dirname(path) }, replaced);
}

function codeOf(project: Project, host: Omit<ModuleHost, "ownExports">): ProjectCode {
  return new ProjectCode(compiledOf(project), project.folder, { ...host, ownExports });
}

function importEntry(code: ProjectCode, name: string): Promise<Exports> {
  return new ModuleRegistry(code).import(code.entry, code.entry).catch((error: unknown) => {
    throw loadFailure(name, error);
  });
}

/** Runs the files once, to report their errors, and returns a program that runs them for each start. */
async function instantiated(
  project: Project,
  code: ProjectCode,
  name: string,
  run: (load: () => Exports) => Exports,
): Promise<Program> {
  const load = (): Exports => Object(new ModuleRegistry(code).require(code.entry));
  let exported: Exports;
  try {
    // A start cannot wait for a package.
    for (const path of packagesOf(project)) await code.importNatively(path, project.entry);
    exported = await withGuard((guard) => guard(() => run(load)));
  } catch (error) {
    throw loadFailure(name, error);
  }
  programIn(exported, name);
  return (node) => programIn(load(), name)(node);
}

/** The packages that static imports reach, in the order in which Node would run them. */
function packagesOf({ entry, modules }: Project): readonly string[] {
  const reached = new Set<string>();
  const visit = (path: string): void => {
    if (reached.has(path)) return;
    reached.add(path);
    for (const { target, isStatic } of modules.get(path)?.requests ?? [])
      if (isStatic && target !== null) visit(target);
  };
  visit(entry);
  return [...reached].filter((path) => !modules.has(path) && !/\.(?:json|node)$/.test(path));
}

function programIn({ default: program }: Exports, name: string): Program {
  if (typeof program === "function") return program as Program;
  throw new UserError(`The default export of ${name} must be a function that takes a node and returns its handlers.`);
}

function loadFailure(name: string, error: unknown): UserError {
  const endless = "its code outside of functions has not ended. Is there an endless loop?";
  const problem = error instanceof Interrupted ? endless : problemIn(error);
  return new UserError(`${name} cannot be loaded: ${problem}`, { cause: error });
}
