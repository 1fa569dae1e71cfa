/** Finds and compiles the user's own modules, once for a whole command. */

import { realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname } from "node:path";
import type { PluginBuild } from "esbuild";
import { UserError } from "../../../base/shell.ts";
import { filesIn, isOwnFile, manifestFor, outermost, portablePath, readManifest } from "../project-files.ts";
import {
  compileModule,
  forNode,
  problemIn,
  type ReplacedGlobals,
  type Request,
  type Source,
  type Translation,
} from "./compile-module.ts";
import { type CompiledModule, type CompiledProject, ownPackage, type RequestKind } from "./compiled.ts";
import { link } from "./link.ts";

/** A program or a model with its modules. Paths are absolute, and without links. */
export type Project = {
  readonly entry: string;
  /** The working directory. */
  readonly folder: string;
  /** The modules that literal specifiers reach from the entry. */
  readonly modules: ReadonlyMap<string, Source>;
  /** The other sources around them, if a computed specifier might name one. */
  readonly candidates: ReadonlyMap<string, Source>;
  /** See `link`. */
  readonly usedCode: string;
};

/** Sources beyond this number, and those elsewhere, are left to Node's own loader. */
const candidatesMax = 1_000;
const sourceFile = /(?<!\.d)\.[cm]?[jt]sx?$/;

/** @throws {UserError} if a module has a syntax error or imports something that does not exist, with the location */
export async function compileProject(
  { path, name, folder }: { readonly path: string; readonly name: string; readonly folder: string },
  globals: ReplacedGlobals = {},
): Promise<Project> {
  try {
    return await withResolver((resolve) => compileFrom(realpathSync(path), realpathSync(folder), globals, resolve));
  } catch (error) {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  }
}

/** Whether one of its modules has an `await` outside of functions. */
export function hasTopLevelAwait({ modules }: Project): boolean {
  return [...modules.values()].some((source) => source.hasTopLevelAwait);
}

/** The folders in which a program may look for its own files: the working directory, and those of its modules. */
export function foldersOf({ folder, modules }: Pick<Project, "folder" | "modules">): readonly string[] {
  return outermost([folder, ...[...modules.keys()].map((path) => dirname(path))]);
}

/** What a `ModuleRegistry` needs of a project. */
export function compiledOf({ entry, folder, modules, candidates }: Project): CompiledProject {
  const sources = new Map([...modules, ...candidates]);
  const compiled = [...sources].map(([path, source]): [string, CompiledModule] => {
    const { code, isEsm, hasTopLevelAwait, requests } = source;
    const targetsOf = (wanted: RequestKind) =>
      Object.fromEntries(
        requests.flatMap(({ specifier, kind, target }) =>
          kind === wanted && target !== null ? [[specifier, portablePath(folder, target)]] : [],
        ),
      );
    const hasNodeInterop = /\.m[jt]s$/.test(path) || readManifest(manifestFor(path))["type"] === "module";
    const targets = { import: targetsOf("import"), require: targetsOf("require") };
    const exportNames = exportNamesOf(path, sources);
    return [portablePath(folder, path), { code, isEsm, exportNames, hasTopLevelAwait, hasNodeInterop, targets }];
  });
  const reached = [...modules.values()];
  const hasPackages = reached.some(({ requests }) => requests.some(({ target }) => target && !modules.has(target)));
  const mayLendFiles = hasPackages && reached.some(({ usesOwnPath }) => usesOwnPath);
  return { entry: portablePath(folder, entry), modules: Object.fromEntries(compiled), mayLendFiles };
}

function exportNamesOf(path: string, sources: ReadonlyMap<string, Source>): readonly string[] {
  const names = new Set<string>();
  const files = new Set([path]);
  for (const file of files) {
    const { exportNames = [], starExports = [], requests = [] } = sources.get(file) ?? {};
    for (const name of exportNames) if (file === path || name !== "default") names.add(name);
    for (const { specifier, target } of requests) if (target && starExports.includes(specifier)) files.add(target);
  }
  return [...names];
}

type Resolve = PluginBuild["resolve"];

/** Lends esbuild's resolver, which knows `tsconfig.json`, omitted extensions and `.js` for `.ts`. Only plugins get it. */
async function withResolver<Result>(work: (resolve: Resolve) => Promise<Result>): Promise<Result> {
  const { context } = await import("esbuild");
  const builds: PluginBuild[] = [];
  const plugin = { name: "resolver", setup: (build: PluginBuild) => void builds.push(build) };
  const open = await context({ ...forNode, bundle: true, plugins: [plugin] });
  try {
    const [build] = builds;
    if (build === undefined) throw new Error("esbuild has not set up its plugin.");
    return await work(build.resolve);
  } finally {
    await open.dispose();
  }
}

async function compileFrom(
  entry: string,
  folder: string,
  globals: ReplacedGlobals,
  resolve: Resolve,
): Promise<Project> {
  const begun = new Set<string>();
  /** Compiles a file and the own files that it names. One with a syntax error may never be loaded. */
  const add = async (path: string, into: Map<string, Source>): Promise<void> => {
    if (begun.has(path)) return;
    begun.add(path);
    const translation = await compileModule(path, globals).catch(failing);
    const requests = await Promise.all(
      translation.requests.map(async (request) => ({ ...request, target: await targetOf(request, path, resolve) })),
    );
    into.set(path, { ...translation, requests });
    const own = requests.flatMap(({ target }) => (target !== null && isOwnFile(target) ? [target] : []));
    await Promise.all(own.map((target) => add(target, into)));
  };
  const [modules, candidates] = [new Map<string, Source>(), new Map<string, Source>()];
  await add(entry, modules);
  const usedCode = await link(entry, modules);
  if ([...modules.values()].some(({ hasComputedRequests }) => hasComputedRequests)) {
    const files = foldersOf({ folder, modules }).flatMap((each) => filesIn(each).files);
    const sources = files.filter((file) => sourceFile.test(file)).slice(0, candidatesMax);
    await Promise.all(sources.map((file) => add(realpathSync(file), candidates)));
  }
  return { entry, folder, modules, candidates, usedCode };
}

async function targetOf({ specifier, kind }: Request, importer: string, resolve: Resolve): Promise<string | null> {
  if (specifier === ownPackage || isBuiltin(specifier)) return null;
  const { path, external, namespace } = await resolve(specifier, {
    kind: kind === "import" ? "import-statement" : "require-call",
    resolveDir: dirname(importer),
  });
  return namespace === "file" && !external ? path : null;
}

/** A module that throws when it is loaded. */
function failing(error: unknown): Translation {
  const problem = JSON.stringify(problemIn(error));
  return {
    code: `module.exports = () => function* () { throw new SyntaxError(${problem}); };`,
    requests: [],
    isEsm: false,
    exportNames: [],
    starExports: [],
    hasTopLevelAwait: false,
    hasComputedRequests: false,
    usesOwnPath: false,
  };
}
