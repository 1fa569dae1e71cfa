/**
 * Lets Node itself load the tests and the code under test, which saves almost half of their processor time.
 *
 * Vitest fetches each module from its server, and turns each use of an import into the call of a getter. That is slow for
 * a simulator. So esbuild compiles all modules before the tests start, and Vitest only imports the results. Failures still
 * show the lines of the sources. `vi.mock` does not work: pass a stand-in to the code under test instead.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import type { Plugin } from "vitest/config";

const root = fileURLToPath(new URL("..", import.meta.url));
const cache = join(root, "node_modules/.cache/adrift/modules/");
const folders = ["device", "hardware", "sim", "controller", "test"];

/** The plugin for Vitest. In watch mode it does nothing, because Vitest must see all modules to watch them. */
export function nativeModules(): Plugin {
  const modules = new Set<string>();
  return {
    name: "native modules",
    enforce: "pre",
    async configureVitest({ vitest }) {
      if (vitest.config.watch || modules.size > 0) return;
      for (const source of findModules()) modules.add(source);
      await compile(modules);
    },
    resolveId(path, importer) {
      if (importer === undefined || !path.startsWith(".")) return null;
      const source = resolve(dirname(importer), path);
      return modules.has(source) ? compiledPath(source) : null;
    },
    load: (source) => (modules.has(source) ? `import ${JSON.stringify(compiledPath(source))};` : null),
  };
}

function findModules(): readonly string[] {
  return folders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter(({ name }) => /(?<!\.d)\.tsx?$/.test(name))
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((source) => !hasInlineSnapshots(source));
}

/** Vitest writes inline snapshots into the file that it runs, so it must transform these files itself. */
function hasInlineSnapshots(source: string): boolean {
  return source.endsWith(".test.ts") && readFileSync(source, "utf8").includes("InlineSnapshot(");
}

function compiledPath(source: string): string {
  return `${join(cache, relative(root, source))}.mjs`;
}

/** Compiles every module each time, so that no result can be outdated. */
async function compile(modules: ReadonlySet<string>): Promise<void> {
  const { outputFiles } = await build({
    entryPoints: Array.from(modules, (source) => ({ in: source, out: relative(root, source) })),
    outdir: cache,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    packages: "external",
    format: "esm",
    platform: "node",
    jsx: "automatic",
    jsxImportSource: "preact",
    sourcemap: "linked",
    banner: { js: restoreImportMeta() },
    write: false,
    plugins: [
      {
        name: "one file for each module",
        setup({ onResolve }) {
          onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
            const source = resolve(resolveDir, path);
            return { external: true, path: pathToFileURL(modules.has(source) ? compiledPath(source) : source).href };
          });
        },
      },
    ],
  });
  for (const { path, contents } of outputFiles) {
    if (existsSync(path) && readFileSync(path).equals(contents)) continue;
    mkdirSync(dirname(path), { recursive: true });
    // Another run of Vitest must not read half a file.
    writeFileSync(`${path}.${process.pid}`, contents);
    renameSync(`${path}.${process.pid}`, path);
  }
}

/** Code that gives a compiled module the `import.meta` of its source, beside which it looks for files. */
function restoreImportMeta(): string {
  const [from, to] = [cache, root].map((folder) => JSON.stringify(pathToFileURL(folder).href));
  return `import.meta.url = import.meta.url.replace(${from}, ${to}).slice(0, -".mjs".length);
import.meta.filename = process.getBuiltinModule("url").fileURLToPath(import.meta.url);
import.meta.dirname = process.getBuiltinModule("path").dirname(import.meta.filename);`;
}
