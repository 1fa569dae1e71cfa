/** Finds the file behind a literal specifier, and whether Node finds it too. */

import { realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { PluginBuild } from "esbuild";
import { orElse } from "../../../base/file-system.ts";
import { isOwnFile, packageAround, readManifest } from "../project-files.ts";
import { isAbsoluteSpecifier, ownPackage } from "./compiled.ts";
import type { Request } from "./inspect.ts";
import { isJavaScript } from "./translate.ts";

/** A request with its file. */
export type ResolvedRequest = Request & {
  /** `null` for a built-in module, for `ownPackage`, and if there is no such file. */
  readonly target: string | null;
  /** Whether Node may fail to resolve or load it without hooks, here or on a board. */
  readonly needsHooks: boolean;
};

/** Resolves one request of the file `importer`. */
export type Resolver = (request: Request, importer: string) => Promise<ResolvedRequest>;

/** Lends a resolver that knows `tsconfig.json`, omitted extensions and `.js` for `.ts`. esbuild gives it only to plugins. */
export async function withResolver<Result>(work: (resolve: Resolver) => Promise<Result>): Promise<Result> {
  const { context } = await import("esbuild");
  const builds: PluginBuild[] = [];
  const open = await context({
    platform: "node",
    conditions: ["module-sync"],
    mainFields: ["main"],
    bundle: true,
    write: false,
    logLevel: "silent",
    plugins: [{ name: "resolver", setup: (build) => void builds.push(build) }],
  });
  try {
    const [build] = builds;
    if (build === undefined) throw new Error("esbuild has not set up its plugin.");
    return await work((request, importer) => resolveRequest(request, importer, build));
  } finally {
    await open.dispose();
  }
}

/** Whether a specifier is a path or a file's URL, and not the name of a package or an alias. */
export function isPath(specifier: string): boolean {
  return /^(?:\.\.?(?:\/|$)|\/|file:)/.test(specifier);
}

async function resolveRequest(request: Request, importer: string, build: PluginBuild): Promise<ResolvedRequest> {
  const { specifier, kind } = request;
  if (specifier === ownPackage) return { ...request, target: null, needsHooks: true };
  if (isBuiltin(specifier)) return { ...request, target: null, needsHooks: false };
  const spelled = isPath(specifier) ? orElse(() => fileSpelledBy(request, importer), null) : null;
  const target = spelled ?? (await fileByEsbuild(request, importer, build));
  if (target === null) return { ...request, target, needsHooks: false };
  // A node runs in a copy of the project, where an absolute path would still lead to the original.
  const isMoved = isAbsoluteSpecifier(specifier) && isOwnFile(target);
  const isFound = !isMoved && (spelled !== null || isInNamedPackage(request, target));
  // Node imports JSON only with an attribute, and without named exports.
  return { ...request, target, needsHooks: !isFound || (kind === "import" && target.endsWith(".json")) };
}

/** The file to which Node resolves a path. In TypeScript, `require` prefers other extensions than Node does. */
function fileSpelledBy({ specifier, kind }: Request, importer: string): string | null {
  if (kind === "require") return isJavaScript(importer) ? createRequire(importer).resolve(specifier) : null;
  const path = fileURLToPath(new URL(specifier, pathToFileURL(importer)));
  return statSync(path).isFile() ? realpathSync(path) : null;
}

async function fileByEsbuild(
  { specifier, kind }: Request,
  importer: string,
  build: PluginBuild,
): Promise<string | null> {
  const { path, external, namespace } = await build.resolve(specifier, {
    kind: kind === "import" ? "import-statement" : "require-call",
    resolveDir: dirname(importer),
  });
  return namespace === "file" && !external ? path : null;
}

/** Whether the target is in the installed package that the specifier names, and Node needs no omitted extension for it. */
function isInNamedPackage({ specifier, kind }: Request, target: string): boolean {
  const around = packageAround(target);
  if (around === null) return false;
  const name = around.name.replace("\\", "/");
  if (specifier === name) return true;
  if (!specifier.startsWith(`${name}/`)) return false;
  const modules = join(around.from, "node_modules");
  const hasExports = "exports" in readManifest(join(modules, name, "package.json"));
  return kind === "require" || hasExports || target === join(modules, specifier);
}
