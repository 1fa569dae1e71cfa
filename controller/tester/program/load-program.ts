/** Loads a user's program or model, written in TypeScript or JavaScript, into this process. */

import { mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { isAbsolute, join } from "node:path";
import { pathToFileURL } from "node:url";
import { format } from "node:util";
import type { BuildOptions, ImportKind, Message, OnResolveResult, Plugin, PluginBuild } from "esbuild";
import { messageOf } from "../../../device/errors.ts";
import type { Program } from "../../../device/node/index.ts";
import * as nodeModule from "../../../device/program/index.ts";
import { removePath } from "../../base/file-system.ts";
import { UserError } from "../../base/shell.ts";
import { Interrupted, withGuard } from "../guarded.ts";
import type { AsyncWatch } from "./async-watch.ts";

/** The name under which programs import Adrift. */
export const ownPackage = "adrift-raft/node";

/** Resolves packages as Node.js does. */
export const forNode: BuildOptions = {
  bundle: true,
  platform: "node",
  target: "node20",
  conditions: [],
  mainFields: ["main"],
  logLevel: "silent",
};

/** Finds installed packages from where the program's source does, and lets `place` decide what becomes of each. */
export function resolvePackages(
  { onResolve, resolve }: PluginBuild,
  place: (path: string, kind: ImportKind) => OnResolveResult,
): void {
  onResolve({ filter: /^[\w@]/ }, async ({ path, kind, resolveDir, pluginData }) => {
    if (kind === "entry-point" || pluginData === place || path === ownPackage || isAbsolute(path)) return null;
    const found = await resolve(path, { kind, resolveDir, pluginData: place });
    return /[\\/]node_modules[\\/]/.test(found.path) ? place(found.path, kind) : null;
  });
}

/** Leaves packages out of the bundle, and imports them. `ownPackage` is this process's own, so that its errors are recognized. */
function importedPackages(watch: AsyncWatch | undefined): Plugin {
  const namespace = "package";
  const setup = (build: PluginBuild): void => {
    build.onResolve({ filter: new RegExp(`^${ownPackage}$`) }, ({ path }) => ({ path, namespace }));
    resolvePackages(build, (path) => ({ path: pathToFileURL(path).href, namespace }));
    build.onLoad({ filter: /./, namespace }, async ({ path }) => {
      const exported: object = path === ownPackage ? nodeModule : await (watch?.import(path) ?? import(path));
      Reflect.set(globalThis, Symbol.for(path), exported);
      const lines = Object.keys(exported).map((key, place) => {
        const [from, name] = [JSON.stringify(path), JSON.stringify(key)];
        return `const _${place} = globalThis[Symbol.for(${from})][${name}]; export { _${place} as ${name} };`;
      });
      return { contents: lines.join("\n") };
    });
  };
  return { name: "imported-packages", setup };
}

/** Wraps the bundle in a function, which runs it again at each call and returns its exports. Its timers keep no command alive. */
const asFactory: BuildOptions = {
  format: "cjs",
  define: { "import.meta": "__importMeta" },
  banner: {
    js: `import { createRequire as __createRequire } from "node:module";
const __importMeta = import.meta, require = __createRequire(import.meta.url);
const __unref = (set) => (...given) => set(...given).unref();
const [setTimeout, setInterval, setImmediate] = [globalThis.setTimeout, globalThis.setInterval, globalThis.setImmediate].map(__unref);
export default () => { const module = { exports: {} }, { exports } = module;`,
  },
  footer: { js: "return module.exports; };" },
};

type Exports = { readonly default?: unknown };

/**
 * Loads the default export of a file, together with the files that it imports. Each start of a node runs these files
 * again, as a new process would, so that nodes share no variable.
 *
 * @param watch Notes what the code outside of functions starts.
 * @throws {UserError} if it has an error, with the error's location
 */
export async function loadProgram(path: string, name: string, watch?: AsyncWatch): Promise<Program> {
  try {
    const instantiate = await factoryOf(path, watch);
    const exported = await withGuard((guard) => guard(() => watch?.run(instantiate) ?? instantiate()));
    if (typeof exported.default === "function") return (node) => (instantiate().default as Program)(node);
  } catch (error) {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  }
  throw new UserError(`The default export of ${name} must be a function that takes a node and returns its handlers.`);
}

/** Runs a file once, and returns its default export. @throws {UserError} if it has an error, or no such export */
export async function loadDefaultExport(path: string, name: string): Promise<unknown> {
  return (await loadExports(path, name)).default;
}

/** Like `loadDefaultExport`, for all exports of a file that must neither spoil this command's output nor set its exit status. */
export function loadModelExports(path: string, name: string, print: (text: string) => void): Promise<Exports> {
  const log = (...values: unknown[]) => print(`${format(...values)}\n`);
  Reflect.set(globalThis, Symbol.for("adrift.modelConsole"), {
    ...console,
    log,
    info: log,
    debug: log,
    warn: log,
    error: log,
  });
  const prelude = `const __console = globalThis[Symbol.for("adrift.modelConsole")];
const __exit = () => { throw new Error("A model file must not call process.exit."); };`;
  return loadExports(path, name, prelude, { console: "__console", "process.exit": "__exit" });
}

async function loadExports(path: string, name: string, prelude = "", define = {}): Promise<Exports> {
  const js = `const require = process.getBuiltinModule("module").createRequire(import.meta.url);${prelude}`;
  const exported = await importBundle(path, { format: "esm", banner: { js }, define }).catch((error: unknown) => {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  });
  if (exported.default === undefined) throw new UserError(`${name} has no default export. Add "export default …".`);
  return exported;
}

async function factoryOf(path: string, watch: AsyncWatch | undefined): Promise<() => Exports> {
  try {
    return (await importBundle(path, asFactory, watch)).default as () => Exports;
  } catch (error) {
    if (!problemIn(error).includes("Top-level await")) throw error;
  }
  // Before format 8, such a file ran once for all nodes. Only replays get here.
  const shared = await importBundle(path, { format: "esm" });
  return () => shared;
}

async function importBundle(path: string, options: BuildOptions, watch?: AsyncWatch): Promise<Exports> {
  const { build } = await import("esbuild");
  // The folder of the source may be read-only.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "adrift-program-")));
  const file = join(folder, "program.mjs");
  try {
    await build({
      ...forNode,
      ...options,
      entryPoints: [path],
      outfile: file,
      sourcemap: "inline",
      plugins: [importedPackages(watch)],
    });
    process.setSourceMapsEnabled(true);
    return await import(pathToFileURL(file).href);
  } finally {
    removePath(folder);
  }
}

/** Describes esbuild's first error with its location, or any other error. */
export function problemIn(error: unknown): string {
  if (error instanceof Interrupted) return "its code outside of functions has not ended. Is there an endless loop?";
  const [first] = error instanceof Error && "errors" in error ? (error.errors as readonly Message[]) : [];
  if (first === undefined) return messageOf(error);
  const { location, text } = first;
  return location === null ? text : `${location.file}:${location.line}: ${text}\n  ${location.lineText.trim()}`;
}
