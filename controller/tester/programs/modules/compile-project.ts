/** Finds and translates the user's own modules, once for a whole command. */

import { readFileSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, relative } from "node:path";
import { UserError } from "../../../base/shell.ts";
import { filesIn, isOwnFile, outermost } from "../project-files.ts";
import { ownPackage } from "./compiled.ts";
import { findMissingExports, type Source, type TextOf } from "./link.ts";
import { readSource } from "./read-source.ts";
import { type Resolver, withResolver } from "./resolve-request.ts";
import { isJavaScript, problemIn, withTypeExports } from "./translate.ts";

/** A program or a model with its modules. Paths are absolute, and without links. */
export type Project = {
  readonly entry: string;
  /** The working directory. */
  readonly folder: string;
  /** The modules that literal specifiers reach from the entry. JSON files are not modules. */
  readonly modules: ReadonlyMap<string, Source>;
  /** The other sources around them, if a computed specifier or an installed package might load one. */
  readonly candidates: ReadonlyMap<string, Source>;
};

/** Sources beyond this number, and those elsewhere, are not translated. */
const candidatesMax = 1_000;
const sourceFile = /(?<!\.d)\.[cm]?[jt]sx?$/;

/** @throws {UserError} if a static import leads to a syntax error or to something that does not exist, with the location */
export async function compileProject({
  path,
  name,
  folder,
}: {
  readonly path: string;
  readonly name: string;
  readonly folder: string;
}): Promise<Project> {
  try {
    const project = await withResolver((resolve) => readProject(realpathSync(path), realpathSync(folder), resolve));
    requireLoadable(project);
    return await linked(project);
  } catch (error) {
    throw new UserError(`${name} cannot be loaded: ${problemIn(error)}`, { cause: error });
  }
}

/** The user's files that literal specifiers reach: the modules, and their JSON. */
export function ownFilesOf({ modules }: Pick<Project, "modules">): readonly string[] {
  const targets = [...modules.values()].flatMap(({ requests }) => requests.flatMap(({ target }) => target ?? []));
  return [...new Set([...modules.keys(), ...targets.filter(isOwnFile)])];
}

/** The folders in which a program may look for its own files: the working directory, and those of its modules. */
export function foldersOf({ folder, modules }: Pick<Project, "folder" | "modules">): readonly string[] {
  return outermost([folder, ...ownFilesOf({ modules }).map((path) => dirname(path))]);
}

/** Whether one of a project's modules may load something that no literal specifier names. */
export function hasComputedRequests({ modules }: Pick<Project, "modules">): boolean {
  return [...modules.values()].some((source) => source.hasComputedRequests);
}

/** A module, and all that its static imports reach. */
function staticallyReached(first: string, sources: ReadonlyMap<string, Source>): ReadonlyMap<string, Source> {
  const reached = new Map<string, Source>();
  const paths = new Set([first]);
  for (const path of paths) {
    const source = sources.get(path);
    if (source === undefined) continue;
    reached.set(path, source);
    for (const { target, isStatic } of source.requests) if (isStatic && target !== null) paths.add(target);
  }
  return reached;
}

async function readProject(entry: string, folder: string, resolve: Resolver): Promise<Project> {
  const begun = new Set<string>();
  /** Reads a file, and the own files that it names. */
  const add = async (path: string, into: Map<string, Source>): Promise<void> => {
    if (begun.has(path)) return;
    begun.add(path);
    const source = await readSource(path);
    const requests = await Promise.all(source.requests.map((request) => resolve(request, path)));
    into.set(path, { ...source, requests });
    const targets = requests.flatMap(({ target }) => target ?? []);
    const own = targets.filter((target) => isOwnFile(target) && !target.endsWith(".json"));
    await Promise.all(own.map((target) => add(target, into)));
  };
  const [modules, candidates] = [new Map<string, Source>(), new Map<string, Source>()];
  await add(entry, modules);
  if (hasComputedRequests({ modules }) || mayLendFiles(modules)) {
    const files = foldersOf({ folder, modules }).flatMap((each) => filesIn(each).files);
    const sources = files.filter((file) => sourceFile.test(file)).slice(0, candidatesMax);
    await Promise.all(sources.map((file) => add(realpathSync(file), candidates)));
  }
  return { entry, folder, modules, candidates };
}

/** Whether modules may give a package the path of their own files, as a framework gets its routes or migrations. */
function mayLendFiles(modules: Project["modules"]): boolean {
  const sources = [...modules.values()];
  const hasPackages = sources.some(({ requests }) =>
    requests.some(({ target }) => target !== null && !isOwnFile(target)),
  );
  return hasPackages && sources.some(({ usesOwnPath }) => usesOwnPath);
}

function requireLoadable({ entry, modules }: Project): void {
  for (const [path, { problem, requests }] of staticallyReached(entry, modules)) {
    if (problem !== null) throw new Error(problem);
    for (const { specifier, target, isStatic } of requests) {
      const isLeftToNode = specifier === ownPackage || isBuiltin(specifier) || /^(?:data|node):/.test(specifier);
      if (!isStatic || target !== null || isLeftToNode) continue;
      const line = linesOf(path).findIndex((text) => text.includes(specifier)) + 1;
      throw errorAt(path, line, `Could not resolve "${specifier}"`);
    }
  }
}

/**
 * Refuses an import of a name that does not exist. A re-exported type also looks like one, once each file has lost its types.
 * It is missing only between the translations, since esbuild can drop it from the originals.
 */
async function linked(project: Project): Promise<Project> {
  const sources = new Map([...project.modules, ...project.candidates]);
  const missing = (await findMissingExports(sources)) ?? [];
  if (missing.length === 0) return project;
  const wrong = (await findMissingExports(sources, originalText)) ?? missing;
  const loaded = staticallyReached(project.entry, project.modules);
  for (const { importer, line, exporter, name } of wrong) {
    if (loaded.has(importer))
      throw errorAt(importer, line, `No matching export in "${shown(exporter)}" for import "${name}"`);
  }
  const types = missing.filter(
    (one) => !wrong.some(({ exporter, name }) => exporter === one.exporter && name === one.name),
  );
  const withTypes = async ([path, source]: readonly [string, Source]): Promise<[string, Source]> => {
    const names = new Set(types.filter(({ exporter }) => exporter === path).map(({ name }) => name));
    if (names.size === 0) return [path, source];
    const code = await withTypeExports(path, source.printed, [...names]);
    return [path, { ...source, code, printed: code }];
  };
  return {
    ...project,
    modules: new Map(await Promise.all([...project.modules].map(withTypes))),
    candidates: new Map(await Promise.all([...project.candidates].map(withTypes))),
  };
}

const originalText: TextOf = (path) => {
  const language = isJavaScript(path) || path.endsWith(".jsx") ? "js" : "ts";
  return { contents: readFileSync(path, "utf8"), loader: path.endsWith("x") ? `${language}x` : language };
};

function errorAt(path: string, line: number, problem: string): Error {
  return new Error(`${shown(path)}:${line}: ${problem}\n  ${linesOf(path)[line - 1]?.trim() ?? ""}`);
}

function linesOf(path: string): readonly string[] {
  return readFileSync(path, "utf8").split("\n");
}

function shown(path: string): string {
  return relative(".", path);
}
