/** Loads a learner's program, written in TypeScript or JavaScript, into this process. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Message, Plugin } from "esbuild";
import { messageOf } from "../../device/errors.ts";
import type { Program } from "../../device/node/index.ts";
import * as nodeModule from "../../device/program/index.ts";
import { UserError } from "../shell.ts";

/** Gives a program this process's own instance of `adrift-raft/node`, so that its errors are recognized. */
const ownModule: Plugin = {
  name: "own-module",
  setup({ onResolve, onLoad }) {
    const name = "adrift-raft/node";
    Reflect.set(globalThis, Symbol.for(name), nodeModule);
    const contents = `export const { ${Object.keys(nodeModule).join(", ")} } = globalThis[Symbol.for("${name}")];`;
    onResolve({ filter: /^adrift-raft\/node$/ }, () => ({ path: name, namespace: "package" }));
    onLoad({ filter: /./, namespace: "package" }, () => ({ contents }));
  },
};

/** Leaves packages out of the bundle, and imports them from where the program's source finds them. */
const packagesOfSource: Plugin = {
  name: "packages-of-source",
  setup({ onResolve, resolve }) {
    onResolve({ filter: /^[\w@]/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (kind === "entry-point" || pluginData === packagesOfSource) return null;
      const found = await resolve(path, { kind, resolveDir, pluginData: packagesOfSource });
      const isPackage = /[\\/]node_modules[\\/]/.test(found.path);
      return isPackage ? { path: pathToFileURL(found.path).href, external: true } : null;
    });
  },
};

/**
 * Loads the default export of a file, together with the files that it imports.
 *
 * @throws {UserError} if it has an error, with the error's location
 */
export async function loadProgram(path: string, name: string): Promise<Program> {
  const { build } = await import("esbuild");
  // The folder of the source may be read-only.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-program-")));
  const file = join(folder, "program.mjs");
  try {
    await build({
      entryPoints: [path],
      outfile: file,
      bundle: true,
      format: "esm",
      platform: "node",
      target: "node20",
      // As Node.js resolves packages.
      conditions: [],
      mainFields: ["main"],
      sourcemap: "inline",
      logLevel: "silent",
      plugins: [ownModule, packagesOfSource],
    });
    process.setSourceMapsEnabled(true);
    const module: { readonly default?: unknown } = await import(pathToFileURL(file).href);
    if (typeof module.default === "function") return module.default as Program;
  } catch (error) {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  throw new UserError(`The default export of ${name} must be a function that takes a node and returns its handlers.`);
}

/** Describes esbuild's first error with its location, or any other error. */
function problemIn(error: unknown): string {
  const [first] = error instanceof Error && "errors" in error ? (error.errors as readonly Message[]) : [];
  if (first === undefined) return messageOf(error);
  const { location, text } = first;
  return location === null ? text : `${location.file}:${location.line}: ${text}\n  ${location.lineText.trim()}`;
}
