/** Has Node load a user's model file, in TypeScript or JavaScript, into this process. */

import { createRequire } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../../../device/errors.ts";
import { UserError } from "../../../base/shell.ts";
import { compileProject } from "./compile-project.ts";
import { compiledOf } from "./hook-data.ts";
import { installHooks } from "./hooks.ts";
import type { Exports } from "./in-process.ts";
import { type Confined, confineModel } from "./model-globals.ts";

/** The exports of a model file. Its functions must be called within `confined`. */
export type LoadedModel = { readonly exports: Exports; readonly confined: Confined };

/** A file that Node can import now. */
type Prepared = { readonly url: string; readonly isCommonJs: boolean };

/** How often this process has loaded each file. */
const loads = new Map<string, number>();

/** Runs a file, and returns its exports. @throws {UserError} if it has an error, or no default export */
export async function loadExports(path: string, name: string): Promise<Exports> {
  return importFile(await prepare(path, name), name);
}

/** Like `loadExports`, for a file that must neither spoil this command's output nor set its exit status. */
export async function loadModel(path: string, name: string, print: (text: string) => void): Promise<LoadedModel> {
  const prepared = await prepare(path, name);
  const confined = confineModel(print);
  return { exports: await confined(() => importFile(prepared, name)), confined };
}

/** Installs the hooks that a file needs. */
async function prepare(path: string, name: string): Promise<Prepared> {
  const project = await compileProject({ path, name, folder: dirname(path) });
  installHooks(compiledOf(project), project.folder);
  // A file that this process has loaded before may have changed.
  const { entry } = project;
  const earlier = loads.get(entry) ?? 0;
  loads.set(entry, earlier + 1);
  delete createRequire(entry).cache[entry];
  const url = pathToFileURL(entry).href + (earlier === 0 ? "" : `?load=${earlier}`);
  return { url, isCommonJs: project.modules.get(entry)?.format === "commonjs" };
}

async function importFile({ url, isCommonJs }: Prepared, name: string): Promise<Exports> {
  const namespace: Exports = await import(url).catch((error: unknown) => {
    throw new UserError(`${name} cannot be loaded: ${messageOf(error)}`, { cause: error });
  });
  const exported = isCommonJs ? exportsOfCommonJs(namespace.default) : namespace;
  if (exported.default === undefined) throw new UserError(`${name} has no default export. Add "export default …".`);
  return exported;
}

/** Node finds only some names in CommonJS. A file that a compiler has made of an ES module has its own `default`. */
function exportsOfCommonJs(all: unknown): Exports {
  const fields = Object(all);
  return fields.__esModule || "default" in fields ? fields : { ...fields, default: all };
}
