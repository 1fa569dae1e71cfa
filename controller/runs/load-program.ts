/** Loads a learner's program, written in TypeScript or JavaScript, into this process. */

import { rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Message, Plugin } from "esbuild";
import { messageOf } from "../../device/errors.ts";
import type { Program } from "../../device/node/index.ts";
import { UserError } from "../shell.ts";

/**
 * The module that learners import as `adrift-raft/node`. It is this process's own instance, so that their errors are
 * recognized.
 */
const nodeModule = new URL(
  import.meta.url.endsWith(".ts") ? "../../device/program/index.ts" : "../../device/program/index.js",
  import.meta.url,
).href;

const ownModule: Plugin = {
  name: "own-module",
  setup: (build) => build.onResolve({ filter: /^adrift-raft\/node$/ }, () => ({ path: nodeModule, external: true })),
};

let loaded = 0;

/**
 * Loads the default export of a file, together with the files that it imports.
 *
 * @throws {UserError} if it has an error, with the error's location
 */
export async function loadProgram(path: string, name: string): Promise<Program> {
  const { build } = await import("esbuild");
  // Write next to the source, so that its packages resolve. Use a new name each time, because Node.js caches modules.
  loaded += 1;
  const file = join(dirname(path), `.adrift-${process.pid}-${loaded}.mjs`);
  try {
    const { outputFiles } = await build({
      entryPoints: [path],
      bundle: true,
      write: false,
      format: "esm",
      platform: "node",
      target: "node20",
      packages: "external",
      sourcemap: "inline",
      logLevel: "silent",
      plugins: [ownModule],
    });
    writeFileSync(file, outputFiles[0]?.contents ?? "");
    process.setSourceMapsEnabled(true);
    const module: { readonly default?: unknown } = await import(pathToFileURL(file).href);
    if (typeof module.default === "function") return module.default as Program;
  } catch (error) {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  } finally {
    rmSync(file, { force: true });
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
